package browser

import (
	"encoding/json"
	"flag"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/cdproto/network"
)

// state is a page state and the steps that reach it.
type state struct {
	name   string
	reach  func(*page)
	faults []string // expected browser errors
}

func at(address func(*chromium) string, steps ...func(*page)) func(*page) {
	return func(p *page) {
		p.Helper()
		p.visit(address(p.c))
		for _, step := range steps {
			step(p)
		}
	}
}

func on(port int, target string) func(*chromium) string {
	return func(c *chromium) string { return c.url(port, target) }
}

func press(selector string) func(*page) { return func(p *page) { p.Helper(); p.click(selector) } }

func live(p *page) {
	p.Helper()
	p.until("the page is live", `document.querySelector('#connection')?.dataset.connection === 'live'`)
}

func sent(p *page) { p.Helper(); p.submit() }

// states lists the page states of a healthy network.
var states = []state{
	{name: "explorer", reach: at(on(europe, "/"))},
	{name: "explorer-regions", reach: at(on(europe, "/"), press(".picker summary"))},
	{name: "explorer-search", reach: at(on(europe, "/?page=api"), func(p *page) { p.fill("#search", "exon") })},
	{name: "explorer-search-nothing", reach: at(on(europe, "/?page=api"),
		func(p *page) { p.fill("#search", "no such thing") })},
	{name: "explorer-endpoint", reach: at(on(europe, "/?endpoint=lookup_id"), (*page).waitForResponse)},
	{name: "explorer-endpoint-all-parameters", reach: at(on(europe, "/?endpoint=sequence_id"), (*page).waitForResponse,
		press("#request details > summary"))},
	{name: "explorer-endpoint-unknown", reach: at(on(europe, "/?endpoint=no_such")), faults: []string{"status of 404"}},
	{name: "explorer-json", reach: at(on(europe, "/?endpoint=lookup_id&id=ENSG00000157764&expand=1"), sent)},
	{name: "explorer-fasta", reach: at(on(europe,
		"/?endpoint=sequence_id&id=ENST00000288602&type=cdna&content-type=text/x-fasta"), sent)},
	{name: "explorer-gff3", reach: at(on(europe,
		"/?endpoint=overlap_region&species=human&region=7:100000-130000&feature=gene&feature=transcript&content-type=text/x-gff3"), sent)},
	{name: "explorer-post", reach: at(on(europe, "/?endpoint=lookup_id_post&body.ids=ENSG00000157764%0AENST00000288602"),
		sent)},
	{name: "explorer-consequences",
		reach: at(on(europe, "/?endpoint=vep_id_post&species=human&body.ids=rs699%0Asample_stop_gained&hgvs=1"), sent)},
	{name: "explorer-error", reach: at(on(europe, "/?endpoint=lookup_id&id=ENSG00000000000"), sent),
		faults: []string{"status of 400"}},
	{name: "explorer-missing", reach: at(on(europe, "/?endpoint=lookup_id&id="),
		func(p *page) { p.fill(`#request [name="id"]`, "") }, press("#send"))},
	{name: "explorer-compare", reach: at(on(europe, "/?endpoint=lookup_id&id=ENSG00000157764"), press("#compare"),
		func(p *page) {
			p.until("all are compared", `document.querySelectorAll('#compare-table td[data-same="same"]').length === 2`)
		})},
	{name: "explorer-code", reach: at(on(europe, "/?endpoint=lookup_id_post&body.ids=ENSG00000157764%0AENST00000288602"),
		func(p *page) { p.choose("#language", "python") })},
	{name: "explorer-canonical", reach: at(func(c *chromium) string { return c.canonical(europe, "/?redirect=no") })},
	{name: "network", reach: at(on(europe, "/network"), live)},
	{name: "network-region", reach: at(on(europe, "/network?region=asia"), live, press(".graph .reader"))},
	{name: "network-question", reach: at(on(europe, "/network?addr="+tokyo), live)},
	{name: "network-question-error", reach: at(on(europe, "/network?addr=nonsense"), live)},
	{name: "network-polling", reach: at(on(europe, "/network"), live, func(p *page) {
		p.block("/-/events")
		p.until("the page polls", `document.querySelector('#connection')?.dataset.connection === 'polling'`)
	}), faults: blocked},
	{name: "network-lost", reach: at(on(europe, "/network"), live, func(p *page) {
		p.block("/-/events", "/-/status.json")
		p.until("the connection is reported lost", `document.querySelector('#connection')?.dataset.connection === 'lost'`)
	}), faults: blocked},
	{name: "documentation", reach: at(on(europe, "/documentation"))},
	{name: "documentation-endpoint", reach: at(on(europe, "/documentation/info/sequence_id"))},
	{name: "documentation-unknown", reach: at(on(europe, "/documentation/info/no_such")),
		faults: []string{"status of 404"}},
	{name: "operators", reach: at(func(c *chromium) string { return c.admin(europe, "/network") }, live)},
	{name: "operators-purge", reach: at(func(c *chromium) string { return c.admin(europe, "/network") }, live, purgeTag)},
	{name: "operators-drain", reach: at(func(c *chromium) string { return c.admin(europe, "/network") }, live,
		press(`#regions [data-drain="asia"]`), func(p *page) {
			p.until("the dialog opens", `document.querySelector('dialog#drain').open`)
		})},
	{name: "operators-token", faults: []string{"status of 403"},
		reach: at(func(c *chromium) string { return c.admin(europe, "/network") }, live,
			press(`#regions [data-drain="asia"]`), func(p *page) {
				eval[bool](p, `sessionStorage.clear(), true`)
				p.click("#drain-do")
				p.shows("#drain-token-file", "admin.token")
			})},
}

