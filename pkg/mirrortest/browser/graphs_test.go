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
	p.until("the hits of asia appear",
		`/[1-9]/.test(document.querySelector('#graph-hits [data-key=asia]').dataset.values)`)
	p.click(`#ranges a[href*="range=1h"]`)
	p.shows("#traffic-note", "covers 1 minute")
	p.click(`#pens [data-key=asia] a`)
	p.until("asia is selected in the same range",
		`document.querySelector('#graph-requests[data-step="60"] .on').dataset.key === 'asia'`)
	p.click("#graph-requests + .reader")
	p.shows(".readout", "UTC")
	p.keys(kb.Home)
	p.shows(".readout", "asia no data")
	p.keys(kb.End + kb.ArrowLeft)
	got := eval[string](p, `document.activeElement.ariaValueNow + ' ' + document.activeElement.ariaValueText`)
	if !strings.HasPrefix(got, "58 ") || !strings.Contains(got, "asia") {
		t.Errorf("the slider is at %s", got)
	}
	p.keys(kb.Escape)
	p.until("the values are hidden", `!document.querySelector('.readout')`)
	p.visit(c.admin(europe, "/network"))
	p.until("the operators get the JSON", `fetch(document.querySelector('#traffic-note a').href).then((r) => r.json())
		.then((h) => h.regions.length === 3 && h.regions[0].hit_ratio.some((v) => v > 0))`)
}
