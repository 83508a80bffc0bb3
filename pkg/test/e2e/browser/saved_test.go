package browser

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/e2e"
)

// TestSavedTables checks that a user's table comes back whole from Annotate and Tables, on the sample genome.
func TestSavedTables(t *testing.T) {
	c := launch(t, e2e.Start(t))
	annotate := func(t *testing.T) saver {
		return saver{openAnnotate(t, c, "", "human"), "#annotate-rows", "#save-own", "own.annotated", "vep_SYMBOL"}
	}
	tables := func(t *testing.T) saver {
		return saver{openTables(t, c), "#convert", "#download-list", "homo_sapiens.genes", "ensembl_gene_name"}
	}

	for name, open := range map[string]func(*testing.T) saver{"annotate": annotate, "tables": tables} {
		t.Run(name+"/awkward cells", func(t *testing.T) { testAwkwardCells(open(t)) })
		t.Run(name+"/formats", func(t *testing.T) { testNumberFormats(open(t)) })
		t.Run(name+"/rows and titles", func(t *testing.T) { testRowsAndTitles(open(t)) })
		t.Run(name+"/encodings", func(t *testing.T) { testEncodings(open(t), name) })
		t.Run(name+"/limits", func(t *testing.T) { testCellPastExcel(open(t), name) })
	}
	t.Run("titles of variants", func(t *testing.T) { testTitlesOfVariants(annotate(t)) })
	t.Run("marked rows", func(t *testing.T) { testMarkedRows(tables(t)) })
	t.Run("slips", func(t *testing.T) { testSlips(annotate(t)) })
	t.Run("export", func(t *testing.T) { testExportedWorkbook(tables(t)) })
	t.Run("large", func(t *testing.T) { testLargeWorkbooks(annotate(t)) })
}

// saver is Annotate or Tables, with its buttons, the stem of its file, and the title of the gene that it adds.
type saver struct {
	annotatePage
	start, save, stem, gene string
}

// These columns suit both pages.
const (
	siteTitles = "Gene,Chr,Pos,Ref,Alt"
	siteCells  = "BRAF,7,43810,C,A"
)

func withTabs(text string) string { return strings.ReplaceAll(text, ",", "\t") }

func (p saver) run(extension, file string) {
	p.Helper()
	p.upload("own."+extension, []byte(file))
	p.confirm()
}

func (p saver) confirm() {
	p.Helper()
	p.shows(".first-rows", "43810")
	if p.start == "#convert" {
		p.choose("#input_column", fmt.Sprint(max(p.columnOf("Gene"), 0)+1))
	}

	p.click(p.start)
	p.shows("main tbody", "BRAF")
}

func (p saver) chooseFormat(format string) {
	p.reveal("#format")
	p.choose("#format", format)
}

func (p saver) sheet() savedSheet {
	p.Helper()
	p.chooseFormat("xlsx")
	return p.downloadSheet(p.save, p.stem+".xlsx")
}

func (p saver) records(format string) [][]string {
	p.Helper()
	p.chooseFormat(format)
	return recordsOf(p.T, p.downloadFile(p.save, p.stem+".tsv"), '\t')
}

var (
	formulas     = []string{"=1+1", "@SUM(A1)", "+A1", "-2+3", " =x", "-/A+cmd|x!A0"}
	awkwardCells = append([]string{"SEPT2", "1/1", "00017", "17", "-1.5", "1.50", "1e-08", "+3", "-0", "-", "+", "-/TG",
		"1234567890123456789", "0.1234567890123456789", "3-5", "TRUE", "#N/A", "#2", "'quoted", `5" tube`, `"a"`, "a,b;c",
		"a\tb", "two\nlines", " padded ", "<b>&amp;", "_x0041_", "Иванов 山田 🧬", `C:\dir`, ""}, formulas...)
)

// Each cell comes back as it was, and only a formula in guarded text gets an apostrophe.
func testAwkwardCells(p saver) {
	random := rand.New(rand.NewPCG(5, 6))
	var sheet savedSheet

	for _, separator := range ",\t" {
		table := [][]string{strings.Split("Note,"+siteTitles+",a,b,c,d", ",")}
		for i, at := range random.Perm(len(awkwardCells)) {
			row := append([]string{awkwardCells[at]}, strings.Split(siteCells, ",")...)
			for column := range 4 {
				row = append(row, awkwardCells[(i*random.IntN(9)+column)%len(awkwardCells)])
			}
			table = append(table, row)
		}

		var text strings.Builder
		writer := csv.NewWriter(&text)
		writer.Comma = separator
		writer.WriteAll(table)
		p.run("txt", text.String())

		sheet = p.sheet()
		p.checkCells("the workbook", sheet.texts(), asStored(table), nil)
		p.checkCells("raw text", p.records("tsv-raw"), table, nil)
		p.checkCells("guarded text", p.records("tsv"), table, formulas)
	}

	p.Run("LibreOffice", func(t *testing.T) {
		shown := strings.Join(sheet.inLibreOffice(t), "\n")
		if !strings.Contains(shown, `"A","SEPT2","1/1","00017",17,`) || !strings.Contains(shown, `"=1+1"`) {
			t.Errorf("LibreOffice shows\n%s", shown)
		}
	})
}

