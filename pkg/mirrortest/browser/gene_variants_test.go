package browser

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// madeUpVariants answers for a gene's variants with two exons of the sample's BRAF, and a variant between them. The
// address may have "dense", which adds 12,000 variants, "mirror", "empty", or "old" for a catalogue without the
// endpoint.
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

	const exons = [{start: 43000, end: 43200}, {start: 45000, end: 45200}];
	const listing = {
		strand: -1, flank: 75, intronic_count: 1234, loaded: ['frequency'], variants,
		consequence_in: asks('mirror') ? 'any_gene' : 'gene',
		transcript: {id: 'T1', name: 'BRAF-201', mane: 'MANE Select', exons, cds: {start: 43000, end: 45050}},
	};
	if (asks('empty')) Object.assign(listing, {variants: [], notes: ['T2 cannot be predicted.']});

	const isListing = (address) => /\/variation\/\w+\/gene\//.test(address);
	window.fetch = async (to, options) => (isListing(to) ? Response.json(listing) : original(to, options));
}`

const (
	variantsFilter = "#variants input[type=search]"
	pageOfBRAF     = sampleData + "/?gene=BRAF" + ofHuman
)

func testGeneVariants(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.result(pageOfBRAF)

	fromAPI := c.n.Get(europe, sampleData+"/variation/human/gene/BRAF?content-type=text/tab-separated-values").Text
	if saved := p.savedTable("#variants"); saved != fromAPI {
		t.Errorf("the page saves\n%s\nbut the API sends\n%s", saved, fromAPI)
	}

	p.beforeScripts(madeUpVariants)

	p.result(pageOfBRAF)
	p.shows("#variants", "1,234 variants lie deeper in introns")
	p.shows("#variants", "Clinical significances are not loaded")
	p.says("#variants svg", "Predicted loss of function, at other exons (1)")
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

	// The picture, its legend and the saved file follow the filters.
	p.focusOn("#variants [value=synonymous]")
	p.keys(" ")
	p.listsVariants("rs200", "rs9", "=1+1")
	p.says("#variants svg", "Synonymous (0)")
	p.until("the legend lacks the class",
		`[...document.querySelectorAll('#variants svg text')].every((label) => label.textContent !== 'Synonymous')`)

	saved := strings.Split(p.savedTable("#variants"), "\n")
	if len(saved) != 5 {
		t.Fatalf("want a heading and three rows, got %q", saved)
	}
	if !strings.Contains(saved[2], "\tp.Val70Glu\t0.00002\t") || !strings.HasPrefix(saved[3], "'=1+1\t") {
		t.Errorf("the saved table has the lines %q", saved)
	}

	p.fill(variantsFilter, "43100 missense_variant")
	p.listsVariants("rs9")
	p.focusOn("#variants .sheet")
	p.keys(kb.ArrowDown)
	p.shows("#variants .detail", "p.Val70Glu, missense variant, frequency 2.00e-5")
	p.shows("#variants .detail a", "rs9")

	// These rows are parsed and sorted in several slices.
	p.result(pageOfBRAF + "&dense&mirror")
	p.shows("#variants .warning", "most severe in any gene")
	p.says("#variants svg", "Missense or in-frame: density")
	p.sortVariants("Frequency")
	p.fill(variantsFilter, "missense")
	p.shows("#variants .above", "12,001 of 12,004 variants")

	p.until("the frequencies ascend", `[...document.querySelectorAll('#variants [data-name=Frequency]')]
		.slice(1).every((cell, i) => Number(cell.textContent) === (i + 1) / 20000)`)
	p.review("gene-variants-dense")

	p.result(pageOfBRAF + "&empty")
	p.shows("#variants", "No known variant")
	p.shows("#variants", "T2 cannot be predicted")

	p.result(pageOfBRAF + "&old")
	p.shows("#variants thead", "Most severe consequence in any gene")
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
