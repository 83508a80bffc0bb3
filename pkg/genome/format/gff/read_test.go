package gff

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
)

type testCase struct {
	title, rows, want string
}

func testCases(t testing.TB) []testCase {
	t.Helper()

	text, err := os.ReadFile("testdata/cases.txt")
	if err != nil {
		t.Fatal(err)
	}

	var cases []testCase

	for _, block := range strings.Split(string(text), "\n== ")[1:] {
		title, block, _ := strings.Cut(block, "\n")
		rows, want, _ := strings.Cut(block, "=> ")
		cases = append(cases, testCase{title, withTabs(rows), strings.TrimSpace(strings.ReplaceAll(want, "=> ", ""))})
	}

	return cases
}

func withTabs(rows string) string {
	var text strings.Builder
	for row := range strings.Lines(rows) {
		text.WriteString(strings.Replace(row, " ", "\t", 8))
	}

	return text.String()
}

func spell(id ID, others []string) string {
	text := id.Name
	if id.Version > 0 {
		text += fmt.Sprint("/", id.Version)
	}

	if len(others) > 0 {
		text += fmt.Sprint(others)
	}

	return text
}

func summary(annotation *Annotation) string {
	var lines []string

	for _, gene := range annotation.Genes {
		for _, t := range gene.Transcripts {
			words := []string{spell(gene.ID, gene.OtherIDs), spell(t.ID, t.OtherIDs), t.Biotype}
			for _, exon := range t.Exons {
				words = append(words, fmt.Sprint(exon.first(), "-", exon.last()))
			}

			if t.CDS != nil {
				words = append(words, spell(t.CDS.ID, t.CDS.OtherIDs), fmt.Sprint(t.CDS.Start, "..", t.CDS.End))
				if t.CDS.Phase > 0 {
					words = append(words, fmt.Sprint("phase", t.CDS.Phase))
				}

				for _, recoding := range t.CDS.Recodings {
					words = append(words, fmt.Sprintf("%c%d", recoding.Residue, recoding.Position))
				}
			}

			for _, indel := range t.Indels {
				words = append(words, fmt.Sprintf("%d%+d", indel.Start, indel.Inserted-indel.Deleted))
			}

			if t.NumberingDiffers {
				words = append(words, "renumbered")
			}

			lines = append(lines, strings.Join(append(words, t.Tags...), " "))
		}
	}

	return strings.Join(lines, "\n")
}

func TestCasesHoweverSaved(t *testing.T) {
	forms := map[string]func(string) string{
		"clean":          func(text string) string { return text },
		"CRLF":           strings.NewReplacer("\n", "\r\n").Replace,
		"CR":             strings.NewReplacer("\n", "\r").Replace,
		"empty lines":    strings.NewReplacer("\n", "\n\n\t\t\n").Replace,
		"spaces":         strings.NewReplacer("\t", "   ").Replace,
		"no-break space": strings.NewReplacer(" ", "\u00A0").Replace,
		"no last break":  strings.TrimSpace,
		"quoted": func(text string) string {
			return `"` + strings.NewReplacer(`"`, `""`, "\t", "\"\t\"", "\n", "\"\n\"").Replace(text) + `"`
		},
	}

	for _, c := range testCases(t) {
		for form, save := range forms {
			t.Run(c.title+"/"+form, func(t *testing.T) {
				cause, refused := strings.CutPrefix(c.want, "error: ")
				if refused {
					checkRefused(t, save(c.rows), cause)
					return
				}

				got := summary(mustRead(t, save(c.rows)))
				if got != c.want {
					t.Errorf("got\n%s\nwant\n%s", got, c.want)
				}
			})
		}
	}
}

func checkRefused(t *testing.T, text, cause string) {
	t.Helper()

	_, err := Read(t.Context(), iotest.OneByteReader(strings.NewReader(text)), "genes.gff")
	if err == nil || !strings.HasPrefix(err.Error(), "genes.gff") || !strings.Contains(err.Error(), cause) {
		t.Errorf("got error %v, want the file's name and %q", err, cause)
	}
}

