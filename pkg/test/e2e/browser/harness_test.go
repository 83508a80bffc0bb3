package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	devpage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"mirrornet/pkg/test/e2e"
)

// timeout is generous, for busy machines. Tests of speed have their own limits.
const timeout = 2 * time.Minute

// chromium is one running browser.
type chromium struct {
	ctx context.Context
	n   *e2e.Network
	// hosts lists the hosts that pages may contact.
	hosts map[string]bool
	// genomes is the origin's data folder, if it has one.
	genomes string
}

// unusedFeatures begins with the two that chromedp disables. The next loads a renderer in advance, which a new profile
// cannot use. The others load parts of the address bar as web pages, in each new window. That doubles the CPU time of
// opening a profile.
const unusedFeatures = "Translate,BlinkGenPropertyTrees,SpareRendererForSitePerProcess," +
	"WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,WebUIReloadButton,PreloadTopChromeWebUI"

// startChromium starts a Chromium that resolves only loopback names.
func startChromium(t *testing.T) *chromium {
	t.Helper()
	program, err := findChromium()
	if err != nil {
		t.Skipf("%v; on Debian: sudo apt-get install chromium", err)
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(program), chromedp.NoSandbox,
		chromedp.WSURLReadTimeout(timeout),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true),
		chromedp.Flag("no-proxy-server", true), chromedp.Flag("disable-features", unusedFeatures),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE *.localhost, EXCLUDE 127.0.0.1"))
	ctx, end := chromedp.NewExecAllocator(context.Background(), options...)
	t.Cleanup(end)
	ctx, cancel := chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatalf("chromium does not start: %v", err)
	}
	return &chromium{ctx: ctx, hosts: map[string]bool{}}
}

// findChromium prefers Chromium's headless shell in a short run. It has the same engine without the browser around
// it, and needs about half the CPU time.
func findChromium() (string, error) {
	shell, err := exec.LookPath("chromium-headless-shell")
	if err == nil && testing.Short() {
		return shell, nil
	}

	return exec.LookPath("chromium")
}

// launch starts a Chromium whose pages may contact a network.
func launch(t *testing.T, n *e2e.Network) *chromium {
	t.Helper()
	c := startChromium(t)
	c.n = n

	for _, port := range []int{europe, asia, useast} {
		for _, name := range []string{"rest", regionAt(port)} {
			c.hosts[fmt.Sprintf("%s.localhost:%d", name, n.Port(port))] = true
		}
		c.hosts[fmt.Sprintf("127.0.0.1:%d", n.Port(port+1000))] = true // admin listener
	}
	return c
}

// view is an emulated device.
type view struct {
	name          string
	width, height int64
	touch, dark   bool
}

var (
	desk  = view{name: "desk", width: 1280, height: 900}
	phone = view{name: "phone", width: 390, height: 844, touch: true, dark: true}
)

// page is a browser tab. Unexpected errors in the tab fail the test during cleanup.
type page struct {
	*testing.T
	c    *chromium
	ctx  context.Context
	view view

	mu       sync.Mutex // guards the fields below
	faults   []string
	expected []*regexp.Regexp
	hosts    map[string]bool
	requests []*request
	leavings int // how often the page has asked before it was left
}

// request is a request that the page sent.
type request struct {
	id     network.RequestID
	method string
	url    string
	kind   network.ResourceType
	status int64
	bytes  float64 // transfer size
	done   bool
	failed string
}

// open opens a tab in a new profile. as is the simulated client address. If it is empty, the location is
// unknown.
func (c *chromium) open(t *testing.T, v view, as string) *page {
	t.Helper()
	return c.tab(t, v, as, c.ctx, chromedp.WithNewBrowserContext())
}

// newTab opens another tab in the profile of p.
func (p *page) newTab(as string) *page {
	p.Helper()
	return p.c.tab(p.T, p.view, as, p.ctx)
}

func (c *chromium) tab(t *testing.T, v view, as string, in context.Context, options ...chromedp.ContextOption) *page {
	t.Helper()
	ctx, cancel := chromedp.NewContext(in, options...)
	p := &page{T: t, c: c, ctx: ctx, view: v, hosts: map[string]bool{}}
	t.Cleanup(func() {
		p.report()
		cancel()
	})
	if err := chromedp.Listen(ctx, p.listen); err != nil {
		t.Fatal(err)
	}
	p.emulate(v)
	if as != "" {
		send(p, network.SetExtraHTTPHeaders,
			network.SetExtraHTTPHeadersParams{Headers: network.Headers{"X-Forwarded-For": as}})
	}
	send(p, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	for _, name := range []string{"clipboard-read", "clipboard-write"} {
		if _, err := chromedp.CallBrowser(ctx, browser.SetPermission,
			browser.SetPermissionParams{Permission: &browser.PermissionDescriptor{Name: name},
				Setting:          browser.PermissionSettingGranted,
				BrowserContextID: chromedp.FromContext(ctx).BrowserContextID}); err != nil {
			t.Fatal(err)
		}
	}
	// Record layout shifts that no user input caused.
	send(p, devpage.AddScriptToEvaluateOnNewDocument, devpage.AddScriptToEvaluateOnNewDocumentParams{Source: `
		window.shifts = [];
		new PerformanceObserver((list) => {
			for (const e of list.getEntries()) if (!e.hadRecentInput) shifts.push({value: e.value, what: e.sources.map((s) => s.node?.outerHTML?.slice(0, 120) ?? s.node?.textContent)});
		}).observe({type: 'layout-shift', buffered: true});`})
	return p
}

// emulate sets the viewport, theme and input device.
func (p *page) emulate(v view) {
	p.Helper()
	p.view = v
	p.do(chromedp.EmulateViewport(v.width, v.height, func(m *emulation.SetDeviceMetricsOverrideParams,
		touch *emulation.SetTouchEmulationEnabledParams) {
		m.Mobile, touch.Enabled = v.touch, v.touch
	}))
	theme := "light"
	if v.dark {
		theme = "dark"
	}
	send(p, emulation.SetEmulatedMedia,
		emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: theme}}})
}

