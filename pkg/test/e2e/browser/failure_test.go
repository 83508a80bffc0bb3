package browser

import (
	"encoding/json"
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/cdproto/network"

	"mirrornet/pkg/protocol/status"
)

// maxDetection is the time in which a page must show that an edge died.
const maxDetection = 5 * time.Second

// connectionErrors are the browser's errors for connections to a dead process.
var connectionErrors = []string{`ERR_CONNECTION_REFUSED`, `ERR_CONNECTION_RESET`, `ERR_INCOMPLETE_CHUNKED_ENCODING`,
	`ERR_EMPTY_RESPONSE`, `ERR_SOCKET_NOT_CONNECTED`, `ERR_ABORTED`}

// testKilled kills an edge. Pages of other regions must show this in time. The edge's own page must switch to
// another region's status.
func testKilled(t *testing.T, c *chromium, v view) {
	port := map[view]int{desk: asia, phone: useast}[v]
	region, title := regionAt(port), map[view]string{desk: "Asia Pacific", phone: "US East"}[v]
	p, own := c.open(t, v, ""), c.open(t, v, "")
	own.expect(connectionErrors...)
	own.expect(`status of 503 .*/-/events`) // the stream may reconnect while the edge starts again
	p.visit(c.url(europe, "/network"))
	own.visit(c.url(port, "/network"))
	for _, q := range []*page{p, own} {
		q.until("the page is live", `document.querySelector('#connection')?.dataset.connection === 'live'`)
		eval[bool](q, `window.same = true`) // a reload would clear this
		// Wait for several updates, so that the page is in its steady state.
		q.until("updates arrive",
			`(window.times ??= new Set()).add(document.querySelector('#connection-time').dateTime).size > 2`)
	}
	state := fmt.Sprintf(`document.querySelector('#map [data-region="%s"]').dataset.state`, region)
	begin := time.Now()
	c.n.Signal("edge "+region, syscall.SIGKILL)
	known := make(chan time.Duration, 1)
	go func() { // measures the node's own detection time for the log
		for {
			var now status.Report
			r, err := c.n.Ask("GET", europe, "/-/status.json", "")
			if err != nil || json.Unmarshal([]byte(r.Text), &now) != nil || time.Since(begin) > timeout ||
				slices.ContainsFunc(now.Regions, func(r status.Region) bool {
					return string(r.Name) == region && r.State == "unreachable"
				}) {
				known <- time.Since(begin)
				return
			}
		}
	}()
	p.until("the map shows it", state+` === 'unreachable' && document.querySelector('#regions tr[data-region="`+region+
		`"] .state').textContent.includes('unreachable')`)
	took := time.Since(begin)
	t.Logf("from the end of %s's edge to its sign on europe's page: %d ms; europe's node knew after %d ms", region,
		took.Milliseconds(), (<-known).Milliseconds())
	if took > maxDetection {
		t.Errorf("a killed edge was shown after %s, want %s at most", took, maxDetection)
	}
	p.says("#events", region)
	p.shows("#happened", title+" went down.")
	own.until("its own page reports the outage", `document.querySelector('#connection').dataset.connection === 'other'`)
	own.until("its own page shows another region's status", state+` === 'unreachable'`)
	own.shows("#connection", title+" is not responding")
	own.shows("#summary", title+" has been down since")
	if v == desk { // a restart is slow, so it is tested once
		c.n.Edge(region)
		p.until("the map shows it again", state+` === 'serving'`)
		own.until("its own page is live again", `document.querySelector('#connection').dataset.connection === 'live'`)
	}
	for _, q := range []*page{p, own} {
		if !eval[bool](q, `window.same === true`) {
			t.Error("a page was loaded again")
		}
	}
}

// blocked are the browser's errors for blocked URLs.
var blocked = []string{`ERR_BLOCKED_BY_CLIENT`, `failed: .*inspector`}

// block makes requests for the paths fail on all hosts, then reloads the page.
//
// It also ends the simulation of a client address. A page whose poll is late asks other regions, and their CORS rules
// refuse that header.
func (p *page) block(from ...string) {
	p.Helper()
	send(p, network.SetExtraHTTPHeaders, network.SetExtraHTTPHeadersParams{Headers: network.Headers{}})

	var patterns []*network.BlockPattern
	for _, path := range from {
		patterns = append(patterns, &network.BlockPattern{URLPattern: "http://*:*" + path, Block: true})
	}
	send(p, network.SetBlockedURLs, network.SetBlockedURLsParams{URLPatterns: patterns})
	eval[bool](p, `location.reload() ?? true`)
}

// testConnection checks that the page falls back to polling, reports a lost connection and recovers.
func testConnection(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.expect(blocked...)
	p.visit(c.url(europe, "/network"))
	live(p)
	p.block("/-/events")
	p.until("the page polls", `document.querySelector('#connection')?.dataset.connection === 'polling'`)
	p.until("polling repeats",
		`(window.times ??= new Set()).add(document.querySelector('#connection-time').dateTime).size > 2`)
	p.block("/-/events", "/-/status.json")
	p.until("the connection is reported lost", `document.querySelector('#connection')?.dataset.connection === 'lost'`)
	p.shows("#connection", "last known")
	send(p, network.SetBlockedURLs, network.SetBlockedURLsParams{})
	p.until("the page reconnects",
		`['live', 'polling'].includes(document.querySelector('#connection').dataset.connection)`)
}

// testAPIDown checks that pages load and show a warning without the API, and that cached responses are served.
func testAPIDown(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.expect(`status of 50\d`)
	for _, target := range []string{"/?page=api", "/network", "/?endpoint=lookup_id"} {
		p.visit(c.url(europe, target))
		p.shows("body", "This server cannot reach its data.")
		p.until("the page is complete",
			`document.querySelectorAll('a[data-endpoint]').length >= 45 ||
				document.querySelector('#map [data-region]')`)
	}
	p.visit(c.url(europe, stored))
	p.submit()
	p.shows("#answer-body", "ENSG00000157764")
	// not cached
	p.visit(c.url(europe, fmt.Sprintf("/?endpoint=lookup_id&id=ENSG00000139618&expand=1&db_type=%s", v.name)))
	p.submit()
	p.shows("#answer-body", "temporarily unavailable")
	p.visit(c.url(europe, "/network"))
	p.shows("#summary", "This server cannot reach its data.")
	p.click("#origins-title")
	p.shows("#origins", "unreachable")
}
