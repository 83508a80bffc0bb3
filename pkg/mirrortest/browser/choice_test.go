package browser

import (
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
	p.click(".picker summary")
	p.click(`.picker li a[href$="mirror-region=` + region + `"]`)
}

// testChoice checks that a chosen region applies to all tabs and later visits until it is undone.
func testChoice(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, tokyo)
	p.visit(c.canonical(asia, "/network")) // no redirect
	p.shows(".picker summary", "automatic (Singapore)")
	p.pick("europe")
	p.waitForURL(c.url(europe, "/network"))
	p.shows(".note", "Served from europe (your choice).")
	p.shows(".picker summary", "Region: europe")

	// The cookie outlives the browser session.
	cookies := send(p, network.GetCookies, network.GetCookiesParams{URLs: []string{c.canonical(asia, "/")}}).Cookies
	if len(cookies) != 1 || cookies[0].Session || time.Until(time.Unix(int64(cookies[0].Expires), 0)) < 29*24*time.Hour {
		t.Errorf("the canonical name keeps %+v, want a cookie for 30 days", cookies)
	}
	const deep = "/?endpoint=lookup_id&id=ENSG00000157764"
	later := p.newTab(tokyo)
	later.visit(c.canonical(asia, deep))
	later.waitForURL(c.url(europe, deep))
	later.shows(".note", "(your choice)")

	// One click in one tab undoes it in both.
	later.click(".picker .undo")
	later.waitForURL(c.url(asia, deep))
	later.shows(".picker summary", "automatic (Singapore)")
	p.visit(c.url(europe, "/network"))
	p.shows(".note", "nearer to Tokyo")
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
	p.until("europe is there", `document.querySelector('.note')?.innerText.includes('europe (your choice)')`)
	p.click(".picker .undo")
	p.waitForURL(c.url(asia, "/network"))
}

// testOldHosts checks that a bookmark of a region's host states no choice, which may have changed on another host.
func testOldHosts(p *page, c *chromium) {
	openBookmark := func(port int) {
		p.visit(c.url(port, "/network"))
		p.waitForURL(c.url(port, "/network"))
		p.shows(".picker summary", "Region: "+regionAt(port))

		if note := p.text(".note"); strings.Contains(note, "choice") || strings.Contains(note, "chose") {
			p.Errorf("a bookmark of %s says %q, want no word of a choice", regionAt(port), note)
		}
	}

	// A choice keeps the fragment.
	p.visit(c.url(asia, "/#endpoints"))
	p.pick("europe")
	p.waitForURL(c.url(europe, "/#endpoints"))
	p.shows(".note", "Served from europe (your choice).")

	// The visitor stays there on the next page.
	p.click(`[aria-label=Pages] a[href="/network"]`)
	p.waitForURL(c.url(europe, "/network"))
	p.shows(".picker summary", "Region: europe")

	// The choice changes elsewhere, to the nearest region. Its picker must not call that automatic.
	p.visit(c.canonical(europe, "/network?mirror-region=asia"))
	p.shows(".note", "Served from asia (your choice).")
	openBookmark(europe)
	openBookmark(asia)

	// The choice is cleared.
	p.click(".picker .undo")
	p.shows(".picker summary", "automatic (Singapore)")
	openBookmark(europe)
}

// testChoiceDown checks that a visitor whose chosen region is down gets the nearest one and keeps the choice.
func testChoiceDown(t *testing.T, c *chromium) {
	p := c.open(t, phone, tokyo)
	p.visit(c.canonical(europe, "/network?mirror-region=useast"))
	p.waitForURL(c.url(asia, "/network"))
	p.shows(".note", "Served from asia. You chose useast, which is unavailable. Your choice applies again when it is "+
		"back.")
	p.visit(c.canonical(europe, "/"))
	p.waitForURL(c.url(asia, "/"))
	p.shows(".picker summary", "Region: useast")
}
