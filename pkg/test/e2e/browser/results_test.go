package browser

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	devpage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp/kb"
)

const (
	ofHuman = "&species=homo_sapiens"
	ofYeast = "&species=saccharomyces_cerevisiae"

	// refused matches the browser's log of a request with status 400.
	refused = `status of 400`
)

// result opens a page of a gene, a variant or an interval, and waits for its panels and tiles.
func (p *page) result(target string) {
	p.Helper()
	p.visit(p.c.url(europe, target))
	p.tiles()
}

func (p *page) tiles() {
	p.Helper()
	p.panels()
	p.until("the tiles have arrived", `!document.querySelector('.picture[aria-busy=true]')`)
}

// unfold opens a panel by keyboard, and checks its state and text.
func (p *page) unfold(id, state, words string) {
	p.Helper()
	p.focusOn("#" + id + " summary")
	p.keys(kb.Enter)

	p.until(id+" is "+state, fmt.Sprintf(`document.getElementById(%q).dataset.state === %q`, id, state))
	p.says("#"+id, words)
}

func (p *page) focusOn(selector string) {
	p.Helper()
	eval[bool](p, `document.querySelector(`+quote(selector)+`).focus() === undefined`)
}

// says is like shows, but also reads the text of pictures.
func (p *page) says(selector, words string) {
	p.Helper()
	p.until(fmt.Sprintf("%s says %q", selector, words),
		fmt.Sprintf(`document.querySelector(%s)?.textContent.includes(%s)`, quote(selector), quote(words)))
}

// fetchLink returns the response to a link.
func (p *page) fetchLink(selector string) string {
	p.Helper()
	return eval[string](p, `fetch(document.querySelector(`+quote(selector)+`).href).then((r) => r.text())`)
}

// beforeScripts runs code in each later page of the tab, before the page's own scripts.
func (p *page) beforeScripts(code string) {
	p.Helper()
	send(p, devpage.AddScriptToEvaluateOnNewDocument, devpage.AddScriptToEvaluateOnNewDocumentParams{Source: code})
}

func testGene(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.expect(refused)

	p.result("/?gene=shank3" + ofHuman)
	p.shows("h1", "SHANK3")
	p.shows("#facts", "Type Protein coding")
	p.shows("#facts", "GRCh38, release 111")
	p.shows("#links", "Open in Ensembl gnomAD ClinVar HGNC UniProt")
	p.shows("#missing", "Not on this server: variants, cross-references, orthologues, gene tree, phenotypes")
	p.review("gene")
	checkProtein(p)

	// In yeast, a gene and its protein have the same ID. The address names the wrong species.
	p.visit(c.url(europe, "/?gene=YAL001C"+ofHuman))
	p.shows("h1", "TFC3")
	p.tiles()
	p.shows("#facts", "R64-1-1, release 115")
	checkProtein(p)
	p.tab("sequences", "ready", "1,160 amino acids")
	p.shows("#missing", "cross-references")

	p.result(sampleData + "/?gene=b-raf1" + ofHuman)
	p.shows("#summary", "is a synonym of BRAF")

	p.result("/?gene=NOSUCH1" + ofHuman)
	p.shows("#summary", "no gene “NOSUCH1”")

	p.result(sampleData + "/?gene=ENSP00000288602" + ofHuman)
	p.says("#overview svg", "Missense or in-frame")
	p.tab("transcripts", "ready", "ENST00000288602")
	p.shows("#transcripts tbody tr", "ENST00000288602 selected")
	p.tab("references", "ready", "HGNC")
	p.tab("homologues", "ready", "orthologue")
	p.tab("tree", "ready", "duplication")
	p.tab("phenotypes", "ready", "association")
	p.tab("variants", "ready", "missense variant")
	p.tab("sequences", "ready", "amino acids")
	p.review("gene-sample")

	// The sample has variants of human only.
	p.result(sampleData + "/?gene=Braf&species=mouse")
	p.shows("#missing", "Not on this server: variants")
}

// checkProtein compares the saved protein with the length in the first row of the transcripts.
func checkProtein(p *page) {
	p.Helper()
	p.tab("transcripts", "ready", "canonical")

	header, lines, _ := strings.Cut(p.fetchLink("#save-protein[download]"), "\n")
	protein := strings.ReplaceAll(lines, "\n", "")
	want := strings.ReplaceAll(p.text(`#transcripts [data-name="Amino acids"]`), ",", "")

	if !strings.HasPrefix(header, ">") || strconv.Itoa(len(protein)) != want {
		p.Errorf("the protein %q has %d letters, want %s", header, len(protein), want)
	}
}