// within returns the context for one browser command.
func (p *page) within() (context.Context, context.CancelFunc) {
	return context.WithTimeout(p.ctx, timeout)
}

func (p *page) do(steps ...chromedp.Action[chromedp.Void]) {
	p.Helper()
	ctx, cancel := p.within()
	defer cancel()
	if err := chromedp.Do(ctx, steps...); err != nil {
		p.fatal("%v", err)
	}
}

// fatal fails the test and prints the page's text.
func (p *page) fatal(format string, args ...any) {
	p.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, 5*time.Second)
	defer cancel()
	at, _ := chromedp.Run(ctx, chromedp.Location())
	text, _ := chromedp.Run(ctx,
		chromedp.Evaluate[string](`(document.querySelector('#bar')?.innerText ?? '') + '\n' + ['#answer', '#main', 'body'].map((s) => document.querySelector(s)?.innerText.replace(/\s*\n\s*/g, '\n').trim()).find(Boolean)`))
	p.Fatalf("%s\nat %s, which says:\n%.2500s", fmt.Sprintf(format, args...), at, text)
}

// send runs a DevTools protocol command.
func send[P, R any](p *page, command cdp.Command[P, R], params P) R {
	p.Helper()
	ctx, cancel := p.within()
	defer cancel()
	r, err := chromedp.Run(ctx, func(ctx context.Context, t *chromedp.Target) (R, error) {
		return cdp.Call(ctx, t, command, params)
	})
	if err != nil {
		p.fatal("%s: %v", command.Method, err)
	}
	return r
}

// eval returns the awaited value of a JavaScript expression.
func eval[T any](p *page, expression string) T {
	p.Helper()
	ctx, cancel := p.within()
	defer cancel()
	v, err := chromedp.Run(ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
	if err != nil {
		p.fatal("%s: %v", expression, err)
	}
	return v
}

// visit opens a URL and waits for the page to load.
func (p *page) visit(address string) {
	p.Helper()
	p.do(chromedp.Navigate(address))
}

// until waits for an expression to be true. An error during navigation counts as false. Each try costs CPU time in
// three processes, so the pauses grow with the wait.
func (p *page) until(what, expression string) {
	p.Helper()
	begin := time.Now()
	ctx, cancel := p.within()
	defer cancel()
	for {
		ok, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`(async () => Boolean(await (`+expression+`)))()`,
			chromedp.EvalAwaitPromise))
		if ok {
			return
		}
		if ctx.Err() != nil {
			p.fatal("%s: not within %s (%v): %s", what, timeout, err, expression)
		}
		<-time.After(min(20*time.Millisecond+time.Since(begin)/8, 200*time.Millisecond))
	}
}

// poll waits until seen returns true. It calls seen with p.mu held.
func (p *page) poll(what string, seen func() bool) {
	p.Helper()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(timeout); ; <-tick.C {
		p.mu.Lock()
		ok := seen()
		p.mu.Unlock()
		if ok {
			return
		}
		if time.Now().After(end) {
			p.fatal("%s: not within %s", what, timeout)
		}
	}
}

// text returns an element's visible text.
func (p *page) text(selector string) string {
	p.Helper()
	return eval[string](p, fmt.Sprintf(`document.querySelector(%s)?.innerText ?? ''`, quote(selector)))
}

// shows waits until an element contains words, ignoring case.
func (p *page) shows(selector, words string) {
	p.Helper()
	p.until(fmt.Sprintf("%s says %q", selector, words),
		fmt.Sprintf(`(document.querySelector(%s)?.innerText ?? '').replace(/\s+/g, ' ').toLowerCase().includes(%s.toLowerCase())`, quote(selector), quote(words)))
}

// waitForURL waits until the page at address has loaded.
func (p *page) waitForURL(address string) {
	p.Helper()
	p.until("the page is "+address, `document.readyState === 'complete' && location.href === `+quote(address))
}

func quote(s string) string {
	b, err := json.Marshal(s)
	if err != nil {
		panic(err)
	}
	return string(b)
}

// url returns a URL on a regional name.
func (c *chromium) url(port int, target string) string {
	return fmt.Sprintf("http://%s.localhost:%d%s", regionAt(port), c.n.Port(port), target)
}

// inCode returns a region's URL as code examples write it.
func (c *chromium) inCode(port int, target string) string {
	return fmt.Sprintf("http://127.0.0.1:%d%s", c.n.Port(port), target)
}

// canonical returns a URL on the canonical name that reaches the edge at port.
func (c *chromium) canonical(port int, target string) string {
	return fmt.Sprintf("http://rest.localhost:%d%s", c.n.Port(port), target)
}

// admin returns a URL on a region's admin listener.
func (c *chromium) admin(port int, target string) string {
	return fmt.Sprintf("http://127.0.0.1:%d%s", c.n.Port(port+1000), target)
}

const (
	origin = 8000
	europe = 8081
	asia   = 8082
	useast = 8083
)

func regionAt(port int) string {
	return map[int]string{europe: "europe", asia: "asia", useast: "useast"}[port]
}

// Simulated client addresses.
const (
	tokyo    = "133.39.1.1"
	hinxton  = "193.62.192.10"
	bethesda = "130.14.29.110"
)
