package geneindex

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// indexOf takes rows of symbol, synonym, biotype and description.
func indexOf(rows [][4]string) *Index {
	b := builder{biotypes: map[string]span{}}
	for i, r := range rows {
		b.addGene(int64(i), Gene{ID: fmt.Sprintf("ENSG%011d", i), Symbol: r[0], Biotype: r[2], Description: r[3]})
		b.addSynonym(int64(i), r[1])
	}
	return b.finish()
}

const coding = "protein_coding"

var genes = indexOf([][4]string{
	{"FOXCUT", "", "lncRNA", "forkhead RNA"},
	{"FOXQ1", "HFH1", coding, "forkhead box Q1"},
	{"FOXO1", "FKHR", coding, "forkhead box O1"},
	{"FHAD1", "", coding, "forkhead associated phosphopeptide binding domain 1"},
	{"ARSB", "", coding, "arylsulfatase B"},
	{"ARSA", "MLD", coding, "arylsulfatase A"},
	{"SHANK3", "PROSAP2", coding, "SH3 and multiple ankyrin repeat domains 3"},
	{"SHANK2", "", coding, "SH3 and multiple ankyrin repeat domains 2"},
	{"TGFB1", "", coding, "transforming growth factor beta 1"},
	{"HBB", "", coding, "hemoglobin subunit beta"},
	{"HLA-A", "", coding, ""},
	{"SEPTIN2", "SEPT2", coding, "septin 2"},
	{"BRCA1", "", coding, ""},
	{"BRAC2", "", coding, ""},
})

func TestDescribed(t *testing.T) {
	for text, want := range map[string]string{
		"forkhead":        "FOXO1 FOXQ1 FHAD1 FOXCUT",
		"FORKH":           "FOXO1 FOXQ1 FHAD1 FOXCUT",
		"box forkhead":    "FOXO1 FOXQ1",
		"forkhead-box q":  "FOXQ1",
		"arylsulfatase b": "ARSB",
		"arylsulf a":      "ARSA ARSB",
		"arylsulphatases": "ARSA ARSB",
		"β haemoglobin":   "HBB",
		"ankyrin 3":       "SHANK3",
		"head":            "",
		"forkhead septin": "",
		"1":               "",
		"b 1":             "",
	} {
		var got []string
		all := genes.Described(text, 10)
		for _, g := range all {
			got = append(got, g.Symbol)
		}

		if strings.Join(got, " ") != want {
			t.Errorf("%q finds %q, want %s", text, got, want)
		}
		if !slices.Equal(genes.Described(text, 1), all[:min(len(all), 1)]) {
			t.Errorf("%q has another first gene with a limit", text)
		}
	}
}

func TestSimilarNames(t *testing.T) {
	for _, c := range []struct {
		name  string
		find  func(string) []Match
		cases map[string]string
	}{
		{"Respelt", genes.Respelt, map[string]string{
			"shank 3": "SHANK3", "SHANK-3": "SHANK3", "hlaa": "HLA-A", "F0X01": "FOXO1", "prosap-2": "SHANK3",
			"TGF-β1": "TGFB1", "tgf beta 1": "TGFB1", "02-Sep": "SEPTIN2", "ENSGOOOOOOOOOO4": "ARSB",
			"shnak3": "", "--": "",
		}},
		{"Mistyped", genes.Mistyped, map[string]string{
			"shnak3": "SHANK3", "hank3": "SHANK3", "shankk3": "SHANK3", "shamk 3": "SHANK3", "shank": "SHANK2 SHANK3",
			"porsap2": "SHANK3", "fxq1": "FOXQ1", "brac1": "BRCA1 BRAC2", "shnka3": "", "hb": "", "ENSG00000000099": "",
		}},
		{"Mentioned", genes.Mentioned, map[string]string{
			"the arsa gene": "ARSA", "HBB, HLA-A": "HBB HLA-A", "ars b": "",
		}},
	} {
		for text, want := range c.cases {
			var got []string
			for _, m := range c.find(text) {
				got = append(got, m.Symbol)
				if m.Exact {
					t.Errorf("%s(%q) is exact", c.name, text)
				}
			}

			if strings.Join(slices.Compact(got), " ") != want {
				t.Errorf("%s(%q) finds %q, want %s", c.name, text, got, want)
			}
		}
	}
}

// cpuTime returns the nanoseconds that the process has used.
func cpuTime(b *testing.B) int64 {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return usage.Utime.Nano() + usage.Stime.Nano()
}

// BenchmarkIndex measures the genes of a human release, and ten times as many.
func BenchmarkIndex(b *testing.B) {
	for _, count := range []int{73_000, 730_000} {
		rows := make([][4]string, count)
		for i := range rows {
			rows[i] = [4]string{fmt.Sprint("GEN", i*7919%1_000_003), fmt.Sprint("OLD", i), coding,
				fmt.Sprint("invented protein of the family ", i%997)}
		}

		ix := indexOf(rows)
		run := func(name string, f func()) {
			b.Run(fmt.Sprint(count, "/", name), func(b *testing.B) {
				before := cpuTime(b)
				for b.Loop() {
					f()
				}

				b.ReportMetric(float64(cpuTime(b)-before)/float64(b.N), "CPU-ns/op")
				b.ReportMetric(float64(ix.size())/(1<<20), "MiB")
			})
		}

		run("words and spellings", func() { ix.indexWords(); ix.indexSpellings() })
		run("common words", func() { ix.Described("prot family 12", 10) })
		run("slip", func() { ix.Mistyped("GNE79190") })
	}
}
