package vepcache

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/perlstorable"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/test/kit/sharedtest"
	"mirrornet/pkg/test/kit/tabixtest"
)

func open(t testing.TB, folder string, o Options) *Cache {
	t.Helper()
	c, err := Open(folder, o)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func ids(list []transcript) (ids []string) {
	for _, t := range list {
		ids = append(ids, fmt.Sprint(t.value.ID, "/", t.number))
	}
	return ids
}

func TestTranscript(t *testing.T) {
	var skipped []string
	c := open(t, "testdata/homo_sapiens/110_GRCh38", Options{Skipped: func(err error) {
		skipped = append(skipped, err.Error())
	}})
	list, err := c.Transcripts(t.Context(), "7", 2012, 3000)
	if err != nil || len(list) != 1 {
		t.Fatalf("%d transcripts, %v; want 1", len(list), err)
	}
	got := list[0]
	want := &effect.Transcript{
		ID: "ENST1", Version: 4, Biotype: "protein_coding", Strand: 1, GeneticCode: 1,
		Exons:   []effect.Range{{Start: 1001, End: 1010}, {Start: 2001, End: 2012}},
		Spliced: "CCCATGTGAAAAGCATAAGGGG", CodingStart: 4, CodingEnd: 18,
		ProteinID: "ENSP1", ProteinVersion: 3, Protein: "MUKA",
		ProteinEdits: []effect.Edit{{Start: 2, End: 2, Seq: "U"}},
	}
	if diff := cmp.Diff(want, got.Transcript); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(annotation.Gene{
		GeneID: "ENSG1", GeneVersion: 2, GeneRange: effect.Range{Start: 1001, End: 2012},
		Symbol: "MADEUP1", SymbolSource: "HGNC", HGNC: "HGNC:1", Phenotype: true,
	}, got.Gene); diff != "" {
		t.Error(diff)
	}
	for name, pair := range map[string][2]any{
		"references": {got.RefSeq, []string{"NM_1.1", "NM_2.1"}},
		"UniProt": {[][]string{got.SwissProt, got.TrEMBL, got.UniParc, got.Isoform},
			[][]string{{"P1.1"}, nil, {"UPI1"}, {"P1-1"}}},
		"domains": {got.Domains, []annotation.Domain{{Start: 2, End: 3, Program: "Pfam", ID: "PF1"}}},
		"others": {[]any{got.CCDS, got.Source, got.Canonical, got.Start, got.End},
			[]any{"CCDS1.1", "havana", true, 1001, 2012}},
	} {
		if diff := cmp.Diff(pair[1], pair[0]); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
	if v, ok := got.Attribute("TSL"); !ok || v != "tsl1" {
		t.Errorf("the support level is %q", v)
	}
	sift, err := got.Predictions(t.Context(), variation.SIFT)
	if s := sift.Score(2, 'C'); err != nil || s == nil || *s != 0.05 || sift.Score(3, 'C') != nil {
		t.Errorf("SIFT gives C at residue 2 %v, %v; want 0.05", s, err)
	}
	if v, none := sift.Verdict(variation.SIFT, 2, 'C'), sift.Verdict(variation.SIFT, 2, 'D'); v != "deleterious" ||
		none != "" {
		t.Errorf("SIFT calls C at residue 2 %q, and D %q", v, none)
	}
	if p, err := got.Predictions(t.Context(), variation.PolyPhen); p != nil || err != nil {
		t.Errorf("PolyPhen is %v, %v; want none", p, err)
	}
	if want := []string{"transcript ENST3: its Strand is 0; give 1 or -1"}; !slices.Equal(skipped, want) {
		t.Errorf("skipped %q, want %q", skipped, want)
	}
}

// A transcript that spans two intervals is returned once, for any synonym of its chromosome.
func TestPlaces(t *testing.T) {
	c := open(t, "testdata/homo_sapiens/110_GRCh38", Options{Species: "homo_sapiens", Assembly: "grch38"})
	for _, q := range []struct {
		name       string
		start, end int
		want       string
	}{
		{"7", 1, 2_000_000, "[ENST1/1 ENST2/2]"},
		{"chr7", 1_000_001, 1_000_001, "[ENST2/2]"},
		{"Chr7", 1_000_000, 1_000_000, "[ENST2/2]"},
		{"CM000669.2", 1_000_001, 1_000_000, "[ENST2/2]"},
		{"NC_000007.14", 1001, 1001, "[ENST1/1]"},
		{"7", 1000, 1000, "[]"},
		{"7", 1 << 60, 1 << 61, "[]"},
		{"7", -5, 0, "[]"},
		{"8", 1, 1000, "[]"},
		{"../7", 1, 2000, "[]"},
		{"", 1, 2000, "[]"},
	} {
		list, err := c.transcripts(t.Context(), q.name, q.start, q.end)
		if got := fmt.Sprint(ids(list)); err != nil || got != q.want {
			t.Errorf("%s:%d-%d has %s, %v; want %s", q.name, q.start, q.end, got, err, q.want)
		}
	}
	i := c.Info()
	if i.Species != "homo_sapiens" || i.Assembly != "GRCh38" || i.Release != "110" || i.Kind != Ensembl ||
		i.Sources["dbSNP"] != "156" {
		t.Errorf("the cache is %+v", i)
	}
}

func TestRefSeq(t *testing.T) {
	c := open(t, "testdata/homo_sapiens_refseq/110_GRCh38", Options{Species: "homo_sapiens"})
	list, err := c.transcripts(t.Context(), "7", 3000, 4000)
	if got := fmt.Sprint(ids(list)); err != nil || got != "[NM_1.1/9 NM_2.1/6 ENSESTT1/8]" {
		t.Fatalf("%s, %v; want the one that Ensembl imported, the one with the lowest number, and an EST", got, err)
	}
	if list[0].value.Version != 0 || list[0].value.Uncurated || !list[2].value.Uncurated ||
		list[1].value.Symbol != "MADEUP1" || c.Info().Kind != RefSeq {
		t.Errorf("the transcripts are %+v, %+v and %+v", list[0].value, list[1].value, list[2].value)
	}
	list, err = c.transcripts(t.Context(), "7", 8000, 9000)
	if got := fmt.Sprint(ids(list)); err != nil || got != "[NM_2.1/2]" {
		t.Errorf("the second location has %s, %v", got, err)
	}
	if known, err := c.Known(t.Context(), "7", 1, 1000); known != nil || err != nil {
		t.Errorf("a cache without variants has %v, %v", known, err)
	}
}

func TestRegulation(t *testing.T) {
	c := open(t, "testdata/homo_sapiens/110_GRCh38", Options{})
	r, err := c.Regulatory(t.Context(), "7", 1100, 1200)
	if err != nil || len(r) != 1 ||
		*r[0] != (annotation.Regulatory{ID: "ENSR1",
			Start: 900, End: 1100, Type: "enhancer"}) {
		t.Errorf("the regulatory features are %+v, %v", r, err)
	}
	m, err := c.Motifs(t.Context(), "7", 1006, 1200)
	if err != nil || len(m) != 1 {
		t.Fatalf("%d motifs, %v; want 1", len(m), err)
	}
	got := fmt.Sprintf("%s %v %d %s %s %q %.3f", m[0].ID, m[0].Range, m[0].Strand, m[0].Sequence, m[0].MatrixID,
		m[0].Factors, m[0].Matrix)
	// log2((8 + 0.1) / (8 + 0.4) / 0.25) and log2(0.1 / 8.4 / 0.25)
	if want := `ENSM1 {1005 1006} -1 AC ENSPFM1 ["ABC1::DEF2" "GHI3"] [[1.948 -4.392 -4.392 -4.392] [0.000 0.000 0.000 0.000]]`; got != want {
		t.Errorf("%s\n%s", got, want)
	}
}

func TestKnown(t *testing.T) {
	for name, folder := range map[string]string{"intervals": "testdata/homo_sapiens/110_GRCh38", "indexed": indexed(t)} {
		t.Run(name, func(t *testing.T) {
			c := open(t, folder, Options{})
			list, err := c.Known(t.Context(), "chr7", 1005, 1005)
			if err != nil || len(list) == 0 {
				t.Fatalf("%v, %v", list, err)
			}
			if diff := cmp.Diff(annotation.Known{
				Sequence: map[string]string{"indexed": "7"}[name],
				Name:     "rs3", Start: 1005, End: 1005, Strand: 1, Alleles: "A/C/G", Phenotype: true,
				MinorAllele: "C", MinorFrequency: 0.012, ClinicalSignificance: []string{"benign", "likely_benign"},
				PubMed: []string{"123", "456"},
				Frequencies: []annotation.Frequency{{Population: "AFR", Allele: "C", Frequency: 0.02},
					{Population: "AFR", Allele: "G", Frequency: 0.1}, {Population: "gnomADe", Allele: "C", Frequency: 0.5}},
			}, list[max(slices.IndexFunc(list, func(k annotation.Known) bool { return k.Name == "rs3" }), 0)]); diff != "" {
				t.Error(diff)
			}
			all, err := c.Known(t.Context(), "7", 1, 2_000_000)
			if err != nil || len(all) != 4 {
				t.Fatalf("%v, %v", all, err)
			}
			for _, k := range all {
				if k.Name == "rs1" && (!k.Failed || k.End != 1008) || k.Name == "COSV1" && (!k.Somatic || k.End != 1006) ||
					k.Name == "rs2" && k.Strand != -1 {
					t.Errorf("%+v", k)
				}
			}
			if list, _ := c.Known(t.Context(), "8", 1, 1000); list != nil {
				t.Errorf("chromosome 8 has %v", list)
			}
		})
	}
	overlapping(t, open(t, "testdata/homo_sapiens/110_GRCh38", Options{}), "rs3 rs1")
	overlapping(t, open(t, indexed(t), Options{}), "rs1 rs3")
}

// overlapping checks that a position finds the variants that start before it, too.
func overlapping(t *testing.T, c *Cache, inFileOrder string) {
	for at, want := range map[int]string{1000: "", 1001: "rs1", 1005: inFileOrder, 1006: "rs1 COSV1", 1007: "rs1 COSV1",
		1008: "rs1", 1009: "rs2", 1010: ""} {
		list, err := c.Known(t.Context(), "7", at, at)
		var names []string
		for _, k := range list {
			names = append(names, k.Name)
		}
		if got := strings.Join(names, " "); err != nil || got != want {
			t.Errorf("on %d lie %q, %v; want %q, in the order of the file", at, got, err, want)
		}
	}
}

// indexed returns a copy of the test cache in the layout of VEP's convert_cache.pl.
func indexed(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "homo_sapiens", "110_GRCh38")
	if err := os.CopyFS(dir, os.DirFS("testdata/homo_sapiens/110_GRCh38")); err != nil {
		t.Fatal(err)
	}
	info, _ := os.ReadFile("testdata/homo_sapiens/110_GRCh38/info.txt")
	info = bytes.Replace(info, []byte("variation_name"), []byte("chr,variation_name"), 1)
	os.WriteFile(filepath.Join(dir, "info.txt"), append(info, "var_type\ttabix\n"...), 0o600)
	text, err := unzip("testdata/homo_sapiens/110_GRCh38/7/1-1000000_var.gz")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(dir, "7", "1-1000000_var.gz")); err != nil {
		t.Fatal(err)
	}
	var rows []string
	for line := range strings.Lines(string(text)) {
		cells := strings.Split("7 "+strings.TrimSpace(line), " ")
		for i := range cells {
			if cells[i] == "" {
				cells[i] = "."
			}
		}
		rows = append(rows, strings.Join(cells, "\t")+"\n")
	}
	slices.SortFunc(rows, func(a, b string) int {
		return strings.Compare(strings.Split(a, "\t")[4], strings.Split(b, "\t")[4])
	})
	tabixtest.Write(t, filepath.Join(dir, "7", "all_vars.gz"), strings.Join(rows, ""), 1, 5, 5)
	return dir
}

