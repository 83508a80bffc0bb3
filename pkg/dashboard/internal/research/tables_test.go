package research

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/textfile"
)

// runTablesScript returns the value of an expression that may use the exports of tables-ids.js and the variable input.
func runTablesScript[T any](t *testing.T, expression string, input []string) (result T) {
	t.Helper()
	node, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js (Debian, Ubuntu: apt-get install nodejs): %v", err)
	}
	encoded, err := json.Marshal(input)
	if err != nil {
		t.Fatal(err)
	}

	script := `import {readIDs, rowsOf, sumUp} from '../../assets/tables-ids.js';
		import {headingLines} from '../../assets/heading.js';
		const input = JSON.parse(process.argv[1]);
		console.log(JSON.stringify(await (` + expression + `)));`
	out, err := exec.Command(node, "--input-type=module",
		"-e", script, string(encoded)).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	if err := json.Unmarshal(out, &result); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return result
}

func TestPastedIDs(t *testing.T) {
	tests := []struct{ text, want string }{
		{"", ""},
		{"\ufeffBRAF\r\n\r\n TP53\u00a0\r\n", "BRAF TP53"},
		{"BRAF, TP53;673\tHGNC:5,673", "BRAF TP53 673 HGNC:5 673"},
		{"BRAF, TP53,\nKRAS, NRAS", "BRAF TP53 KRAS NRAS"},
		{"673,7157\n3845,4893", "673 7157 3845 4893"},
		{"['BRAF', 'TP53']", "BRAF TP53"},
		{`c("BRAF", "TP53")`, "BRAF TP53"},
		{"“HLA\u2011A” ENSG00000157764.14", "HLA-A ENSG00000157764.14"},
		{"'SEPT2\nIMP2'\nARG5,6\ntA(UGC)A", "SEPT2 IMP2' ARG5,6 tA(UGC)A"},
		// Of a table, only the first column counts.
		{"BRAF\t12\n\t\nTP53\t7157\n", "BRAF TP53"},
		{"BRAF\t12\nKRAS\nTP53\t7157\n", "BRAF KRAS TP53"},
		{"\"gene\",\"count\"\n\"BRAF\",12\n", "BRAF"},
		{"BRAF;1,5\nTP53;-2,5", "BRAF TP53"},
		{"BRAF 12\nTP53 1e-5", "BRAF TP53"},
		// A title and a heading are no IDs.
		{"\ufeff\"Gene name\"\r\nBRAF\r\n", "BRAF"},
		{"sep=;\nHits of 3 May;\n;\nGene name;Gene type\nBRAF;coding\n", "BRAF"},
		{"gene\tWT1\tKO1\nBRAF\t1\t2", "BRAF"},
		{"gene count\nBRAF 12\nTP53 7", "BRAF TP53"},
		{"\"\",\"symbol\"\n\"1\",\"BRAF\"\n\"2\",\"TP53\"", "BRAF TP53"},
		{"My genes, 2024\nBRAF", "BRAF"},
		{"Gene name", ""},
		// IDs on the first line stay.
		{"Gene name\tBRAF\tTP53", "BRAF TP53"},
		{"genes, BRAF, TP53\nKRAS", "BRAF TP53 KRAS"},
		{"IDS\nBRAF", "IDS BRAF"},
		{"braf tp53\nkras", "braf tp53 kras"},
	}
	var texts []string
	for _, test := range tests {
		texts = append(texts, test.text)
	}

	got := runTablesScript[[][]string](t, `input.map((text) => readIDs(text).ids)`, texts)
	for i, test := range tests {
		if ids := strings.Join(got[i], " "); ids != test.want {
			t.Errorf("%q gives %q, want %q", test.text, ids, test.want)
		}
	}
}

func TestHeadingsAgree(t *testing.T) {
	var texts []string
	var want []int

	for lines, lists := range []string{
		0: "IDS|Ids|ids|Snp|ID1|ID-2|GENE1|ORF1ab|SET|REST|NAMPT|MGI:1|HGNC:5|BRAF\ngene|ARSA IDS|BRAF TP53|" +
			"Genes: BRAF|wingless hedgehog|ENSG01|gene:b0001|gene_1|",
		1: "Gene name|Gene stable ID version|symbol|ensembl_gene_id|\ufeff\"GeneID\"|IDs|Hugo_Symbol|#gene|" +
			"SNP|probe_id|NCBI gene (formerly Entrezgene) ID|UniProtKB/Swiss-Prot ID|Probe Set ID|" +
			"Table S1|My genes\nBRAF TP53|gene\nID",
		2: "Targets of TP53\nGene name|Supplementary Table 2\nUpregulated genes",
	} {
		for list := range strings.SplitSeq(lists, "|") {
			texts, want = append(texts, list+"\nKRAS"), append(want, lines)
		}
	}

	inScript := runTablesScript[[]int](t, `input.map((text) => headingLines(text.split('\n')))`, texts)
	for i, text := range texts {
		inGo := textfile.HeadingLines(strings.Split(text, "\n"))
		if inGo != want[i] || inScript[i] != want[i] {
			t.Errorf("%q has %d lines of heading in Go and %d in the script, want %d", text, inGo, inScript[i], want[i])
		}
	}
}

// A summary counts each input once, wherever the chunks of the response end. A response that is cut off has none.
func TestConversionSummary(t *testing.T) {
	const rows = `{"input":"A","match":"symbol","gene_id":"G1"}
{"input":"A","match":"symbol","gene_id":"G2"}
{"input":"ü","match":"not_found","gene_id":null}
{"input":"B","match":"synonym","gene_id":"G1"}
{"input":"B","match":"synonym","gene_id":"G1"}
{"input":"ü","match":"not_found","gene_id":null}
`
	type summary struct {
		RowCount, InputCount int
		ByMatch              map[string][]string
		Ambiguous            []string
		Error                string
	}

	got := runTablesScript[[]summary](t, `Promise.all(input.map((text) => {
		const chunks = [...new TextEncoder().encode(text)].map((byte) => Uint8Array.of(byte));
		return sumUp(rowsOf({body: ReadableStream.from(chunks)})).then(
			(summary) => ({...summary, byMatch: Object.fromEntries(summary.byMatch)}),
			(error) => ({error: error.message}));
	}))`, []string{rows, rows[:60]})

	want := []summary{
		{RowCount: 6, InputCount: 3, Ambiguous: []string{"A"},
			ByMatch: map[string][]string{"symbol": {"A"}, "not_found": {"ü"}, "synonym": {"B"}}},
		{Error: "The response ends within a row."},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
