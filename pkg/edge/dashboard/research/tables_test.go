package research

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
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

	script := `import {json} from 'node:stream/consumers';
		import {readIDs, savedText} from '../testdata/ids.mjs';
		import {readFile} from '../assets/files/file.js';
		import {rowGroups} from '../assets/files/rows.js';
		import {rowsOf, sumUp} from '../assets/tables/response.js';
		import {headingLines} from '../assets/shared/heading.js';
		const input = await json(process.stdin);
		console.log(JSON.stringify(await (` + expression + `)));`
	node := nodetest.Command(t, "..", "--input-type=module", "-e", script)
	node.Stdin = bytes.NewReader(encoded)
	out, err := node.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	if err := json.Unmarshal(out, &result); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return result
}

// savedRows parses a table that the page has saved as TSV.
func savedRows(t *testing.T, text string) [][]string {
	t.Helper()
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = '\t'
	rows, err := reader.ReadAll()
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return rows
}

// The page takes the same IDs from a text as the server does, or asks.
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

	// The server cannot ask, and so has rules of its own for these.
	onlyThePageAsks := []string{
		"quotation across comments", "quotation across comments, as wide as the table", "wrapped list with quotes",
	}

	type reading struct {
		IDs, Headings []string
		Column        int
		Asks          bool
	}
	readings := runTablesScript[[]reading](t, `JSON.parse(input[0]).map(({text, column: wanted}) => {
		const {ids, column, problem, doubt, table} = readIDs(text, wanted);
		const headings = column ? [...table.above.map(({cells}) => cells[0]), table.titles[column - 1]] : [];
		return {ids, column, headings, asks: Boolean(problem || doubt)};
	})`, []string{string(file)})

	for i, c := range cases {
		got := readings[i]
		if wantsQuestion := c.Refused != "" || slices.Contains(onlyThePageAsks, c.Name); got.Asks || wantsQuestion {
			if got.Asks != wantsQuestion || len(got.IDs) > 0 {
				t.Errorf("%s: got %+v; want a question: %t", c.Name, got, wantsQuestion)
			}
			continue
		}

		// The server keeps the usual captions and titles, to mark them in its response.
		want := c.IDs
		for len(want) > 0 && slices.Contains(got.Headings, want[0]) {
			want = want[1:]
		}

		var column int
		fmt.Sscanf(c.Note, "column=%d", &column) // a list has none
		if !slices.Equal(got.IDs, want) || got.Column != column {
			t.Errorf("%s: got %+v, want %q of column %d", c.Name, got, want, column)
		}
	}
}

// What the page counts as the first ID is the first row of the saved table.
func TestFirstRow(t *testing.T) {
	for text, want := range map[string]string{
		"NOPE1\tn.d.\nACT1\t0.5\nHO\t0.2\n":            "NOPE1",
		"ACT1,failed\nCDC28,0.5\nHO,0.2\n":             "ACT1",
		"Actb,Undetermined\nGapdh,21.5\nBraf,30.2\n":   "Actb",
		"Gen;Wert;Notiz\nCDC28;-1,5;x\nACT1;0,007;y\n": "CDC28",
		"Gen;Wert\nActb;-1,5\nGapdh;0,007\n":           "Actb",
		"#gene\tlfc\nACT1\t1.5\n":                      "ACT1",
		"# gene lfc\nACT1 1.5\nHO 2.5\n":               "ACT1",

		// A spreadsheet has filled up the comments.
		strings.Repeat("#made by a program,,\n", 15) + "gene,lfc,p\nACT1,1.5,0.1\nHO,2.5,0.2\n": "ACT1",
	} {
		got := runTablesScript[[]string](t,
			`Promise.all([readIDs(input[0]).ids[0], savedText(readIDs(input[0]))])`, []string{text})
		if saved := savedRows(t, got[1]); got[0] != want || saved[1][0] != want {
			t.Errorf("%q: the first ID is %q and the file is %q, want %q in both", text, got[0], saved, want)
		}
	}
}

