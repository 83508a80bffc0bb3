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
		const vcf = "#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n7\t43810\t.\tC\tA\t.\t.\t.\n"

		p := openPage(t, browser, "http://"+m.edge+"/?page=annotate&species=homo_sapiens")
		p.shows("#destination", "This server")

		p.run(fmt.Sprintf(`const dataTransfer = new DataTransfer();
			dataTransfer.items.add(new File([%q], 'one.vcf'));
			document.body.dispatchEvent(new DragEvent('drop', {dataTransfer, bubbles: true, cancelable: true}))`, vcf))
		p.shows("#table tbody", "BRAF")
		p.shows("#table tbody", "p.Val776Phe")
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
