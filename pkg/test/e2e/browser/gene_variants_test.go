package browser

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp/kb"
)

// madeUpVariants answers for a gene's variants with four of the sample's BRAF. The address may have "dense", which
// adds 12,000 variants, "mirror", "empty", or "old" for a catalogue without the endpoint. While window.down is set, the
// call fails.
var madeUpVariants = `{
	const parse = JSON.parse, original = fetch, asks = (name) => new URLSearchParams(location.search).has(name);

	JSON.parse = (...input) => {
		const value = parse(...input);
		if (asks('old')) delete value?.routes?.variation_gene;
		return value;
	};

	const row = (id, start, consequence, more) => ({id, start, end: start, ref: 'A', alt: 'C', consequence, ...more});
	const variants = [
		row('rs10', 43010, 'synonymous_variant', {frequency: 0.5, hgvsp: 'p.Ala100='}),
		row('rs9', 43100, 'missense_variant', {frequency: 0.00002, hgvsp: 'p.Val70Glu'}),
		row('=1+1', 44000, 'stop_gained', {transcript_id: ` + quote(markup) + `, hgvsp: 'p.Trp9Ter'}),
		row('rs200', 45100, '5_prime_UTR_variant', {frequency: 0.03, hgvsc: 'c.-4T>G'}),
	];
	for (let i = 0; asks('dense') && i < 12000; i++) {
		const frequency = ((i * 7919) % 12000 + 1) / 20000;
		variants.push(row('v' + i, 45101 + (i >> 7), 'missense_variant', {frequency}));
	}

	const listing = {
		strand: -1, flank: 75, intronic_count: 1234, loaded: ['frequency'], variants,
		consequence_in: asks('mirror') ? 'any_gene' : 'gene',
		transcript: {id: 'T1', name: 'BRAF-201'},
	};
	if (asks('empty')) Object.assign(listing, {variants: [], notes: ['T2 cannot be predicted.']});

	const isListing = (address) => /\/variation\/\w+\/gene\//.test(address);
	window.down = asks('down');
	window.fetch = async (to, options) => {
		if (!isListing(to)) return original(to, options);
		if (window.down) throw new TypeError('Failed to fetch');
		return Response.json(listing);
	};
}`

const (
	variantsFilter = "#variants input[type=search]"
	pageOfBRAF     = sampleData + "/?gene=BRAF" + ofHuman
)

func testGeneVariants(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.expect(refused) // the made-up variants have no pages
	p.result(pageOfBRAF)
	p.openVariants()

	fromAPI := c.n.Get(europe, sampleData+"/variation/human/gene/BRAF?content-type=text/tab-separated-values").Text
	if saved := p.savedTable("#variants"); saved != fromAPI {
		t.Errorf("the page saves\n%s\nbut the API sends\n%s", saved, fromAPI)
	}

	p.beforeScripts(madeUpVariants)

	checkVariantsPicture(p)

	p.result(pageOfBRAF)
	p.openVariants()
	p.shows("#variants", "1,234 variants lie deeper in introns")
	p.shows("#variants", "Clinical significances are not loaded")
	p.shows("#variants tbody", markup)
	p.listsVariants("rs10", "rs9", "=1+1", "rs200")

	for _, order := range []struct {
		column, direction string
		want              []string
	}{
		{"Variant", "ascending", []string{"=1+1", "rs9", "rs10", "rs200"}},
		{"Change", "ascending", []string{"=1+1", "rs9", "rs10", "rs200"}},
		{"Consequence", "ascending", []string{"=1+1", "rs9", "rs10", "rs200"}},
		{"Consequence", "descending", []string{"rs200", "rs10", "rs9", "=1+1"}},
		{"Frequency", "ascending", []string{"rs9", "rs200", "rs10", "=1+1"}},
		{"Frequency", "descending", []string{"rs10", "rs200", "rs9", "=1+1"}},
	} {
		p.sortVariants(order.column)
		p.shows("#variants [aria-sort="+order.direction+"]", order.column)
		p.listsVariants(order.want...)
	}

	// The saved file follows the filters.
	p.focusOn("#variants [value=synonymous]")
	p.keys(" ")
	p.listsVariants("rs200", "rs9", "=1+1")

	saved := strings.Split(p.savedTable("#variants"), "\n")
	if len(saved) != 5 {
		t.Fatalf("want a heading and three rows, got %q", saved)
	}
	if !strings.Contains(saved[2], "\tp.Val70Glu\t0.00002\t") || !strings.HasPrefix(saved[3], "'=1+1\t") {
		t.Errorf("the saved table has the lines %q", saved)
	}

	p.fill(variantsFilter, "43100 missense_variant")
	p.listsVariants("rs9")

	// These rows are parsed and sorted in several slices.
	p.result(pageOfBRAF + "&dense&mirror")
	p.shows("#overview .remark", "most severe in any gene")
	p.says("#overview svg", "Missense or in-frame 12,001")
	if n := eval[int](p, `document.querySelectorAll('#overview svg *').length`); n > 100 {
		t.Errorf("the picture of 12,004 variants has %d elements, want at most 100", n)
	}

	p.openVariants()
	p.shows("#variants .warning", "most severe in any gene")
	p.sortVariants("Frequency")
	p.fill(variantsFilter, "missense")
	p.shows("#variants .above", "12,001 of 12,004 variants")

	p.until("the frequencies ascend", `[...document.querySelectorAll('#variants [data-name=Frequency]')]
		.slice(1).every((cell, i) => Number(cell.textContent) === (i + 1) / 20000)`)
	p.review("gene-variants-dense")

	p.result(pageOfBRAF + "&empty")
	p.shows("#overview .remark", "No known variant lies in or beside the exons. 1,234 variants lie deep")
	p.openVariants()
	p.shows("#variants", "No known variant")
	p.shows("#variants", "T2 cannot be predicted")

	p.result(pageOfBRAF + "&old")
	p.openVariants()
	p.shows("#variants thead", "Most severe consequence in any gene")
}

