package browser

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/sharedtest"
)

// marker stands in the cells that must stay in the browser.
const marker = "SECRET"

func roleMenu(column int) string { return fmt.Sprintf("#chooser label:nth-child(%d) select", column+1) }

func (p annotatePage) checkNoMarkerWasSent() {
	p.Helper()
	p.checkNoURLHas(marker)

	if sent := p.bodies(); sent == "" || strings.Contains(sent, marker) {
		p.Errorf("the page sent %.2000q, want only the chosen cells", sent)
	}
}

// cellsBelow returns for each row of a TSV file its cells below some titles, joined by dashes.
func cellsBelow(file []string, titles ...string) (rows []string) {
	all := titlesOf(file[0])

	for _, line := range file[1:] {
		var cells []string
		for _, title := range titles {
			cells = append(cells, strings.Split(line, "\t")[slices.Index(all, title)])
		}
		rows = append(rows, strings.Join(cells, "-"))
	}
	return rows
}

// annotateOwnTable chooses a column and saves the table by keyboard, on the sample genome.
func annotateOwnTable(tab *page) {
	p := annotatePage{page: tab}
	p.recordBodies()
	p.drop("SECRET.csv", "SECRET cases,,,,,\nSECRET,Chr,Pos,Ref,Var,note\n"+
		"<b>SECRET,7,43810,C,A,\"=SECRET, 1\"\nSECRET,7,none,C,A,-inf\nSECRET,7,43810,C,.,+\nSECRET,7,43810,C,A\n")
	p.shows("h1", "Which column holds the ALT allele?")
	p.until("nothing can be sent", `document.querySelector('#annotate-rows').disabled && bodies.length === 0`)

	p.tabTo(roleMenu(4))
	p.keys(strings.Repeat(kb.ArrowDown, 4)) // past the roles of three other columns
	p.shows("#sent", "7 43810 C A")
	p.tabTo("#annotate-rows")
	p.keys(kb.Enter)
	p.says("#remarks", "Read from the columns Chr, Pos, Ref and Var.")

	p.tabTo("#save-own")
	sameLines(p.T, "the table", cellsBelow(p.downloadFocused("SECRET.annotated.tsv"), marker, "note", "vep_SYMBOL"),
		[]string{"<b>SECRET-'=SECRET, 1-BRAF", "SECRET--inf-", "SECRET-+-", "SECRET--BRAF"})
	p.checkNoMarkerWasSent()

	p.focusOn("#change-columns")
	p.keys(kb.Enter)
	p.until("the choice is kept", `document.activeElement.id === 'annotate-rows'`)
	p.review("annotate-columns")
	p.keys(kb.Enter)
	p.shows("#table", "missense")
}

// convertOwnTable waits before it sends a column of patients, and returns the table with all its 1,102 columns.
func convertOwnTable(tab *page) {
	p := annotatePage{page: tab}
	p.recordBodies()

	wide := strings.Repeat("\tSECRET", 1099)
	p.upload("cases.tsv", []byte("Patient\tGene"+strings.ToLower(wide)+"\tlast\n"+
		"SECRET001\tBRAF"+wide+"\t+1+1\nSECRET002\tBRAF, BRCA2"+wide+"\t-1.5\nSECRET003\t\n"))
	p.shows("#answer", "Is this the column of the IDs?")
	p.focusOn("#input_column")
	p.keys(kb.ArrowUp + kb.ArrowDown + kb.Tab + kb.Enter) // past a private column
	p.shows("#answer", "Found 2 of 2")

	save := func() []string { return p.downloadTable("#download-list", "homo_sapiens.genes.tsv") }
	sameLines(p.T, "the table", cellsBelow(save(), "Patient", "last", "ensembl_match", "ensembl_gene_name"),
		[]string{"SECRET001-'+1+1-symbol-BRAF", "SECRET002--1.5-several-BRAF|BRCA2", "SECRET003--not_found-"})

	p.choose("#format", "tsv-raw")
	sameLines(p.T, "the raw table", cellsBelow(save(), "last"), []string{"+1+1", "-1.5", ""})

	p.upload("cases.csv", []byte("Gene,Patient\nBRAF,\"SECRET, A\"\n"))
	p.click("#convert")
	p.shows("#answer", "Found 1 of 1")
	p.choose("#format", "csv")
	if file := p.downloadTable("#download-list", "homo_sapiens.genes.csv"); !strings.Contains(file[1], `,"SECRET, A",`) {
		p.Errorf("the CSV is %q", file)
	}

	p.choose("#format", "tsv")
	p.click("#keep")
	sameLines(p.T, "the plain table", cellsBelow(save(), "input"), []string{"BRAF"})
	p.checkNoMarkerWasSent()
}

