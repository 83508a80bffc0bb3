package browser

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// writers are the programs that wrote the workbooks in testdata.
var writers = []string{"libreoffice", "openpyxl", "xlsxwriter"}

func workbookFile(t *testing.T, name string) []byte {
	t.Helper()

	content, err := os.ReadFile("testdata/workbooks/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// madeWorkbook describes a workbook in XML. Its sheets are named S0, S1 and so on.
type madeWorkbook struct {
	sheets          []string // the rows of each
	merged          []string // ranges such as A1:A2, in each sheet
	strings, styles string
	uncompressed    bool
	extra           *zip.FileHeader // a further entry, without data
}

func (m madeWorkbook) bytes() []byte {
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	add := func(name, root, content string) {
		header := &zip.FileHeader{Name: name, Method: zip.Deflate}
		if m.uncompressed {
			header.Method = zip.Store
		}
		w, _ := archive.CreateHeader(header)
		io.WriteString(w, "<"+root+">"+content+"</"+root+">")
	}
	link := func(kind, name string) string {
		return fmt.Sprintf(`<Relationship Id="%s" Type="/%s" Target="%[1]s.xml"/>`, name, kind)
	}

	merges := ""
	for _, cells := range m.merged {
		merges += `<mergeCell ref="` + cells + `"/>`
	}

	sheets := ""
	links := link("sharedStrings", "strings") + link("styles", "styles")
	for i, rows := range m.sheets {
		name := fmt.Sprint("S", i)
		sheets += fmt.Sprintf(`<sheet name="%s" r:id="%[1]s"/>`, name)
		links += link("worksheet", name)
		add("xl/"+name+".xml", "worksheet", "<sheetData>"+rows+"</sheetData>"+merges)
	}

	add("_rels/.rels", "Relationships", link("officeDocument", "xl/workbook"))
	add("xl/_rels/workbook.xml.rels", "Relationships", links)
	add("xl/workbook.xml", "workbook", sheets)
	add("xl/strings.xml", "sst", m.strings)
	add("xl/styles.xml", "styleSheet", m.styles)
	if m.extra != nil {
		archive.CreateRaw(m.extra)
	}

	archive.Close()
	return file.Bytes()
}

// workbookOf returns a workbook with a sheet for each text with tabs.
func workbookOf(tables ...string) []byte {
	var m madeWorkbook

	for _, table := range tables {
		m.sheets = append(m.sheets, sheetRows(table))
	}
	return m.bytes()
}

// sheetRows returns the XML of a text with tabs.
func sheetRows(table string) string {
	var rows strings.Builder
	for line := range strings.Lines(table) {
		rows.WriteString("<row>")
		for cell := range strings.SplitSeq(strings.TrimSuffix(line, "\n"), "\t") {
			rows.WriteString(`<c t="inlineStr"><is><t>` + cell + `</t></is></c>`)
		}
		rows.WriteString("</row>")
	}
	return rows.String()
}

// nextSheet steps down the menu of sheets by keyboard.
func (p annotatePage) nextSheet() {
	p.Helper()
	p.focusOn("#sheet")
	p.keys(kb.ArrowDown)
}

// withISODates returns the saved lines of cases.csv with the dates that its workbooks store.
func withISODates(lines []string) []string {
	dates := strings.NewReplacer("\t29.02.2024", "\t2024-02-29", "01 2:05 PM\t", "01 14:05:00\t",
		"\n2-Sep", "\n2020-09-02", "\nMarch 1, 2020", "\n2020-03-01")
	return strings.Split(dates.Replace(strings.Join(lines, "\n")), "\n")
}

func testAnnotateWorkbooks(p annotatePage) {
	save := func(stem string) []string {
		p.click("#annotate-rows")
		p.annotated("of 3 variants")
		p.reveal("#format")
		p.choose("#format", "tsv-raw")
		return p.downloadTable("#save-own", stem+".annotated.tsv")
	}

	p.upload("cases.csv", workbookFile(p.T, "cases.csv"))
	want := withISODates(save("cases"))

	// INPUT repeats the line of an unreadable row, and a sheet has no commas between its cells.
	last := len(want) - 1
	want[last] = strings.ReplaceAll(want[last], ",", " ")

	for i, writer := range writers {
		p.upload(writer+".xlsx", workbookFile(p.T, writer+".xlsx"))
		p.shows("#job", "Sheet “About”")
		if i == 0 {
			p.review("annotate-first-sheet")
		}

		p.nextSheet()
		p.shows("#chooser", "43810")
		p.until("the menu keeps the focus", `document.activeElement.value === 'Cases & <controls>'`)
		if i == 0 {
			p.review("annotate-sheet")
		}
		sameLines(p.T, "the table of "+writer, save(writer), want)
	}
	p.checkNoMarkerWasSent()
}

func testConvertWorkbooks(p annotatePage) {
	save := func() []string {
		p.shows("#own", "43810")
		p.click("#convert")
		p.shows("#answer", "Found 2 of 4")
		p.shows("#preview .warning", "2 such IDs")
		return p.downloadTable("#download-list", genesFile)
	}

	p.choose("#format", "tsv-raw")
	p.upload("cases.csv", workbookFile(p.T, "cases.csv"))
	want := withISODates(save())

	for _, writer := range writers {
		p.upload(writer+".xlsx", workbookFile(p.T, writer+".xlsx"))
		p.shows("#file-name", writer+".xlsx, 1 row")
		p.nextSheet()
		sameLines(p.T, "the table of "+writer, save(), want)
	}
	p.review("tables-sheet")
	p.checkNoMarkerWasSent()
}

// A list starts at once only if it is the workbook's only sheet. An empty sheet leaves the others within reach.
func testSheetsOfLists(annotate, tables annotatePage) {
	annotate.upload("two.xlsx", workbookOf("", "7-43810-C-A"))
	annotate.shows("#job", "sheet is empty")
	annotate.nextSheet()
	annotate.shows("#job-action", "Annotate this sheet")
	annotate.review("annotate-sheet-list")
	annotate.checkNothingWasSent()
	annotate.keys(kb.Tab + kb.Enter)
	annotate.shows("#table", "7-43810-C-A")

	annotate.upload("one.xlsx", workbookOf("7-43810-C-T"))
	annotate.shows("#table", "7-43810-C-T")

	tables.upload("two.xlsx", workbookOf("", "BRAF"))
	tables.shows("#file-problem", "sheet is empty")
	tables.nextSheet()
	tables.shows("#own", "BRAF")
	tables.review("tables-sheet-list")
	tables.checkNothingWasSent()
	tables.tabTo("#convert")
	tables.keys(kb.Enter)
	tables.shows("#answer", "Found 1 of 1")

	tables.upload("one.xlsx", workbookOf("BRAF\nBRCA2"))
	tables.shows("#answer", "Found 2 of 2")
}

func testRefusedWorkbooks(annotate, tables annotatePage) {
	const cell = `<row><c><v>1</v></c></row>`
	with := func(extra zip.FileHeader) []byte { return madeWorkbook{sheets: []string{cell}, extra: &extra}.bytes() }
	wide := madeWorkbook{sheets: []string{`<row><c r="XFD1"><v>1</v></c></row>` + strings.Repeat(cell, 31_000)}}

	for _, test := range []struct {
		name string
		file []byte
		want string
	}{
		{"huge.xlsx", with(zip.FileHeader{Name: "x", UncompressedSize64: 5 << 30}), "more than 500 MB"},
		{"locked.zip", with(zip.FileHeader{Name: "x", Flags: 1}), "is encrypted"},
		{"wide.xlsx", wide.bytes(), "more than 500 MB"},
		{"letter.docx", workbookOf(), "no .xlsx workbook"},
		{"cut.xlsx", workbookOf("BRAF")[:300], "damaged or incomplete"},
		{"old.xls", []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"), "old .xls workbook, or is encrypted"},
	} {
		for message, p := range map[string]annotatePage{"#job": annotate, "#file-problem": tables} {
			p.upload(test.name, test.file)
			p.shows(message, test.want)
			p.checkNothingWasSent()
		}
	}
	annotate.review("annotate-refused")
	tables.review("tables-refused")
}

// watchTasks returns a function that logs the longest time for which the page has not responded.
func (p annotatePage) watchTasks() func(step string) {
	eval[bool](p.page, `(window.tasks = [], new PerformanceObserver((list) => tasks.push(...list.getEntries()))
		.observe({type: 'longtask'}), true)`)

	return func(step string) {
		p.Logf("%s: the longest task took %.0f ms", step,
			eval[float64](p.page, `Math.max(0, ...tasks.splice(0).map((task) => task.duration))`))
	}
}

func testLongWorkbook(t *testing.T, c *chromium) {
	file := workbookOf(manyRowsOf("gene\tchr\tpos\tref\talt",
		"ARSA\t22\t45287423\tG\tC", "nosuch1\t22\tNA\tG\tC", "TYMP\t22\t45426029\tC\tT"))

	p := openTables(t, c)
	p.choose("#format", "tsv")
	log := p.watchTasks()
	p.upload("many.xlsx", file)
	p.shows("#file-name", "200,000 rows")
	log("Tables reads")
	p.click("#convert")
	p.shows("#answer", "Found 2 of 3 distinct IDs")
	p.checkManyRows(p.downloadTable("#download-list", genesFile), "ensembl_gene_name", "ARSA", "", "TYMP")
	log("Tables converts and saves")

	// A page that blocked while it reads could not be cancelled.
	p = openAnnotate(t, c, "", "human")
	log = p.watchTasks()
	eval[bool](p.page, `document.querySelector('#file').addEventListener('change', () =>
		setTimeout(() => document.querySelector('#job-action').click(), 100)) ?? true`)
	p.upload("many.xlsx", file)
	p.shows("#job", "Cancelled")

	p.click("#job-action")
	p.shows("#chooser", marker)
	log("Annotate reads")
	p.annotateManyRows()
	log("Annotate annotates and saves")
}
