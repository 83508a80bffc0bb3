package browser

import (
	"os"
	"strings"
	"testing"
)

// purgeTag opens the purge dialog, purges a tag that no response has, and waits for the receipt.
func purgeTag(p *page) {
	p.until("the script has loaded", `!document.querySelector('#purge-open').disabled`)
	p.click("#purge-open")
	p.choose("#purge-kind", "tags")
	p.fill("#purge-items", "species:danio_rerio")
	p.submitWithToken("purge")
	p.shows("#purge-nodes", "europe-1")
}

// submitWithToken submits a dialog of the operators' page. The first change of a tab is refused, and the operator then
// takes the token from the file that the dialog names.
func (p *page) submitWithToken(dialog string) {
	p.Helper()
	known := eval[bool](p, `sessionStorage.getItem('mirrornet-token') !== null`)
	p.expect("status of 403")
	p.click("#" + dialog + "-do")
	if known {
		return
	}

	p.shows("#"+dialog+"-token-file", "admin.token")
	token, err := os.ReadFile(eval[string](p, `document.querySelector('#`+dialog+`-token-file').textContent`))
	if err != nil {
		p.Fatal(err)
	}

	// A word processor adds curly quotes, and a careless copy adds spaces.
	p.fill("#"+dialog+"-token", "“"+strings.TrimSpace(string(token))+"”")
	p.click("#" + dialog + "-do")
	p.shows("#"+dialog+"-error", "incorrect")

	p.fill("#"+dialog+"-token", " "+strings.TrimSpace(string(token))+" ")
	p.click("#" + dialog + "-do")
}

// testPurge checks a refusal and a purge. The input and the receipt must survive a live update.
func testPurge(t *testing.T, c *chromium, v view) {
	const target = "/info/rest?content-type=application/json"
	p := c.open(t, v, "")
	p.expect("status of 400")
	p.visit(c.admin(europe, "/network"))
	purgeTag(p)
	p.choose("#purge-kind", "urls")
	p.fill("#purge-items", "https://other.example/info/rest")
	p.click("#purge-do")
	p.shows("#purge-error", `Line 1: "other.example" is not a host of this network`)
	c.n.Get(europe, target)
	p.fill("#purge-items", target)
	p.click("#purge-do")
	p.shows("#purge-summary", "Confirmed by 3 of 3 nodes.")
	p.until("the receipt is shown", `!document.querySelector('#purge-receipt').hidden`)
	if got := c.n.Get(europe, target).CacheStatus(); !strings.Contains(got, "miss") {
		t.Errorf("after the purge: %s", got)
	}
	const seen = `document.querySelector('#seen').textContent`
	p.until("the page updates", seen+" !== "+quote(eval[string](p, seen)))
	p.until("the dialog is unchanged", `document.querySelector('#purge-nodes').checkVisibility() &&
		document.querySelector('#purge-items').value === `+quote(target))

	p.click("#purge-close")
	p.click("#purge-open")
	p.until("the dialog opens without the receipt", `document.querySelector('#purge[open] #purge-receipt').hidden`)
}