// exampleTable is a line of expected.tsv with the text of its file.
type exampleTable struct {
	name, text       string
	columns, answers []string
	needsChoice      bool
}

// TestColumns gives the pages tables as biologists' programs write them.
func TestColumns(t *testing.T) {
	if testing.Short() {
		t.Skip("size: 15 tables on a real genome, and 200,000 rows")
	}

	path := func(name string) string { return sharedtest.Path(t, "design/columns/tables/"+name) }
	read := func(name string) string {
		text, err := os.ReadFile(path(name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}

	bin, folder := t.TempDir(), t.TempDir()+"/data/"
	e2e.Build(t, e2e.Root(t), bin)
	load := exec.Command(filepath.Join(bin, "origin"), "load", "--db", folder, "--variants", path("known.vcf"),
		"--annotation", genomeFile(t, "human-chr22/ensembl111.gtf.gz"),
		"--fasta", genomeFile(t, "human-chr22/genome.fa.gz"), "--species", "homo_sapiens", "--assembly", "GRCh38")
	if out, err := load.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	c := launch(t, e2e.Start(t, "-db", folder))

	for _, line := range slices.Collect(strings.Lines(read("expected.tsv")))[1:] {
		cells := strings.Split(line, "\t")
		e := exampleTable{cells[0], read(cells[0]), strings.Split(cells[2], ","), strings.Fields(cells[4]), cells[3] == "yes"}

		t.Run(e.name, func(t *testing.T) {
			if cells[1] == "annotate" {
				e.annotate(openAnnotate(t, c, "", "human"))
			} else {
				e.convert(openTables(t, c))
			}
		})
	}

	t.Run("phone", func(t *testing.T) { testWholeIDOnPhone(openTables(t, c)) })
	t.Run("many variants", func(t *testing.T) { testManyVariantRows(openAnnotate(t, c, "", "human")) })
	t.Run("long workbook", func(t *testing.T) { testLongWorkbook(t, c) })
	t.Run("many genes", func(t *testing.T) { testManyGeneRows(openTables(t, c)) })
}

func openTables(t *testing.T, c *chromium) annotatePage {
	p := annotatePage{page: c.open(t, desk, "")}
	p.visit(c.url(europe, "/?page=tables&species=human"))
	p.shows("main tbody", "ENSG")
	p.recordBodies()
	return p
}

// convertColumn chooses a value in the menu of Tables, and confirms it.
func (p *page) convertColumn(value string) {
	p.Helper()
	p.choose("#input_column", value)
	p.click("#convert")
}

// columnOf returns the place of a title or a number in the preview, from 0.
func (p annotatePage) columnOf(name string) int {
	if number, err := strconv.Atoi(name); err == nil {
		return number - 1
	}
	return slices.Index(eval[[]string](p.page, `[...document.querySelectorAll('.first-rows b')].map((b) => b.title)`), name)
}

// marked returns the table with the marker in each cell of its rows that is not chosen.
func (e exampleTable) marked(chosen map[int]string) []byte {
	lines := strings.Split(strings.TrimSuffix(e.text, "\n"), "\n")

	for i := len(lines) - len(e.answers); i < len(lines); i++ {
		separator := regexp.MustCompile("[\t, ]").FindString(lines[i])
		cells := strings.Split(lines[i], separator)
		for column, cell := range cells {
			// The page reads the alleles beside an ID. TestCounting checks that it does not send them.
			isAlleleOfID := strings.HasPrefix(e.answers[0], "rs") && strings.Trim(cell, "ACGT") == ""
			if chosen[column] == "" && !isAlleleOfID {
				cells[column] = marker + strings.Trim(cells[column], `"`)
			}
		}
		lines[i] = strings.Join(cells, separator)
	}
	return []byte(strings.Join(lines, "\n"))
}

// setRoles sets each menu, and reports whether the proposal was another.
func (p annotatePage) setRoles(chosen map[int]string) (differs bool) {
	const roles = `[...document.querySelectorAll('#chooser .first-rows select')].map((menu) => menu.value)`

	for column, proposed := range eval[[]string](p.page, roles) {
		differs = differs || proposed != chosen[column]
		p.choose(roleMenu(column), chosen[column])
	}
	return differs
}

func (e exampleTable) annotate(p annotatePage) {
	p.upload("table.txt", []byte(e.text))
	p.shows("#annotate-rows", fmt.Sprintf("Annotate %d rows", len(e.answers)))

	if e.name == "clinvar.tsv" {
		p.click("#annotate-rows")
		p.shows("#warnings:has(+ #chooser)", "Not annotated: 8 variants")
	}
	if slices.Contains([]string{"supplement.tsv", "gwas-ssf.tsv", "clinvar.tsv", "tumours.maf"}, e.name) {
		p.review("columns-" + e.name)
	}

	chosen := map[int]string{}
	for _, pair := range e.columns {
		role, name, _ := strings.Cut(pair, "=")
		chosen[p.columnOf(name)] = role
	}
	if differs := p.setRoles(chosen); differs != e.needsChoice {
		p.Errorf("the proposal needs a change: %t, want %t", differs, e.needsChoice)
	}

	e.checkVariants(p)
	if e.name == "supplement.tsv" {
		p.review("columns-result")
	}

	p.upload("table.txt", e.marked(chosen))
	p.shows("#chooser", marker)
	p.setRoles(chosen)
	e.checkVariants(p)
	p.checkNoMarkerWasSent()
}

func (e exampleTable) checkVariants(p annotatePage) {
	const note = "Each ID stands"
	isByID := strings.HasPrefix(e.answers[0], "rs")
	before := p.text("#chooser")

	p.click("#annotate-rows")
	p.annotated("variants")
	after := eval[string](p.page, `document.querySelector('#remarks').textContent`)
	if strings.Contains(before, note) != isByID || strings.Contains(after, note) != isByID {
		p.Errorf("the chooser and the result should have the note about IDs: %t", isByID)
	}

	file := p.downloadTable("#save-own", "table.annotated.tsv")
	got := cellsBelow(file, "vep_CHROM", "vep_POS", "vep_REF", "vep_ALT")
	if isByID {
		got = cellsBelow(file, "vep_ID")
	}

	for i, fault := range cellsBelow(file, "vep_ERROR") {
		got[i] = strings.TrimPrefix(got[i], "chr")
		if fault != "" {
			got[i] = "!"
		}
	}
	sameLines(p.T, "the saved table", got, e.answers)
	e.checkOwnCells(p, file, "vep_LINE")
}

// checkOwnCells checks that each row is as wide as the titles, and that only formulas have an apostrophe.
func (e exampleTable) checkOwnCells(p annotatePage, file []string, firstAdded string) {
	titles := titlesOf(file[0])

	for _, line := range file {
		cells := strings.Split(line, "\t")
		if len(cells) != len(titles) {
			p.Fatalf("%q has %d cells, want %d", line, len(cells), len(titles))
		}

		for _, cell := range cells[:slices.Index(titles, firstAdded)] {
			text, isGuarded := strings.CutPrefix(cell, "'")
			isFormula := text == "=1+1" || text == "-2+SUM(1)"
			if isGuarded != isFormula || !strings.Contains(e.text, strings.TrimPrefix(text, marker)) {
				p.Errorf("the saved table has the cell %q", cell)
			}
		}
	}
}

func (e exampleTable) convert(p annotatePage) {
	p.upload(e.name, []byte(e.text))
	p.shows("#file-name", fmt.Sprintf("%s, %d rows", e.name, len(e.answers)))

	if e.name == "cuffdiff.diff" {
		p.review("columns-waiting")
	}
	p.until("nothing was sent", `bodies.length === 0`)
	p.click("#convert")
	p.shows("#answer", "Found")
	p.review("columns-" + e.name)

	column := p.columnOf(e.columns[0])
	if e.needsChoice {
		p.shows("#lead", "is the column of your genes")
		p.convertColumn(strconv.Itoa(column + 1))
	}
	p.shows("#lead", "row for row")

	file := p.downloadTable("#download-list", "homo_sapiens.genes.tsv")
	want := strings.Split(strings.ReplaceAll(strings.Join(e.answers, " "), "!", ""), " ")
	sameLines(p.T, "the saved table", cellsBelow(file, "ensembl_gene_id"), want)
	e.checkOwnCells(p, file, "ensembl_input")

	p.upload("marked.txt", e.marked(map[int]string{column: "gene"}))
	p.shows("#own", marker)
	p.convertColumn(strconv.Itoa(column + 1))
	p.shows("#lead", "row for row")
	p.downloadTable("#download-list", "homo_sapiens.genes.tsv")
	p.checkNoMarkerWasSent()
}

func testWholeIDOnPhone(p annotatePage) {
	p.emulate(phone)
	p.upload("ids.txt", []byte("ARSA\nENSG00000100299.99\nENST00000216124.10_and_a_long_suffix\n1-Oct\n"))
	p.shows("#answer", "Found 2 of 4")
	p.review("columns-phone")

	const hidden = `document.querySelector('#rows a').getBoundingClientRect().right -
		document.querySelector('#rows').getBoundingClientRect().right`
	if pixels := eval[float64](p.page, hidden); pixels > 0 {
		p.Errorf("%.0f pixels of the gene's ID are cut off", pixels)
	}
}

const manyRows = 200_000

// manyRowsOf returns a table whose last column numbers the rows. The other cells take turns.
func manyRowsOf(titles string, cells ...string) string {
	table := []byte(titles + "\tsample\n")
	for i := range manyRows {
		table = fmt.Appendf(table, "%s\t%s%d\n", cells[i%len(cells)], marker, i)
	}
	return string(table)
}

// previewStartOf opens a file, of which the page gets only a small slice until it shows the first rows.
func (p annotatePage) previewStartOf(name string, content []byte) {
	eval[bool](p.page, `(() => {
		const plain = Blob.prototype.arrayBuffer;
		const allowed = new Promise((allow) => window.allowReading = allow);
		Blob.prototype.arrayBuffer = async function () {
			if (this.size > 300_000) await allowed;
			return plain.call(this);
		};
		return true;
	})()`)

	p.upload(name, content)
	p.shows("main", name)
	p.shows(".first-rows", marker+"3")
	eval[bool](p.page, `allowReading() ?? true`)
}

func (p annotatePage) checkManyRows(file []string, title string, values ...string) {
	want := make([]string, manyRows)
	for i := range want {
		want[i] = fmt.Sprintf("%s%d-%s", marker, i, values[i%len(values)])
	}

	sameLines(p.T, "the saved table", cellsBelow(file, "sample", title), want)
	p.checkNoMarkerWasSent()
}

func testManyVariantRows(p annotatePage) {
	table := manyRowsOf("chr\tpos\tref\talt", "22\t45287423\tG\tC", "22\tNA\tG\tC", "22\t45426029\tC\tT")
	p.previewStartOf("packed.gz", gzipped(table, nil))
	p.previewStartOf("many.tsv", []byte(table))
	p.annotateManyRows()
}

func (p annotatePage) annotateManyRows() {
	p.click("#annotate-rows")

	for request := range manyRows / 2000 {
		p.until("the next batch is sent", fmt.Sprintf("bodies.length > %d", request+1))
	}
	p.annotated("variants")
	p.reveal("#format")
	p.choose("#format", "tsv")
	p.checkManyRows(p.downloadTable("#save-own", "many.annotated.tsv"), "vep_SYMBOL", "UPK3A", "", "RIBC2")
}

func testManyGeneRows(p annotatePage) {
	p.previewStartOf("many.tsv", []byte(manyRowsOf("gene", "ARSA", "nosuch1", "TYMP")))
	p.click("#convert")
	p.shows("#answer", "Found 2 of 3 distinct IDs")
	p.checkManyRows(p.downloadTable("#download-list", "homo_sapiens.genes.tsv"), "ensembl_gene_name", "ARSA", "", "TYMP")
}
