package browser

import (
	"syscall"
	"testing"
)

func TestPagesShowNoOldFacts(t *testing.T) {
	runFromTokyo(t, step{"the origin returns", testOutageBarGoes}, step{"a node dies", testPagesLoseTheirNode})
}

func testOutageBarGoes(t *testing.T, c *chromium, v view) {
	const status = `fetch('/-/status.json').then((r) => r.json())`

	p := c.open(t, v, "")
	p.visit(c.url(europe, "/network"))
	c.n.Signal("origin", syscall.SIGSTOP)
	defer c.n.Signal("origin", syscall.SIGCONT)
	p.shows("#summary", "cannot reach its data")

	p.visit(c.url(europe, "/?endpoint=lookup_id&id=ENSG00000157764"))
	p.shows("#bar", "cannot reach its data")

	c.n.Signal("origin", syscall.SIGCONT)
	p.until("the node has its origin back", status+`.then((s) => s.origins.every((o) => o.state === 'serving') &&
		s.nodes.every((n) => !n.no_origin) && s.regions.every((r) => r.state === 'serving'))`)

	p.submit()
	p.shows("#answer-body", "BRAF")
	p.until("the outage has left the bar", `!document.querySelector('#outage')`)
	p.shows("#bar", "Sample data")
}

// testPagesLoseTheirNode kills asia under its operators' page, and under its explorer, which is behind a proxy.
func testPagesLoseTheirNode(t *testing.T, c *chromium, v view) {
	admin, explorer := c.open(t, v, ""), c.open(t, v, "")
	admin.expect(connectionErrors...)
	admin.expect(`status of 503 .*/-/events`) // the stream may reconnect while the edge starts again
	explorer.expect(`status of 502`)

	explorer.visit(c.fromTokyo("asia", "/?endpoint=lookup_id&id=ENSG00000157764"))
	admin.visit(c.admin(asia, "/network"))
	live(admin)

	wantOwnFacts := func(connection string, areKnown bool) {
		t.Helper()
		admin.until("the connection is "+connection,
			`document.querySelector('#connection').dataset.connection === `+quote(connection))

		for id, wanted := range map[string]bool{"warnings": areKnown, "ops": areKnown, "ops-line": areKnown,
			"unknown": !areKnown} {
			if isShown := eval[bool](admin, `document.getElementById(`+quote(id)+`).checkVisibility()`); isShown != wanted {
				t.Errorf("while the connection is %s, #%s is shown: %t", connection, id, isShown)
			}
		}
	}
	wantOwnFacts("live", true)

	c.n.Signal("edge asia", syscall.SIGKILL)
	wantOwnFacts("other", false)
	admin.shows("#cards [data-region=asia]", "Down")
	admin.review("operators-node-down")

	explorer.click("#compare")
	for region, verdict := range map[string]string{"asia": "failed", "europe": "reference", "useast": "same"} {
		explorer.until(region+" has the verdict "+verdict,
			`document.querySelector('#compare-table [data-region=`+region+`] [data-same=`+verdict+`]')`)
	}
	explorer.shows("#compared", "europe, useast are identical")
	explorer.shows("#compared", "failed in asia")
	explorer.review("explorer-compare-failed")

	c.n.Edge("asia")
	wantOwnFacts("live", true)

	for _, region := range []string{"europe", "useast", "asia"} {
		c.n.Signal("edge "+region, syscall.SIGKILL)
	}
	wantOwnFacts("lost", false)
}