// A few notes make a list a table, so they are not looked up. Stray tabs around the IDs do not.
func TestFewNotesWithoutTitles(t *testing.T) {
	tests := map[string]string{
		"PMC1\tcheck this\nNRT1\nGSH1\nTIM13\n":   "column 1: PMC1|NRT1|GSH1|TIM13",
		"PMC1\nNRT1\nGSH1\nTIM13\t\tcheck this\n": "column 1: PMC1|NRT1|GSH1|TIM13",
		"PMC1\t\n\tNRT1\nGSH1\nTIM13\nFEX2\n":     "column 0: PMC1|NRT1|GSH1|TIM13|FEX2",
	}

	texts := slices.Sorted(maps.Keys(tests))
	const read = `input.map((text) => readIDs(text)).map(({column, ids}) => 'column ' + column + ': ' + ids.join('|'))`
	for i, got := range runTablesScript[[]string](t, read, texts) {
		if want := tests[texts[i]]; got != want {
			t.Errorf("%q: the page reads %q, want %q", texts[i], got, want)
		}
	}
}

// Only the IDs above a second table are sent unasked. Rows without a number, or below a gap, are no such table.
func TestSecondTables(t *testing.T) {
	tests := map[string]string{
		"BRAF\nTP53\n\nPatient,Born\nMiller,1984\n":                      "BRAF TP53",
		"Gene,call\nBRAF,up\nTP53,up\n\nFamily,Place\nMiller,Bonn\n":     "BRAF TP53",
		"Gene,lfc\nBRAF,1.5\n\nDown\nGene,lfc\nTP53,-2.5\n":              "BRAF Down TP53",
		"Gene,Chr\nBraf,6\nTrp53,11\n\nXist,X\nActb,5\n":                 "Braf Trp53 Xist Actb",
		"Gene,lfc\nBRAF,1.5\nKRAS,2.5\n\nTP53,failed\nMYC,0.5\n":         "BRAF KRAS TP53 MYC",
		"Gene,note\nTrp53,new\nCd4\nActb,control\nIl6,old\n":             "Trp53 Cd4 Actb Il6",
		"Gene,type\nBRAF,protein\nXIST,RNA\n\nTP53,protein\nMYC,other\n": "BRAF XIST TP53 MYC",

		// Notes in place of numbers, types of genes, and rows without a note are no titles.
		"Gene,a,b\nACT1,1,2\nSUA7,Failed,Failed\nHO,1,2\n":        "ACT1 SUA7 HO",
		"gene,fitness\nact1,1\nsua7,Lethal\nho,2\n":               "act1 sua7 ho",
		"Gene,Type\nACT1,tRNA gene\nSUA7,ORF\nHO,x\n":             "ACT1 SUA7 HO",
		"Gene,Note\nAct,new\nTub\n# left out\nActb,Old\nIl,old\n": "Act Tub Actb Il",

		// A known title in the chosen column, a title of persons in any, or only words below an empty row.
		"Gene,lfc\nACT1,1.5\nName,Ward\nMiller,B\n":                   "ACT1",
		"lfc,Gene\n1.5,ACT1\nDOB,Ward\nMay,Miller\n":                  "ACT1",
		"Gene,lfc\nACT1,1.5\n\nDonor,BMI\nMiller,22\n":                "ACT1",
		"Gene,lfc\nACT1,1.5\n\nSubject,Visit 1\nMiller,22\n":          "ACT1",
		"Gene,lfc\nACT1,1.5\nKindred,Name\nMiller,Ann\n":              "ACT1",
		"ORF,Gene\nYFL039C,ACT1\nYML085C,TUB1\n\ntA(UGC)A,tA(UGC)A\n": "YFL039C YML085C",

		// The first row begins no second table, though it resembles titles.
		"SAMPLE\tTARGET\nACT1\tcore\nCDC28\tcore\n": "SAMPLE ACT1 CDC28",
	}

	texts := slices.Sorted(maps.Keys(tests))
	for i, got := range runTablesScript[[]string](t, `input.map((text) => readIDs(text).ids.join(' '))`, texts) {
		if want := tests[texts[i]]; got != want {
			t.Errorf("%q: the page sends %q, want %q", texts[i], got, want)
		}
	}
}