// broken lists the page states while one region and the API are down.
var broken = []state{
	{name: "network-unreachable", reach: at(on(europe, "/network?region=useast"), live)},
	{name: "operators-unreachable", reach: at(func(c *chromium) string { return c.admin(europe, "/network") }, live)},
	{name: "explorer-api-down", reach: at(on(europe, "/"))},
	{name: "explorer-api-down-failed", reach: at(on(europe, "/?endpoint=lookup_id&id=ENSG00000157764&utr=1&mane=1"),
		sent), faults: []string{"status of 50"}},
	{name: "explorer-compare-unreachable", reach: at(on(europe, "/?endpoint=info_rest"), press("#compare"), func(p *page) {
		p.until("all are compared",
			`document.querySelectorAll('#compare-table td[data-same]:not([data-same=waiting])').length === 3`)
	}), faults: append([]string{"status of 50"}, connectionErrors...)},
}

// stored is a request that europe caches before the outage.
const stored = "/?endpoint=lookup_id&id=ENSG00000157764"

// breakdown kills one region and the API.
func breakdown(t *testing.T, c *chromium) {
	t.Helper()
	p := c.open(t, desk, "")
	p.expect(connectionErrors...)
	p.visit(c.url(europe, stored))
	p.send()
	if !eval[bool](p, `fetch('/-/status.json').then((r) => r.json())
		.then((s) => s.regions.some((r) => r.state === 'unreachable'))`) {
		c.n.Signal("edge useast", syscall.SIGKILL)
	}
	c.n.Signal("origin", syscall.SIGKILL)
	p.visit(c.url(europe, "/network"))
	p.until("the node knows",
		`fetch('/-/status.json').then((r) => r.json()).then((s) => s.origins.every((o) => o.state === 'unreachable') &&
			s.regions.some((r) => r.state === 'unreachable'))`)
}

var everyLook = flag.Bool("looks", false, "check four combinations of theme and width, and each step on a phone too")

// looks lists the widths and themes to check.
var looks = []view{
	{name: "light-1280", width: 1280, height: 900},
	{name: "dark-1280", width: 1280, height: 900, dark: true},
	{name: "light-390", width: 390, height: 844, touch: true},
	{name: "dark-390", width: 390, height: 844, touch: true, dark: true},
}

// testStates checks each state for accessibility violations, horizontal overflow and truncated text.
func testStates(t *testing.T, c *chromium, list []state) {
	axe := axeSource(t)
	for _, s := range list {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			p := c.open(t, looks[0], tokyo)
			p.expect(s.faults...)
			s.reach(p)
			p.checkLooks(axe, s.name)
		})
	}
}

// checkLooks checks the page in the first and the last look, or with -looks in each. axe is the result of axeSource.
// In a short run, axe runs in only one of the two, which the name selects.
func (p *page) checkLooks(axe, name string) {
	p.Helper()

	checked := []view{looks[0], looks[len(looks)-1]}
	if *everyLook {
		checked = looks
	}
	selected := checked[crc32.ChecksumIEEE([]byte(name))%2]

	for _, v := range checked {
		p.emulate(v)
		p.settle()

		if wide := eval[[]string](p, wider); len(wide) > 0 {
			p.Errorf("%s, %s: wider than the page: %s", name, v.name, strings.Join(wide, "\n"))
		}
		if cut := eval[[]string](p, cutOff); len(cut) > 0 {
			p.Errorf("%s, %s: cut off, without a title: %s", name, v.name, strings.Join(cut, "\n"))
		}

		needsAxe := v == selected || !testing.Short()
		if axe == "" || !needsAxe {
			continue
		}
		for _, violation := range p.axe(axe, "html", 10) {
			p.Errorf("%s, %s: %s", name, v.name, violation)
		}
	}
}

// wider finds elements that make the page scroll sideways.
const wider = `(() => {
	const room = document.documentElement.clientWidth;
	if (document.documentElement.scrollWidth <= room) return [];
	return [...document.querySelectorAll('body *')].filter((e) => e.getBoundingClientRect().right > room + 1 &&
		e.checkVisibility()).slice(-5).map((e) => e.outerHTML.slice(0, 200))
		.concat('the page is ' + document.documentElement.scrollWidth + ' wide, the window ' + room);
})()`

