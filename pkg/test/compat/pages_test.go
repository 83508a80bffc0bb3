package compat_test

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"mirrornet/pkg/test/e2e"
)

// TestReleasedPages uses the pages of the latest release's edge before an origin of this version.
func TestReleasedPages(t *testing.T) { withLatest(t, usePages) }

func usePages(t *testing.T, before, now version) {
	browser := startChromium(t)

	m := newNode(t)
	m.startOrigin(now, "--db", exportSample(t, before).loadGenome(t, now, plainGTF))
	m.startEdge(before)
	m.wantHits(m.bodies(geneLookup)) // the edge has found its origin

	t.Run("gene", func(t *testing.T) {
		p := openPage(t, browser, "http://"+m.edge+"/?gene=BRAF&species=homo_sapiens")
		p.shows("#overview .picture[aria-busy=false]:has(svg)", "")

		p.run(`document.querySelector('#tab-transcripts').click()`)
		p.shows("#transcripts", "ENST00000288602")
	})

	t.Run("Annotate", func(t *testing.T) {
		p := openPage(t, browser, "http://"+m.edge+"/?page=annotate&species=homo_sapiens")
		p.shows("#destination", "This server")

		p.choose("one.vcf", oneRecord)
		p.shows("#table tbody", "BRAF")
		p.shows("#table tbody", "p.Val776Phe")

		// The page judges a long list by a sample, and sends it in several requests.
		p.choose("long.txt", strings.Repeat(fittingLine, 2001))
		p.shows("h1", "of 2,001 variants have")

		p.choose("other.txt", fittingLine+strings.Repeat(foreignLine, 2001))
		p.shows("#job", "another assembly")
	})
}

// The sample genome has C at this position.
const (
	oneRecord   = "#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n7\t43810\t.\tC\tA\t.\t.\t.\n"
	fittingLine = "7-43810-C-A\n"
	foreignLine = "7-43810-T-A\n"
)

// TestPagesBeforeReleasedOrigin uses this version's pages before an origin of the latest release.
func TestPagesBeforeReleasedOrigin(t *testing.T) { withLatest(t, usePagesBeforeOrigin) }

func usePagesBeforeOrigin(t *testing.T, before, now version) {
	browser := startChromium(t)

	m := newNode(t)
	m.startSample(before)
	m.startEdge(now)
	m.wantHits(m.bodies(geneLookup)) // the edge has found its origin

	for name, c := range map[string]struct{ list, selector, words string }{
		"a right list":        {oneRecord, "#table tbody", "p.Val776Phe"},
		"colons":              {"7:43810:C:A\n", "#table tbody", "p.Val776Phe"},
		"a short other list":  {fittingLine + strings.Repeat(foreignLine, 3), "#job", "another assembly"},
		"a longer other list": {fittingLine + strings.Repeat(foreignLine, 2001), "#job", "another assembly"},
	} {
		t.Run("Annotate with "+name, func(t *testing.T) {
			p := openPage(t, browser, "http://"+m.edge+"/?page=annotate&species=homo_sapiens")
			p.shows("#destination", "This server")
			p.choose("list.txt", c.list)
			p.shows(c.selector, c.words)
		})
	}

	t.Run("Tables", func(t *testing.T) {
		p := openPage(t, browser, "http://"+m.edge+"/?page=tables&species=homo_sapiens")
		p.shows("main tbody", "ENSG")

		p.choose("genes.tsv", "Gene\tn\nBRAF\t1\nNOSUCH\t2\n")
		p.shows("#own-rows", "NOSUCH")
		p.run(`document.querySelector('#convert').click()`)
		p.shows("#answer", "Found 1 of 2")
		p.shows("#download-list", "my table")
	})
}

// startChromium starts a Chromium that reaches only this machine.
func startChromium(t *testing.T) context.Context {
	program, err := exec.LookPath("chromium")
	if err != nil {
		t.Skipf("%v; on Debian: sudo apt-get install chromium", err)
	}

	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(program), chromedp.NoSandbox,
		chromedp.WSURLReadTimeout(time.Minute), chromedp.WindowSize(1280, 900), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("disable-component-update", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"))

	allocator, end := chromedp.NewExecAllocator(context.Background(), options...)
	t.Cleanup(end)
	browser, cancel := chromedp.NewContext(allocator)
	t.Cleanup(cancel)

	must(t, chromedp.Do(browser))
	return browser
}

// A page is open in the browser's only tab.
type page struct {
	t   *testing.T
	ctx context.Context
}

func openPage(t *testing.T, browser context.Context, url string) page {
	ctx, cancel := context.WithTimeout(browser, 5*time.Minute)
	t.Cleanup(cancel)

	must(t, chromedp.Do(ctx, chromedp.Navigate(url)))
	return page{t, ctx}
}

func (p page) run(statements string) {
	p.t.Helper()

	_, err := chromedp.Run(p.ctx, chromedp.Evaluate[bool]("{"+statements+"}; true"))
	must(p.t, err)
}

// choose gives the page a file.
func (p page) choose(name, content string) {
	p.t.Helper()

	p.run(fmt.Sprintf(`const chosen = new DataTransfer(), field = document.querySelector('#file');
		chosen.items.add(new File([%q], %q));
		field.files = chosen.files;
		field.dispatchEvent(new Event('change', {bubbles: true}))`, content, name))
}

// shows waits until an element exists and has the words.
func (p page) shows(selector, words string) {
	p.t.Helper()
	hasWords := fmt.Sprintf(`document.querySelector(%q)?.innerText.includes(%q) ?? false`, selector, words)

	e2e.Within(p.t, time.Minute, fmt.Sprintf("%s shows %q", selector, words), func() error {
		isShown, err := chromedp.Run(p.ctx, chromedp.Evaluate[bool](hasWords))
		if isShown || err != nil {
			return err
		}

		text, _ := chromedp.Run(p.ctx, chromedp.Evaluate[string](`document.body.innerText`))
		return fmt.Errorf("the page says: %.1500s", strings.Join(strings.Fields(text), " "))
	})
}
