package vcfscan

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/variationschema"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// Database describes the variation database to make.
type Database struct {
	GenomeFile    string // empty for a folder, whose manifest says where the VCF file is
	SchemaVersion int
	Release       string // the value of the meta key mirrornet.release
	// Sources describes the files, unless the core database does.
	Sources []genomedb.SourceFile
}

// Tables returns all tables of a variation database's main file. Those of Ensembl's schema are empty, except meta and
// source. Write the segments first.
func (idx *Index) Tables(d Database) ([]generate.Table, error) {
	definitions := variationschema.SQL + vcfstore.Schema
	if slices.ContainsFunc(idx.Files, func(f File) bool { return f.Copied != "" || f.IsOwned }) {
		definitions += placeSchema
	}
	if slices.ContainsFunc(idx.Files, func(f File) bool { return f.IsOwned }) {
		definitions += nearbySchema
	}
	if len(idx.Segments) > 0 {
		definitions += vcfstore.SegmentSchema
	}

	filled := map[string]generate.Table{
		"meta":        idx.metaTable(d),
		"source":      idx.sourceTable(),
		"vcf_file":    idx.fileTable(),
		"vcf_path":    idx.pathTable(d.GenomeFile),
		"vcf_chunk":   idx.chunkTable(idx.chunker),
		"vcf_name":    idx.nameTable(idx.chunker),
		"vcf_segment": idx.segmentTable(),
	}
	for name, field := range digestTables {
		filled[name] = idx.digestTable(field)
	}

	return define(definitions, filled)
}

// SegmentTables returns the two tables of a new segment.
func (idx *Index) SegmentTables(s *Segment) ([]generate.Table, error) {
	tables, err := define(vcfstore.Schema, map[string]generate.Table{
		"vcf_chunk": idx.chunkTable(s.rows),
		"vcf_name":  idx.nameTable(s.rows),
	})
	return slices.DeleteFunc(tables, func(t generate.Table) bool { return t.Fill == nil }), err
}

// define returns the tables of a schema. Those that are not among the filled ones are empty.
func define(definitions string, filled map[string]generate.Table) (tables []generate.Table, err error) {
	schema, err := mysqldump.ParseSchema("variation.sql", strings.NewReader(definitions))
	if err != nil {
		return nil, err
	}

	for i, definition := range schema.Tables {
		t := filled[definition.Name]
		t.Definition = &schema.Tables[i]
		tables = append(tables, t)
	}
	return tables, nil
}

func table(columns string, fill func(*generate.Rows) error) generate.Table {
	return generate.Table{Columns: strings.Fields(columns), Fill: fill}
}

func (idx *Index) metaTable(d Database) generate.Table {
	return table("meta_key meta_value", func(rows *generate.Rows) error {
		rows.Add(generate.Text("schema_type"), generate.Text("variation"))
		rows.Add(generate.Text("schema_version"), generate.Text(strconv.Itoa(d.SchemaVersion)))
		rows.Add(generate.Text("mirrornet.release"), generate.Text(d.Release))

		if slices.ContainsFunc(idx.Files, func(f File) bool { return f.HasAF && f.Project == vcfstore.Cohort }) {
			rows.Add(generate.Text(vcffreq.CohortKey), generate.Text("1"))
		}

		for _, source := range d.Sources {
			rows.Add(generate.Text(genomedb.SourceKey), generate.Text(source.MetaValue()))
		}
		return idx.addTraits(rows)
	})
}

func (idx *Index) addTraits(meta *generate.Rows) error {
	if !slices.ContainsFunc(idx.Files, func(f File) bool { return f.Traits != vcfstore.Traits{} }) {
		return nil
	}

	var traits []vcfstore.Traits
	for _, f := range idx.Files {
		traits = append(traits, f.Traits)
	}

	encoded, err := json.Marshal(traits)
	meta.Add(generate.Text(vcfstore.TraitsKey), generate.Text(string(encoded)))
	return err
}