// cutOff finds truncated texts that have no title attribute.
const cutOff = `[...document.querySelectorAll('body *')].filter((e) => {
	const s = getComputedStyle(e);
	return s.textOverflow === 'ellipsis' && e.scrollWidth > e.clientWidth + 1 && e.checkVisibility() &&
		!e.closest('[title]');
}).map((e) => e.outerHTML.slice(0, 200))`

// settle waits for fonts and animations to finish.
func (p *page) settle() {
	p.Helper()
	p.until("the page has settled",
		`document.fonts.ready.then(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done(
		document.readyState === 'complete' && document.getAnimations().every((a) => a.playState !== 'running' ||
			a.effect.getComputedTiming().iterations === Infinity)
	)))))`)
}

// axeSource returns the source of axe-core, or "" if npm cannot install it.
func axeSource(t *testing.T) string {
	t.Helper()
	file := filepath.Join("node_modules", "axe-core", "axe.min.js")
	lock, err := os.Stat("package-lock.json")
	if err != nil {
		t.Fatal(err)
	}
	if have, err := os.Stat(filepath.Join("node_modules", ".package-lock.json")); err != nil ||
		have.ModTime().Before(lock.ModTime()) {
		if out, err := exec.Command("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund").CombinedOutput(); err != nil {
			os.RemoveAll("node_modules")
			t.Logf("skipping accessibility checks: npm ci: %v: %s", err, out)
			return ""
		}
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// axe returns the accessibility violations in an element. It fails the test if fewer than minPassed rules pass.
// resultTypes saves axe from describing each element that passes.
func (p *page) axe(source, selector string, minPassed int) []string {
	p.Helper()
	if !eval[bool](p, `'axe' in window`) {
		eval[bool](p, source+"\n;true")
	}
	var found struct {
		Held       int
		Violations []string
	}
	text := eval[string](p, `axe.run(`+quote(selector)+`,
		{preload: false, resultTypes: ['violations'],
		runOnly: {type: 'tag', values: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice']}})
		.then((r) => JSON.stringify({
		held: r.passes.length, violations: r.violations.map((v) => v.id + ': ' + v.help + ': ' + v.nodes.slice(0, 3)
			.map((n) => n.target.join(' ') + ' ' + n.html.slice(0, 160) + ' ' + (n.any[0] ?? n.all[0] ?? n.none[0])?.message).join(' | '))}))`)
	if err := json.Unmarshal([]byte(text), &found); err != nil || found.Held < minPassed {
		p.Fatalf("%d rules held (%v)", found.Held, err)
	}
	return found.Violations
}

// testLoading checks the transfer size and layout shift of a first load, and the size of a repeated load.
func testLoading(t *testing.T, c *chromium, v view) {
	for _, target := range []string{"/", "/?endpoint=lookup_id&id=ENSG00000157764", "/network"} {
		p := c.open(t, v, tokyo)
		p.visit(c.url(asia, target)) // a new profile has an empty cache
		cold := p.weight()
		p.settle()
		paint := eval[float64](p, firstPaint)
		moved := eval[float64](p, `shifts.reduce((n, s) => n + s.value, 0)`)
		t.Logf("%s: %.1f kB in all; first paint after %.0f ms; moved by %.4f", target, cold/1000, paint, moved)
		if cold == 0 || cold > 150_000 {
			t.Errorf("%s: %.0f bytes, want at most 150,000", target, cold)
		}
		if moved > 0.01 {
			t.Errorf("%s: moved while loading: %s", target, eval[string](p, `JSON.stringify(shifts)`))
		}
		p.mu.Lock()
		p.requests = nil
		p.mu.Unlock()
		p.visit(c.url(asia, target))
		paint = eval[float64](p, firstPaint)
		warm := p.weight()
		t.Logf("%s again: %.1f kB; first paint after %.0f ms", target, warm/1000, paint)
		if warm > cold {
			t.Errorf("%s: %.0f bytes when it was loaded again, %.0f at first", target, warm, cold)
		}
	}
}

// firstPaint evaluates to the time of the first contentful paint, in milliseconds.
const firstPaint = `new Promise((done) => {
	const look = () => {
		const e = performance.getEntriesByName('first-contentful-paint')[0];
		e ? done(e.startTime) : requestAnimationFrame(look);
	};
	look();
})`

// weight returns the transfer size of the page and its assets, in bytes.
func (p *page) weight() (n float64) {
	p.Helper()
	kinds := map[network.ResourceType]bool{network.ResourceTypeDocument: true, network.ResourceTypeStylesheet: true,
		network.ResourceTypeScript: true, network.ResourceTypeImage: true, network.ResourceTypeFont: true}
	p.poll("everything is loaded", func() bool {
		n = 0
		for _, r := range p.requests {
			if kinds[r.kind] {
				if !r.done {
					return false
				}
				n += r.bytes
			}
		}
		return len(p.requests) > 0
	})
	return n
}
