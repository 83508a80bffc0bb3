package input

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/nodetest"
	"mirrornet/pkg/util/textfile"
)

// This file compares the readers of tables with those of the dashboard's pages.

// readByPage returns what a JavaScript function makes of each text.
func readByPage(t *testing.T, function string, texts []string) (readings []string) {
	t.Helper()
	const dashboard = "../../../../edge/dashboard"

	encoded, _ := json.Marshal(texts) // strings always encode
	script := nodetest.Command(t, dashboard, "--input-type=module", "-e", `import {json} from 'node:stream/consumers';
		import {readIDs} from './testdata/ids.mjs';
		import {sentOf} from './testdata/sent.mjs';
		console.log(JSON.stringify(await Promise.all((await json(process.stdin)).map(`+function+`))));`)
	script.Dir, script.Stdin = dashboard, bytes.NewReader(encoded)

	out, err := script.CombinedOutput()
	if err != nil || json.Unmarshal(out, &readings) != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return readings
}

// Where the server refuses a pinned table, the page asks for a column.
func TestPageReadsPinnedTables(t *testing.T) {
	cases := tableCases(t)

	// The server has nobody to ask about these, or to confirm a proposal.
	questions := map[string]string{
		"numbered rows without titles":  "7 100 T C",
		"joined tables":                 "7 100 T C|?7 100 T C",
		"ditto marks":                   "asks about quotes",
		"quotation across comments":     "asks about quotes",
		"wide quotation above the rows": "asks about quotes",
	}

	var texts []string
	for _, c := range cases {
		texts = append(texts, c.Text)
	}

	for i, got := range readByPage(t, "sentOf", texts) {
		c := cases[i]
		asks := c.Refused != "" && strings.HasPrefix(got, "asks for")
		if question, ok := questions[c.Name]; ok {
			c.Want = question
		}

		if got != c.Want && !asks {
			t.Errorf("%s: got %q, want %q", c.Name, got, c.Want+c.Refused)
		}
	}
}

func TestPageSendsNoComment(t *testing.T) {
	const read = `async (text) => { const r = readIDs(text, '2'); return [await sentOf(text), ...r.ids].join('|'); }`

	var texts []string
	for _, comment := range []string{"# withdrawn, patient Smith", "# withdrawn,Smith", "#withdrawn, Smith_Ann",
		"#see, patient Smith 7-100-A-C", "#withdrawn,Smith", "#TODO,SMITH", "#2 withdrawn,Smith",
		"#rev2,Smith", "#TODO2,SMITH", "#2021-03-04_withdrawn,Smith"} {
		texts = append(texts, "sample,variant\ns1,rs1\n"+comment+"\n#1,rs2\n")
	}

	const inFirstColumn = "gene,lfc\nACR,1\n# patient Smith, relapse\n#Smith,3\nSBF1,2\n"
	if got := readByPage(t, `(text) => readIDs(text).ids.join()`, []string{inFirstColumn}); got[0] != "ACR,SBF1" {
		t.Errorf("the page Tables sends %q", got)
	}

	for i, got := range readByPage(t, read, texts) {
		if strings.Contains(strings.ToLower(got), "smith") || strings.Count(got, "rs2") != 2 {
			t.Errorf("%q: the pages send %q", texts[i], got)
		}
	}
}

func TestPageCutsLinesAsTheServerDoes(t *testing.T) {
	const read = `async (text) => {
		const {cutLines, firstLines} = await import('./assets/files/file.js');
		const {lines} = await firstLines(new Blob([text]), null, Infinity, Infinity);
		return [...lines, '', ...cutLines(text)].join('\n');
	}`

	const titles = "a\tb\tc\n"
	texts := []string{titles + "d\te\r|f\tg\n", titles + "d\te\rf\rg\th\ri\r\n", titles + "d\te\tf\rg\th\ti\rj\tk\tl\n",
		titles + "d\te\rf\tg\rh\ti\n", titles + "# d\re\tf\tg\n", titles + strings.Repeat("d\te\r|f\tg\n", 20_000)}

	for i, got := range readByPage(t, read, texts) {
		if want := textfile.WithUnixLines(texts[i]); got != want+"\n"+want {
			t.Errorf("%.60q: the page reads %.60q, and the server %.60q", texts[i], got, want)
		}
	}
}

// madeColumn has the titles and the values from which a column is drawn, each joined by |.
type madeColumn struct{ titles, values string }

var privateColumns = []madeColumn{
	{"Sample|Patient", "SECRET1|SECRET_2|SECRET Lee"}, {"note", "|SECRET, and more|NA|SECRET"},
	{"VAF|beta", "0.43|-1.5|1e-08"}, {"Zygosity", "SECREThet|SECREThom"},
}

// madeTables returns tables that have one of some sets of columns, as R, pandas and spreadsheets write them.
func madeTables(sets [][]madeColumn) []string {
	r := rand.New(rand.NewPCG(1, 2))
	texts := make([]string, 2000)
	if testing.Short() {
		texts = texts[:150]
	}

	for i := range texts {
		columns := slices.Concat(sets[r.IntN(len(sets))], privateColumns[r.IntN(3):][:r.IntN(3)])
		if r.IntN(2) == 0 {
			r.Shuffle(len(columns), func(a, b int) { columns[a], columns[b] = columns[b], columns[a] })
		}
		texts[i] = madeTable(r, columns)
	}
	return texts
}

