package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
)

// paste replaces the text of a field as a paste does. It leaves the clipboard alone, which all tabs share.
func (p *page) paste(selector, text string) {
	p.Helper()
	p.click(selector)
	p.edit('a', "selectAll")

	isLeftToBrowser := eval[bool](p, fmt.Sprintf(`(() => {
		const clipboardData = new DataTransfer();
		clipboardData.setData('text', %s);
		const event = new ClipboardEvent('paste', {clipboardData, bubbles: true, cancelable: true});
		return document.activeElement.dispatchEvent(event);
	})()`, quote(text)))
	if isLeftToBrowser {
		send(p, input.InsertText, input.InsertTextParams{Text: text})
	}
}

// checkNoURLHas fails the test if text is in the page's address or in a URL that the page has requested.
func (p *page) checkNoURLHas(text string) {
	p.Helper()
	urls := []string{eval[string](p, `location.href`)}

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.requests {
		urls = append(urls, r.url)
	}

	for _, u := range urls {
		if strings.Contains(u, text) {
			p.Errorf("%q is in the URL %.200s", text, u)
		}
	}
}

// testExplorerBatch pastes a VCF into the explorer. Its genotypes stay out of URLs, yet a reload and a link keep them.
func testExplorerBatch(t *testing.T, c *chromium) {
	const (
		list     = "#request textarea"
		header   = "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\tFORMAT\tS1\n"
		genotype = "private"
		vcf      = header + "7\t43810\t.\tC\tA\t50\tPASS\t.\tGT:XX\t0/1:" + genotype
	)
	p := c.open(t, desk, "")
	holds := func(text string) {
		t.Helper()
		p.until("the form holds the list", `document.querySelector(`+quote(list)+`)?.value === `+quote(text))
	}

	p.visit(c.url(europe, sampleData+"/?endpoint=vep_region_post&species=human"))
	p.paste(list, vcf)
	holds(vcf)
	p.shows("[data-count]", "1 of at most 200")
	p.submit()
	p.shows("#answer-body caption", "of 1 variant")
	if note := p.text("[data-missing]"); note != "" {
		t.Errorf("the page says %q", note)
	}

	p.do(chromedp.Reload())
	holds(vcf)
	p.checkNoURLHas(genotype)

	// The link has the body in its fragment, and an older link has it in its query.
	link := eval[string](p, `document.querySelector('#permalink').href`)
	for _, address := range []string{link, strings.Replace(link, "#", "&", 1)} {
		p.visit("about:blank")
		p.visit(address)
		holds(vcf)
		p.until("the body has left the address", `!location.href.includes('body.')`)
	}

	long := header
	for i := range 201 {
		long += fmt.Sprintf("7\t%d\t.\tC\tA\n", 1000+i)
	}
	eval[string](p, `document.querySelector(`+quote(list)+`).value = `+quote(long))
	p.choose("#f-content-type", "application/json")
	p.shows(`[data-field="body.variants"] .fault`, "choose the format JSON lines")
	p.choose("#f-content-type", "application/x-ndjson")
	p.until("the list is accepted", `!document.querySelector('#request [aria-invalid]')`)
	p.submit()
	p.shows("#answer-body caption", "of 201 variants")
}
