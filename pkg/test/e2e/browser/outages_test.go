package browser

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/e2e"
)

func TestPagesThroughOutages(t *testing.T) {
	runFromTokyo(t, step{"death", testOwnRegionDies}, step{"freeze", testOwnRegionFreezes})
}

func TestPagesThroughChanges(t *testing.T) {
	runFromTokyo(t, step{"copied code", testCopiedPython}, step{"explorer", testSendingAgain},
		step{"choice", testChoiceLasts}, step{"menu", testMenuFollows}, step{"drains", testAllAreDrained})
}

// runFromTokyo runs steps in one network, whose pages they may open as a visitor from Tokyo.
func runFromTokyo(t *testing.T, steps ...step) {
	c := launch(t, e2e.Start(t))
	for _, region := range []string{"", "europe.", "asia.", "useast."} {
		c.hosts[fmt.Sprintf("%stokyo.localhost:%d", region, c.n.Port(8079))] = true
	}

	for _, s := range steps {
		t.Run(s.name, func(t *testing.T) { s.test(t, c, desk) })
	}
}

// fromTokyo returns a URL of the demo's proxy that plays a visitor from Tokyo. An empty region is the canonical name.
func (c *chromium) fromTokyo(region, target string) string {
	host := strings.TrimPrefix(region+".tokyo.localhost", ".")
	return fmt.Sprintf("http://%s:%d%s", host, c.n.Port(8079), target)
}

// operate runs a command of the program edge against the node of a region.
func (p *page) operate(region string, args ...string) string {
	p.Helper()
	args = append(args, "--config", filepath.Join(p.c.n.Dir, "edge-"+region+".yaml"))

	out, err := exec.Command(filepath.Join(p.c.n.Bin, "edge"), args...).CombinedOutput()
	if err != nil {
		p.Fatalf("edge %q: %v\n%s", args, err, out)
	}
	return string(out)
}

// awaitUpdate waits until the network page has fetched itself again.
func (p *page) awaitUpdate() {
	p.Helper()
	eval[bool](p, `(window.updated = false, addEventListener('refreshed', () => { updated = true; }), true)`)
	p.until("the page updates", "updated")
}

func testCopiedPython(t *testing.T, c *chromium, v view) {
	if err := exec.Command("python3", "-c", "import requests").Run(); err != nil {
		t.Skipf("install Python's requests (Debian, Ubuntu: apt-get install python3-requests): %v", err)
	}

	p := c.open(t, v, "")
	p.visit(c.fromTokyo("", "/?endpoint=lookup_id&id=ENSG00000157764"))
	p.choose("#language", "python")
	code := eval[string](p, `document.querySelector('#code-python pre').textContent`)

	python := exec.CommandContext(t.Context(), "python3", "-c", code)
	python.Env = append(os.Environ(), "no_proxy=*", "NO_PROXY=*")
	if out, err := python.CombinedOutput(); err != nil || !strings.Contains(string(out), "BRAF") {
		t.Errorf("%s\nprints %s (%v), want the gene BRAF", code, out, err)
	}
}

// testSendingAgain checks that a double click sends a request, and that the last one's comparison goes away.
func testSendingAgain(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.url(europe, "/?endpoint=lookup_id&id=ENSG00000157764"))
	p.click("#compare")
	p.shows("#compared", "identical")

	// The request waits, so that the second click meets Stop.
	eval[bool](p, `(() => {
		const send = fetch, allowed = new Promise((done) => { window.allow = done; });
		window.fetch = (...args) => allowed.then(() => send(...args));
		return true;
	})()`)
	p.click("#send")
	at := p.middle("#stop")
	p.do(chromedp.MouseClickXY(at[0], at[1], func(m *input.DispatchMouseEventParams) { m.ClickCount = 2 }))
	eval[bool](p, `allow() ?? true`)

	p.shows("#answer-body", "BRAF")
	p.until("the comparison is gone", `document.querySelector('#comparison').hidden`)
}

func testChoiceLasts(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.fromTokyo("", "/network"))
	p.pick("europe")
	p.waitForURL(c.fromTokyo("europe", "/network"))

	p.awaitUpdate()
	p.shows("#yours", "You chose this region.")
	p.do(chromedp.Reload())
	p.shows("#yours", "You chose this region.")
	p.until("no link ends the choice unasked", `!document.querySelector('a[href*="redirect=no"]')`)

	// The canonical name leads to europe's edge, which would pass a script's request on to asia.
	p.visit(c.fromTokyo("", "/network"))
	p.awaitUpdate()
	p.servedBy("europe", "You chose this region.")
}

func testMenuFollows(t *testing.T, c *chromium, v view) {
	const menus = `document.querySelectorAll('a[href$="mirror-region=brazil"]').length`
	file := filepath.Join(c.n.Dir, "regions", "brazil.yaml")
	text := fmt.Sprintf("title: Brazil\nurl: http://brazil.localhost:%d\nlocation: {lat: -23.55, lon: -46.63}\n",
		c.n.Port(8085))

	p := c.open(t, v, "")
	p.visit(c.fromTokyo("asia", "/network"))
	p.click(".regions.picker summary")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	p.until("both menus have brazil", menus+" === 2")
	p.shows(".regions.picker [open] [data-key=brazil]", "Down")

	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	p.until("no menu has brazil", menus+" === 0")

	// The menus of other pages do not follow.
	p.visit(c.fromTokyo("asia", "/network?mirror-region=brazil"))
	p.shows("#yours", "You chose brazil, which is not a region of this network.")
}

