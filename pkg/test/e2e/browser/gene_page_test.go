package browser

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp/kb"
)

// tab opens a tab of a gene or an interval, and checks its panel's state and text.
func (p *page) tab(id, state, words string) {
	p.Helper()
	p.focusOn("#tab-" + id)
	p.keys(kb.Enter)

	p.until(id+" is "+state, fmt.Sprintf(`document.querySelector('#%s[data-state=%s]:not([hidden])')`, id, state))
	p.says("#"+id, words)
}

// openUnloaded is a script that opens each fold and each tab that has not loaded.
const openUnloaded = `
	for (const fold of document.querySelectorAll('.panel > details')) fold.open = true;
	for (const {id} of document.querySelectorAll('[role=tabpanel][data-state=idle]')) {
		document.getElementById('tab-' + id).click();
	}`

// showsOnlyTab waits until a tab is the selected one, and no other's panel is visible.
func (p *page) showsOnlyTab(id string) {
	p.Helper()
	p.until("only the tab "+id+" is open", fmt.Sprintf(`document.querySelector('#tab-%s[aria-selected=true]') &&
		[...document.querySelectorAll('.panel[role=tabpanel]')].every((e) => e.checkVisibility() === (e.id === %[1]q))`, id))
}

func testGeneTabs(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")

	p.result(sampleData + "/?gene=BRAF" + ofHuman + "#homologues")
	p.showsOnlyTab("homologues")
	p.shows("#homologues tbody", "Braf ENSMUSG00000002413")
	p.shows("#tab-transcripts", "Transcripts 4")
	p.until("the sample links to no other site", `!document.querySelector('main a[href^="https:"]')`)

	for _, link := range []struct{ fragment, tab string }{
		{"variants", "variants"},
		{"summary", "overview"},
		{"transcripts", "transcripts"},
		{"sequences", "sequences"},
		{"references-title", "references"},
		{"tree", "tree"},
		{"phenotypes", "phenotypes"},
		{"tracks", "overview"},
	} {
		eval[string](p, `location.hash = `+quote(link.fragment))
		p.showsOnlyTab(link.tab)
	}

	// The keys skip the tabs without data.
	p.result("/?gene=SHANK3" + ofHuman)
	p.shows("#missing", "variants, cross-references, orthologues, gene tree, phenotypes")
	p.focusOn("#tab-overview")

	for _, step := range []struct{ key, tab string }{
		{kb.ArrowRight, "transcripts"},
		{kb.End, "sequences"},
		{kb.ArrowRight, "overview"},
		{kb.ArrowLeft, "sequences"},
	} {
		p.keys(step.key)
		p.showsOnlyTab(step.tab)
		p.until("the address names "+step.tab, `location.hash === '#`+step.tab+`'`)
	}

	p.click("#share")
	p.until("the copied link has the tab", `navigator.clipboard.readText().then((link) => link.endsWith('#sequences'))`)

	eval[string](p, `location.hash = 'tree'`)
	p.showsOnlyTab("tree")
	p.shows("#tree", "not loaded")

	checkOverviewFollows(p)
}

// checkOverviewFollows chooses another transcript under Sequences. The picture must then be that of a reload.
func checkOverviewFollows(p *page) {
	const picture = `document.querySelector('#overview[data-state=ready] svg')?.textContent`

	p.click("#tab-overview")
	p.panels()
	first := eval[string](p, picture)

	p.click("#tab-sequences")
	eval[bool](p, `{
		const menu = document.querySelector('#sequences select');
		menu.selectedIndex = 2;
		menu.dispatchEvent(new Event('change', {bubbles: true}));
	}`)
	p.click("#tab-overview")
	p.panels()
	followed := eval[string](p, picture)

	address := eval[string](p, `location.href`)
	p.visit("about:blank")
	p.visit(address)
	p.panels()
	if reloaded := eval[string](p, picture); followed != reloaded || followed == first {
		p.Errorf("the picture went from %q to %q, and a reload gives %q", first, followed, reloaded)
	}
}