// asStored returns a table of awkward cells with the values of its numbers, whose look a workbook keeps as a format.
func asStored(table [][]string) (stored [][]string) {
	values := map[string]string{"1.50": "1.5", "1e-08": "1e-8", "+3": "3", "-0": "0",
		"0.1234567890123456789": "0.12345678901234568"}

	for _, row := range table {
		row = slices.Clone(row)
		for i, cell := range row {
			row[i] = cmp.Or(values[cell], cell)
		}
		stored = append(stored, row)
	}
	return stored
}

func (p saver) checkCells(what string, saved, table [][]string, guarded []string) {
	p.Helper()
	sameLines(p.T, what, recordsBelow(saved, p.gene), slices.Repeat([]string{"BRAF"}, len(table)-1))

	for i, row := range table {
		for column, want := range row {
			if slices.Contains(guarded, want) {
				want = "'" + want
			}
			if got := saved[i][column]; got != want {
				p.Errorf("%s has %q in row %d, want %q", what, got, i+1, want)
			}
		}
	}
}

// The variant is merged over two patients, and a title over two columns.
func testNumberFormats(p saver) {
	const typed = `<c s="1"><v>17</v></c><c s="2"><v>44259</v></c><c s="3"><v>0.07</v></c><c t="b"><v>1</v></c>` +
		`<c t="inlineStr"><is><t>17</t></is></c><c t="e"><v>#N/A</v></c></row>`
	withTyped := func(cells string) string { return strings.TrimSuffix(sheetRows(withTabs(cells)), "</row>") + typed }

	p.run("xlsx", string(madeWorkbook{
		sheets: []string{sheetRows(withTabs(
			"Table S1\nGene,,,,,Case,,Tumour\n,Chr,Pos,Ref,Alt,No,Day,VAF,Seen,Code,Lookup\n")) +
			withTyped(siteCells) + withTyped(",,,,")},
		merged: []string{"A2:A3", "F2:G2", "A4:A5", "B4:B5", "C4:C5", "D4:D5", "E4:E5"},
		styles: `<numFmt numFmtId="164" formatCode="00000"/>` +
			`<cellXfs><xf numFmtId="0"/><xf numFmtId="164"/><xf numFmtId="16"/><xf numFmtId="9"/></cellXfs>`,
	}.bytes()))

	p.shows(p.save, "(Excel)")
	sheet := p.sheet()
	rows := sheet.texts()
	sameLines(p.T, "the workbook", recordsBelow(rows[2:], "No", "Day", p.gene),
		[]string{"17-44259-BRAF", "17-44259-BRAF"})
	if rows[0][0] != "Table S1" || rows[1][7] != "Tumour" || fmt.Sprint(sheet.Merges) != "[{F2:G2}]" {
		p.Errorf("the workbook begins with %q, and merges %v", rows[:2], sheet.Merges)
	}

	sameLines(p.T, "the text", recordsBelow(p.records("tsv"), "Case", "Tumour"),
		[]string{"No-VAF", "00017-0.07", "00017-0.07"})
	sameLines(p.T, "the dates", recordsBelow(p.records("tsv")[1:], "Day"), []string{"2021-03-04", "2021-03-04"})

	p.Run("LibreOffice", func(t *testing.T) {
		const want = `"BRAF","7","43810","C","A",00017,4-Mar,7%,TRUE,"17",`
		if got := sheet.inLibreOffice(t)[4]; !strings.HasPrefix(got, want) {
			t.Errorf("LibreOffice shows %s, want %s", got, want)
		}
	})
}

