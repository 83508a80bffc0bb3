package browser

import (
	"fmt"
	"net/url"
	"testing"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp/kb"
)

// testFind checks the search box and the results page.
func testFind(t *testing.T, c *chromium) {
	for _, step := range []struct {
		name string
		test func(*page)
	}{
		{"enter", testFindByEnter},
		{"suggestions", testSuggestions},
		{"late response", testLateSuggestions},
		{"results", testFindResults},
		{"words and slips", testFindForgives},
		{"pasted heading", testPastedHeading},
		{"failure", testFindFailure},
		{"menus", testMenusKeepPage},
		{"without the endpoint", testFindWithoutEndpoint},
	} {
		t.Run(step.name, func(t *testing.T) {
			p := c.open(t, desk, "")
			step.test(p)
		})
	}
}

// arrives waits for a page whose query has the parameters of want.
func (p *page) arrives(want string) {
	p.Helper()
	p.until("the page is "+want, fmt.Sprintf(`document.readyState === 'complete' && [...new URLSearchParams(%s)].every(
		([name, value]) => new URLSearchParams(location.search).get(name) === value)`, quote(want)))
}

// openHome opens the home page of a dataset, and waits until the search box is ready.
func (p *page) openHome(prefix string) {
	p.Helper()
	p.visit(p.c.url(europe, prefix+"/"))
	p.until("the box has the focus and the species",
		`document.activeElement.id === 'find' && document.querySelector('#species').value === 'homo_sapiens'`)
}

const shank3 = "ENSG00000251322"

func testFindByEnter(p *page) {
	p.openHome("")
	p.keys("/shank3" + kb.Enter)
	p.arrives("gene=" + shank3 + "&species=homo_sapiens")

	// The results page leaves no entry in the history.
	p.back()
	p.until("Back leads home", `location.search === '' && document.readyState === 'complete'`)

	p.choose("#species", "saccharomyces_cerevisiae")
	p.fill("#find", "ACT1"+kb.Enter)
	p.arrives("gene=YFL039C&species=saccharomyces_cerevisiae")

	// The header's box searches the species of its page.
	p.keys("/")
	p.keys("chrVI:53,000-55,000" + kb.Enter)
	p.shows("h1", "VI:53,000")
	p.shows("#facts", "Yeast")

	for query, want := range map[string]string{
		"find=fasta":   "endpoint=sequence_region",
		"find=BioMart": "page=tables&species=saccharomyces_cerevisiae", // the last choice
		"species=Homo+sapiens&find=" + url.QueryEscape(" “SHANK3”\u00a0"): "gene=" + shank3,
	} {
		p.visit(p.c.url(europe, "/?"+query))
		p.arrives(want)
	}
}

func testSuggestions(p *page) {
	p.openHome("")
	p.review("home")

	p.fill("#find", "mapk")
	p.shows("#find-list", "MAPK12")
	p.keys(kb.ArrowDown + kb.ArrowDown + kb.ArrowUp)
	p.shows("#find-list [aria-selected=true]", "MAPK11")
	p.review("home-suggestions")

	p.keys(kb.Escape)
	p.until("the list closes, and the text stays",
		`document.querySelector('#find[aria-expanded=false]')?.value === 'mapk'`)

	p.fill("#find", "biomar")
	p.shows("#find-list", "Download a table")

	p.fill("#find", "zzzz")
	p.shows("#find-status", "No suggestion in")

	p.fill("#find", "shan")
	p.shows("#find-list", "SHANK3")
	p.keys(kb.ArrowDown + kb.Enter)
	p.arrives("gene=" + shank3)

	p.emulate(phone)
	p.keys("/") // a phone shows the header's box only while it has the focus
	p.fill("#find", "mapk12")
	p.shows("#find-list li", "MAPK12")
	p.click("#find-list li")
	p.arrives("gene=ENSG00000188130")
}

// The response to an earlier text must not replace the suggestions for a later one.
func testLateSuggestions(p *page) {
	p.openHome("")
	eval[bool](p, `(() => {
		const real = fetch;
		window.fetch = async (url, options) => {
			if (!url.endsWith('q=mapk')) return real(url, options);

			const response = await real(url, {headers: options.headers});
			const body = await response.json();
			await new Promise((resume) => { window.release = resume; });
			return {ok: true, json: async () => body};
		};
		return true;
	})()`)

	p.keys("mapk")
	p.until("the first response is held", `'release' in window`)
	p.fill("#find", "shank")
	p.shows("#find-list", "SHANK3")

	eval[bool](p, `new Promise((done) => { release(); setTimeout(done, 0, true); })`)
	p.shows("#find-list li", "SHANK3")
}