// checkPictureChooses clicks the name of a transcript in the picture, and then chooses another with the keys.
func checkPictureChooses(p *page) {
	const names = `[...document.querySelectorAll('#overview svg text')].filter((e) => /^BRAF-/.test(e.textContent))`
	nameAt := func(row int) string {
		return eval[string](p, fmt.Sprintf(`%s.at(%d).textContent.match(/^BRAF-\d+/)[0]`, names, row))
	}
	isChosen := func(name string) {
		p.Helper()
		p.until(name+" is drawn first, and the picture has the focus", names+`[0]?.textContent.startsWith(`+quote(name)+`) &&
			document.querySelector('#overview .picture[aria-busy=false]')?.contains(document.activeElement)`)
		p.until("the address and the menu of sequences follow", `location.search.includes('transcript=ENST') &&
			document.querySelector('#sequences select').selectedOptions[0].text.startsWith(`+quote(name)+`)`)
	}

	second := nameAt(1)
	eval[string](p, names+`[1].id = 'second'`)
	at := p.middle("#second")
	send(p, input.DispatchMouseEvent, input.DispatchMouseEventParams{Type: "mouseMoved", X: at[0], Y: at[1]})
	p.press(at[0], at[1])
	isChosen(second)

	// The second half of a double click meets the transcript that has moved into that row.
	send(p, input.DispatchMouseEvent, input.DispatchMouseEventParams{Type: "mouseMoved", X: at[0] + 1, Y: at[1]})
	address := eval[string](p, `location.search`)
	for _, half := range []input.DispatchMouseEventType{"mousePressed", "mouseReleased"} {
		send(p, input.DispatchMouseEvent,
			input.DispatchMouseEventParams{Type: half, X: at[0] + 1, Y: at[1], Button: "left", ClickCount: 2})
	}
	p.checkText("the address after a double click", eval[string](p, `location.search`), address)

	last := nameAt(-1)
	p.keys(kb.End + kb.Enter)
	isChosen(last)
}

// limitedRounds lists the page's calls by round, and never answers those after the round that the address names. A
// call belongs to the round after the latest one that has been answered. With "unlisted" in the address, the page has
// no species, as on a mirror.
const limitedRounds = `{
	const parse = JSON.parse, original = fetch, query = new URLSearchParams(location.search);
	let answered = 0;
	window.rounds = [];

	JSON.parse = (...input) => {
		const value = parse(...input);
		if (value?.routes && query.has('unlisted')) delete value.species;
		return value;
	};

	window.fetch = async (address, options) => {
		const round = answered;
		if (round >= Number(query.get('rounds'))) return new Promise(() => {});
		(rounds[round] ??= []).push(address);

		const response = await original(address, options);
		answered = Math.max(answered, round + 1);
		return response;
	};
}`

// testGeneRounds checks how many round trips a gene's picture needs.
func testGeneRounds(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.beforeScripts(limitedRounds)

	for _, query := range []string{
		"gene=ENSG00000157764&rounds=1",
		"gene=ENSG00000157764&transcript=ENST00000288602&species=human&rounds=1",
		"gene=ENSP00000288602&species=Homo+sapiens&rounds=2",
		"gene=b-raf1&unlisted&rounds=2",
		"gene=BRAF&rounds=2",
	} {
		p.visit(c.url(europe, sampleData+"/?"+query))
		p.until(query+" has its variants and its picture", `document.querySelector('#tab-variants .badge:not([hidden])') &&
			document.querySelector('#overview .picture[aria-busy=false] svg')`)
	}

	benchmark, err := os.ReadFile(filepath.Join("..", "world", "testdata", "gene-page.txt"))
	if err != nil {
		t.Fatal(err)
	}

	gene := strings.NewReplacer("{species}", "homo_sapiens", "{symbol}", "BRAF", "{id}", "ENSG00000157764")
	want := gene.Replace(string(benchmark))
	got := eval[string](p, `rounds.map((calls) => calls.sort().join(' ') + '\n').join('')`)
	got = strings.ReplaceAll(got, sampleData, "")

	if got != want {
		t.Errorf("the page of BRAF calls\n%sbut the benchmark's gene-page.txt has\n%s", got, want)
	}
}
