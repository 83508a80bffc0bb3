// Package coredb turns a gene set into the rows of an Ensembl core database.
package coredb

import (
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coreschema"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/genome/load/geneset"
	"mirrornet/pkg/genome/load/organism"
)

// SchemaVersion is the version of Ensembl's schema that the rows follow.
const SchemaVersion = 116

// aliasSchema defines the one table that Ensembl's schema lacks. It holds the further IDs of features.
const aliasSchema = `CREATE TABLE stable_id_alias (
  alias varchar(255) NOT NULL, object_type enum('Gene','Transcript','Translation') NOT NULL,
  stable_id varchar(128) NOT NULL, KEY alias_idx (alias)
);`

// unusedKeys are the indexes of large tables that no query of the API needs. Building them would slow the load.
var unusedKeys = map[string][]string{
	"gene":               {"analysis_idx", "canonical_transcript_id_idx"},
	"transcript":         {"analysis_idx", "canonical_translation_idx"},
	"exon_transcript":    {"PRIMARY"},
	"transcript_attrib":  {"transcript_attribx", "type_val_idx", "val_only_idx"},
	"translation_attrib": {"translation_attribx", "type_val_idx", "val_only_idx"},
	"xref":               {"info_type_idx"},
	"object_xref":        {"analysis_idx"},
	"ontology_xref":      {"object_source_type_idx", "source_idx"},
}

// Database is the content of one core database, apart from its DNA.
type Database struct {
	Set      *geneset.Set
	Identity organism.Identity
	Header   gff.Header
	Release  int // 0 if the genome has no release number
	// Sources is read when the meta table is written, which is the last.
	Sources []genomedb.SourceFile
	// XrefTables are read when the xref table is written.
	XrefTables []*XrefTable

	genes       []gene
	transcripts []transcript
	exonIDs     []int32 // of each transcript's exons, one transcript after another
	attributes  numbering
	analyses    numbering
	references  references
	pairs       map[int32][]attribute // from MANE's table, by transcript
	stored      *storedXrefs          // nil unless a loaded database is extended
}

// gene is a gene with the row numbers that refer to it or that it refers to.
type gene struct {
	*gff.Gene
	on                           *geneset.Sequence
	id, firstTranscript, display int32
	fromXref                     xrefDescription
}

// transcript is like gene for a transcript.
type transcript struct {
	*gff.Transcript
	gene                     *gene
	id, translation, display int32
	firstExon                int32 // in exonIDs
	canonical                bool
}

// content is the source of a table's rows.
type content struct {
	table   string
	columns string
	fill    func(*generate.Rows) error
}

// in returns the content as a table of a definition, which loses the keys that it does not need.
func (c content) in(definition *mysqldump.Table) generate.Table {
	definition.Keys = slices.DeleteFunc(definition.Keys, func(k mysqldump.Key) bool {
		return c.fill == nil || slices.Contains(unusedKeys[c.table], k.Name)
	})
	return generate.Table{Definition: definition, Columns: strings.Fields(c.columns), Fill: c.fill}
}

// Tables returns the tables that have rows, and then the empty ones. They must be written in this order, because a
// table's rows refer to numbers that earlier ones assigned. The meta table comes apart.
func (d *Database) Tables() (tables []generate.Table, meta generate.Table, err error) {
	schema, err := mysqldump.ParseSchema("core.sql", strings.NewReader(coreschema.SQL+aliasSchema))
	if err != nil {
		return nil, meta, err
	}

	unwritten := map[string]*mysqldump.Table{}
	for i, t := range schema.Tables {
		unwritten[t.Name] = &schema.Tables[i]
	}
	delete(unwritten, "dna")
	d.allowNamesInOtherCase(unwritten["seq_region"])

	define := func(c content) generate.Table {
		t := unwritten[c.table]
		delete(unwritten, c.table)
		return c.in(t)
	}

	d.number()
	for _, c := range slices.Concat(d.xrefTables(), d.exonTables(), d.geneTables(), d.sequenceTables(), d.listTables()) {
		tables = append(tables, define(c))
	}

	meta = define(content{"meta", metaColumns, d.fillMeta})
	for _, t := range schema.Tables {
		if unwritten[t.Name] != nil {
			tables = append(tables, define(content{table: t.Name}))
		}
	}
	return tables, meta, nil
}

// number assigns the row numbers of genes, transcripts and translations.
func (d *Database) number() {
	var transcripts, translations, exons int32
	for sequence, g := range d.Set.Genes {
		d.genes = append(d.genes, gene{Gene: g, on: sequence, id: int32(len(d.genes) + 1), firstTranscript: transcripts + 1})
		transcripts += int32(len(g.Transcripts))
	}

	d.transcripts = make([]transcript, 0, transcripts)
	for i := range d.genes {
		g := &d.genes[i]
		canonical := geneset.Canonical(g.Gene)

		for j, t := range g.Transcripts {
			row := transcript{Transcript: t, gene: g, id: g.firstTranscript + int32(j), firstExon: exons}
			row.canonical = j == canonical
			if t.CDS != nil {
				translations++
				row.translation = translations
			}

			d.transcripts = append(d.transcripts, row)
			exons += int32(len(t.Exons))
		}
	}
	d.exonIDs = make([]int32, 0, exons)
}

// numbering gives names row numbers in the order of their first use. It ignores case, as the database does.
type numbering struct {
	names []string
	ids   map[string]int
}

func (n *numbering) id(name string) int {
	id := n.ids[name]
	if id != 0 {
		return id
	}

	if n.ids == nil {
		n.ids = map[string]int{}
	}
	folded := strings.ToLower(name)
	if n.ids[folded] == 0 {
		n.names = append(n.names, name)
		n.ids[folded] = len(n.names)
	}

	n.ids[name] = n.ids[folded]
	return n.ids[name]
}

func text(s string) mysqldump.Value { return generate.Text(s) }

func number[T int | int8 | int32](n T) mysqldump.Value { return generate.Int(n) }
