package browser

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// downloadTable presses Enter on a control, and returns the lines of the file that the browser saves under name.
func (p *page) downloadTable(selector, name string) []string {
	p.Helper()
	p.focusOn(selector)
	return p.downloadFocused(name)
}

// downloadFocused is like downloadTable, for the control that has the focus.
func (p *page) downloadFocused(name string) []string {
	p.Helper()
	dir := p.TempDir()
	if _, err := chromedp.CallBrowser(p.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{
		Behavior: "allow", DownloadPath: dir, BrowserContextID: chromedp.FromContext(p.ctx).BrowserContextID,
	}); err != nil {
		p.Fatal(err)
	}

	p.keys(kb.Enter)

	var data []byte
	p.poll(name+" is saved", func() bool {
		data, _ = os.ReadFile(filepath.Join(dir, name))
		return len(data) > 0
	})
	return strings.Split(strings.TrimSuffix(string(data), "\n"), "\n")
}

func testTables(t *testing.T, c *chromium) {
	t.Run("whole", func(t *testing.T) { testWholeTable(t, c) })
	t.Run("convert", func(t *testing.T) { testConvertIDs(t, c) })
	t.Run("cross references", func(t *testing.T) { testCrossReferences(t, c) })
	t.Run("sequences", func(t *testing.T) { testTableOfSequences(t, c) })
	t.Run("files", func(t *testing.T) { testFilesOfIDs(t, c) })
	t.Run("keyboard", func(t *testing.T) { testTablesByKeyboard(t, c) })
	t.Run("odd rows", func(t *testing.T) { testOddRowsOfIDs(t, c) })
	t.Run("phone", func(t *testing.T) { testTablesOnAPhone(t, c) })
}

// testOddRowsOfIDs converts a table with rows that begin with #, and with two genes on two lines of a cell.
func testOddRowsOfIDs(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.visit(c.url(europe, "/?page=tables&species=saccharomyces_cerevisiae"))
	p.shows("#lead", "The first 50 rows")

	p.paste("#ids", "clone\tgene\nA1\tACT1\n#2\tGAL4\n#3\tGAL1\n# checked twice\nB4\t\"CDC28\nTUB1\"\n")
	p.convertColumn("2")
	p.shows("#answer", "Found 5 of 5")
	p.shows("#comments", "1 line as a comment")
	if lead := p.text("#lead"); strings.Contains(lead, "row for row") {
		t.Errorf("a line is left out, but the page says %q", lead)
	}
	p.review("tables-comments")

	file := strings.Join(p.downloadTable("#download-list", "saccharomyces_cerevisiae.genes.tsv"), "\n")
	if !strings.Contains(file, "B4\t\"CDC28\nTUB1\"\t") || !strings.Contains(file, "YBR160W|YML085C") {
		t.Errorf("the file is %q, want one row with both genes of the cell", file)
	}

	p.paste("#ids", "clone\tgene\nA1\tACT1\n2\tGAL4\n")
	p.convertColumn("2")
	p.shows("#lead", "row for row")
	p.until("the warning is gone", `!document.querySelector('#comments').textContent`)
}