// testOwnRegionDies kills asia under its page, twice. After repeated starts, it is held back.
func testOwnRegionDies(t *testing.T, c *chromium, v view) {
	const japan = `document.querySelector('#map-land [data-key=JP]').dataset.of`
	const ownLinks = `[...document.querySelectorAll('header a, .side a')]
		.filter((a) => a.host === location.host && !a.hash).length`

	p := c.open(t, v, "")
	p.expect(`asia\.tokyo\.localhost`)
	p.visit(c.fromTokyo("asia", "/network"))
	live(p)

	c.n.Signal("edge asia", syscall.SIGKILL)
	p.shows("#cards [data-region=asia]", "Down")
	p.until("Japan has moved", japan+` !== 'asia'`)
	p.shows("#yours", "Asia Pacific does not respond")
	p.until("no link leads to the dead host", ownLinks+" === 0")
	p.review("network-own-region-down")

	c.n.Edge("asia")
	p.shows("#yours", "This is the fastest region")
	p.until("Japan and the links are back", japan+` === 'asia' && !document.querySelector('header a[href*="useast."]')`)
	p.until("europe has asia back", `fetch('`+c.fromTokyo("europe", "/-/status.json")+`').then((r) => r.json())
		.then((s) => s.regions.every((r) => r.state === 'serving'))`)

	c.n.Signal("edge asia", syscall.SIGKILL)
	p.shows("#cards [data-region=asia]", "Down")
	p.shows("#move", "Go to US East")
	eval[bool](p, `document.querySelector('#move').focus() ?? true`)
	p.awaitUpdate()
	p.keys(kb.Enter)
	p.waitForURL(c.fromTokyo("useast", "/network"))
	p.shows("#yours", "fastest working region")

	restartUntilHeldBack(p)
	p.shows("#summary", "Asia Pacific is held back until")
	p.menuSays("[data-key=asia]", "Held back")

	// Each node keeps its own holds, so the command asks the page's node.
	table := p.operate("useast", "regions")
	if !strings.Contains(table, "held back until") || strings.Contains(table, "see it") {
		t.Errorf("edge regions prints:\n%s\nwant that asia is held back", table)
	}
	p.review("network-held-back")
}

// restartUntilHeldBack starts asia, which is down. A node holds it back only within two minutes of a recovery that it has
// seen. If it has missed the last one, or a slow machine has taken longer, this start is that recovery.
func restartUntilHeldBack(p *page) {
	const card = `document.querySelector('#cards [data-region=asia]').innerText`

	for range 3 {
		p.c.n.Edge("asia")
		p.until("asia answers", `/Working|Held back/.test(`+card+`)`)
		if strings.Contains(eval[string](p, card), "Held back") {
			return
		}

		p.c.n.Signal("edge asia", syscall.SIGKILL)
		p.shows("#cards [data-region=asia]", "Down")
	}
}

func testOwnRegionFreezes(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.expect(`tokyo\.localhost`)
	p.visit(c.fromTokyo("useast", "/network"))
	live(p)

	c.n.Signal("edge useast", syscall.SIGSTOP)
	defer c.n.Signal("edge useast", syscall.SIGCONT)
	p.shows("#yours", "US East does not respond")

	c.n.Signal("edge useast", syscall.SIGCONT)
	p.shows("#happened", "This server in US East stood still for")
	p.shows("#happened", "US East answered again")
	if events := eval[string](p, `document.querySelector('#events').textContent`); strings.Contains(events, "europe is") {
		t.Errorf("useast has the events %s, want no outage of europe", events)
	}
	p.review("network-after-a-freeze")
}

func testAllAreDrained(t *testing.T, c *chromium, v view) {
	admin := c.open(t, v, "")
	admin.visit(c.admin(europe, "/network"))
	live(admin)

	p := c.open(t, v, "")
	p.visit(c.fromTokyo("europe", "/network"))
	admin.click(`#regions [data-drain="europe"]`)
	admin.fill("#drain-why", "new disks")
	admin.submitWithToken("drain")
	p.shows("#yours", "Europe is paused, so this region takes its place.")
	p.review("network-own-region-paused")

	if tiers := c.n.Get(8079, "/cache"); !strings.Contains(tiers.Text, "2. From the memory") {
		t.Errorf("with europe drained, /cache answers:\n%s", tiers.Text)
	}

	admin.operate("europe", "drain", "useast", "--for", "1h")
	admin.shows("#regions [data-region=useast]", "draining")
	admin.click(`#regions [data-drain="asia"]`)
	admin.shows("#drain-warning", "No other region serves now")
	admin.until("the reason is empty", `document.querySelector('#drain-why').value === ''`)
	admin.review("operators-last-drain")
	admin.click("#drain-do")

	p.shows("#summary", "they are still served")
	p.review("network-all-paused")
}
