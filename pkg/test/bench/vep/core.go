//go:build linux

package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"mirrornet/pkg/genome/genomedb/schema/coreschema"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// coreDatabase is the name of the dump that writeCore creates.
const coreDatabase = "homo_sapiens_core_115_38"

// writeCore writes the genes to dir as a dump of an Ensembl core database.
func (model *genomeModel) writeCore(dir string) error {
	dir = filepath.Join(dir, coreDatabase)
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	d := dump{}
	model.addAssembly(d)

	genes, longest := geneWriter{dump: d}, 0
	for i := range model.genes {
		genes.addGene(i+1, &model.genes[i])
		longest = max(longest, model.genes[i].Len())
	}

	for i, table := range []string{"gene", "transcript", "exon"} {
		d.row("meta_coord", table, 1, []int{longest, longest, 10_000}[i])
	}
	return d.write(dir)
}

// geneWriter adds the rows of genes, and counts their parts.
type geneWriter struct {
	dump
	transcripts, exons, proteins int
}

func (w *geneWriter) addGene(id int, g *genemodel.Gene) {
	w.row("xref", id, 1, fmt.Sprintf("HGNC:%d", id), g.Symbol, 0, null, "DIRECT", "")
	w.row("gene", id, g.Biotype, 1, 1, g.From+1, g.To, g.Strand, id, "ensembl", null, 1, w.transcripts+1, g.ID, 1,
		null, null)

	exons := map[genemodel.ExonKey]int{}
	for _, t := range g.Transcripts {
		w.transcripts++
		ids := w.addExons(&t, g.Strand, exons)

		protein := null
		if t.Codes() {
			w.proteins++
			protein = fmt.Sprint(w.proteins)

			first, last := t.CodingEnds(g.Strand)
			w.row("translation", w.proteins, w.transcripts, first.Offset, ids[first.Exon], last.Offset, ids[last.Exon],
				t.ProteinID, 1, null, null)
		}

		s := t.Span()
		w.row("transcript", w.transcripts, id, 1, 1, s.From+1, s.To, g.Strand, null, "ensembl", t.Biotype, null, 1,
			protein, t.ID, 1, null, null)
	}
}

// addExons adds the exons that are not yet known, and returns the IDs of all exons of the transcript.
func (w *geneWriter) addExons(t *genemodel.Transcript, strand int, known map[genemodel.ExonKey]int) (ids []int) {
	for rank, e := range t.Parts(strand) {
		key := e.Key()
		if known[key] == 0 {
			w.exons++
			known[key] = w.exons
			w.row("exon", w.exons, 1, e.From+1, e.To, strand, key.Phase, key.EndPhase, 1, 0,
				fmt.Sprintf("ENSE%011d", w.exons), 1, null, null)
		}

		w.row("exon_transcript", known[key], w.transcripts, rank+1)
		ids = append(ids, known[key])
	}
	return ids
}

// dump holds the rows of each table.
type dump map[string]*strings.Builder

func (d dump) row(table string, values ...any) {
	b := d[table]
	if b == nil {
		b = &strings.Builder{}
		d[table] = b
	}
	for i, v := range values {
		if i > 0 {
			b.WriteByte('\t')
		}
		if s, ok := v.(string); ok {
			b.WriteString(s)
		} else {
			fmt.Fprint(b, v)
		}
	}
	b.WriteByte('\n')
}

func (d dump) write(dir string) error {
	err := file(dir, coreDatabase+".sql", func(w *bufio.Writer) { w.WriteString(coreschema.SQL) })
	for table, text := range d {
		err = errors.Join(err, file(dir, table+".txt", func(w *bufio.Writer) { w.WriteString(text.String()) }))
	}
	return err
}

// null is NULL in a dump.
const null = `\N`

// addAssembly adds the species, the chromosome and the rows that all genes refer to.
func (model *genomeModel) addAssembly(d dump) {
	for i, m := range [][3]any{{null, "schema_type", "core"}, {null, "schema_version", 115},
		{1, "species.production_name", "homo_sapiens"}, {1, "species.alias", "human"},
		{1, "species.scientific_name", "Homo sapiens"}, {1, "species.taxonomy_id", 9606},
		{1, "species.division", "EnsemblVertebrates"},
		{1, "assembly.default", "GRCh38"}, {1, "assembly.name", "GRCh38"}} {
		d.row("meta", i+1, m[0], m[1], m[2])
	}
	d.row("coord_system", 1, 1, "chromosome", "GRCh38", 1, "default_version,sequence_level")
	d.row("attrib_type", 1, "toplevel", "Top Level", null)
	d.row("seq_region", 1, chromosome, 1, len(model.seq))
	d.row("seq_region_attrib", 1, 1, 1)
	d.row("dna", 1, string(model.seq))
	d.row("analysis", 1, null, "ensembl", null, null, null, null, null, null, null, null, null, "ensembl", null)
	d.row("external_db", 1, "HGNC", 1, "KNOWNXREF", 100, "HGNC Symbol", "PRIMARY_DB_SYNONYM", null, null, null)
}