func TestFileCutInsideARow(t *testing.T) {
	whole := withTabs("1 . mRNA 1 90 . + . ID=rna1\r\n1 . CDS 1 9 . + 0 Parent=rna1\r\n")
	last := withTabs("1 . CDS 21 90 . + 0 Parent=rna1")

	for length := 1; length < len(last); length++ {
		checkRefused(t, whole+last[:length], "line 3: ")
	}
}

func TestControlCharacters(t *testing.T) {
	checkRefused(t, "\x1b[32m1\x1b[0m . CDS 1 9 . + 0 ID=a\n", "colour codes")
	checkRefused(t, "1 . CDS 1 9 . + 0 ID=a\x00\n", "NUL")
}

func TestDescriptions(t *testing.T) {
	got := mustRead(t, `#!genome-build Example1.p2
#!genome-build-accession NCBI_Assembly:GCF_000000001.1
#!annotation-date 08/23/2024
NC_1 RefSeq region 1 900 . + . Dbxref=taxon:4932;Is_circular=true;Name=MT;genome=mitochondrion
NT_2 RefSeq region 1 500 . + . Name=1;chromosome=1;genome=genomic
NC_1 RefSeq gene 1 9 . + . ID=g;Name=COX1;gene_synonym=OXI3,Q1;Dbxref=HGNC:HGNC:1
NC_1 Curated Genomic CDS 1 9 . + 0 Parent=g;transl_table=3;product=oxidase%2C subunit 1
NC_1 RefSeq oriC 20 90 . ? . ID=o
##FASTA
>NC_1
ACGT
`)

	mitochondrion := &Sequence{
		Name: "NC_1", Aliases: []string{"MT"}, Length: 900, Kind: "chromosome", Location: "mitochondrion",
		Circular: true, GeneticCode: 3, Line: 4,
	}
	want := &Annotation{
		Format: "GFF3",
		Header: Header{
			TaxonID: 4932, Assembly: "Example1", AssemblyName: "Example1.p2", Accession: "GCF_000000001.1",
			GeneSetDate: "2024-08",
		},
		Sequences: []*Sequence{mitochondrion, {Index: 1, Name: "NT_2", Length: 500, Kind: "scaffold", Line: 5}},
		Genes: []*Gene{{
			Segment: Segment{1, 9, 1}, ID: ID{Name: "g"}, Symbol: "COX1", Synonyms: []string{"OXI3", "Q1"},
			Description: "oxidase, subunit 1", Biotype: "protein_coding", Source: "RefSeq",
			Xrefs: []Xref{{"HGNC", "HGNC:1"}}, Sequence: mitochondrion, Transcripts: got.Genes[0].Transcripts, Line: 6,
		}},
		Inferred: []Finding{
			{"sets of exons from the CDS and UTR rows of transcripts without exon rows", 1, 7},
			{"transcripts for exon or CDS rows without one", 1, 7},
		},
		Skipped:   []Finding{{"rows of type oriC", 1, 8}},
		Files:     []File{{Name: "genes.gff", FirstLine: 1, FASTALine: 9}},
		FASTALine: 9,
	}

	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\n%+v\n%+v\n%+v", got, got.Genes[0], got.Sequences[0], got.Sequences[1])
	}
}

func TestInterruptedRead(t *testing.T) {
	const rows = "1 . CDS 1 9 . + 0 ID=a\n1 . CD"

	broken := io.MultiReader(strings.NewReader(rows), iotest.ErrReader(io.ErrUnexpectedEOF))
	if _, err := Read(t.Context(), broken, "genes.gff"); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("got %v, want the reader's error", err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	if _, err := Read(ctx, strings.NewReader(rows), "genes.gff"); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the context's error", err)
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range testCases(f) {
		f.Add(c.rows)
	}

	f.Fuzz(func(t *testing.T, text string) {
		annotation, err := Read(t.Context(), strings.NewReader(text), "genes.gff")
		if err == nil {
			checkPromises(t, annotation)
		}
	})
}