func reference(t testing.TB, name string) string {
	return sharedtest.Path(t, "ensembl/test-genome-DBs/testdata/vep/"+name)
}

// Every transcript in Ensembl's test caches can be prepared.
func TestReferenceCaches(t *testing.T) {
	for name, want := range map[string]string{
		"homo_sapiens/86_GRCh37":        "4: 2 0 59 20 23431, 6: 20 6 0 0 0, 7: 134 73 349 1460 43254, 8: 13 1 94 29 20626",
		"homo_sapiens_refseq/86_GRCh37": "4: 0 0 0 0 0, 6: 0 0 0 0 0, 7: 43 38 155 125 49348, 8: 0 0 0 0 0",
	} {
		c := open(t, reference(t, name), Options{Skipped: func(err error) { t.Error(err) }})
		var got []string
		for _, chromosome := range []string{"4", "6", "7", "8"} {
			list, err := c.Transcripts(t.Context(), chromosome, 1, 200_000_000)
			if err != nil {
				t.Fatal(err)
			}
			coding := 0
			for _, tr := range list {
				if tr.ProteinID != "" {
					coding++
				}
				for _, analysis := range []string{variation.SIFT, variation.PolyPhen} {
					if tr.Predictions == nil {
						continue
					}
					if _, err := tr.Predictions(t.Context(), analysis); err != nil {
						t.Error(err)
					}
				}
			}
			regulatory, err1 := c.Regulatory(t.Context(), chromosome, 1, 200_000_000)
			motifs, err2 := c.Motifs(t.Context(), chromosome, 1, 200_000_000)
			known, err3 := c.Known(t.Context(), chromosome, 1, 200_000_000)
			if err := errors.Join(err1, err2, err3); err != nil {
				t.Fatal(err)
			}
			got = append(got, fmt.Sprintf("%s: %d %d %d %d %d", chromosome, len(list), coding, len(regulatory),
				len(motifs), len(known)))
		}
		if got := strings.Join(got, ", "); got != want {
			t.Errorf("%s has\n%s, want\n%s", name, got, want)
		}
	}
}