func testRowsAndTitles(p saver) {
	const numbered = "Case," + siteTitles + "\n#1," + siteCells + "\n#2,,,,,\n# 3a," + siteCells + "\n"

	for _, test := range []struct {
		extension, file string
		want            []string // the first cell and the added gene of each row
	}{
		{"csv", numbered + "# a comment\n", []string{"Case-" + p.gene, "#1-BRAF", "#2-", "# 3a-BRAF"}},
		{"xlsx", string(workbookOf(withTabs(numbered))), []string{"Case-" + p.gene, "#1-BRAF", "#2-", "# 3a-BRAF"}},
		{"csv", numbered + "# Ann Lee, was seen, again, in, May, 2020\n",
			[]string{"Case-" + p.gene, "#1-BRAF", "#2-", "# 3a-BRAF", "# Ann Lee-"}},
		{"tsv", withTabs("#" + siteTitles + strings.Repeat("\n"+siteCells, 2)),
			[]string{"#Gene-" + p.gene, "BRAF-BRAF", "BRAF-BRAF"}},
		{"txt", "Table S1\nGene,Variant,,,,Tumour\n" + siteTitles + ",DP\n" + siteCells + ",9\n",
			[]string{"Gene-" + p.gene, "Gene-" + p.gene, "BRAF-BRAF"}},
	} {
		p.run(test.extension, test.file)
		records := p.records("tsv")
		sameLines(p.T, test.extension, recordsBelow(append(records[:1:1], records...), records[0][0], p.gene), test.want)
	}

	p.run("csv", siteTitles+","+p.gene+"\n"+siteCells+",mine\n")
	sameLines(p.T, "a table with results", recordsBelow(p.records("tsv"), p.gene, strings.Replace(p.gene, "_", "2_", 1)),
		[]string{"mine-BRAF"})
}

// A comment can look like a row, so Tables sends such a row's ID only if the visitor asks for it.
func testMarkedRows(p saver) {
	const table = "Case," + siteTitles + "\n#1," + siteCells + "\n#control,BRCA2,13,1,C,A\n"
	saved := func() []string { return recordsBelow(p.records("tsv"), "Case", p.gene) }

	p.run("csv", table)
	p.shows("#marked-rows", "1 such row")
	p.review("tables-marked-rows")
	sameLines(p.T, "the table", saved(), []string{"#1-BRAF", "#control-"})
	if sent := p.bodies(); strings.Contains(sent, "BRCA2") {
		p.Errorf("the page sent %q", sent)
	}

	p.focusOn("#read-marked")
	p.keys(" ")
	p.click(p.start)
	p.shows("main tbody", "BRCA2")
	sameLines(p.T, "the table with such rows", saved(), []string{"#1-BRAF", "#control-BRCA2"})

	p.run("csv", table+"#withdrawn,Smith,,,,\n")
	p.shows("#marked-rows", "2 such rows")
	if sent := p.bodies(); strings.Contains(sent, "Smith") {
		p.Errorf("for the next file, the page sent %q", sent)
	}
}

func testEncodings(p saver, page string) {
	for _, test := range []struct{ encoding, bytes, want string }{
		{"windows-1252", "caf\xe9", "café"}, // the file ends in what could begin a character of UTF-8
		{"shift_jis", "\x8eR\x93c\r\n", "山田"},
		{"windows-1251", "\xc8\xe2\xe0\xed\xee\xe2\r\n", "Иванов"},
	} {
		p.upload("own.csv", []byte(siteTitles+",Name\r\n"+siteCells+","+test.bytes))
		p.shows("h1", "Which encoding")
		p.until("the menu has the focus", `document.activeElement.id === 'encoding'`)
		p.choose("#encoding", test.encoding)
		p.shows("#encoding-preview", test.want)
		if test.encoding == "windows-1251" {
			p.review(page + "-encoding")
		}

		p.focusOn("#encoding")
		p.keys(kb.Tab + kb.Enter)
		p.confirm()
		sameLines(p.T, test.encoding, recordsBelow(p.records("tsv"), "Name"), []string{test.want})
	}
}

func testCellPastExcel(p saver, page string) {
	long := strings.Repeat("x", 32_768)
	p.run("csv", siteTitles+",Note\n"+siteCells+","+long+"\n")
	p.chooseFormat("xlsx")
	p.review(page + "-excel")

	p.focusOn(p.save)
	p.keys(kb.Enter)
	p.shows("main", "at most 32,767 characters")
	p.review(page + "-past-excel")
	sameLines(p.T, "the text", cellsBelow(p.downloadTable("#save-text", p.stem+".tsv"), "Note"), []string{long})
}

