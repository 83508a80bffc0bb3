package genetable_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/genomedb/sqlwatch"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/test/kit/fixture"
)

// The first object xref of a record has no evidence, and later ones have some or are negated.
const markedRows = `object_xref (object_xref_id int, ensembl_id int, ensembl_object_type varchar(20), xref_id int, ` +
	`linkage_annotation varchar(9))
1|1|Transcript|4|\N
2|2|Transcript|4|not
5|3|Transcript|4|\N
6|3|Transcript|5|NOT
7|1|Translation|6|\N

`

// A whole genome's object xrefs are read from their records, if they fit in memory. The result is that of a list of
// genes.
func TestObjectXrefsOfAWholeGenome(t *testing.T) {
	tables, err := os.ReadFile("testdata/core.txt")
	if err != nil {
		t.Fatal(err)
	}
	text := regexp.MustCompile(`(?s)object_xref \(.*?\n\n`).ReplaceAllLiteralString(string(tables), markedRows)

	fixture.OnGenomes(t, map[string]string{"homo_sapiens_core_115_1": text}, func(t *testing.T, g *genomedb.Registry) {
		r := readerOf(t, g, "homo_sapiens")
		r.Databases = []string{"GO"}
		list := choose(t, r, genetable.ByGeneID, "", "G1", "G2.1")

		var byFeature bool
		defer sqlwatch.Start(func(s sqlwatch.Statement) {
			byFeature = byFeature || strings.Contains(s.Query, "o.ensembl_id IN")
		})()
		defer memory.SetBudget(memory.SetBudget(0))

		for details, want := range map[genetable.Details]string{
			genetable.XrefEvidence: "T1 GO:1 [] false;T1 GO:2 [] false;T2 GO:1 [] true;T3 GO:1 [IEA TAS] false;",
			genetable.XrefNegation: "T1 GO:1 [] false;T1 GO:2 [] false;T2 GO:1 [] true;T3 GO:1 [] false;",
		} {
			for _, c := range []struct {
				name      string
				chosen    *genetable.Choice
				budget    int64
				byFeature bool
			}{
				{"all, without memory", nil, 1, true},
				{"a list", list, 1 << 30, true},
				{"all", nil, 1 << 30, r.DB.OnServer()},
				{"a list after all", list, 1 << 30, r.DB.OnServer()},
			} {
				memory.SetBudget(c.budget)
				r.Details, byFeature = details, false

				if got := termsOf(read(t, r, c.chosen)); got != want || byFeature != c.byFeature {
					t.Errorf("%s: got %q, by feature %t; want %q, %t", c.name, got, byFeature, want, c.byFeature)
				}
			}
		}
	})
}

func termsOf(genes []*genetable.Gene) (text string) {
	for _, g := range genes {
		for _, t := range g.Transcripts() {
			for _, x := range g.XrefsOf(t, "GO") {
				text += fmt.Sprintf("%s %s %v %t;", t.ID, x.Accession, x.Evidence, x.Negated)
			}
		}
	}
	return text
}