// checkVariantsPicture uses the picture of the made-up variants by keyboard and by mouse.
func checkVariantsPicture(p *page) {
	const cursor = `((r) => [r.x + r.width / 2, r.y + r.height / 2])
		(document.querySelector('#overview .cursor').getBoundingClientRect())`

	p.result(pageOfBRAF + "&down")
	p.shows("#overview .remark", "The connection to the server failed")
	eval[bool](p, `window.down = false`)
	p.click("#overview [data-show-variants]")

	p.shows("#overview .remark", "Showing 4 of 1,238 variants; 1,234 lie deep in introns.")
	for _, lane := range []string{"loss of function 1", "Missense or in-frame 1", "Synonymous 1", "Other 1"} {
		p.says("#overview svg", lane)
	}
	if eval[bool](p, `document.querySelector('#variants table') !== null`) {
		p.Error("the table is built before its tab is shown")
	}
	if saved := p.saveSVG(); !strings.Contains(saved, "reverse strand") || !strings.Contains(saved, "Sample data") {
		p.Errorf("the saved picture lacks the strand or the sample's warning: %q", saved)
	}

	// BRAF lies on the reverse strand, so a higher position is further left.
	p.focusOn("#overview .sheet")
	p.keys(kb.ArrowDown)
	p.shows("#overview .label", "p.Trp9Ter stop gained in "+markup)
	higher := eval[[2]float64](p, cursor)

	p.keys(kb.ArrowDown)
	p.says("#overview .detail", "p.Val70Glu, missense variant, frequency 2.00e-5")
	lower := eval[[2]float64](p, cursor)
	if higher[0] >= lower[0] {
		p.Errorf("position 44,000 is drawn at x = %v, want it left of 43,100 at %v", higher[0], lower[0])
	}

	p.keys(kb.Enter)
	p.until("Enter opens the variant", `location.search.includes('variant=rs9')`)

	p.result(pageOfBRAF)
	send(p, input.DispatchMouseEvent, input.DispatchMouseEventParams{Type: "mouseMoved", X: lower[0], Y: lower[1]})
	p.shows("#overview .label", "p.Val70Glu missense")
	p.press(lower[0], lower[1])
	p.until("a click opens the variant", `location.search.includes('variant=rs9')`)
}

// openVariants selects the tab Variants, and waits for its content.
func (p *page) openVariants() {
	p.Helper()
	p.click("#tab-variants")
	p.until("the variants are listed", `document.querySelector('#variants[data-state=ready]')`)
}

// sortVariants presses Enter on the heading of a column, and waits for the rows.
func (p *page) sortVariants(column string) {
	p.Helper()
	eval[bool](p, `[...document.querySelectorAll('#variants th button')]
		.find((heading) => heading.textContent === `+quote(column)+`).focus() === undefined`)
	p.keys(kb.Enter)
	p.variantsSettle()
}

func (p *page) variantsSettle() {
	p.Helper()
	p.until("the rows are up to date", `!document.querySelector('#variants tbody[aria-busy]')`)
}

func (p *page) listsVariants(want ...string) {
	p.Helper()
	p.variantsSettle()

	got := eval[[]string](p, `[...document.querySelectorAll('#variants td a')].map((link) => link.textContent)`)
	if !slices.Equal(got, want) {
		p.Errorf("the table lists %q, want %q", got, want)
	}
}

// savedTable presses Enter on the button that saves a panel's table. It returns the first 100 kB of the file.
func (p *page) savedTable(panel string) string {
	p.Helper()
	eval[bool](p, `Boolean(window.saved = new Promise((done) => {
		URL.createObjectURL = (file) => (done(file), '');
		HTMLAnchorElement.prototype.click = () => {};
	}))`)

	p.focusOn(fmt.Sprintf("%s [data-save-table]", panel))
	p.keys(kb.Enter)
	return eval[string](p, `saved.then((file) => file.slice(0, 100000).text())`)
}
