package chain

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/chainschema"
	"mirrornet/pkg/genome/load/generate"
)

// The IDs and ranks of the coordinate systems. The files follow in the order of the database's sources.
const (
	loadedSystem = 1
	firstSystem  = 2
)

// seqRegion is a row of seq_region.
type seqRegion struct {
	system int
	Sequence
}

// database is the content of the tables.
type database struct {
	assembly string
	files    []*Fitted
	regions  []seqRegion
	ids      map[seqRegion]int // positions in regions, from 1
}

// Tables returns the tables of the database that holds some files, which lead to one assembly.
func Tables(assembly string, files []*Fitted) (tables []generate.Table, err error) {
	schema, err := mysqldump.ParseSchema("chain.sql", strings.NewReader(chainschema.SQL))
	if err != nil {
		return nil, err
	}

	d := &database{assembly: assembly, files: files, ids: map[seqRegion]int{}}
	for i, f := range files {
		for _, s := range f.from {
			d.addRegion(seqRegion{firstSystem + i, s})
		}
		for _, c := range f.joined {
			d.addRegion(seqRegion{loadedSystem, c.To})
		}
	}

	fills := map[string]func(*generate.Rows) error{
		"meta": d.fillMeta, "coord_system": d.fillSystems, "seq_region": d.fillRegions, "assembly": d.fillBlocks,
	}
	for i, definition := range schema.Tables {
		t := generate.Table{Definition: &schema.Tables[i], Fill: fills[definition.Name]}
		for _, column := range definition.Columns {
			if !column.Auto {
				t.Columns = append(t.Columns, column.Name)
			}
		}
		tables = append(tables, t)
	}
	return tables, nil
}

func (d *database) addRegion(r seqRegion) {
	if d.ids[r] == 0 {
		d.regions = append(d.regions, r)
		d.ids[r] = len(d.regions)
	}
}

func (d *database) fillMeta(rows *generate.Rows) error {
	add := func(key, value string) { rows.Add(generate.Text(key), generate.Text(value)) }
	add(chainschema.FormatKey, chainschema.Format)
	add(genomedb.ReleaseKey, genomedb.NoRelease)

	for _, f := range d.files {
		source, err := json.Marshal(f.Source)
		if err != nil {
			return err
		}

		add(genomedb.SourceKey, string(source))
		add("assembly.mapping", chainschema.Loaded+"#"+chainschema.Other+":"+f.Assembly)
	}
	return nil
}

func (d *database) fillSystems(rows *generate.Rows) error {
	add := func(id int, name, version, attributes string) {
		rows.Add(generate.Int(id), generate.Text(name), generate.Text(version), generate.Int(id),
			generate.TextOrNull(attributes))
	}

	add(loadedSystem, chainschema.Loaded, d.assembly, "default_version")
	for i, f := range d.files {
		add(firstSystem+i, chainschema.Other, f.Assembly, "")
	}
	return nil
}

func (d *database) fillRegions(rows *generate.Rows) error {
	for _, r := range d.regions {
		rows.Add(generate.Int(d.ids[r]), generate.Text(r.Name), generate.Int(r.system), generate.Int(r.Length))
	}
	return nil
}

func (d *database) fillBlocks(rows *generate.Rows) error {
	for i, f := range d.files {
		for _, c := range f.joined {
			to, from := d.ids[seqRegion{loadedSystem, c.To}], d.ids[seqRegion{firstSystem + i, c.From}]
			orientation := 1
			if c.Reverse {
				orientation = -1
			}

			for _, b := range c.Blocks {
				rows.Add(generate.Int(to), generate.Int(from), generate.Int(b.ToStart), generate.Int(b.ToStart+b.Length-1),
					generate.Int(b.FromStart), generate.Int(b.FromStart+b.Length-1), generate.Int(orientation))
			}
		}
	}
	return nil
}

// Stored reads the files back from a database of [Tables], with the assembly that they lead to.
func Stored(ctx context.Context, db *genomedb.Database) (assembly string, files []*Fitted, err error) {
	sources, err := db.Sources()
	if err != nil {
		return "", nil, err
	}

	format := db.MetaFirst(chainschema.FormatKey)
	if format != chainschema.Format {
		return "", nil, fmt.Errorf("%s has layout %q, and this program reads %s: upgrade it", db.Name, format,
			chainschema.Format)
	}

	bySystem := map[int]*Fitted{}
	for i, source := range sources {
		files = append(files, &Fitted{Source: source})
		bySystem[firstSystem+i] = files[i]
	}

	err = db.Each(ctx, `SELECT coord_system_id, version FROM {coord_system}`, nil, func(scan func(...any) error) error {
		var system int
		var version string
		err := scan(&system, &version)
		if bySystem[system] == nil {
			assembly = version
		} else {
			bySystem[system].Assembly = version
		}
		return err
	})
	if err != nil {
		return "", nil, err
	}

	regions := map[int]seqRegion{}
	err = db.Each(ctx, `SELECT seq_region_id, coord_system_id, name, length FROM {seq_region} ORDER BY seq_region_id`,
		nil, func(scan func(...any) error) error {
			var id int
			var r seqRegion
			err := scan(&id, &r.system, &r.Name, &r.Length)

			regions[id] = r
			if bySystem[r.system] != nil {
				bySystem[r.system].from = append(bySystem[r.system].from, r.Sequence)
			}
			return err
		})
	if err != nil {
		return "", nil, err
	}

	return assembly, files, readBlocks(ctx, db, regions, bySystem)
}

func readBlocks(ctx context.Context, db *genomedb.Database, regions map[int]seqRegion, bySystem map[int]*Fitted) error {
	const query = `SELECT cmp_seq_region_id, asm_seq_region_id, ori, cmp_start, asm_start, asm_end - asm_start + 1
		FROM {assembly} ORDER BY rowid`

	type pair struct{ from, to, orientation int }
	var previous pair

	return db.Each(ctx, query, nil, func(scan func(...any) error) error {
		var p pair
		var b Block
		if err := scan(&p.from, &p.to, &p.orientation, &b.FromStart, &b.ToStart, &b.Length); err != nil {
			return err
		}

		f := bySystem[regions[p.from].system]
		if f == nil {
			return fmt.Errorf("%s is damaged: a block has no source", db.Name)
		}

		if p != previous {
			f.joined = append(f.joined,
				Chain{From: regions[p.from].Sequence, To: regions[p.to].Sequence, Reverse: p.orientation < 0})
			previous = p
		}

		last := &f.joined[len(f.joined)-1]
		last.Blocks = append(last.Blocks, b)
		return nil
	})
}