// testTablesOnAPhone checks that the first result is on the first screen, and that keys reach the folded settings.
func testTablesOnAPhone(t *testing.T, c *chromium) {
	const lowestStart = 650 // pixels

	p := c.open(t, phone, "")
	checkFirstRow := func(name, label string) {
		p.shows("#download", label)
		p.settle()

		top := eval[float64](p, `document.querySelector('#rows tbody tr').getBoundingClientRect().top + scrollY`)
		t.Logf("%s: the first result begins at %.0f px", name, top)
		if top > lowestStart {
			t.Errorf("%s: the first result begins below %d px", name, lowestStart)
		}
		p.review(name)
	}

	p.visit(c.url(europe, "/?page=tables&species=saccharomyces_cerevisiae"))
	p.shows("#lead", "The first 50 rows")
	checkFirstRow("tables-phone-export", "Save table (TSV)")

	p.paste("#ids", "ACT1\nCDC28\nTUB1\nGAL4\nGAL1\n")
	p.shows("#answer", "Found 5 of 5")
	checkFirstRow("tables-phone-list", "Save results only (TSV)")

	p.paste("#ids", "gene,lfc\nACT1,1.5\nCDC28,2.5\nTUB1,0.5\nGAL4,1.1\n")
	p.shows("#own-rows", "CDC28")
	p.review("tables-phone-question")
	p.click("#convert")
	p.shows("#answer", "Found 4 of 4")
	checkFirstRow("tables-phone-table", "Save my table with results")

	p.focusOn("#settings")
	p.keys(kb.Enter)
	for _, control := range []string{"#species", "#table", "#filters summary", "#format", "#keep"} {
		p.tabTo(control)
	}
	p.keys(" ")
	p.shows("#download-list", "Save results only (TSV)")
	p.shows("#lead", "keeps your order")
	p.review("tables-phone-settings")
}

// tabTo presses Tab until an element has the focus.
func (p *page) tabTo(selector string) {
	p.Helper()
	const mostPresses = 40

	for range mostPresses {
		p.keys(kb.Tab)
		if eval[bool](p, `document.activeElement.matches(`+quote(selector)+`)`) {
			return
		}
	}
	p.fatal("%d presses of Tab do not reach %s", mostPresses, selector)
}

// testTablesByKeyboard saves a table and converts IDs with keys alone.
func testTablesByKeyboard(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.visit(c.url(europe, "/?page=tables&species=saccharomyces_cerevisiae"))
	p.shows("#lead", "The first 50 rows")

	p.tabTo("#table")
	p.keys(kb.ArrowDown)
	p.tabTo("#filters summary")
	p.keys(kb.Enter)
	p.tabTo("#region")
	p.keys("chrVI:53,300-54,000")
	p.tabTo("#canonical")
	p.keys(" ")
	p.tabTo("#column-choice summary")
	p.keys(kb.Enter)
	p.tabTo(`#columns [value="gene_source"]`)
	p.keys(" ")
	p.tabTo("#format")
	p.keys(kb.ArrowDown + kb.ArrowDown)
	p.tabTo("#download-table")

	file := p.downloadFocused("saccharomyces_cerevisiae.transcripts.csv")
	if len(file) != 2 || !strings.Contains(file[0], "gene_source") || !strings.Contains(file[1], "ACT1") {
		t.Errorf("the table is %q", file)
	}

	p.visit(c.url(europe, "/?page=tables&species=saccharomyces_cerevisiae"))
	p.shows("#lead", "The first 50 rows")

	p.tabTo("#ids")
	p.keys("act1" + kb.Enter + "nosuch1")
	p.tabTo("#download-list")

	file = p.downloadFocused("saccharomyces_cerevisiae.genes.tsv")
	if len(file) != 3 || !strings.Contains(file[1], "YFL039C") || !strings.Contains(file[2], "not_found") {
		t.Errorf("the conversion is %q", file)
	}

	p.shows("#answer", "Found 1 of 2")
	p.until("the button keeps the focus", `document.activeElement.id === 'download-list'`)

	p.tabTo("#tab-rows")
	p.keys(kb.ArrowRight)
	p.tabTo("#not-found button")
	p.keys(kb.Enter)
	p.until("the missing ID is copied", `navigator.clipboard.readText().then((text) => text === 'nosuch1\n')`)
}

// testCrossReferences opens the cross references and the exons below the prefix of a dataset.
func testCrossReferences(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.visit(c.url(europe, sampleData+"/?page=tables&species=human&table=xrefs"))
	p.shows("#preview table", "HGNC")
	p.click("#filters summary")
	p.click("#external_db")
	p.until("databases are suggested", `document.querySelector('#databases [value="HGNC"]')`)
	p.click("#preview .api-call summary")
	p.shows("#preview .api-call", sampleData+"/table/homo_sapiens/xrefs")

	p.choose("#table", "exons")
	p.paste("#ids", "BRAF")
	p.shows("#answer", "Found 1 of 1")
	p.shows("#preview table", "ENSE")
}

