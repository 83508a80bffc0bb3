package browser

import (
	"fmt"
	"maps"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/sim/standin"
)

// TestPrefetchedPage opens the pages of a lab's mirror while its server is up, in an outage, and offline.
func TestPrefetchedPage(t *testing.T) {
	if testing.Short() {
		t.Skip("size: the pages in each state of a mirror")
	}

	c := launch(t, e2e.Start(t))
	sample := standin.Proxy(fmt.Sprintf("http://127.0.0.1:%d", c.n.Port(origin)))
	server := standin.Start(standin.Config{Origin: sample, PerSecond: -1, PerHour: 1e9})
	t.Cleanup(server.Close)

	folder := t.TempDir()
	prefetch := func(list string, flags ...string) {
		args := append([]string{"prefetch", "--upstream", server.URL, "--cache-dir", folder}, flags...)
		cmd := exec.Command(filepath.Join(c.n.Bin, "origin"), args...)
		cmd.Stdin = strings.NewReader(list)

		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	prefetch("BRCA2\nBRAF")

	online := c.startMirror(t, 8001, 8084, "--upstream", server.URL, "--cache-dir", folder, "--no-forward", "vep")
	offline := c.startMirror(t, 9084, 9484, "--offline", "--cache-dir", folder)

	t.Run("summary offline", func(t *testing.T) { testStoredSummary(offline.open(t), "offline") })
	t.Run("offers offline", func(t *testing.T) { testOffers(offline.open(t), "offline") })
	t.Run("offers", func(t *testing.T) { testOffers(online.open(t), "up") })
	t.Run("documentation", func(t *testing.T) {
		p := online.open(t)
		p.visit(p.base + "/documentation/info/lookup")
		p.shows("#code .shown pre", p.base+"/lookup/id/")
	})

	server.SetDatabase(standin.DatabaseFrozen)
	t.Run("summary while the server hangs", func(t *testing.T) {
		p := online.open(t)
		p.visit(p.base + "/?gene=BRAF")
		p.shows("#facts", "protein coding")
	})

	server.SetState(standin.Unavailable)
	server.SetDatabase(standin.DatabaseUp)
	t.Run("summary in an outage", func(t *testing.T) { testStoredSummary(online.open(t), "outage") })

	server.SetState(standin.Up)
	prefetch("BRAF\nENSG00000184216", "--pages")

	t.Run("whole page", func(t *testing.T) {
		p := offline.open(t)
		p.expect("status of 40[04]") // the sample lacks some data of these genes

		for _, gene := range []string{"BRAF", "ENSG00000157764", "IRAK1"} {
			p.visit(p.base + "/?gene=" + gene)
			p.trueScale()
			eval[bool](p.page, openUnloaded+"; true")
			p.until("all panels have loaded", `!document.querySelector('.panel:is([data-state=idle],[data-state=loading])')`)

			p.tab("transcripts", "ready", "ENST")
			p.until("no panel has failed", `!document.querySelector('.panel:is([data-state=failed],[data-state=not-stored])')`)

			if gene != "IRAK1" {
				p.tab("variants", "ready", "most severe in any gene")
				p.shows("#variants .gene-variants", "missense")
			}

			unstored := eval[[]string](p.page, `performance.getEntriesByType('resource')
				.filter((r) => r.responseStatus >= 500).map((r) => r.name)`)
			if len(unstored) > 0 {
				t.Errorf("%s: origin prefetch --pages has not stored %q", gene, unstored)
			}
		}
	})

	t.Run("up", func(t *testing.T) {
		p := online.open(t)
		p.visit(p.base + "/?gene=BRCA2")
		p.tiles()
		p.tab("transcripts", "ready", "ENST00000380152")
		p.review("mirror-gene-up")
	})
}

// labMirror is an origin with an edge in front, as in the mirror's tutorial.
type labMirror struct {
	c    *chromium
	base string
}

// startMirror starts an origin with some flags, and its edge. The ports are spare ones of the network.
func (c *chromium) startMirror(t *testing.T, originPort, edgePort int, flags ...string) labMirror {
	address := func(port int) string { return fmt.Sprintf("127.0.0.1:%d", c.n.Port(port)) }

	c.n.Process(filepath.Join(c.n.Bin, "origin"), append([]string{"serve", "--listen", address(originPort)}, flags...)...)
	e2e.Within(t, timeout, "the origin listens", func() error {
		_, err := c.n.Ask(http.MethodGet, originPort, apispec.WellKnown, "")
		return err
	})

	c.n.Process(filepath.Join(c.n.Bin, "edge"), "serve", "--origins", "http://"+address(originPort),
		"--listen-http", address(edgePort), "--admin-listen", "", "--state", filepath.Join(c.n.Dir, fmt.Sprint("edge-", edgePort)))

	e2e.Within(t, timeout, "the edge has a catalogue", func() error {
		reply, err := c.n.Ask(http.MethodGet, edgePort, "/", "", "Accept", apispec.HTML)
		if err == nil && !strings.Contains(reply.Text, "Look up genes") {
			err = fmt.Errorf("%s: %.200s", reply.Status, reply.Text)
		}
		return err
	})

	own := &chromium{ctx: c.ctx, n: c.n, hosts: maps.Clone(c.hosts)}
	own.hosts[address(edgePort)] = true

	return labMirror{own, "http://" + address(edgePort)}
}

type mirrorPage struct {
	*page
	base string
}

func (m labMirror) open(t *testing.T) mirrorPage { return mirrorPage{m.c.open(t, desk, ""), m.base} }

// review costs time only if pictures are wanted. TestResearch checks the looks of the same pages.
func (p mirrorPage) review(name string) {
	if *screenshots != "" {
		p.page.review(name)
	}
}

func testStoredSummary(p mirrorPage, state string) {
	p.expect("status of 50[234]")

	showsSummary := func() {
		p.Helper()
		p.shows("#facts", "protein coding")
		p.panels()
		p.until("the transcripts are not stored", `document.querySelector('#transcripts[data-state=not-stored]')`)
		p.until("no panel has failed", `!document.querySelector('.panel[data-state=failed]')`)
	}

	p.visit(p.base + "/?gene=BRCA2")
	showsSummary()
	p.review("mirror-gene-" + state)

	p.visit(p.base + "/")
	p.until("the box is ready", `document.querySelector('#species').value === 'homo_sapiens'`)
	p.review("mirror-home-" + state)

	p.focusOn("#find")
	p.keys("brca2" + kb.Enter)
	p.arrives("gene=ENSG00000139618")
	showsSummary()

	p.visit(p.base + "/?gene=TP53")
	p.until("an absent gene is not called unknown", `document.querySelector('#summary[data-state=not-stored]')`)
}

// testOffers takes a mirror that can neither annotate nor make tables.
func testOffers(p mirrorPage, state string) {
	p.expect("status of 50[34]")

	leadsToNothing := `!document.querySelector('a[href*="page=annotate"], a[href*="page=tables"], [data-endpoint^=table]')`

	p.visit(p.base + "/")
	p.until("the home page leads to neither", leadsToNothing)

	p.visit(p.base + "/?page=api")
	p.shows("#list", "lookup/id")
	p.until("the list leads to neither", leadsToNothing)

	p.visit(p.base + "/?find=ann")
	p.panels()
	p.until("the search leads to neither", leadsToNothing)

	if state == "up" {
		p.visit(p.base + "/?page=api")
		p.until("the list has no /vep", `document.querySelector('#list') && !document.querySelector('[data-endpoint^=vep]')`)

		p.visit(p.base + "/")
		p.review("mirror-home-up")

		p.visit(p.base + "/?variant=rs699")
		p.until("the variant's page names the cause", `document.querySelector('#summary[data-state=not-loaded]')`)
	}
}