func testFindResults(p *page) {
	p.visit(p.c.url(europe, "/?find=mapk&species=human"))
	p.shows("#matches[data-state=ready]", "MAPK12")
	p.shows("#matches .source", "GRCh38, release 111")

	p.click("#matches .api-call summary")
	p.shows("#matches .program.shown", p.c.inCode(europe, "/search/homo_sapiens?limit=50&q=mapk"))
	p.review("find")

	p.visit(p.c.url(europe, "/?find=YFL039C&species=human"))
	p.shows("#matches .notice", "No gene, variant or interval matches")
	p.shows("#matches .matches", "ACT1")

	p.choose("#species", "saccharomyces_cerevisiae")
	p.shows("#matches .source", "R64-1-1, release 115")

	p.visit(p.c.url(europe, "/?find="+url.QueryEscape(markup)))
	p.shows("#matches", "onerror=alert(1)")
}

// Neither a description nor a similar name opens a gene, even if only one gene has it.
func testFindForgives(p *page) {
	p.openHome("")
	p.fill("#find", "shnak3")
	p.shows("#find-list li", "Did you mean SHANK3?")
	p.review("home-slip")

	p.keys(kb.Enter)
	p.shows("#matches[data-state=ready] h3", "Did you mean")
	p.review("find-slip")
	p.click("#matches .matches a")
	p.arrives("gene=" + shank3)

	p.expect("status of 400")
	p.visit(p.c.url(europe, "/?gene=shnak3&species=human"))
	p.shows("#summary .matches", "SHANK3")
	p.review("gene-slip")

	// Of the loaded genomes, only the sample has descriptions.
	p.c.hosts[fmt.Sprintf("pinned.rest.localhost:%d", p.c.n.Port(europe))] = true
	p.visit(p.c.url(europe, "/?find=dna+repair&species=human"))
	p.click(".dataset-choice a")
	p.shows("footer", "dataset pinned")
	p.shows("#matches .matches", "BRCA2")

	p.fill("#find", "kinas")
	p.shows("#find-list", "IRAK1")
	p.review("find-words")
}

func testPastedHeading(p *page) {
	p.visit(p.c.url(europe, "/?page=tables&species=human"))
	p.shows("#lead", "rows")
	p.paste("#ids", "Gene name\r\nSHANK3\r\nARSA\r\n")
	p.shows("#answer", "Found 2 of 2")
	p.shows("#ids-count", "Gene name")
	p.review("tables-heading")

	p.visit(p.c.url(europe, "/?endpoint=lookup_id_post"))
	p.fill("#request textarea", "")
	p.paste("#request textarea", "Gene stable ID\tGene name\n"+shank3+"\tSHANK3\n")
	p.shows("#request .skipped", "Gene stable ID")
	p.until("the list has the ID alone", `document.querySelector('#request textarea').value.trim() === `+quote(shank3))
}

func testFindFailure(p *page) {
	p.expect(blocked...)
	p.expect("status of 400")

	p.visit(p.c.url(europe, "/?find=mapk"))
	p.block("/search/*")
	p.shows("#matches[data-state=failed]", "The connection to the server failed")
	p.review("find-failed")

	send(p, network.SetBlockedURLs, network.SetBlockedURLsParams{URLPatterns: []*network.BlockPattern{}})
	p.click("#matches .panel-body button")
	p.shows("#matches[data-state=ready]", "MAPK12")

	p.visit(p.c.url(europe, "/?find=mapk&species=unicorn"))
	p.shows("#matches[data-state=failed]", "unicorn")
}

func testMenusKeepPage(p *page) {
	const query = "find=b&species=homo_sapiens"
	p.visit(p.c.url(europe, "/?"+query))

	p.click(`[aria-label=Region] summary`)
	p.click(`[aria-label=Region] a[href$="mirror-region=asia"]`)
	p.until("the region changes", `location.host.startsWith('asia.')`)
	p.arrives(query)

	p.c.hosts[fmt.Sprintf("pinned.rest.localhost:%d", p.c.n.Port(europe))] = true
	p.click(".dataset-choice a")
	p.shows("footer", "dataset pinned")
	p.shows("#matches", "BRAF")
}

// An origin of an earlier version has no /search. The page then looks up whole names itself.
func testFindWithoutEndpoint(p *page) {
	p.expect("status of 400")
	p.beforeScripts(`
		const parse = JSON.parse;
		JSON.parse = (...args) => {
			const value = parse(...args);
			delete value?.routes?.search;
			return value;
		};`)

	for text, want := range map[string]string{
		"SHANK3":                   "gene=" + shank3,
		shank3:                     "gene=" + shank3,
		"22:50,674,000-50,675,000": "interval=22:50674000-50675000",
	} {
		p.visit(p.c.url(europe, "/?find="+url.QueryEscape(text)))
		p.arrives(want)
	}

	p.visit(p.c.url(europe, "/?find=shan"))
	p.shows("#matches .notice", "This server finds only whole names")
}