// An answer holds for one row, and a withheld row says so in the saved table.
func TestAnswersAboutSecondTables(t *testing.T) {
	const text = "Gene,Pathway\nACT1,actin\n\nunknown,Glycolysis\nHO,mating\n\nPatient,Ward\nMiller,B\n"

	got := runTablesScript[[]string](t, `Promise.all([[], [4], [4, 7]].map(async (sameTable) => {
		const reading = readIDs(input[0], '', {sameTable});
		const saved = (await savedText(reading)).trim().split('\n').slice(1);
		return [reading.laterTitles?.number, ...saved.map((line) => line.split('\t')[3])].join(' ').trim();
	}))`, []string{text})

	want := []string{
		"4 symbol not_sent not_sent not_sent not_sent",
		"7 symbol symbol symbol not_sent not_sent",
		"symbol symbol symbol symbol symbol",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// A column of values such as "proband" costs one answer, and that opens no table of persons below.
func TestOneAnswerForARepeatedValue(t *testing.T) {
	const text = "Gene,Found in\nACT1,mother\nHO,proband\nSUA7,proband\nproband,Ward\nMiller,B\n"

	got := runTablesScript[string](t, `readIDs(input[0], '', {sameTable: [3]}).ids.join(' ')`, []string{text})
	if want := "ACT1 HO SUA7"; got != want {
		t.Errorf("the page sends %q, want %q", got, want)
	}
}

func TestOneAnswerForAWordInPlaceOfAGene(t *testing.T) {
	const text = "Gene,Growth\nACT1,slow\nno name,slow\nHO,fast\nno name,fast\nSUA7,slow\nName,Ward\nMiller,B\n"

	got := runTablesScript[string](t, `readIDs(input[0], '', {sameTable: [3]}).ids.join()`, []string{text})
	if want := "ACT1,no name,HO,no name,SUA7"; got != want {
		t.Errorf("the page sends %q, want %q", got, want)
	}
}

// A cell gets the rows that the server has numbered for it, however the server has split the cell.
func TestCellsWithSeveralIDs(t *testing.T) {
	const table = "Gene names\tlfc\nACT1;NOPE1\t1.5\nARG5,6;ACT1\t2.5\n\t0.5\nCDC28;YBR160W\t0.3\nNO1;NO2\t0.1\n"
	const response = `[[1, "ACT1", "symbol", "YFL039C"], [1, "NOPE1", "not_found", null],
		[2, "ARG5,6", "symbol", "YER069W"], [2, "ACT1", "symbol", "YFL039C"],
		[3, "CDC28", "symbol", "YBR160W"], [3, "YBR160W", "stable_id", "YBR160W"],
		[4, "NO1", "not_found", null], [4, "NO2", "not_found", null]]`

	saved := runTablesScript[string](t, `savedText(readIDs(input[0]),
		JSON.parse(input[1]).map(([item, input, match, gene_id]) => ({input, match, item, gene_id})))`,
		[]string{table, response})

	want := [][]string{
		{"Gene names", "lfc", "ensembl_input", "ensembl_match", "ensembl_gene_id"},
		{"ACT1;NOPE1", "1.5", "ACT1", "partly_found", "YFL039C"},
		{"ARG5,6;ACT1", "2.5", "ARG5,6|ACT1", "several", "YER069W|YFL039C"},
		{"", "0.5", "", "not_found", ""},
		{"CDC28;YBR160W", "0.3", "CDC28", "symbol", "YBR160W"},
		{"NO1;NO2", "0.1", "", "not_found", ""},
	}
	if diff := cmp.Diff(want, savedRows(t, saved)); diff != "" {
		t.Error(diff)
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
		Saved    string
	}
	readings := runTablesScript[[]reading](t, `Promise.all(input.map(async (text) => {
		const reading = readIDs(text);
		return {proposed: reading.table.titles[reading.column - 1], saved: await savedText(reading)};
	}))`, texts)

	for i, table := range tables {
		got := readings[i]
		if want := table.Titles[table.Gene]; got.Proposed != want {
			t.Errorf("%q: the page proposes the column %q, want %q", table.Text, got.Proposed, want)
		}
		if err := table.CheckSaved(savedRows(t, got.Saved)); err != nil {
			t.Error(err)
		}
	}
}
