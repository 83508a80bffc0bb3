package browser

import (
	_ "embed"
	"fmt"
	"net/url"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/sharedtest"
	"mirrornet/pkg/test/sim/standin"
)

//go:embed testdata/offers.js
var followEndpoints string

// TestOffers follows every example, suggestion and menu item that it finds on the pages of four servers.
func TestOffers(t *testing.T) {
	if testing.Short() {
		t.Skip("size: each link of four servers")
	}
	c := launch(t, e2e.Start(t))

	// The servers run until the whole test ends, and their folders must last as long.
	root := t.TempDir()

	serve := func(t *testing.T, port int, load ...string) labMirror {
		folder := fmt.Sprintf("%s/%d/", root, port)
		cmd := exec.Command(filepath.Join(c.n.Bin, "origin"), append([]string{"load", "--db", folder}, load...)...)

		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return c.startMirror(t, port, port+84, "--db", folder)
	}

	t.Run("sample", func(t *testing.T) {
		t.Parallel()

		p := labMirror{c, c.url(europe, "")}.open(t)
		p.followOffers()

		// Real coordinates do not fit the sample, so the page must offer some that do.
		for _, text := range []string{"BRAF V600E", "7:140753336-140753400", "TP53"} {
			p.visit(p.base + "/?find=" + url.QueryEscape(text))
			p.until(text+" leads to examples", `document.querySelector('.panel a[data-example]')`)
		}

		p.visit(p.base + "/?variant=BRAF+V600E")
		p.shows("#summary", "made up")
		p.review("sample-advice")
	})

	t.Run("human-chr22", func(t *testing.T) {
		t.Parallel()

		p := serve(t, 8002, "--species", "homo_sapiens", "--assembly", "GRCh38", "--release", "111",
			"--annotation", genomeFile(t, "human-chr22/ensembl111.gtf.gz"),
			"--fasta", genomeFile(t, "human-chr22/genome.fa.gz"),
			"--variants", genomeFile(t, "human-chr22/hg002.vcf.gz")).open(t)
		p.followOffers()

		// These files have none of this data, which is not to say that there is none.
		for address, panels := range map[string][]string{
			"/?gene=SHANK3":             {"phenotypes", "homologues", "tree", "references"},
			"/?variant=22_50524353_C_G": {"phenotypes", "frequencies"},
			"/?find=liftover":           nil,
		} {
			p.follow(address)
			p.until(address+" says what it lacks",
				`/not loaded|Not on this server/i.test(document.querySelector('main').innerText)`)

			for _, id := range panels {
				p.until(address+": "+id+" is not loaded", `document.querySelector('#`+id+`[data-state=not-loaded]')`)
			}
		}

		p.explainsUnloadedNames()

		for name, address := range map[string]string{"home": "/", "endpoint": "/?endpoint=assembly_map"} {
			p.follow(address)
			p.review("not-loaded-" + name)
		}
	})

	t.Run("test databases", func(t *testing.T) {
		t.Parallel()

		dumps := sharedtest.Path(t, "ensembl/test-genome-DBs")
		serve(t, 8003, "--from", dumps).open(t).followOffers()
	})

	t.Run("mirror", func(t *testing.T) {
		t.Parallel()

		sample := standin.Proxy(fmt.Sprintf("http://127.0.0.1:%d", c.n.Port(origin)))
		server := standin.Start(standin.Config{Origin: sample, PerSecond: -1, PerHour: 1e9})
		t.Cleanup(server.Close)

		flags := []string{"--upstream", server.URL, "--upstream-per-second", "1000", "--cache-dir", root + "/cache"}
		c.startMirror(t, 8001, 8084, flags...).open(t).followOffers()
	})
}

// explainsUnloadedNames looks for right names on a genome that has none of their kind.
func (p mirrorPage) explainsUnloadedNames() {
	const clinVarName = "NM_000487.6:c.1055A%3EG"

	for address, want := range map[string]string{
		"/?variant=" + clinVarName: "no RefSeq IDs",
		"/?find=NM_000487.6":       "no RefSeq IDs",
		"/?gene=P15289":            "no UniProt IDs",
		"/?find=rs2071421":         "missing from this server",
	} {
		p.visit(p.base + address)
		p.shows("main", want)
		p.until(address+" has no command, and no advice on spelling",
			`!/origin load|operator|spelling|Unable to parse/.test(document.querySelector('main').innerText)`)
	}
}

