package browser

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"mirrornet/pkg/test/e2e"
)

var (
	screenshots  = flag.String("screenshots", "", "output directory of TestScreenshots")
	docsPictures = flag.String("docs-pictures", "", "output directory of TestDocsPictures")
)

// TestScreenshots saves a screenshot of every state for review.
func TestScreenshots(t *testing.T) {
	if *screenshots == "" {
		t.Skip("-screenshots DIR is not given")
	}
	if err := os.MkdirAll(*screenshots, 0o755); err != nil {
		t.Fatal(err)
	}
	c := launch(t, e2e.Start(t))
	take := func(list []state) func(*testing.T) {
		return func(t *testing.T) {
			for _, s := range list {
				t.Run(s.name, func(t *testing.T) {
					t.Parallel()
					for _, v := range looks {
						p := c.open(t, v, tokyo)
						p.expect(s.faults...)
						s.reach(p)
						p.settle()
						p.picture(filepath.Join(*screenshots, s.name+"-"+v.name+".png"))
					}
				})
			}
		}
	}
	t.Run("states", take(states))
	t.Run("pictures", take(pictureStates()))
	breakdown(t, c)
	t.Run("broken states", take(broken))
}

// TestDocsPictures saves the pictures of the manual and the README, as a browser in Tokyo gets them: a real gene, and
// the map of a healthy network with traffic.
func TestDocsPictures(t *testing.T) {
	if *docsPictures == "" {
		t.Skip("-docs-pictures DIR is not given")
	}

	n := e2e.Start(t, "-species", "homo_sapiens", "-assembly", "GRCh38",
		"-annotation", genomeFile(t, "demo/ensembl111.gtf.gz"), "-fasta", genomeFile(t, "demo/genome.fa.gz"),
		"-variants", genomeFile(t, "demo/hg002.vcf.gz"), "-no-traffic=false")
	c := launch(t, n)

	p := c.open(t, view{width: 1280, height: 860}, tokyo)
	p.visit(c.canonical(europe, "/?gene=SHANK3"+ofHuman))
	p.servedBy("asia", "Tokyo")
	p.tiles()
	p.settle()
	p.save(filepath.Join(*docsPictures, "dashboard.png"), chromedp.CaptureScreenshot())

	p = c.open(t, view{width: 1280, height: 830}, tokyo)
	p.visit(c.canonical(europe, "/network"))
	live(p)
	p.shows("main", "All 3 regions are working")
	p.until("each card has its figures", `document.querySelectorAll('#cards .figure').length === 9`)
	p.settle()
	p.save(filepath.Join(*docsPictures, "network.png"), chromedp.CaptureScreenshot())
}

// picture saves a screenshot of the full page, or of the viewport if a dialog is open.
func (p *page) picture(file string) {
	p.Helper()
	take := chromedp.FullScreenshot(100)
	if eval[bool](p, `(() => { scrollTo({top: 0, behavior: 'instant'}); return document.querySelector('dialog[open]') !== null; })()`) {
		take = chromedp.CaptureScreenshot()
	}
	p.save(file, take)
}

func (p *page) save(file string, take chromedp.Action[[]byte]) {
	p.Helper()
	ctx, cancel := p.within()
	defer cancel()
	picture, err := chromedp.Run(ctx, take)
	if err == nil {
		err = os.WriteFile(file, picture, 0o644)
	}
	if err != nil {
		p.Fatal(err)
	}
}
