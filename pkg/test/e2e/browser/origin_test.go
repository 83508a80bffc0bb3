package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/e2e"
)

// TestOriginPages opens the pages that an origin serves by itself.
func TestOriginPages(t *testing.T) {
	const port = 8001 // the network's own origin has --site
	edge := launch(t, e2e.Start(t)).startMirror(t, port, 8084, "--sample")
	c := edge.c

	host := fmt.Sprintf("127.0.0.1:%d", c.n.Port(port))
	c.hosts[host] = true
	base := "http://" + host

	t.Run("first page", func(t *testing.T) {
		p := c.open(t, desk, "")
		p.visit(base + "/")
		p.shows("h1", "a sample genome")
		p.shows("#try pre", "curl "+base+"/lookup/symbol/")
		p.shows("#dashboard pre", "--origins "+base+" ")
		p.review("origin")

		count := fmt.Sprint(eval[int](p, `document.querySelectorAll('details a').length`), " endpoints")
		p.shows("#endpoints", count)

		p.click("#try a")
		p.shows("pre", "display_name")
		p.review("origin-response")

		p.visit(base + "/documentation/info/lookup")
		p.review("origin-endpoint")

		p.visit(edge.base + "/")
		p.shows("#endpoints", count)
	})

	t.Run("keyboard without scripts", func(t *testing.T) {
		p := c.open(t, desk, "")
		send(p, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})

		p.visit(base + "/#sequence")
		p.until("the anchor opens its group", `document.querySelector('#sequence').checkVisibility()`)
		p.shows("main", "by the address of this server")

		eval[bool](p, `(document.querySelector('#dashboard a').focus(), true)`)
		p.keys(kb.Tab + kb.Enter + kb.Tab + kb.Enter)
		p.shows("h1", "GET archive/id")
	})
}
