package research

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/test/kit/madetable"
	"mirrornet/pkg/test/kit/nodetest"
	"mirrornet/pkg/util/textfile"
)

// runTablesScript returns the value of an expression that may use the imports below and the variable input.
func runTablesScript[T any](t *testing.T, expression string, input []string) (result T) {
	t.Helper()
	encoded, err := json.Marshal(input)
	if err != nil {
		t.Fatal(err)
	}

	script := `import {likelyIDs, readIDs, rowsOf, sumUp} from '../assets/tables/ids.js';
		import {appendedFile} from '../assets/tables/save.js';
		import {Guard} from '../assets/files/spreadsheet.js';
		import {headingLines} from '../assets/shared/heading.js';
		const input = JSON.parse(process.argv[1]);
		console.log(JSON.stringify(await (` + expression + `)));`
	out, err := nodetest.Command(t, "..", "--input-type=module", "-e", script, string(encoded)).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	if err := json.Unmarshal(out, &result); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return result
}

// The page reads a text as edges and origins do.
func TestPastedIDs(t *testing.T) {
	file, err := os.ReadFile("../../../protocol/idlist/testdata/cases.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		Name, Note, Refused string
		IDs                 []string
	}
	if err := json.Unmarshal(file, &cases); err != nil {
		t.Fatal(err)
	}

	type reading struct {
		IDs           []string
		Note, Problem string
	}
	readings := runTablesScript[[]reading](t, `JSON.parse(input[0]).map(({text, column}) => {
		const r = readIDs(text, column);
		const note = {column: r.column, title: r.title, 'empty-cells': r.empty,
			'skipped-lines': r.captions + r.comments, 'comment-lines': r.comments};
		const members = Object.entries(note).filter(([, v]) => v).map(([name, v]) => name + '=' + JSON.stringify(v));
		return {ids: [...r.headings, ...r.ids], note: members.join(', '), problem: r.problem};
	})`, []string{string(file)})

	for i, c := range cases {
		got := readings[i]

		isRight := got.Problem == "" && slices.Equal(got.IDs, c.IDs) && got.Note == c.Note
		if c.Refused != "" {
			isRight = strings.Contains(got.Problem, c.Refused)
		}
		if !isRight {
			t.Errorf("%s: got %q, want %q", c.Name, got, reading{c.IDs, c.Note, c.Refused})
		}
	}
}

// The page splits items itself to count them, and for an origin that does not.
func TestLikelyIDs(t *testing.T) {
	tests := []struct{ item, want string }{
		{"BRAF, TP53;673\tHGNC:5,673", "BRAF TP53 673 HGNC:5 673"},
		{"'BRAF', 'TP53',", "BRAF TP53"},
		{"“HLA\u2011A” ENSG00000157764.14", "HLA-A ENSG00000157764.14"},
		{"'SEPT2 IMP2' ARG5,6 tA(UGC)A", "SEPT2 IMP2' ARG5,6 tA(UGC)A"},
		{"CYCB1;2,FLC", "CYCB1;2 FLC"},
	}
	var items []string
	for _, test := range tests {
		items = append(items, test.item)
	}

	got := runTablesScript[[][]string](t, `input.map(likelyIDs)`, items)
	for i, test := range tests {
		if !slices.Equal(got[i], strings.Fields(test.want)) {
			t.Errorf("%q gives %q, want %q", test.item, got[i], test.want)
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

// Whatever stands around a table, the page shows and saves each cell below its title.
func TestSavedCellsStayBelowTheirTitles(t *testing.T) {
	var tables []madetable.Table
	var texts []string
	for seed := range 300 {
		tables = append(tables, madetable.Draw(seed))
		texts = append(texts, tables[seed].Text)
	}

	type reading struct {
		Proposed string // the title of the proposed column
		Saved    [][]string
	}
	readings := runTablesScript[[]reading](t, `Promise.all(input.map(async (text) => {
		const file = await appendedFile(readIDs(text, '2'), [{input: 'x'}], {format: 'tsv', guard: new Guard(true)});
		const saved = (await file.text()).split('\n').map((line) => line.split('\t'));
		return {proposed: readIDs(text).title, saved};
	}))`, texts)

	for i, table := range tables {
		got := readings[i]
		if want := table.Titles[table.Gene]; got.Proposed != want {
			t.Errorf("%q: the page proposes the column %q, want %q", table.Text, got.Proposed, want)
		}
		if err := table.CheckSaved(got.Saved); err != nil {
			t.Error(err)
		}
	}
}