func FuzzTranscript(f *testing.F) {
	for _, name := range []string{"1-1000000.gz", "1-1000000_reg.gz"} {
		data, err := unzip("testdata/homo_sapiens/110_GRCh38/7/" + name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		doc, err := perlstorable.Read(data)
		if err != nil {
			return
		}

		b := builder{texts: texts{}, matrices: map[any]*matrix{}, refseq: true}
		for _, chromosome := range doc.Root().Hash {
			for _, v := range chromosome.Array {
				if tr, err := b.transcript(v); err == nil && tr.Predictions != nil {
					tr.Predictions(t.Context(), variation.SIFT)
				}
			}

			for _, v := range chromosome.Get("RegulatoryFeature").Array {
				b.regulatory(v)
			}
			for _, v := range chromosome.Get("MotifFeature").Array {
				motif := b.motif(v, map[matrixKey]*annotation.Motif{})
				if _, err := json.Marshal(motif.Matrix); err != nil {
					t.Error(err)
				}
			}
		}
	})
}

// The index finds each line where parsing places it, and JSON can express its numbers.
func FuzzKnown(f *testing.F) {
	f.Add("rs3   1005  A/C/G  C 0.0120 benign,likely_benign 1 123,456 C:0.02,G:0.1 C:0.5\nrs4   9 8 -/A\n")
	f.Add("rs3   1005  A/C  C nan")
	f.Add("rs3   1005  A/C       C:inf")

	c, err := readColumns(strings.Fields("variation_name failed somatic start end allele_string strand minor_allele " +
		"minor_allele_freq clin_sig phenotype_or_disease pubmed AFR"))
	if err != nil {
		f.Fatal(err)
	}

	f.Fuzz(func(t *testing.T, text string) {
		index, err := c.index(text, " ")
		if err != nil {
			return
		}

		offset := 0
		for line := range strings.Lines(text) {
			at := uint32(offset)
			offset += len(line)
			line = strings.TrimSuffix(line, "\n")

			k, err := c.parse(line, " ")
			if err != nil {
				continue
			}

			start, end, _ := c.place(line, " ")
			found := slices.Contains(index.places.overlapping(k.Start, k.Start), at)
			if k.Start != int(start) || k.End != int(end) || !found {
				t.Errorf("%q lies at %d-%d and %v; found: %v", line, start, end, k.Range, found)
			}
			if _, err := json.Marshal(k); err != nil {
				t.Errorf("%q: %v", line, err)
			}
		}
	})
}
