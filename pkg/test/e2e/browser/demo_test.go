package browser

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"unicode/utf8"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/testproc"
	"mirrornet/pkg/util/shellquote"
)

// TestDemo follows each line that make run prints, as it is printed. The browser sends no special header. The demo's
// folder needs quotes, and holds a region from an earlier run.
func TestDemo(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "Ann's demo")
	earlier := filepath.Join(dir, "regions", "africa.yaml")
	if err := os.MkdirAll(filepath.Dir(earlier), 0o755); err != nil {
		t.Fatal(err)
	}
	const africa = "title: Africa\nurl: http://africa.localhost:8084\nlocation: {lat: -33.92, lon: 18.42, country: ZA}\n"
	if err := os.WriteFile(earlier, []byte(africa), 0o644); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { awaitEnd(t, dir) })
	n := e2e.Start(t, "-dir", dir, "-no-traffic=false")
	c := launch(t, n)
	for _, city := range []string{"tokyo", "saopaulo", "berlin"} {
		for _, region := range []string{"", "europe.", "asia.", "useast.", "brazil."} {
			c.hosts[fmt.Sprintf("%s%s.localhost:%d", region, city, n.Port(8079))] = true
		}
	}
	c.hosts[fmt.Sprintf("127.0.0.1:%d", n.Port(8079))] = true

	tour := tour{page: c.open(t, desk, ""), screen: n.Output()}
	tour.checkSize()
	tour.visitFromCities()
	tour.seeTiers()
	tour.seeTheRest()
	tour.stopAndStart()
	tour.addRegion()

	tour.printed(`(mv .*earlier-regions/africa.yaml' .*) &&`)
	if r := n.Get(europe, "/.well-known/mirrors.json"); strings.Contains(r.Text, "africa") {
		t.Errorf("africa has no node, but is listed as a region: %s", r.Text)
	}

	second := testproc.Command{Args: []string{filepath.Join(n.Bin, "demo"), "-offset", fmt.Sprint(n.Port(0))}}
	if _, out, err := testproc.Run(t.Context(), second); err == nil || !strings.Contains(out, "make run OFFSET=") {
		t.Errorf("a second network on the same ports: %v\n%s\nwant advice on OFFSET", err, out)
	}
}

// A tour is a user with a browser, a terminal and the demo's output.
type tour struct {
	*page
	screen string
}

// printed returns the part of the screen that the pattern's group matches.
func (u tour) printed(pattern string) string {
	u.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(u.screen)
	if match == nil {
		u.Fatalf("the screen lacks %s:\n%s", pattern, u.screen)
	}
	return match[1]
}

// run gives commands to a shell, and returns their output so far. One that ends in & runs until the demo ends.
func (u tour) run(commands string) string {
	u.Helper()
	output, err := os.CreateTemp(u.c.n.Bin, "output")
	if err != nil {
		u.Fatal(err)
	}
	defer output.Close()

	shell := exec.Command("sh", "-ec", commands)
	shell.Stdout, shell.Stderr = output, output
	err = shell.Run()

	text, _ := os.ReadFile(output.Name())
	if err != nil {
		u.Fatalf("%s: %v\n%s", commands, err, text)
	}
	return string(text)
}

// arrive opens a city's link until the browser is redirected to a region that knows the city.
func (u tour) arrive(city, region string) {
	u.Helper()
	link := u.printed(`(http://\S+) +` + city + ` goes to`)
	want := strings.Replace(link, "//", "//"+region+".", 1)

	e2e.Within(u.T, timeout, city+" goes to "+region, func() error {
		ctx, cancel := u.within()
		defer cancel()

		if err := chromedp.Do(ctx, chromedp.Navigate(link)); err != nil {
			return err
		}
		if at := eval[string](u.page, "location.href"); at != want {
			return fmt.Errorf("%s leads to %s, want %s", link, at, want)
		}
		return nil
	})
	u.servedBy(region, "region from "+city)
}

func (u tour) checkSize() {
	screen := strings.NewReplacer(
		strings.Trim(shellquote.Word(u.c.n.Dir), "'"), "run", " -bin "+u.c.n.Bin, "", u.c.n.Bin, "bin",
	).Replace(u.printed(`(?s)(An origin and .*\nready)\n`))

	lines := strings.Split(screen, "\n")
	isWide := func(line string) bool { return utf8.RuneCountInString(line) > 100 }
	if len(lines) > 30 || slices.ContainsFunc(lines, isWide) {
		u.Errorf("the screen has %d lines, want at most 30 of 100 columns:\n%s", len(lines), screen)
	}
}

