package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
)

// testNetwork checks the map, the tables and the routing test.
func testNetwork(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, bethesda)
	p.visit(c.url(europe, "/network"))
	for _, port := range []int{europe, asia, useast} {
		r := regionAt(port)
		p.until(r+" serves", fmt.Sprintf(`document.querySelector('#map [data-region="%s"]')?.dataset.state === 'serving' && document.querySelector('#regions tr[data-region="%s"] .state').textContent.includes('serving')`, r, r))
	}
	p.until("the page is live", `document.querySelector('#connection')?.dataset.connection === 'live'`)

	p.shows("h1", "All 3 regions are working")
	p.shows("#yours", "Europe")

	// Select a region on its card, then on the map.
	p.click(`#cards [data-region="asia"] a[data-select]`)
	p.until("asia is selected", `document.querySelector('#region-detail').dataset.region === 'asia'`)
	p.shows("#region-detail", "asia-1")
	p.click(`#map [data-region="useast"] .sign`)
	p.until("useast is selected",
		`document.querySelector('#region-detail').dataset.region === 'useast' &&
			location.search.includes('region=useast')`)
	p.back()
	p.until("Back leads to asia", `document.querySelector('#region-detail').dataset.region === 'asia'`)

	// Test routing for an address.
	p.click(`.side a[href="#ask"]`)
	p.fill(`#ask [name="addr"]`, tokyo)
	p.click("#ask button.main")
	p.until("asia would be chosen", `document.querySelector('#answer-route tr[data-candidate="asia"][data-chosen]')`)
	p.shows("#answer-route", "Tokyo")
	if n := eval[int](p, `document.querySelectorAll('#answer-route tr[data-candidate]').length`); n != 3 {
		t.Errorf("%d candidates", n)
	}
	for _, reason := range eval[[]string](p,
		`[...document.querySelectorAll('#answer-route tr[data-candidate]')]
			.map((r) => r.cells[r.cells.length - 1].innerText)`) {
		if strings.TrimSpace(reason) == "" {
			t.Error("a candidate without a reason")
		}
	}
	p.fill(`#ask [name="addr"]`, "nonsense")
	p.click("#ask button.main")
	p.until("an error is shown", `document.querySelector('#ask-error').textContent.length > 10`)

	// Test routing for a point in Brazil.
	p.clickMap(-10, -52)
	p.until("useast would be chosen", `document.querySelector('#answer-route tr[data-candidate="useast"][data-chosen]')`)
	p.clickMap(24, 78) // India
	p.until("asia would be chosen", `document.querySelector('#answer-route tr[data-candidate="asia"][data-chosen]')`)

	// Sorting.
	p.click(`#regions th:first-child button`)
	p.click(`#regions th:first-child button`)
	p.until("the table is sorted",
		`[...document.querySelectorAll('#regions tr[data-region]')]
			.map((r) => r.dataset.region).join() === 'useast,europe,asia'`)

	// An update leaves the folds and the focus as they are.
	p.click("#caches-title")
	const seen = `document.querySelector('#seen').textContent`
	p.until("the page updates", seen+" !== "+quote(eval[string](p, seen)))
	p.until("the fold is still open", `document.activeElement.matches('[open] > summary:has(#caches-title)')`)

	p.visit(c.url(asia, "/network#origins-title"))
	p.until("a fragment opens its fold", `document.querySelector('#origins').checkVisibility()`)
}

// clickMap presses a place on the map.
func (p *page) clickMap(lat, lon float64) {
	p.Helper()
	p.middle("#map")
	at := eval[[]float64](p, fmt.Sprintf(`(() => {
		const map = document.querySelector('#map');
		map.scrollIntoView({block: 'center', behavior: 'instant'});
		const r = 1000 * Math.SQRT2 / (2 * Math.PI), stretch = r * (1 + Math.SQRT1_2);
		const at = new DOMPoint(500 + r * %g * Math.PI / 180 / Math.SQRT2, stretch * (Math.tan(84 * Math.PI / 360) - Math.tan(%g * Math.PI / 360))).matrixTransform(map.getScreenCTM());
		return [at.x, at.y];
	})()`, lon, lat))
	p.press(at[0], at[1])
}