func testVariant(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.expect(refused)

	p.result(sampleData + "/?variant=rs56116432" + ofHuman)
	p.shows("#consequences", "ENST")
	p.shows("#known", "rs56116432")
	p.shows("#tracks figcaption", "The bases are those of the forward strand")
	p.unfold("frequencies", "ready", "Population")
	p.unfold("notations", "ready", ":g.")
	p.review("variant")

	p.result("/?variant=" + url.QueryEscape("SHANK3:c.100del") + ofHuman)
	p.shows("#summary", "frameshift variant")
	p.shows("#known[data-state=not-loaded]", "not loaded")
	p.hasEvidence("not-loaded not-loaded")

	// The first base of yeast's chromosome I is C.
	p.result("/?variant=I-1-G-T" + ofYeast)
	p.shows("#summary .problem", "reference")
	p.result("/?variant=I-1-C-T" + ofYeast)
	p.shows("#tracks figcaption", "I:1–")

	p.result("/?variant=rs699" + ofHuman)
	p.shows("#summary[data-state=not-loaded]", "cannot be looked up")
}

func testInterval(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.result("/?interval=chr22:50,600,001-50,800,000" + ofHuman)
	p.shows("#genes", "SHANK3")
	p.review("interval")

	moved := func(interval string) {
		t.Helper()
		p.until("the address has "+interval, `new URLSearchParams(location.search).get('interval') === `+quote(interval))
		p.tiles()
	}

	p.focusOn("#tracks .sheet")
	p.keys(kb.ArrowRight)
	moved("22:50618469-50818468") // the end of the chromosome
	p.keys(kb.ArrowLeft + "-")
	moved("22:50218469-50818468")
	p.says("#tracks svg", "zoom in to 524,288 bases")
	p.keys("+")
	moved("22:50418469-50618468")
	p.until("the list follows the view", `!document.getElementById('genes').innerText.includes('SHANK3')`)

	p.drag("#tracks .sheet", 300)
	p.until("the drag has moved the view to lower positions", `/interval=22:503\d+-505/.test(location.search)`)
	p.tiles()
	checkTiles(p)

	p.focusOn("#tracks .sheet")
	p.keys(kb.ArrowDown + kb.Tab + kb.Enter)
	p.until("the selected gene's page is open", `location.search.startsWith('?gene=ENSG')`)

	// A short interval is shown with flanks, which are no part of it.
	p.result("/?interval=22:50625550-50625565" + ofHuman)
	p.focusOn("#tracks .sheet")
	p.keys("-")
	p.until("the view has moved", `!location.search.includes('50625550-')`)
	eval[bool](p, `[...document.querySelectorAll('#tracks button')].find((b) => b.textContent === 'Reset').click() ?? true`)
	moved("22:50625550-50625565")

	p.result("/?interval=I:1-60" + ofYeast)
	p.says("#tracks svg", "CCACACCACACCCACACACC")
	p.shows("#genes", "No gene lies in I:1–60")
	p.tab("sequence", "ready", "60 bases")

	p.result(sampleData + "/?interval=7:1-150000" + ofHuman)
	p.tab("variants", "ready", "Part 1 of 2")
	p.click(`#variants [data-turn="Next"]`)
	p.shows("#variants", "Part 2 of 2: 7:100,001–150,000")

	p.result("/?interval=22" + ofHuman)
	p.shows("#genes", "165 genes")
	p.shows("#tab-genes", "165")
	p.shows("#missing", "Not on this server: variants")

	p.result("/?interval=nowhere:1-5" + ofHuman)
	p.shows("#summary[data-state=failed]", "is not an interval")
}

// drag drags the middle of an element to the right.
func (p *page) drag(selector string, pixels float64) {
	p.Helper()
	at := p.middle(selector)

	for _, event := range []input.DispatchMouseEventParams{
		{Type: "mousePressed", X: at[0], Buttons: 1, ClickCount: 1},
		{Type: "mouseMoved", X: at[0] + pixels/2, Buttons: 1},
		{Type: "mouseMoved", X: at[0] + pixels, Buttons: 1},
		{Type: "mouseReleased", X: at[0] + pixels, ClickCount: 1},
	} {
		event.Y, event.Button = at[1], "left"
		send(p, input.DispatchMouseEvent, event)
	}
}

