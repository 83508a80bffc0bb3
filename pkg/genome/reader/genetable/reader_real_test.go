package genetable_test

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/sharedtest"
)

func loadAnnotation(t *testing.T, annotation, fasta string) genetable.Reader {
	db := t.TempDir()
	_, err := load.Genome(t.Context(), load.GenomeConfig{DB: db, Species: "homo_sapiens", Assembly: "A1",
		Annotation: annotation, FASTA: fasta})
	if err != nil {
		t.Fatal(err)
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return readerOf(t, genome, "homo_sapiens")
}

// The file gives its genes an external ID, but for the last one, whose transcript has it.
func TestXrefOnAnUnusualFeature(t *testing.T) {
	const genes = 300

	text := "##gff-version 3\n"
	for i := 1; i <= genes; i++ {
		onGene, onTranscript := fmt.Sprint(";Dbxref=GeneID:", i), ""
		if i == genes {
			onGene, onTranscript = onTranscript, onGene
		}

		place := fmt.Sprintf("%d\t%d\t.\t+\t.", i, i+9)
		text += fmt.Sprintf("1\tlab\tgene\t%s\tID=g%d%s\n", place, i, onGene)
		text += fmt.Sprintf("1\tlab\tncRNA\t%s\tID=t%d;Parent=g%[2]d%s\n", place, i, onTranscript)
		text += fmt.Sprintf("1\tlab\texon\t%s\tParent=t%d\n", place, i)
	}
	text += "##FASTA\n>1\n" + strings.Repeat("ACGT", genes) + "\n"

	file := filepath.Join(t.TempDir(), "genes.gff3")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	r := loadAnnotation(t, file, "")
	r.Databases = []string{"EntrezGene"}

	found := read(t, r, choose(t, r, genetable.ByAccession, "EntrezGene", "1", fmt.Sprint(genes)))
	if len(found) != 2 {
		t.Fatalf("got %d genes, want 2", len(found))
	}
	for _, g := range found {
		xrefs := g.XrefsOf(nil, "EntrezGene")
		if len(xrefs) != 1 || "g"+xrefs[0].Accession != g.ID || g.Name != "" {
			t.Errorf("%s has the name %q and the IDs %v", g.ID, g.Name, xrefs)
		}
	}
}

func TestCountedGCEqualsBioMarts(t *testing.T) {
	file, err := os.Open(sharedtest.Path(t, "biomart/human-gc-22-MT.csv"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	records, err := csv.NewReader(file).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{}
	for _, record := range records {
		want[record[0]] = record[2]
	}

	from := sharedtest.Path(t, "genomes/human-mt")
	r := loadAnnotation(t, filepath.Join(from, "ensembl.gff3.gz"), filepath.Join(from, "genome.fa.gz"))
	r.Details = genetable.GeneGC

	genes := read(t, r, nil)
	if len(genes) != 37 {
		t.Errorf("got %d genes, want 37", len(genes))
	}
	for _, g := range genes {
		if g.GC != want[g.ID] {
			t.Errorf("%s: got %q, want %q", g.ID, g.GC, want[g.ID])
		}
	}

	s, err := genetable.SummaryOf(t.Context(), r.DB)
	if err != nil {
		t.Fatal(err)
	}
	if !s.GC || !s.Descriptions || s.Bands || s.Evidence || s.InterPro || len(s.Analyses) > 0 {
		t.Errorf("the summary of a GFF3 file is %+v", s)
	}
}

// Package feature divides transcripts by other code, for /overlap and /sequence.
func TestExonPartsEqualThoseOfPackageFeature(t *testing.T) {
	r := readerOf(t, fixture.OpenDatabases(t), "homo_sapiens")
	r.Details = genetable.TranscriptCoding
	features := feature.Reader{DB: r.DB, Assembly: r.Assembly}

	coding := 0
	for _, g := range read(t, r, nil) {
		for _, transcript := range g.Transcripts() {
			models, err := features.TranscriptsByID(t.Context(), []string{transcript.ID})
			if err != nil {
				t.Fatal(err)
			}
			model := models[transcript.ID]

			var utr5, cds, utr3 []assembly.Span
			for _, e := range transcript.Exons {
				utr5, cds, utr3 = with(utr5, e.Parts.UTR5), with(cds, e.Parts.Coding), with(utr3, e.Parts.UTR3)
			}

			if !sameSpans(utr5, model.UTR5()) || !sameSpans(cds, model.CodingParts()) || !sameSpans(utr3, model.UTR3()) {
				t.Errorf("%s has the parts %v, %v and %v", transcript.ID, utr5, cds, utr3)
			}
			if len(cds) > 0 {
				coding++
			}
		}
	}

	if coding < 20 {
		t.Errorf("only %d transcripts are coding", coding)
	}
}

func with(spans []assembly.Span, s genetable.Span) []assembly.Span {
	if s == (genetable.Span{}) {
		return spans
	}
	return append(spans, assembly.Span(s))
}

func sameSpans(spans []assembly.Span, parts []assembly.Slice) bool {
	return slices.EqualFunc(spans, parts, func(s assembly.Span, part assembly.Slice) bool {
		return s.Start == part.Start && s.End == part.End
	})
}