// testTableOfSequences saves the proteins of a list as FASTA, and then shows them as a column.
func testTableOfSequences(t *testing.T, c *chromium) {
	const actin = "MDSEVAALVIDNGSGMCKAG"

	p := c.open(t, desk, "")
	p.visit(c.url(europe, "/?page=tables&species=saccharomyces_cerevisiae&format=cdna"))
	p.shows("#lead", "The first 10 records")

	p.choose("#format", "protein")
	p.paste("#ids", "act1\nCDC28\nsnR19\nnosuch1")
	p.shows("#answer", "Found 3 of 4")
	p.shows("#tab-no-rows", "1")
	p.shows("#preview pre.preview", actin)
	p.review("tables-fasta")

	file := p.downloadTable("#download-list", "saccharomyces_cerevisiae.protein.fa")
	if !strings.HasPrefix(file[1], actin) || !strings.Contains(file[len(file)-1], "match=not_found") {
		t.Errorf("the file is %q", file)
	}

	p.choose("#format", "tsv")
	p.click("#column-choice summary")
	p.click(`#columns [value="protein_sequence"]`)
	p.shows("#preview table", actin)
}

// testWholeTable builds a request, opens its address again and downloads the table.
func testWholeTable(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.expect(`status of 400`)
	p.visit(c.url(europe, "/?page=tables&species=human"))
	p.shows("#lead", "The first 50 rows")

	p.choose("#table", "transcripts")
	p.click("#filters summary")
	p.fill("#biotype", "protein_codin"+kb.Tab)
	p.until("the filter is refused", `document.querySelector('#preview').dataset.state === 'failed' &&
		!document.querySelector('#download-table').hasAttribute('href')`)
	p.shows("#preview", "protein_codin")
	p.shows("#answer", "No table")

	p.fill("#biotype", "protein_coding"+kb.Tab)
	p.fill("#region", "chr22:50,600,000-50,800,000"+kb.Enter)
	p.click("#canonical")
	p.click("#column-choice summary")
	p.click(`#columns [value="gene_source"]`)
	p.choose("#format", "csv")
	p.shows("#lead", "The table has")
	p.shows("#filters-set", "protein_coding, chr22:50,600,000-50,800,000, canonical")
	p.until("the sheet tells that it scrolls", `document.querySelector('#rows').hasAttribute('data-more')`)
	p.review("tables")

	shown := p.text("#preview table")
	p.visit(eval[string](p, `location.href`))
	p.shows("#preview table", "SHANK3")
	if again := p.text("#preview table"); again != shown {
		t.Errorf("the address shows\n%s\nwant\n%s", again, shown)
	}

	file := p.downloadTable("#download-table", "homo_sapiens.transcripts.csv")
	head := eval[string](p, `[...document.querySelectorAll('#preview th')].map((th) => th.textContent).join()`)
	rows := eval[int](p, `document.querySelectorAll('#preview tbody tr').length`)

	note := p.text("#preview .remark")
	isEmpty := func(name string) bool { return strings.Contains(note, name) }
	filled := slices.DeleteFunc(strings.Split(file[0], ","), isEmpty)
	if strings.Join(filled, ",") != head || len(file) != rows+1 || !strings.Contains(head, "gene_source") {
		t.Errorf("the preview has %d rows of %s, and the file is %q", rows, head, file)
	}
}

