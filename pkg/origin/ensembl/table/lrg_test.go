package table

import (
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/goldentest"
)

func TestAnLRGDoesNotDoubleItsGene(t *testing.T) {
	tables := strings.NewReplacer(
		"4|Y|1|3000\n", "4|Y|1|3000\n9|LRG_1|1|5000\n",
		"10|2|Gene|10\n", "10|2|Gene|10\n90|9|Gene|2\n91|9|Transcript|7\n",
		"|0|retired\n", "|0|retired\n9|LRG_1|1|9|1|100|1|LRG_gene|LRG database|2|9|1|copy\n",
		"\n7|5|T7|", "\n9|9|LRG_1t1|1|9|1|100|1|LRG_gene|LRG database|\\N|\\N|1\n7|5|T7|",
	).Replace(readFile(t, "testdata/core.txt"))
	h := goldentest.Serve(t, Module(), goldentest.FolderOf(t, map[string]string{"homo_sapiens_core_115_1": tables}))

	for _, c := range []struct{ target, ids, want string }{
		{"genes?", "", "G3 G2 G6 G4 G1"},
		{"transcripts?", "", "G3 G3 G3 G2 G4 G1"},
		{"genes?", "SEPT2 HGNC:2 NM_1 NM_1.4", "G2 G2 G3 G3"},
		{"genes?", "OLD", "G2 G3 G1"},
		{"genes?input_db=HGNC;", "HGNC:2", "G2"},

		{"genes?", "LRG_1 lrg_1.1 LRG_1t1", "LRG_1 LRG_1 LRG_1"},
		{"genes?biotype=LRG_gene;", "", "LRG_1"},
		{"genes?region=LRG_1:1-500;", "", "LRG_1"},
	} {
		body := ""
		if c.ids != "" {
			body = idList(strings.Fields(c.ids))
		}

		var genes []string
		for _, line := range lines(t, h, "/table/human/"+c.target+"columns=gene_id", body) {
			genes = append(genes, line[strings.LastIndexByte(line, '\t')+1:])
		}
		if got := strings.Join(genes, " "); got != c.want {
			t.Errorf("%s with the IDs %q has the genes %s, want %s", c.target, c.ids, got, c.want)
		}
	}
}
