package browser

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/sim/standin"
)

// testOnlyUpstream uses a network whose origin has no data. Its upstream server has the sample genome, and lacks
// /search, /table and the table of a gene's variants.
func testOnlyUpstream(t *testing.T, c *chromium) {
	sample := standin.Proxy(fmt.Sprintf("http://127.0.0.1:%d%s", c.n.Port(europe), sampleData))
	server := standin.Start(standin.Config{Origin: sample})
	t.Cleanup(server.Close)

	mirror := &chromium{ctx: c.ctx, n: e2e.Start(t, "-upstream", server.URL), hosts: maps.Clone(c.hosts)}
	mirror.hosts[hostOf(mirror.url(europe, "/"))] = true

	status := mirror.open(t, desk, "")
	status.visit(mirror.url(europe, "/network"))
	status.shows("[data-upstream=up]", "stored answers")
	status.checkLooks(axeSource(t), "network-mirror")
	status.pictureLooks("network-mirror")

	p := mirror.open(t, desk, "")
	find := func(text, query string) {
		t.Helper()
		p.openHome("")
		p.keys(text + kb.Enter)
		if strings.HasPrefix(query, "variant=") {
			p.shows("#agree", "Send to")
			p.click("#logged")
		}
		p.arrives(query)
		p.tiles()

		if failure := p.text(".panel[data-state=failed]"); failure != "" {
			t.Errorf("%s: a panel has failed: %s", text, failure)
		}
	}

	find("BRAF", "gene=ENSG00000157764")
	p.says("#overview svg", "BRAF")
	p.tab("transcripts", "ready", "ENST00000288602")
	p.until("no tab has cost quota yet", `!performance.getEntriesByType('resource')
		.some((r) => /\/(variation|xrefs|homology|genetree|phenotype)\//.test(r.name))`)
	p.tab("variants", "ready", "most severe in any gene")
	p.shows("#variants", "Missense or in-frame")

	find("rs56116432", "variant=rs56116432")
	p.shows("#consequences", "ENST")
	p.shows("#known", "rs56116432")

	find("7:g.43810C>A", "variant=7:g.43810C>A")
	p.hasFacts("Gene", "BRAF")
	p.hasEvidence("value absent")
	asksBeforeForwarding(t, mirror, server)

	find("chr7:40,000-60,000", "interval=7:40000-60000")
	p.shows("#genes", "BRAF")

	p.expect("status of 404")
	p.visit(mirror.url(europe, "/?page=tables&species=human"))
	p.shows("#preview .notice", "Tables need local data")
	p.until("there is no download", `!document.querySelector('#download-table').hasAttribute('href')`)

	p.paste("#ids", "BRAF")
	p.shows("#table-form", "Clear")
	p.shows("#preview[data-state=not-loaded]", "Tables need local data")
	p.until("the list has no download", `document.querySelector('#download-list').disabled`)
}