func (u tour) visitFromCities() {
	for _, city := range []string{"Berlin", "São Paulo", "Tokyo"} {
		u.arrive(city, u.printed(city+` goes to (\w+)`))
	}

	eval[bool](u.page, `document.querySelector('#find').focus() ?? true`)
	u.keys("BRAF" + kb.Enter)
	u.shows("main", "ENSG00000157764")
	u.servedBy("asia", "fastest region from Tokyo")

	u.arrive("Tokyo", "asia")
	u.pick("europe")
	u.servedBy("europe", "You chose this region.")
	u.pick("")
	u.servedBy("asia", "fastest region from Tokyo")
}

func (u tour) seeTiers() {
	if !u.c.n.Has("memcached europe") {
		u.printed(`(Install memcached)`)
		return
	}

	u.expect(`favicon\.ico`)
	tiers := regexp.MustCompile(`(?s)From the origin.*\d ms.*SHA-256 (\w+).*fwd=.*` +
		`SHA-256 (\w+).*; hit.*, memory\n.*SHA-256 (\w+).*; hit.*, memcached\n`)

	for visit := range 3 {
		u.visit(u.printed(`memcached:\s+(http\S+)`))
		for range 3 {
			u.click("details:not([open]) summary")
		}
		text := u.text("body")

		sums := tiers.FindStringSubmatch(text)
		if sums == nil || sums[1] != sums[2] || sums[1] != sums[3] || strings.Contains(text, "failed") {
			u.Fatalf("visit %d shows:\n%s\nwant one body from the origin, memory and memcached", visit+1, text)
		}
	}

	u.review("demo-cache")

	u.expect(`status of 502`)
	u.c.n.Signal("memcached europe", syscall.SIGSTOP)
	u.visit(u.printed(`memcached:\s+(http\S+)`))
	u.c.n.Signal("memcached europe", syscall.SIGCONT)
	u.shows("body", "the memcached of europe is down")
	u.review("demo-cache-frozen")

	u.click("#back")
	u.shows("h1", "Look up genes")
}

// seeTheRest follows the lines that change nothing.
func (u tour) seeTheRest() {
	members := u.run(u.printed(`gossip.*\n(.*)`))
	if strings.Count(members, " alive ") != 3 {
		u.Errorf("the members are:\n%s\nwant three that are alive", members)
	}

	if answer := u.run(u.printed(`\$ (curl .*)`)); !strings.Contains(answer, "BRAF") {
		u.Errorf("the API answers:\n%s\nwant the gene BRAF", answer)
	}
	u.printed(`(The data is a sample)`)

	u.visit(u.printed(`Straight to europe: (http\S+)`))
	u.servedBy("europe", "Your location is unknown")
	u.visit(u.printed(`operators: (http\S+)`))
	u.shows("main", "asia-1")
}

func (u tour) stopAndStart() {
	u.arrive("Tokyo", "asia")
	asiaPage := eval[string](u.page, "location.href")

	u.expect(`asia\.tokyo\.localhost`, `ERR_TOO_MANY_REDIRECTS`)
	u.visit(u.printed(`map at (\S+)`))
	u.servedBy("europe", "fastest region from Berlin")

	u.run(u.printed(`(kill .*)`))
	u.until("the map shows asia as stopped",
		`document.querySelector('#map-marks [data-region=asia]').dataset.state === 'unreachable'`)

	standIn := u.printed(`Tokyo then goes to (\w+)`)
	u.visit(asiaPage) // as a reload does
	u.servedBy(standIn, "fastest working region from Tokyo")
	u.arrive("Tokyo", standIn)

	u.run(u.printed(`Start asia again.*\n(.*)`))
	u.arrive("Tokyo", "asia")
}

func (u tour) addRegion() {
	u.run(u.printed(`(?s)Add a region[^\n]*\n(.*?)\n\n`))
	u.arrive("São Paulo", "brazil")

	u.visit(u.printed(`map at (\S+)`))
	u.until("the map gives brazil ten countries or more",
		`document.querySelector('#cards [data-region=brazil] .figure b')?.textContent >= 10`)
}

// awaitEnd waits until all processes of a stopped demo have ended, including the edges in the background.
func awaitEnd(t *testing.T, dir string) {
	e2e.Within(t, timeout, "all processes end", func() error {
		if left, _ := filepath.Glob(filepath.Join(dir, "*.pid")); len(left) > 0 {
			return fmt.Errorf("%q remain", left)
		}
		return nil
	})
}