// testConvertIDs converts a pasted list of yeast genes.
func testConvertIDs(t *testing.T, c *chromium) {
	const hostile = "<img/src=x/onerror=alert(1)>"

	p := c.open(t, desk, "")
	p.visit(c.url(europe, "/?page=tables&species=saccharomyces_cerevisiae"))
	p.shows("#lead", "The first 50 rows")

	p.paste("#ids", "act1\t12\r\nYBR160W\t7\r\n1-Oct\t3\r\nARG5,6\t1\r\n"+hostile+"\t0\r\n")
	p.click("#convert")
	p.shows("#answer", "Found 3 of 5")
	p.shows("#own .read", "(column 1)")
	p.click("#tab-not-found")
	p.shows("#not-found pre", "1-Oct, "+hostile)
	p.shows("#preview .warning", "turned into a date")
	p.click("#tab-rows")
	p.shows("#rows tr.dead", "turned into a date")
	p.shows("#preview table", "YFL039C")
	p.review("tables-convert")

	file := p.downloadTable("#download-list", "saccharomyces_cerevisiae.genes.tsv")
	if len(file) != 6 || !strings.Contains(file[2], "CDC28") || !strings.Contains(file[3], "not_found") {
		t.Errorf("the file is %q", file)
	}
	p.checkNoURLHas("act1")

	// Two readings are likely, so the visitor chooses.
	p.paste("#ids", "act1,CDC42\nnosuch1,CDC28\n")
	p.shows("#lead", "may be a table, or a list")
	p.convertColumn("all")
	p.shows("#answer", "Found 3 of 4")
	p.convertColumn("2")
	p.shows("#answer", "Found 2 of 2")

	p.paste("#ids", "gene\tlfc\n1\tact1\t1.5\n2\t\t0.5\n3\tnosuch1\t2\n")
	p.shows("#ids-count", "Left out 1 empty cell.")
	p.shows("#own .read", "gene")
	p.click("#convert")
	p.shows("#answer", "Found 1 of 2")

	// The list stays when the species changes.
	p.choose("#species", "homo_sapiens")
	p.shows("#answer", "Found none of 2")

	p.expect(blocked...)
	send(p, network.SetBlockedURLs, network.SetBlockedURLsParams{
		URLPatterns: []*network.BlockPattern{{URLPattern: "http://*:*/table/*", Block: true}}})
	p.click("#download-list")
	p.shows("#download-status", "Nothing was saved")

	p.paste("#ids", strings.Repeat("A\n", 100_001))
	p.shows("#preview", "The list has 100,001 IDs, and the limit is 100,000")
	p.click("#clear-ids")
	p.until("the list is gone", `!document.querySelector('#ids').hidden &&
		!document.querySelector('#ids-count').textContent`)
}

// testFilesOfIDs opens lists as people save them, on a link that asks for raw cells.
func testFilesOfIDs(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.visit(c.url(europe, "/?page=tables&species=saccharomyces_cerevisiae&format=csv&raw=1"))
	p.shows("#lead", "The first 50 rows")
	open := annotatePage{page: p}.upload

	open("genes.xlsx", []byte("PK\x03\x04"))
	p.shows("#file-problem", "damaged or incomplete")
	open("empty.txt", []byte("\r\n"))
	p.shows("#file-problem", "is empty")

	// The miss lies beyond the rows that the sheet shows.
	list := strings.Repeat("OCT1\r\n", 60) + "nosuch1\r\n"

	var packed bytes.Buffer
	zipper := gzip.NewWriter(&packed)
	zipper.Write([]byte(list))
	zipper.Close()

	for name, content := range map[string]string{
		"bom.csv":   "\ufeff" + list,
		"utf16.txt": "\xff\xfe" + strings.Join(strings.Split(list, ""), "\x00") + "\x00",
		"list.gz":   packed.String(),
	} {
		open(name, []byte(content))
		p.shows("#answer", "Found 1 of 2 distinct IDs")
		p.shows("#tab-not-found", "1")

		file := p.downloadTable("#download-list", "saccharomyces_cerevisiae.genes.csv")
		if len(file) != 62 || !strings.HasPrefix(file[1], "OCT1,") {
			t.Errorf("%s gives %q", name, file)
		}

		p.click("#clear-ids")
		p.shows("#answer", "Export genes")
	}
}