// followOffers begins at the home page, and follows all that it and the pages behind it offer.
func (p mirrorPage) followOffers() {
	p.expect("status of 40[04]") // a panel learns so that its data is not loaded

	p.follow("/")
	p.runLines()

	menu, texts := p.menu(), eval[[]string](p.page, `[...document.querySelectorAll('#find-help a')].map((a) => a.text)`)
	if len(menu) == 0 || len(texts) == 0 {
		p.Fatalf("the home page has the menu %q and the examples %q", menu, texts)
	}

	type progress struct {
		Left, Sent int
		Faults     []string
	}

	endpoints := progress{Left: eval[int](p.page, followEndpoints)}
	for endpoints.Left > 0 {
		endpoints = eval[progress](p.page, "followSome()")
	}

	for _, fault := range endpoints.Faults {
		p.Error(fault)
	}
	if endpoints.Sent == 0 {
		p.Error("the endpoints offer no request")
	}

	// A task is suggested from its third letter on.
	queue := eval[[]string](p.page, `(async () => {
		const {taskMatches} = await import(document.querySelector('link[href*="/matches."]').href);
		const letters = [...'abcdefghijklmnopqrstuvwxyz'];
		const texts = letters.flatMap((a) => letters.flatMap((b) => letters.map((c) => a + b + c)));
		const species = {name: document.querySelector('#species').value};
		return [...new Set(texts.flatMap((text) => taskMatches(text, species)).map((match) => match.href))];
	})()`)
	queue = append(queue, p.offeredLinks()...)

	// The box finds each example. The first is a symbol, whose start and whose misspelling bring suggestions.
	symbol := texts[0]
	slip := symbol[:1] + symbol[2:3] + symbol[1:2] + symbol[3:]
	for _, text := range append(texts, symbol[:3], slip) {
		queue = append(queue, "/?find="+url.QueryEscape(text))
	}

	p.focusOn("#find")
	p.keys(symbol + kb.Enter)
	p.until("the box opens "+symbol, `location.search.includes('gene=')`)

	var followed []string
	for ; len(queue) > 0; queue = queue[1:] {
		address := queue[0]
		if slices.Contains(followed, address) {
			continue
		}
		followed = append(followed, address)

		p.follow(address)
		queue = append(queue, p.offeredLinks()...)

		isExample := slices.ContainsFunc(texts, func(text string) bool { return address == "/?find="+url.QueryEscape(text) })
		if isExample && p.text("#matches") != "" {
			p.Errorf("the search box does not open its example %s: %s", address, p.text("#matches"))
		}

		if !slices.Equal(p.menu(), menu) {
			p.Errorf("%s has the menu %q, and the home page has %q", address, p.menu(), menu)
		}
	}
	p.Logf("followed %d pages, and %d requests of endpoints", len(followed), endpoints.Sent)
}

func (p mirrorPage) menu() []string {
	return eval[[]string](p.page, `[...document.querySelectorAll('nav[aria-label=Pages] a')].map((a) => a.text)`)
}

// offeredLinks returns the page's menu, examples and search results. testdata/offers.js follows those of endpoints.
func (p mirrorPage) offeredLinks() []string {
	return eval[[]string](p.page, `[document, ...[...document.querySelectorAll('template')].map((t) => t.content)]
		.flatMap((root) => [...root.querySelectorAll(
			'nav[aria-label=Pages] a, .tool-links a, a[data-example]:not(.examples a), #matches a:not([href*=endpoint])')])
		.map((link) => new URL(link.getAttribute('href'), location))
		.map((url) => {
			if (url.searchParams.has('page') || url.searchParams.size === 1) url.searchParams.delete('species');
			return url.pathname + url.search;
		})`)
}

// follow opens a page and all its panels, and sends the explorer's form. Nothing may fail.
func (p mirrorPage) follow(address string) {
	p.Helper()
	p.visit(p.base + address)

	p.until(address+" has loaded", `(() => {
		const hasPanels = document.querySelector('#panels, #table-form, .find.large ~ #results');
		const isLeaving = document.querySelector('#matches')?.innerText.includes('Opening');
		if (document.readyState !== 'complete' || isLeaving || (hasPanels && !document.querySelector('.panel'))) return false;

		`+openUnloaded+`
		return !document.querySelector('.panel:is([data-state=idle], [data-state=loading]), .picture[aria-busy=true]');
	})()`)

	if eval[bool](p.page, `Boolean(document.querySelector('#send') && !document.querySelector('#not-loaded'))`) {
		p.click("#send")
		p.shows("#answer [data-status]", "200")
	}

	failures := eval[[]string](p.page, `[...document.querySelectorAll(
		'.problem, .panel:is([data-state=failed], [data-state=not-stored]), [data-retry]:not([hidden])')]
		.map((element) => element.textContent).filter(Boolean)`)
	if len(failures) > 0 {
		p.Errorf("%s ends in an error: %q", address, failures)
	}
}
