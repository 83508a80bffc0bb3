package browser

import (
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// testPlaces checks that the canonical name redirects to the nearest region and keeps the path and query.
func testPlaces(t *testing.T, c *chromium, v view) {
	const deep = "/?endpoint=lookup_id&id=ENSG00000157764&expand=1"
	for place, end := range map[string]struct {
		address          string
		requested, there int // ports of the contacted edge and the nearest edge
		shows            string
	}{
		"Tokyo":    {tokyo, europe, asia, "It is the fastest region from Tokyo."},
		"Hinxton":  {hinxton, useast, europe, "It is the fastest region from Hinxton."},
		"Bethesda": {bethesda, asia, useast, "It is the fastest region from Bethesda."},
	} {
		t.Run(place, func(t *testing.T) {
			p := c.open(t, v, end.address)
			for _, target := range []string{deep, "/network"} {
				p.visit(c.canonical(end.requested, target))
				p.waitForURL(c.url(end.there, target))
				p.servedBy(regionAt(end.there), end.shows)
				p.visit(c.canonical(end.there, target)) // no redirect
				p.waitForURL(c.canonical(end.there, target))
				p.servedBy(regionAt(end.there), end.shows)
			}
		})
	}
}

// testNote checks that a visitor can undo a redirect in the Region menu, and that the choice persists.
func testNote(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, tokyo)
	p.visit(c.canonical(europe, "/network"))
	p.waitForURL(c.url(asia, "/network"))
	p.click(".regions.picker summary")
	p.click(`.regions.picker a[href*="redirect=no"]`)
	p.until("the canonical name is there", `location.host.startsWith('rest.') && document.readyState === 'complete'`)
	p.menuSays("div", "Let rest.localhost")
	if at := eval[string](p, `location.pathname`); at != "/network" {
		t.Errorf("the way back led to %s", at)
	}
	p.visit(c.canonical(europe, "/network")) // the cookie remembers
	p.waitForURL(c.canonical(europe, "/network"))
	p.back()
	p.until("Back leads to the page before",
		`location.host.startsWith('rest.') && location.search.includes('redirect=no')`)
	p.click(".regions.picker summary")
	p.click(`.regions.picker a[href*="redirect=force"]`)
	p.until("the network chooses again", `location.host.startsWith('asia.') && document.readyState === 'complete'`)

	// A regional name links to the nearest region but does not redirect.
	p.visit(c.url(europe, "/"))
	p.servedBy("europe", "Asia Pacific is faster from Tokyo.")
	p.click(".regions.picker summary")
	p.keys(kb.Escape)
	p.until("Escape closes the menu", `!document.querySelector('.menu[open]')`)
	p.click(".regions.picker summary")
	p.click(".regions.picker .way a")
	p.waitForURL(c.url(asia, "/"))

	// The key / leads to the search from every page.
	for _, target := range []string{"/network", "/?page=api", "/?endpoint=lookup_id", "/?page=tables"} {
		p.visit(c.url(asia, target))
		p.keys("/BRAF")
		p.shows("#find-list", "BRAF")
	}
}