func madeTable(r *rand.Rand, columns []madeColumn) string {
	draw := func(all string) string { return strings.Split(all, "|")[r.IntN(strings.Count(all, "|")+1)] }
	separator, rowNames := draw("\t|,|;| "), draw("none|none|write.csv|write.table")
	quotesAll := separator == " " || r.IntN(3) == 0
	text := draw("|||# made up\n|Table S1\n")

	for row := range 3 + r.IntN(4) {
		var cells []string
		switch {
		case row > 0 && rowNames != "none":
			cells = []string{fmt.Sprint(row)}
		case rowNames == "write.csv":
			cells = []string{""}
		}

		for _, column := range columns {
			cells = append(cells, draw([]string{column.titles, column.values}[min(row, 1)]))
		}
		for i, cell := range cells {
			if quotesAll || strings.Contains(cell, separator) {
				cells[i] = `"` + cell + `"`
			}
		}
		text += strings.Join(cells, separator) + "\n"
	}
	return text
}

// listedPair matches 7 100 A/C, which the server leaves as it is. It means 7 100 A C.
var listedPair = regexp.MustCompile(`((?:^|\|)\w+ \d+ [ACGT])[/>]([ACGT]) *`)

func TestPageReadsMadeVariantTables(t *testing.T) {
	var (
		chr    = madeColumn{"chr|CHROM|Chromosome", "7|chr22|X"}
		pos    = madeColumn{"pos|Position (hg38)|BP", "100|45287423|1e+05"}
		ref    = madeColumn{"ref|Reference_Allele", "A|T|TAA"}
		alt    = madeColumn{"ALT|alt_allele", "C|G|C,G"}
		gene   = madeColumn{"Gene|symbol", "ARSA|TP53"}
		change = madeColumn{"hgvsc|cDNA", "c.4G>A|c.100del"}
	)
	texts := madeTables([][]madeColumn{
		{chr, pos, ref, alt},
		{chr, pos, {"A1|effect_allele", "A|T"}, {"A2|other_allele", "C|GA"}},
		{chr, pos, {"alleles", "A/C|T>G"}},
		{chr, {"start", "100"}, {"end", "100"}, {"alleles", "A/C|T/G"}},
		{chr, {"Start", "100"}, {"End", "100"}, {"Ref", "A|-"}, {"Alt", "C|G"}},
		{{"locus|Location", "7:100|X:5000"}, ref, alt},
		{{"Variant ID|rsid|variant", "rs1|rs699|7-100-A-C"}},
		{gene, change},
		{gene, {"transcript|RefSeq", "NM_1.2|NA"}, change, {"hgvsp", "p.V2I|NA"}},
	})

	for i, got := range readByPage(t, "sentOf", texts) {
		variants, err := variantsOfTable(texts[i])
		want := strings.ReplaceAll(strings.Join(variants, "|"), `"`, "") // a list's lines lose their quotes later
		want = listedPair.ReplaceAllString(want, "$1 $2")

		if got != want || strings.Contains(got, "SECRET") || strings.Contains(got, "!") {
			t.Errorf("%q: the page reads %q, and the server %q, %v", texts[i], got, variants, err)
		}
	}
}

func TestTitlesStayAboveTheirColumns(t *testing.T) {
	cases := [][2]string{
		{"Day,rsid,VAF,Note\n40,rs1,0.4,x y,check again\n39,rs2,0.4,x y,check again", "Day|rsid|VAF|Note"},
		{"Day,Variant\n40,7-100-T-C,check again", "Day|Variant"},
		{"Rank,Variant\n1,7-100-T-C,\n2,7-101-T-C,", "Rank|Variant"},
		{"#,Variant\n1,7-100-T-C", "#|Variant"},
		{"#,Site\n1,7-100-T-C", "#|Site"},
		{"Site,Note\n1,7-100-T-C,\n2,7-101-T-C,", "|Site|Note"},
		{"Marker,Mutation\n1,rs1,stop\n2,rs2,missense", "|Marker|Mutation"},
	}

	var texts []string
	for _, c := range cases {
		texts = append(texts, c[0])
	}
	const read = `async (text) => {
		const {previewOf} = await import('./assets/annotate/preview.js');
		return (await previewOf(new Blob([text]))).table.titles.join('|').replace(/\|$/, '');
	}`

	for i, onPage := range readByPage(t, read, texts) {
		var got string
		options := TableOptions{Remark: func(string) {}, Offer: func(string) {},
			Titles: func(s string, _ *Records) { got = s }}
		_, err := variantsWith(options, texts[i])

		got = strings.ReplaceAll(strings.TrimRight(got, "\t"), "\t", "|")
		if want := cases[i][1]; got != want || onPage != want {
			t.Errorf("%q: the page has %q, and the command %q, %v; want %q", texts[i], onPage, got, err, want)
		}
	}
}
