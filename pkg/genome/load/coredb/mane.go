package coredb

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"mirrornet/pkg/genome/bio/refseq"
	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/xreftable"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/genome/load/geneset"
)

// A row of MANE's table gives cross-references, and the attributes in which Ensembl's dumps name a pair.

var pairCodes = []string{"MANE_Select", "MANE_Plus_Clinical", refseq.ProteinPartner}

func (a attribute) isOfPair() bool { return slices.Contains(pairCodes, a.code) }

// addPair adds a row of MANE's table.
func (d *Database) addPair(table *XrefTable, row xreftable.Row, features featureIndex) {
	ids := features[transcriptKind]
	id := cmp.Or(ids[row.Transcript], ids[geneset.Unversioned(row.Transcript)])
	if id == 0 {
		return
	}
	t := d.transcripts[id-1]

	// Another version has other bases or exons, so it does not equal RefSeq's transcript.
	statesVersions := t.ID.Version > 0 && row.Transcript != geneset.Unversioned(row.Transcript)
	if statesVersions && row.Transcript != fmt.Sprint(t.ID.Name, ".", t.ID.Version) {
		table.OtherVersions++
		return
	}

	pair := []attribute{{row.MANE, row.Accession}}
	d.addTableRow(row, row.Database, object{transcriptKind, id}, 0)

	if row.ProteinAccession != "" && t.CDS != nil {
		pair = append(pair, attribute{refseq.ProteinPartner, row.ProteinAccession})
		d.addTableRow(xreftable.Row{Accession: row.ProteinAccession}, "RefSeq_peptide",
			object{translationKind, t.translation}, 0)
	}

	if d.pairs == nil {
		d.pairs = map[int32][]attribute{}
	}
	d.pairs[id] = pair
}

// storedPairs adds d.pairs to the tables of a loaded database.
type storedPairs struct {
	*Database
	idOf  func(transcript int32) int64 // in the stored tables
	types func() (pairTypes, error)
}

// pairTypes holds the rows of attrib_type for pairCodes.
type pairTypes struct {
	ids        map[string]int64
	lastStored int64 // higher IDs are new
}

// withPairs returns the stored tables with the pairs that the tables of cross-references have given by the time they
// are read.
func (d *Database) withPairs(ctx context.Context, core *genomedb.Database, stored []StoredTable,
	idOf func(int32) int64) []StoredTable {
	p := storedPairs{d, idOf, sync.OnceValues(func() (pairTypes, error) { return readPairTypes(ctx, core) })}
	changes := map[string]func(StoredTable, pairTypes, func([]mysqldump.Value) error) error{
		"attrib_type": p.eachType, "transcript_attrib": p.eachAttribute,
	}

	tables := slices.Clone(stored)
	for i, t := range stored {
		each := changes[t.Definition.Name]
		if each == nil {
			continue
		}

		tables[i].Each = func(use func([]mysqldump.Value) error) error {
			if len(d.pairs) == 0 {
				return t.Each(use)
			}

			types, err := p.types()
			if err != nil {
				return err
			}
			return each(t, types, use)
		}
	}
	return tables
}

func readPairTypes(ctx context.Context, core *genomedb.Database) (pairTypes, error) {
	types := pairTypes{ids: map[string]int64{}}
	r := storedReader{ctx: ctx, core: core}

	var id int64
	var code string
	r.each("attrib_type", "attrib_type_id, code", []any{&id, &code}, func() bool {
		types.lastStored = max(types.lastStored, id)
		if slices.Contains(pairCodes, code) {
			types.ids[code] = id
		}
		return true
	})

	for i, code := range pairCodes {
		types.ids[code] = cmp.Or(types.ids[code], types.lastStored+1+int64(i))
	}
	return types, r.err
}

func (storedPairs) eachType(t StoredTable, types pairTypes, use func([]mysqldump.Value) error) error {
	if err := t.Each(use); err != nil {
		return err
	}

	for _, code := range pairCodes {
		if types.ids[code] <= types.lastStored {
			continue
		}

		id := generate.Int(types.ids[code])
		values := map[string]mysqldump.Value{"attrib_type_id": id, "code": text(code), "name": text(code)}
		if err := use(t.rowOf(values)); err != nil {
			return err
		}
	}
	return nil
}

// eachAttribute replaces what the stored rows say about the pair of a transcript.
func (p storedPairs) eachAttribute(t StoredTable, types pairTypes, use func([]mysqldump.Value) error) error {
	isReplaced := map[[2]int64]bool{}
	for transcript := range p.pairs {
		for _, kind := range types.ids {
			isReplaced[[2]int64{p.idOf(transcript), kind}] = true
		}
	}

	owner, kind := slices.Index(t.columns(), "transcript_id"), slices.Index(t.columns(), "attrib_type_id")
	err := t.Each(func(row []mysqldump.Value) error {
		if isReplaced[[2]int64{row[owner].Int, row[kind].Int}] {
			return nil
		}
		return use(row)
	})
	if err != nil {
		return err
	}

	for _, transcript := range slices.Sorted(maps.Keys(p.pairs)) {
		for _, a := range p.pairs[transcript] {
			values := map[string]mysqldump.Value{"transcript_id": generate.Int(p.idOf(transcript)),
				"attrib_type_id": generate.Int(types.ids[a.code]), "value": text(a.value)}
			if err := use(t.rowOf(values)); err != nil {
				return err
			}
		}
	}
	return nil
}

// rowOf returns a row with some values by column. The others are NULL.
func (t StoredTable) rowOf(values map[string]mysqldump.Value) (row []mysqldump.Value) {
	for _, c := range t.Definition.Columns {
		row = append(row, values[c.Name])
	}
	return row
}
