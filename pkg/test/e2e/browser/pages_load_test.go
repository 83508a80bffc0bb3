package browser

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/e2e"
)

// TestPagesLoad opens each page, does its main job once, and checks its accessibility. It runs every script.
func TestPagesLoad(t *testing.T) {
	c := launch(t, e2e.Start(t))
	p := c.open(t, desk, hinxton)
	loaded := map[string]bool{}

	for _, visit := range []struct {
		name, address string
		job           func(*page)
	}{
		{"home", c.url(europe, "/"), suggestGene},
		{"find", c.url(europe, "/?find=BRA"+ofHuman), func(p *page) { p.shows("main", "ENSG00000157764") }},
		{"gene", c.url(europe, "/?gene=BRAF"+ofHuman), readGene},
		{"variant", c.url(europe, "/?variant=rs699"+ofHuman), func(p *page) { p.shows("#consequences", "missense") }},
		{"interval", c.url(europe, "/?interval=7:1-150000"+ofHuman), func(p *page) { p.shows("#genes", "BRAF") }},
		{"annotate", c.url(europe, "/?page=annotate"+ofHuman), func(p *page) {
			annotateFile(p)
			p.importRemaining("annotate/*.js", loaded) // some need this page
		}},
		{"tables", c.url(europe, "/?page=tables"+ofHuman), convertSymbol},
		{"api", c.url(europe, "/?page=api"), filterEndpoints},
		{"endpoint", c.url(europe, stored), sendLookup},
		{"network", c.url(europe, "/network"), readNetwork},
		{"operators", c.admin(europe, "/network"), purgeTag},
	} {
		p.loadWithScripts(visit.address, loaded)
		visit.job(p)
		p.review(visit.name)
	}
	p.importRemaining("network/*.js", loaded)

	p.loadWithScripts(c.url(europe, stored), loaded)
	p.importRemaining("*/*.js", loaded)
}

// suggestGene uses the search box. The pages API and Network run its script on demand.
func suggestGene(p *page) {
	p.focusOn("#find")
	p.keys("BRA")
	p.shows("#find-list", "BRAF")
}

func readGene(p *page) {
	p.says("#overview svg", "Missense or in-frame")
	checkProtein(p)

	p.click("#tab-overview")
	checkPictureChooses(p)
}

func annotateFile(p *page) {
	p.shows("#destination", "This server")
	annotatePage{page: p}.drop("one.vcf", vcfColumns+"\n7\t43810\t.\tC\tA\t.\t.\t.\n")
	p.shows("#table", "missense")

	annotatePage{page: p}.drop("slash.vcf", vcfColumns+"\n7\t43810\t.\tC\tA/T\t.\t.\t.\n")
	p.until("each row names one allele", `/7-43810-C-T/.test(document.querySelector('#table').textContent) &&
		!document.querySelector('#table').textContent.includes('A/T')`)
	annotateOwnTable(p)
}

func convertSymbol(p *page) {
	p.shows("main tbody", "ENSG")
	p.focusOn("#ids")
	p.keys("BRAF")
	p.shows("#answer", "Found 1 of 1")

	rows := p.downloadTable("#download-list", "homo_sapiens.genes.tsv")
	if len(rows) != 2 || !strings.Contains(rows[1], "ENSG00000157764") {
		p.Errorf("BRAF is converted to %q, want a heading and ENSG00000157764", rows)
	}
	convertOwnTable(p)
}

func filterEndpoints(p *page) {
	suggestGene(p)

	p.focusOn("#search")
	p.keys("karyotype")
	p.until("the list is filtered", `document.querySelector('[data-endpoint=info_assembly]').checkVisibility() &&
		!document.querySelector('[data-endpoint=lookup_id]').checkVisibility()`)
}

func sendLookup(p *page) {
	p.submit()
	p.shows("#answer-body", "BRAF")
}

func readNetwork(p *page) {
	checkSearchAfterOutage(p)
	p.keys(kb.Escape)

	live(p)
	p.shows("h1", "All 3 regions are working")
}

// checkSearchAfterOutage first uses the search box while the page's region cannot be reached.
func checkSearchAfterOutage(p *page) {
	cutOff := func(patterns ...*network.BlockPattern) {
		send(p, network.SetBlockedURLs, network.SetBlockedURLsParams{URLPatterns: patterns})
	}

	p.expect(blocked...)
	cutOff(&network.BlockPattern{URLPattern: "http://*:*/*", Block: true})
	p.focusOn("#find")
	p.keys("BR")
	p.until("the box says why it has no suggestions", `document.querySelector('#find-status.shown')?.textContent`)

	cutOff()
	p.keys("A")
	p.shows("#find-list", "BRAF")
}

// loadWithScripts visits a page, waits for its scripts and panels, and adds the scripts' names to loaded.
func (p *page) loadWithScripts(address string, loaded map[string]bool) {
	p.Helper()
	p.visit(address)

	// Importing a script again runs nothing. It waits for the first run, and fails if that failed.
	eval[bool](p, `Promise.all([...document.querySelectorAll('script[src]')].map((s) => import(s.src))).then(() => true)`)

	p.until("the panels have loaded", `!document.querySelector('.panel[data-state=loading], .picture[aria-busy=true]')`)
	if text := p.text(".panel[data-state=failed]"); text != "" {
		p.Errorf("%s has a panel that failed: %s", address, text)
	}

	const scripts = `[...document.querySelectorAll('script[src], link[rel=modulepreload]')].map((e) => e.src ?? e.href)`
	for _, script := range eval[[]string](p, scripts) {
		loaded[path.Join(path.Base(path.Dir(script)), path.Base(script))] = true
	}
}

// importRemaining runs the scripts that match a pattern and that pages load only on demand.
func (p *page) importRemaining(pattern string, loaded map[string]bool) {
	p.Helper()

	files, err := fs.Glob(os.DirFS("../../../edge/dashboard/assets"), pattern)
	if err != nil || len(files) == 0 {
		p.Fatalf("no asset matches %s: %v", pattern, err)
	}

	for _, name := range files {
		if loaded[name] {
			continue
		}

		const importScript = `import(new URL(%s, document.querySelector('script[src]').src)).then(() => true)`
		eval[bool](p, fmt.Sprintf(importScript, quote("../"+name)))
		loaded[name] = true
	}
}