func testTitlesOfVariants(p saver) {
	for _, first := range []string{"Mother,,Reference", "Control,none,SNP"} {
		p.run("csv", "Person,Variant,Type\n"+first+"\nChild,7-43810-C-A,SNP\n")
		sameLines(p.T, "the table", recordsBelow(p.records("tsv"), "Person", p.gene),
			[]string{strings.Split(first, ",")[0] + "-", "Child-BRAF"})
	}

	p.run("csv", ",Table S1,,,,\n,"+siteTitles+"\n1,"+siteCells+"\n")
	sameLines(p.T, "a table below an indented caption", recordsBelow(p.records("tsv"), p.gene), []string{"BRAF"})

	p.run("csv", siteTitles+"\n"+siteCells+"\nBRAF,7,43810,C,C\nBRAF,7,43810,C,.\n")
	if causes := recordsBelow(p.records("tsv"), "vep_ERROR"); causes[1] == "" || causes[2] == "" {
		p.Errorf("rows without another allele have the errors %q", causes[1:])
	}

	for _, mark := range []string{"", "#"} {
		p.run("csv", mark+"CHROM,POS,ID,REF,ALT,QUAL,FILTER,Comment,Family\n"+
			"7,43810,.,C,A,50,PASS,\"two\nlines\",F1\n7,43810,.,C,\"A,T\",50,PASS,x;y,F2\n")
		sameLines(p.T, "the table", recordsBelow(p.records("tsv"), mark+"CHROM", "Comment", p.gene),
			[]string{"7-two\nlines-BRAF", "7-x;y-BRAF"})
	}

	p.reveal("#save-vcf")
	view := exec.Command("bcftools", "view", "--no-header")
	view.Stdin = strings.NewReader(p.downloadFile("#save-vcf", "own.annotated.vcf") + "\n")
	if view.Err != nil {
		p.Skipf("install bcftools: %v", view.Err)
	}
	if out, err := view.CombinedOutput(); err != nil || strings.Count(string(out), "\n") != 2 {
		p.Errorf("bcftools: %v: %s", err, out)
	}
}

// Neither a double click nor leaving the page discards work.
func testSlips(p saver) {
	eval[bool](p.page, `(window.breakAt = 2, window.holdAt = 3, true)`)
	p.upload("own.txt", []byte("7-43810-C-A\n"))
	p.shows("#job-action", "Try again")
	p.click("#job-action")
	p.until("the request hangs", `bodies.length === 3`)

	isRunning := eval[bool](p.page, `(async () => {
		document.querySelector('#job-action').dispatchEvent(new MouseEvent('click', {detail: 2}));
		await new Promise(requestAnimationFrame);
		return document.querySelector('#job').dataset.state === 'running';
	})()`)
	if !isRunning {
		p.Error("the second half of a double click has cancelled the job")
	}

	p.run("csv", siteTitles+"\n"+siteCells+"\n")
	p.visit(p.c.url(europe, "/?page=annotate&species=human"))
	p.shows("#destination", "This server")
	p.run("csv", siteTitles+"\n"+siteCells+"\n")
	p.records("tsv")
	p.visit(p.c.url(europe, "/?page=tables"))
	p.poll("the page has asked once, about the unsaved results", func() bool { return p.leavings == 1 })
}

func testExportedWorkbook(p saver) {
	text := p.downloadTable("#download-table", genesFile)
	p.choose("#format", "xlsx")
	p.shows("#download-list", "Save table (Excel)")

	sameLines(p.T, "the workbook", p.sheet().below(titlesOf(text[0])...), cellsBelow(text, titlesOf(text[0])...))
}

func testLargeWorkbooks(p saver) {
	if testing.Short() {
		p.Skip("size: 200,000 rows of 30 cells")
	}

	write := func(rows, columns int) string {
		return eval[string](p.page, fmt.Sprintf(`(async () => {
			const {fileOf} = await import(new URL('../files/saved-table.js',
				document.querySelector('script[src]').src));
			const cell = (row, i) => [String(row * i), 'ENSG' + (row + i), 'missense_variant'][i %% 3];
			function* rows() {
				for (let row = 0; row < %d; row++) yield Array.from({length: %d}, (_, i) => cell(row, i));
			}
			return fileOf(rows(), {format: 'xlsx'}).then((file) => file.size + ' bytes', (error) => error.message);
		})()`, rows, columns))
	}

	begin := time.Now()
	result := write(manyRows, 30)
	p.Logf("200,000 rows of 30 cells: %s in %s", result, time.Since(begin))

	for want, got := range map[string]string{
		" bytes": result, "1,048,576 rows": write(1<<20+1, 0), "16,384 columns": write(1, 1<<14+1),
	} {
		if !strings.Contains(got, want) {
			p.Errorf("got %q, want %q", got, want)
		}
	}
}
