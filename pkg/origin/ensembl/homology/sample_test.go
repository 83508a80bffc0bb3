package homology_test

import (
	"encoding/json"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl/homology"
	"mirrornet/pkg/test/kit/goldentest"
)

func TestExamples(t *testing.T) { goldentest.CheckExamples(t, homology.Module(), "ENSMUSG") }

func TestFilters(t *testing.T) {
	const braf = "/homology/id/human/ENSG00000157764?format=condensed;"
	list := func(ids ...string) string {
		return `200 .*"homologies":\[{[^}]*` + strings.Join(ids, `[^}]*},{[^}]*`) + `[^}]*}]`
	}
	goldentest.CheckResponses(t, goldentest.Sample(t, homology.Module()), map[string]string{
		braf:                           list("ENSPTRG", "ENSMUSG", "ENSRNOG", "ENSG00000184216"),
		braf + "type=Paralogues":       list("ENSG00000184216"),
		braf + "target_species=human":  list("ENSG00000184216"),
		braf + "target_species=10090":  list("ENSMUSG"),
		braf + "target_taxon=Rodentia": list("ENSMUSG", "ENSRNOG"),
		braf + "type=projections":      `200 .*"homologies":\[]`,
		braf + "type=x":                "400 .*The type 'x'",
		braf + "target_taxon=5":        "400 .*dbID=5",
		braf + "target_species=yeti":   "400 .*'yeti'",
		braf + "compara=plants":        "400 .*compara parameter",

		braf + "target_species=pan_troglodytes;target_taxon=10116":          list("ENSPTRG", "ENSRNOG"),
		"/homology/symbol/human/fancd1?format=condensed;target_taxon=10116": list("one2many", "one2many"),

		"/homology/id/human/ENSG00000157764.14": "200 .*align_seq",
		"/homology/id/human/ENSG00000157764.2":  `200 {"data":\[]}`,
		"/homology/id/yeti/ENSG00000157764":     "400 .*'yeti'",
		"/homology/symbol/human/NONE":           "400 .*symbol 'NONE'",
	})
}

// A coding sequence has the gaps of its protein, at three bases per column.
func TestAlignments(t *testing.T) {
	type side struct {
		Sequence string `json:"align_seq"`
	}
	type pair struct{ Source, Target side }
	h := goldentest.Sample(t, homology.Module())
	get := func(kind string) []pair {
		var r struct{ Data []struct{ Homologies []pair } }
		w := goldentest.Get(h, "/homology/symbol/human/BRAF?sequence="+kind)
		if err := json.Unmarshal(w.Body.Bytes(), &r); err != nil || len(r.Data) != 1 || len(r.Data[0].Homologies) != 4 {
			t.Fatalf("%v: %.300s", err, w.Body)
		}
		return r.Data[0].Homologies
	}
	gaps := func(p pair) int { return strings.Count(p.Source.Sequence+p.Target.Sequence, "-") }
	dna := get("cdna")
	for i, p := range get("protein") {
		if gaps(p) == 0 || gaps(dna[i]) != 3*gaps(p) || len(dna[i].Target.Sequence) != 3*len(p.Source.Sequence) {
			t.Errorf("protein %v does not fit cDNA %v", p, dna[i])
		}
	}
}