func (idx *Index) sourceTable() generate.Table {
	return table("name description data_types", func(rows *generate.Rows) error {
		listed := map[string]bool{} // files in different folders may share a name

		for _, f := range idx.Files {
			var kinds []string
			if f.dataTypes != "" {
				kinds = append(kinds, f.dataTypes)
			}
			if f.Short > 0 {
				kinds = append(kinds, "variation")
			}
			if f.Structural > 0 {
				kinds = append(kinds, "structural_variation")
			}

			name := f.Name()
			if len(kinds) == 0 || listed[strings.ToLower(name)] {
				continue
			}
			listed[strings.ToLower(name)] = true
			rows.Add(generate.Text(name), generate.Text(vcfstore.Description(name)),
				generate.Text(strings.Join(kinds, ",")))
		}
		return nil
	})
}

func (idx *Index) fileTable() generate.Table {
	format := vcfstore.Format(len(idx.Files))
	if slices.ContainsFunc(idx.Files, func(f File) bool { return f.Traits.EarlyInsertions }) {
		format = vcfstore.FormatWithMovedInsertions
	}
	if len(idx.Segments) > 0 {
		format = vcfstore.FormatWithSegments
	}

	return table("format name in_place bytes digest last_chunk project", func(rows *generate.Rows) error {
		for _, f := range idx.Files {
			rows.Add(generate.Int(format), generate.Text(f.Name()),
				generate.Bool(f.Copied == ""), generate.Int(f.identity.Bytes), generate.Text(f.identity.Digest),
				generate.Int(f.lastChunk), generate.Text(string(f.Project)))
		}
		return nil
	})
}

func (idx *Index) pathTable(genomeFile string) generate.Table {
	t := table("relative_path absolute_path", func(rows *generate.Rows) error {
		dir, err := filepath.Abs(filepath.Dir(genomeFile))
		if err != nil || genomeFile == "" {
			return err
		}

		for _, f := range idx.Files {
			if f.Copied != "" {
				continue
			}

			absolute, err := filepath.Abs(f.Read)
			if err != nil {
				return err
			}
			relative, err := filepath.Rel(dir, absolute)
			if err != nil {
				return err
			}
			rows.Add(generate.Text(relative), generate.Text(absolute))
		}
		return nil
	})

	t.Local = true
	return t
}

func (idx *Index) segmentTable() generate.Table {
	return table("segment shift fingerprint", func(rows *generate.Rows) error {
		for i, shift := range idx.shifts() {
			s, fingerprint := idx.Files[i].segment, ""
			if s != nil {
				fingerprint = s.Fingerprint
			}
			rows.Add(generate.Int(slices.Index(idx.Segments, s)+1), generate.Int(shift), generate.Text(fingerprint))
		}
		return nil
	})
}

// shiftOfChunk returns a function that gives the shift of a chunk's file; see [Index.shifts].
func (idx *Index) shiftOfChunk() func(chunk int64) int64 {
	shifts := idx.shifts()

	lastChunks := make([]int64, len(idx.Files))
	for i, f := range idx.Files {
		lastChunks[i] = f.lastChunk
	}

	return func(chunk int64) int64 {
		file, _ := slices.BinarySearch(lastChunks, chunk)
		return shifts[file]
	}
}

func (idx *Index) chunkTable(from *chunker) generate.Table {
	shiftOf := idx.shiftOfChunk()

	const columns = "chunk_id seq_region_id width first_base last_base file_offset bytes crc deflated"

	t := table(columns, func(rows *generate.Rows) error {
		return from.eachChunk(func(c chunkRow, deflated []byte) error {
			c.ID -= shiftOf(c.ID)

			var text mysqldump.Value
			if len(deflated) > 0 {
				text = mysqldump.Value{Kind: mysqldump.IsBlob, Data: deflated}
			}

			rows.Add(generate.Int(c.ID), generate.Int(c.Sequence), generate.Int(vcfstore.Width(c.Last-c.First)),
				generate.Int(c.First), generate.Int(c.Last),
				generate.Int(c.Offset), generate.Int(c.Bytes), generate.Int(c.CRC), text)
			return rows.Err()
		})
	})

	t.Compressed = "deflated"
	return t
}

func (idx *Index) nameTable(from *chunker) generate.Table {
	shiftOf := idx.shiftOfChunk()

	return table("name_key", func(rows *generate.Rows) error {
		return from.eachNameKey(func(key int64) error {
			rows.Add(generate.Int(key - shiftOf(key&vcfstore.MaxChunk)))
			return rows.Err()
		})
	})
}