var tileURL = regexp.MustCompile(`/overlap/region/homo_sapiens/22:(\d+)-\d+\?`)

// checkTiles checks that the page has requested features only in fixed tiles, and each tile once.
func checkTiles(p *page) {
	p.Helper()
	const smallestTile = 1 << 17

	all := eval[[]string](p, `performance.getEntriesByType('resource').map((r) => r.name).sort()`)
	tiles := slices.DeleteFunc(all, func(address string) bool { return !strings.Contains(address, "/overlap/") })
	if len(tiles) == 0 || len(slices.Compact(slices.Clone(tiles))) != len(tiles) {
		p.Errorf("want each tile once, got %q", tiles)
	}

	for _, address := range tiles {
		match := tileURL.FindStringSubmatch(address)
		if match == nil {
			p.Fatalf("%s is not a tile of sequence 22", address)
		}

		start, _ := strconv.Atoi(match[1])
		if start%smallestTile != 1 {
			p.Errorf("%s is not a fixed tile", address)
		}
	}
}

// otherServer imitates what the test network lacks: a symbol of two genes, an origin that omits variants, and, if the
// address has the parameter "old", a catalogue without /search and the variants of a gene.
const otherServer = `{
	const parse = JSON.parse, original = fetch;

	JSON.parse = (...input) => {
		const value = parse(...input);
		for (const id of location.search.includes('&old') ? ['search', 'variation_gene'] : []) delete value?.routes?.[id];
		return value;
	};

	window.fetch = async (address, options) => {
		const response = await original(address, options);
		if (address.includes('feature=variation')) return Response.json([], {headers: {'Ensembl-Missing': 'variation'}});
		if (!address.includes('/search/')) return response;

		const found = await response.json();
		found.results.push({...found.results[0], id: 'second'});
		return Response.json({...found, unambiguous: false});
	};
}`

func testOtherServer(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.expect(refused)
	p.beforeScripts(otherServer)

	p.result(sampleData + "/?gene=BRAF" + ofHuman)
	p.shows("#summary", "names several genes")

	p.result(sampleData + "/?gene=ENSP00000288602&old" + ofHuman)
	p.trueScale()
	p.says("#tracks svg", "Known variants (not loaded on this server)")
	p.tab("transcripts", "ready", "ENST00000288602")
	p.shows("#transcripts tbody tr", "ENST00000288602 selected")
	p.tab("variants", "not-loaded", "not loaded")
	p.shows("#missing", "variants")
}

// markedNames adds markup to the names and descriptions in all responses. While window.down is set, tiles fail.
var markedNames = `{
	const original = fetch, names = /^(display_name|external_name|gene_symbol|description|display_id|trait)$/;
	const mark = (key, v) => (names.test(key) && typeof v === 'string' ? v + ` + quote("<b>&"+markup) + ` : v);

	window.fetch = async (address, options) => {
		if (window.down && address.includes('/overlap/')) throw new TypeError('Failed to fetch');

		const response = await original(address, options);
		if (!response.headers.get('Content-Type').includes('json')) return response;
		return new Response(JSON.stringify(await response.json(), mark), response);
	};
}`

// testResultFaults checks that markup in the data stays text, and that the tracks recover from a lost connection.
func testResultFaults(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.beforeScripts(markedNames)

	for _, query := range []string{"gene=BRAF", "variant=sample_stop_gained", "interval=7:40000-60000"} {
		p.result(sampleData + "/?" + query + ofHuman)
		eval[bool](p, openUnloaded+"; true")
		p.panels()
		p.says("#panels", "<b>&")

		if eval[bool](p, `document.querySelector('main :is(img, script)') !== null`) {
			t.Errorf("%s: a name became markup", query)
		}
	}

	eval[bool](p, `window.down = true`)
	p.focusOn("#tracks .sheet")
	p.keys(kb.ArrowRight + kb.ArrowRight)
	p.says("#tracks svg", "failed: The connection to the server failed")

	eval[bool](p, `window.down = false`)
	p.click("#tracks [data-retry]")
	p.tiles()
	p.until("the failure is gone", `!document.querySelector('#tracks svg').textContent.includes('failed')`)
}
