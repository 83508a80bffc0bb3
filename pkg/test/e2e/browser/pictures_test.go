package browser

import (
	"encoding/xml"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// pictures lists a request for each kind of picture. After the keys, the detail line and the caption must match want.
var pictures = []struct{ name, query, keys, want string }{
	{"tree", "genetree", kb.Home + kb.ArrowRight + kb.ArrowLeft + kb.Enter, `clade of \d+, collapsed.* 1 clade collapsed`},
	{"cafe", "cafe_tree", kb.End, `, \d+ genes?.* \d+ species`},
	{"ld", "ld_region_get", kb.ArrowDown, `: r² [\d.]+, D′ [\d.]+.* \d+ pairs of`},
	{"alignment", "genomic_alignment_region", kb.Home + kb.ArrowRight + kb.ArrowDown, `^Column 2: [ACGT] at \d`},
	{"gene", "lookup_id&id=ENSG00000157764&expand=1", kb.Home + kb.ArrowDown, `transcript, .* strand, \d+ exons`},
	{"region", "overlap_region&species=human&region=7:1-100000&feature=transcript&feature=exon&feature=cds" +
		"&feature=variation", kb.End + kb.Enter, `variation, .* 20 bases`},
	{"sequence", "sequence_id&id=ENST00000288602&type=cds", kb.Home + kb.ArrowRight, `^T at 2 .* bases`},
}

// hostileNames makes the page receive markup, and characters that XML forbids, after each name in a response.
var hostileNames = `(() => {
	const original = fetch, names = /^(scientific_name|display_name|external_name|population_name|species|id)$/;
	const spoil = (key, v) => names.test(key) && typeof v === 'string' ? v + ` + quote("<b>&"+markup) + ` + '\0\ud800' : v;
	window.fetch = async (...request) => {
		const response = await original(...request);
		return new Response(JSON.stringify(await response.json(), spoil), response);
	};
	return true;
})()`

// testPictures checks each picture's keyboard use, accessibility and saved file, with markup in all names.
func testPictures(t *testing.T, c *chromium) {
	axe := axeSource(t)
	p := c.open(t, desk, "")
	for i, picture := range pictures {
		p.emulate(looks[i%len(looks)])
		p.visit(c.url(europe, "/?endpoint="+picture.query))
		if !strings.Contains(picture.query, "&") {
			p.until("the example starts with its picture", `document.querySelector('#answer .picture')`)
		} else if eval[bool](p, `performance.getEntriesByType('resource').some((r) => r.name.includes('/picture'))`) {
			t.Errorf("%s: the drawing code is loaded before a response needs it", picture.name)
		}
		eval[bool](p, hostileNames)
		p.sendForPicture()
		if text := p.saveSVG(); !strings.Contains(text, "<b>&") || !strings.Contains(text, "Sample data") {
			t.Errorf("%s: the saved file lacks the names or the sample warning: %.300s", picture.name, text)
		}
		p.keys(kb.Tab + picture.keys)
		got := p.text(".picture .detail") + " " + p.text(".picture figcaption")
		if !regexp.MustCompile(picture.want).MatchString(got) {
			t.Errorf("%s: got %q, want %s", picture.name, got, picture.want)
		}
		if eval[bool](p, `document.querySelector('.picture :is(b, img, script)') !== null`) {
			t.Errorf("%s: a name became markup", picture.name)
		}
		faults := eval[[]string](p, wider)
		if axe != "" {
			faults = append(faults, p.axe(axe, ".picture", 10)...)
		}
		if len(faults) > 0 {
			t.Errorf("%s, %s: %q", picture.name, p.view.name, faults)
		}
	}
}

func (p *page) sendForPicture() {
	p.Helper()
	p.choose("#f-content-type", "application/json")
	p.submit()
	p.click("#picture")
	p.until("the picture is shown", `document.querySelector('#answer .picture')`)
}

// saveSVG presses Enter on Save as SVG and returns the text in the downloaded file.
func (p *page) saveSVG() string {
	p.Helper()
	dir := p.TempDir()
	if _, err := chromedp.CallBrowser(p.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{
		Behavior: "allow", DownloadPath: dir, BrowserContextID: chromedp.FromContext(p.ctx).BrowserContextID,
	}); err != nil {
		p.Fatal(err)
	}
	eval[bool](p, `document.querySelector('.picture [data-save]').focus() === undefined`)
	p.keys(kb.Enter)
	var data []byte
	p.poll("the file is saved", func() bool {
		if files, _ := filepath.Glob(filepath.Join(dir, "*.svg")); len(files) == 1 {
			data, _ = os.ReadFile(files[0])
		}
		return len(data) > 0
	})
	var file struct {
		XMLName    xml.Name `xml:"http://www.w3.org/2000/svg svg"`
		Background struct {
			Fill string `xml:"fill,attr"`
		} `xml:"rect"`
		Paths []string `xml:"path"`
		Texts []string `xml:"g>text"`
	}
	if err := xml.Unmarshal(data, &file); err != nil || file.Background.Fill != "#ffffff" || len(file.Paths) == 0 {
		p.Errorf("the saved file is not a drawing on white (%v): %.500s", err, data)
	}
	return strings.Join(file.Texts, "\n")
}

// pictureStates returns a state for each picture.
func pictureStates() (list []state) {
	for _, picture := range pictures {
		list = append(list, state{name: "picture-" + picture.name,
			reach: at(on(europe, "/?endpoint="+picture.query), (*page).sendForPicture)})
	}
	return list
}
