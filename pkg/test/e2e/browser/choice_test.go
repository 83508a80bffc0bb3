package browser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp/kb"
)

// pick chooses a region in the page header.
func (p *page) pick(region string) {
	p.Helper()
	p.click(".regions.picker summary")
	p.click(`.regions.picker li a[href$="mirror-region=` + region + `"]`)
}

// menuSays waits until a part of the Region menu contains words. The menu may be closed.
func (p *page) menuSays(part, words string) {
	p.Helper()
	p.until(fmt.Sprintf("%s of the Region menu says %q", part, words),
		fmt.Sprintf(`document.querySelector(%s)?.textContent.includes(%s) ?? false`,
			quote(".regions.picker "+part), quote(words)))
}

// markedChoice selects the choice that the Region menu marks.
const markedChoice = "[aria-current]"

// regionNames holds the names that the pages show.
var regionNames = map[string]string{"asia": "Asia Pacific", "europe": "Europe", "useast": "US East"}

// servedBy waits until the header names a region, and its menu gives a reason that contains the words.
func (p *page) servedBy(region, words string) {
	p.Helper()
	p.shows(".regions.picker summary", "Region "+regionNames[region])
	p.menuSays(".note", words)
}

// testChoice checks that a chosen region applies to all tabs and later visits until it is undone.
func testChoice(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, tokyo)
	p.visit(c.canonical(asia, "/network")) // no redirect
	p.menuSays(markedChoice, "Automatic now Asia Pacific")
	p.pick("europe")
	p.waitForURL(c.url(europe, "/network"))
	p.servedBy("europe", "You chose this region.")
	p.menuSays(markedChoice, "Europe")

	// The cookie outlives the browser session.
	cookies := send(p, network.GetCookies, network.GetCookiesParams{URLs: []string{c.canonical(asia, "/")}}).Cookies
	if len(cookies) != 1 || cookies[0].Session || time.Until(time.Unix(int64(cookies[0].Expires), 0)) < 29*24*time.Hour {
		t.Errorf("the canonical name keeps %+v, want a cookie for 30 days", cookies)
	}
	const deep = "/?endpoint=lookup_id&id=ENSG00000157764"
	later := p.newTab(tokyo)
	later.visit(c.canonical(asia, deep))
	later.waitForURL(c.url(europe, deep))
	later.servedBy("europe", "You chose this region.")

	// One click in one tab undoes it in both.
	later.pick("")
	later.waitForURL(c.url(asia, deep))
	later.menuSays(markedChoice, "Automatic now Asia Pacific")
	p.visit(c.url(europe, "/network"))
	p.servedBy("europe", "Asia Pacific is faster from Tokyo.")
	p.visit(c.canonical(europe, "/network"))
	p.waitForURL(c.url(asia, "/network"))

	// redirect=force also undoes the choice.
	p.pick("useast")
	p.waitForURL(c.url(useast, "/network"))
	p.visit(c.canonical(europe, "/network?redirect=force"))
	p.until("the network chooses", `location.host.startsWith('asia.') && document.readyState === 'complete'`)
	p.visit(c.canonical(europe, "/network"))
	p.waitForURL(c.url(asia, "/network"))

	testOldHosts(p, c)

	// Without scripts, and by keyboard.
	send(p, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	p.expect(`\.js failed: +csp`)
	p.visit(c.url(asia, "/network"))
	eval[bool](p, `document.querySelector('.picker summary').focus() ?? true`)
	p.keys(kb.Enter + kb.Tab + kb.Tab + kb.Tab + kb.Enter) // opens the list; automatic, asia, europe
	p.servedBy("europe", "You chose this region.")
	p.pick("")
	p.waitForURL(c.url(asia, "/network"))
}

// testOldHosts checks that a bookmark of a region's host states no choice that the visitor has ended there.
func testOldHosts(p *page, c *chromium) {
	openBookmark := func(port int) {
		p.visit(c.url(port, "/network"))
		p.waitForURL(c.url(port, "/network"))
		p.menuSays(markedChoice, regionNames[regionAt(port)])

		note := eval[string](p, `document.querySelector('.regions.picker .note').textContent`)
		if strings.Contains(note, "choice") || strings.Contains(note, "chose") {
			p.Errorf("a bookmark of %s says %q, want no word of a choice", regionAt(port), note)
		}
	}

	// A choice keeps the fragment.
	p.visit(c.url(asia, "/?page=api#endpoints"))
	p.pick("europe")
	p.waitForURL(c.url(europe, "/?page=api#endpoints"))
	p.servedBy("europe", "You chose this region.")

	// The visitor stays there on the next page.
	p.click(`[aria-label=Pages] a[href="/network"]`)
	p.waitForURL(c.url(europe, "/network"))
	p.menuSays(markedChoice, "Europe")

	// The choice changes to the nearest region. Its picker must not call that automatic.
	p.pick("asia")
	p.servedBy("asia", "You chose this region.")
	openBookmark(europe)

	// The choice is cleared.
	p.visit(c.url(asia, "/network"))
	p.menuSays(markedChoice, "Asia Pacific Singapore")
	p.pick("")
	p.menuSays(markedChoice, "Automatic now Asia Pacific")
	openBookmark(europe)
}

// testChoiceDown checks that a visitor whose chosen region is down gets the nearest one and keeps the choice.
func testChoiceDown(t *testing.T, c *chromium) {
	p := c.open(t, phone, tokyo)
	p.visit(c.canonical(europe, "/network?mirror-region=useast"))
	p.waitForURL(c.url(asia, "/network"))
	p.servedBy("asia", "You chose US East, which is down. Your choice applies again when it is back.")
	p.visit(c.canonical(europe, "/?page=api")) // the API is down too, and this page does not call it
	p.waitForURL(c.url(asia, "/?page=api"))
	p.menuSays(markedChoice, "US East")
}
