package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// testGraphs checks that one region's page shows the traffic of another, by pointer, by keyboard and as JSON.
func testGraphs(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.url(europe, "/network?range=5m"))
	for range 3 {
		c.n.Get(asia, "/lookup/id/ENSG00000157764?content-type=application/json")
	}
	p.click("#graph-hits")
	p.until("the hits of asia appear", `document.querySelector('#graph').dataset.unit === '%' &&
		/[1-9]/.test(document.querySelector('#graph [data-key=asia]')?.dataset.values)`)

	p.click("#periods summary")
	p.click(`#ranges a[href*="range=1h"]`)
	p.shows("#periods summary", "Last hour")
	p.until("the menu closes and the tab stays", `!document.querySelector('#periods').open &&
		document.querySelector('#graph-hits').ariaCurrent === 'true'`)
	p.click("#graph-requests")
	p.until("the requests are shown in the same period",
		`document.querySelector('#graph[data-step="60"][data-unit=""] [data-key=asia]')`)

	p.click("#graph + .reader")
	p.shows(".readout", "UTC")
	p.keys(kb.Home)
	p.shows(".readout", "Asia Pacific no data")
	p.keys(kb.End + kb.ArrowLeft)
	got := eval[string](p, `document.activeElement.ariaValueNow + ' ' + document.activeElement.ariaValueText`)
	if !strings.HasPrefix(got, "58 ") || !strings.Contains(got, "Asia Pacific") {
		t.Errorf("the slider is at %s", got)
	}
	p.keys(kb.Escape)
	p.until("the values are hidden", `!document.querySelector('.readout')`)

	// The focus on a region fades the others, on the map and in the graph.
	const faded = `[...new Set([...document.querySelectorAll(
		'#map-land .faded, #graph .faded[data-of]')].map((e) => e.dataset.of))].sort().join()`
	eval[bool](p, `document.querySelector('#map [data-region=asia]').focus(), true`)
	p.keys(kb.Tab)
	p.until("all but europe fade", faded+` === 'asia,useast'`)
	eval[bool](p, `document.activeElement.blur(), true`)
	p.until("no region is faded", faded+` === ''`)

	p.visit(c.admin(europe, "/network"))
	p.until("the operators get the JSON", `fetch(document.querySelector('#traffic-note a').href).then((r) => r.json())
		.then((h) => h.regions.length === 3 && h.regions[0].hit_ratio.some((v) => v > 0))`)
}