// testAdmin drains and resumes a region. The public page must show the drain but not its reason.
func testAdmin(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.admin(europe, "/network"))
	p.shows("#nodes", fmt.Sprintf("127.0.0.1:%d", c.n.Port(europe)))
	public := c.open(t, v, "")
	public.visit(c.url(asia, "/network"))

	// In the demo, the URLs for code examples have the loopback address too.
	const publicText = `document.body.textContent.replace(/"(base|canonical)":"[^"]*"/g, '')`
	if text := eval[string](public, publicText); strings.Contains(text, "127.0.0.1") ||
		eval[int](public, `document.querySelectorAll('[data-drain]').length`) > 0 {
		t.Errorf("the public page shows operator-only data: %s", text)
	}
	const drain, resume = `#regions [data-drain="useast"]`, `#regions [data-resume="useast"]`
	p.click(drain)
	p.until("the dialog opens", `document.querySelector('dialog#drain').open`)
	p.click("#drain-cancel")
	p.until("the dialog closes", `!document.querySelector('dialog#drain').open`)
	p.click(drain)
	p.fill("#drain-why", "new disks")
	p.submitWithToken("drain")
	p.until("the operators' page shows the drain", `document.querySelector('`+resume+
		`') && document.querySelector('#regions tr[data-region="useast"] .state').textContent.includes('draining')`)
	p.shows("#ops", "new disks")
	public.until("the public page shows the drain",
		`document.querySelector('#regions tr[data-region="useast"] .state').textContent.includes('draining') &&
			document.querySelector('#map [data-region="useast"]').dataset.state === 'draining'`)
	public.says("#events", "useast")
	public.shows("#happened", "An operator paused US East.")
	public.shows("#summary", "US East has been paused since")
	if strings.Contains(eval[string](public, `document.body.textContent`), "new disks") {
		t.Error("the public page shows the drain's reason")
	}
	p.click(resume)
	p.until("the dialog opens", `document.querySelector('dialog#drain').open`)
	p.click("#drain-do")
	p.until("the operators' page shows the region serving", `document.querySelector('`+drain+
		`') && document.querySelector('#regions tr[data-region="useast"] .state').textContent.includes('serving')`)
	public.until("the public page shows the region serving",
		`document.querySelector('#regions tr[data-region="useast"] .state').textContent.includes('serving')`)
}

// testNoScript checks that the pages work without JavaScript.
func testNoScript(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, hinxton)
	send(p, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	p.expect(`\.js failed: +csp`) // Chromium's error for blocked module preloads
	p.visit(c.url(europe, "/?page=api"))
	p.servedBy("europe", "fastest region from Hinxton")
	if n := eval[int](p, `document.querySelectorAll('a[data-endpoint]').length`); n < 45 {
		t.Errorf("%d endpoints", n)
	}
	p.click(`a[data-endpoint="lookup_id"]`)
	p.until("the endpoint's page is there", `location.search.includes('endpoint=lookup_id')`)
	p.fill(`#request [name="id"]`, "ENSG00000157764")
	p.click("#code .no-js.main")
	p.until("the request is shown", `location.search.includes('id=ENSG00000157764')`)
	for _, language := range []string{"curl", "python", "r"} {
		p.shows(fmt.Sprintf(`#code [data-language="%s"]`, language), "/lookup/id/ENSG00000157764")
	}
	if odd := eval[[]string](p,
		`[...document.querySelectorAll('.js-only')].filter((e) => e.checkVisibility())
			.map((e) => e.outerHTML.slice(0, 100))`); len(odd) > 0 {
		t.Errorf("controls that do nothing without scripts: %q", odd)
	}
	p.visit(eval[string](p, `document.querySelector('#open').href`))
	p.shows("body", "ENSG00000157764")
	p.visit(c.url(europe, "/?q=karyotype"))
	p.until("few are shown", `[...document.querySelectorAll('a[data-endpoint]')]
		.filter((a) => a.checkVisibility()).length < 5`)
	p.visit(c.url(europe, "/network"))
	if n := eval[int](p, `document.querySelectorAll('#regions tr[data-region]').length`); n != 3 {
		t.Errorf("%d regions in the table", n)
	}
	if n := eval[int](p, `document.querySelectorAll('#map [data-region]').length`); n != 3 {
		t.Errorf("%d regions on the map", n)
	}
	p.click(`.side a[href="#ask"]`)
	p.fill(`#ask [name="addr"]`, tokyo)
	p.click("#ask button.main")
	p.until("the result is shown", `document.querySelector('#answer-route tr[data-candidate="asia"][data-chosen]')`)
}
