package browser

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"testing"

	devpage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp/kb"
)

// testRequests checks that the page and an HTTP client get the same responses.
func testRequests(t *testing.T, c *chromium, v view) {
	for _, f := range forms {
		t.Run(strings.Trim(f.method+f.target, "/"), func(t *testing.T) {
			p := c.open(t, v, "")
			if f.status >= 400 {
				p.expect(fmt.Sprintf(`status of %d`, f.status))
			}
			p.visit(c.url(europe, "/?endpoint="+f.endpoint))
			f.write(p)
			want := f.client(p, europe)
			if want.StatusCode != f.status || !strings.Contains(want.Text, f.shows) {
				t.Fatalf("an HTTP client gets %d %.300s", want.StatusCode, want.Text)
			}
			body := p.send()
			if body != want.Text {
				t.Errorf("the page %s was sent\n%.300s\nand an HTTP client\n%.300s", p.text("#code"), body, want.Text)
			}
			if got := eval[string](p,
				`document.querySelector('#answer [data-status]').dataset.status`); got != fmt.Sprint(f.status) ||
				!strings.HasPrefix(p.text("#answer [data-status]"), got) {
				t.Errorf("status %q, shown as %q; want %d", got, p.text("#answer [data-status]"), f.status)
			}
			if got := eval[string](p,
				`document.querySelector('#answer [data-size]').dataset.size`); got != fmt.Sprint(len(want.Text)) ||
				p.text("#answer [data-size]") == "" {
				t.Errorf("size %q, shown as %q; want %d", got, p.text("#answer [data-size]"), len(want.Text))
			}
			if p.text("#answer [data-ttfb]") == "" || p.text("#answer [data-sentence]") == "" {
				t.Errorf("time %q, sentence %q", p.text("#answer [data-ttfb]"), p.text("#answer [data-sentence]"))
			}
			if strings.Contains(f.target, "expand=1") {
				p.click(".json details:not([open]) > summary") // the list of transcripts
			}
			p.shows("#answer-body", f.shows)
			if f.status == 200 && f.format == "application/json" {
				for _, leaf := range leaves(t, want.Text) {
					if !eval[bool](p, `document.querySelector('#answer-body').textContent.includes(`+quote(leaf)+`)`) {
						t.Errorf("the tree does not show %s", leaf)
					}
				}
				p.click("#raw")
			}
			if f.status == 200 {
				p.until("it is shown as text", `document.querySelector('#answer-body pre')`)
				if shown := eval[string](p, `document.querySelector('#answer-body pre').textContent`); shown != want.Text {
					t.Errorf("shown as text:\n%.300s\nwant\n%.300s", shown, want.Text)
				}
				p.send() // a cache hit
				p.shows("#answer [data-sentence]", "From europe’s ")
			} else {
				p.shows("#answer-body .failure", "Check id") // the advice names the field
			}
		})
	}
}

// leaves returns the top-level keys and scalars of a JSON object. The page may collapse deeper values.
func leaves(t *testing.T, text string) (list []string) {
	t.Helper()
	var object map[string]json.RawMessage
	if err := json.Unmarshal([]byte(text), &object); err != nil {
		t.Fatal(err)
	}
	for k, v := range object {
		list = append(list, quote(k))
		if v[0] != '[' && v[0] != '{' {
			list = append(list, string(v))
		}
	}
	return list
}

// testExample: the first example runs by itself, and another from the menu.
func testExample(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.url(useast, "/?endpoint=lookup_symbol"))
	p.shows("#answer [data-status]", "200")
	p.click("#examples summary")
	p.click("li:nth-child(2) > [data-example]")
	p.waitForResponse()
	p.shows("#answer-body", "ENSG00000157764")
	p.until("the address is that of the example", `location.search.includes('format=condensed')`)
	p.back()
	p.until("Back leads to the request before",
		`location.search.startsWith('?endpoint=lookup_symbol') && !location.search.includes('condensed') &&
			document.querySelector('#request [name=format]').value !== 'condensed'`)
}

// testStableButtons checks that the response's buttons do not move after they appear.
func testStableButtons(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.url(europe, "/?endpoint=lookup_id_post&body.ids=ENSG00000157764%0AENSG00000000000"))
	eval[bool](p, `(() => {
		const answer = document.querySelector('#answer');
		new MutationObserver(() => requestAnimationFrame(() => {
			if (!answer.hasAttribute('aria-busy')) window.there ??= document.querySelector('#raw').getBoundingClientRect().y;
		})).observe(answer, {attributeFilter: ['aria-busy']});
		return true;
	})()`)
	p.submit()
	p.middle("#raw")
	p.shows("#answer-body", "No results for 1 of 2: ENSG00000000000.")
	if moved := eval[float64](p, `document.querySelector('#raw').getBoundingClientRect().y - there`); moved != 0 {
		t.Errorf("the response's buttons moved by %.0f px after it was there", moved)
	}
}

// testCopied runs the copied curl command and compares its output with the page's response.
func testCopied(t *testing.T, c *chromium, v view) {
	for i, f := range []form{forms[0], forms[1], forms[3]} {
		p := c.open(t, v, "")
		if i == 1 { // plain HTTP has no clipboard API
			send(p, devpage.AddScriptToEvaluateOnNewDocument, devpage.AddScriptToEvaluateOnNewDocumentParams{
				Source: `window.clipboard = navigator.clipboard; Object.defineProperty(navigator, 'clipboard', {value: undefined});`})
		}
		p.visit(c.url(asia, "/?endpoint="+f.endpoint))
		f.write(p)
		want := p.send()
		p.choose("#language", "curl")
		p.click("#copy-code")
		p.shows("#copy-code", "Copied")
		line := eval[string](p, `(window.clipboard ?? navigator.clipboard).readText()`)
		if shown := eval[string](p, `document.querySelector('#code [data-language="curl"] pre').textContent`); line != shown {
			t.Errorf("on the clipboard is %q, the page shows %q", line, shown)
		}
		if !strings.Contains(line, c.inCode(asia, "/")) {
			t.Errorf("not against this region: %s", line)
		}
		cmd := exec.Command("sh", "-c", line)
		cmd.Env = append(cmd.Environ(), "no_proxy=*", "NO_PROXY=*")
		var stderr strings.Builder
		cmd.Stderr = &stderr
		if out, err := cmd.Output(); err != nil || string(out) != want {
			t.Errorf("%s\nprints %.300q (%v, %s), the page got %.300q", line, out, err, stderr.String(), want)
		}
	}
}

// testCompareDrained checks that a region which passes the request on is not taken for the one that has answered.
func testCompareDrained(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.url(europe, "/?endpoint=lookup_id&id=ENSG00000157764"))

	p.operate("useast", "drain", "useast", "--for", "1h")
	defer p.operate("useast", "resume", "useast")

	p.click("#compare")
	p.shows("#compared", "useast passed the request on")
	p.shows("#compare-table tr[data-region=useast]", "answered")
}

// testCompare checks that the comparison contacts every region and finds identical responses.
func testCompare(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.url(europe, "/?endpoint=lookup_id&id=ENSG00000157764"))
	p.click("#compare")
	for region, same := range map[string]string{"europe": "reference", "asia": "same", "useast": "same"} {
		p.until(region+" is compared",
			fmt.Sprintf(`document.querySelector('#compare-table tr[data-region="%s"] td[data-same="%s"]')`, region, same))
	}
	p.shows("#compared", "are identical")
	if rows := eval[int](p, `document.querySelectorAll('#compare-table tr[data-region]').length`); rows != 3 {
		t.Errorf("%d regions", rows)
	}
	for _, port := range []int{asia, useast} {
		if !p.requested(port) {
			t.Errorf("%s was not asked", regionAt(port))
		}
	}
}

// requested reports whether the page sent a request to a region.
func (p *page) requested(port int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.hosts[hostOf(p.c.url(port, "/"))]
}

// testSearch: endpoints are found by name, parameter and description.
func testSearch(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.url(europe, "/?page=api"))
	all := eval[int](p, `document.querySelectorAll('a[data-endpoint]').length`)
	if all < 45 {
		t.Fatalf("%d endpoints", all)
	}
	visible := func() []string {
		return eval[[]string](p,
			`[...document.querySelectorAll('a[data-endpoint]')].filter((a) => a.checkVisibility())
				.map((a) => a.dataset.endpoint)`)
	}
	for words, want := range map[string]string{"lookup symbol": "lookup_symbol", "expand_5prime": "sequence_id",
		"karyotype": "info_assembly", "XREFS": "xref_id"} {
		p.fill("#search", words)
		p.until("fewer are shown for "+words,
			fmt.Sprintf(`[...document.querySelectorAll('a[data-endpoint]')]
				.filter((a) => a.checkVisibility()).length < %d`, all/2))
		if got := visible(); !slices.Contains(got, want) {
			t.Errorf("%q finds %q, not %s", words, got, want)
		}
	}
	p.fill("#search", "no such thing")
	p.until("nothing is shown", `[...document.querySelectorAll('a[data-endpoint]')].every((a) => !a.checkVisibility())`)
	p.shows("main", "no such thing")
	p.fill("#search", "lookup symbol homo")
	p.fill("#search", "taxonomy classification")
	p.keys(kb.Enter)
	p.until("Enter opens the first", `location.search.includes('endpoint=taxonomy_classification')`)
	p.shows(".path", "taxonomy/classification")
	if v == desk {
		p.settle()
		p.fill("#search", "expand_5prime"+kb.Enter)
		p.until("the sidebar finds a parameter", `location.search.includes('endpoint=sequence_')`)
	}
}

// testPermalink checks that a permalink restores the form in another region.
func testPermalink(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	f := forms[2]
	p.visit(c.url(europe, "/?endpoint="+f.endpoint))
	f.write(p)
	p.until("the link follows", `document.querySelector('#permalink').href.includes('feature=exon&feature=transcript')`)
	link, err := url.Parse(eval[string](p, `document.querySelector('#permalink').href`))
	if err != nil {
		t.Fatal(err)
	}
	want := p.send()
	p.until("the address is the same request", `location.pathname + location.search === `+quote(link.RequestURI()))
	if host := link.Scheme + "://" + link.Host; host != strings.TrimSuffix(c.canonical(europe, ""), "/") {
		t.Errorf("the link leads to %s, want the canonical name", host)
	}
	other := c.open(t, v, bethesda)
	other.visit(c.canonical(asia, link.RequestURI()))
	other.waitForURL(c.url(useast, link.RequestURI()))
	for _, field := range f.fields {
		if got := eval[string](other, fmt.Sprintf(`document.querySelector('#request [name="%s"]').value`,
			field[0])); got != field[1] {
			t.Errorf("%s is %q, want %q", field[0], got, field[1])
		}
	}
	if got := eval[string](other, `document.querySelector('#f-content-type').value`); got != f.format {
		t.Errorf("the format is %s", got)
	}
	if got := other.send(); got != want {
		t.Errorf("the other region returned %.300s", got)
	}
}

// testVariantInPath checks that a variant reaches no server before Send, and that old and new links restore it.
func testVariantInPath(t *testing.T, c *chromium, v view) {
	const variant = "rs424242"
	p := c.open(t, v, "")
	p.visit(c.url(europe, "/?endpoint=vep_id_get"))
	p.waitForResponse()
	p.fill("#f-id", variant)
	p.shows(`#logged a[href$="vep_id_post"]`, "POST")

	link := eval[string](p, `document.querySelector('#permalink').href`)
	for _, address := range []string{link, strings.Replace(link, "#", "&", 1)} {
		p.checkNoURLHas(variant)
		p.visit("about:blank")
		p.visit(address)
		p.shows("#code", variant)
		p.until("the variant has left the address", `!location.href.includes(`+quote(variant)+`)`)
	}
}

// testKeyboard sends a request using only the keyboard.
func testKeyboard(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.url(europe, "/?page=api"))
	// tab presses Tab until selector has the focus. Each element on the way must show a focus ring.
	tab := func(what, selector string) {
		t.Helper()
		for range 150 {
			p.keys(kb.Tab)
			at := eval[struct {
				There, Shown bool
				What         string
			}](p, fmt.Sprintf(`(() => {
				const e = document.activeElement, s = getComputedStyle(e), r = e.getBoundingClientRect();
				return {There: e.matches(%s), What: e.outerHTML.slice(0, 200),
					Shown: e === document.body || e.matches(':focus-visible') && (parseFloat(s.outlineWidth) > 0 &&
						s.outlineStyle !== 'none') && r.width > 0 && r.height > 0};
			})()`, quote(selector)))
			if !at.Shown {
				t.Errorf("the focus cannot be seen on %s", at.What)
			}
			if at.There {
				return
			}
		}
		p.fatal("Tab does not lead to %s (%s)", what, selector)
	}
	p.keys("/")
	p.until("the site's search has the focus", `document.activeElement.id === 'find'`)
	tab("the filter", "#search")
	p.keys("look up a gene, transcript or protein by stable id")
	p.until("fewer are shown",
		`[...document.querySelectorAll('a[data-endpoint]')].filter((a) => a.checkVisibility()).length < 5`)
	p.keys(kb.ArrowDown)
	p.until("an endpoint has the focus", `document.activeElement.dataset.endpoint === 'lookup_id'`)
	p.keys(kb.Enter)
	p.until("it is open", `location.search.includes('endpoint=lookup_id') && document.readyState === 'complete'`)
	tab("the id", `#request [name="id"]`)
	p.keys("ENSG00000157764")
	before := p.count()
	p.keys(kb.Enter)
	want := p.responseBody(before)
	p.until("the focus stays", `document.activeElement.name === 'id'`)
	tab("the languages", "#language")
	p.keys(kb.ArrowDown)
	p.until("another language is shown", `document.querySelector('.program.shown:not(#code-curl)')`)
	p.keys(kb.Home)
	p.shows("#code-curl.shown", "curl")
	tab("its copy button", "#copy-code")
	p.keys(kb.Enter)
	p.shows("#copy-code", "Copied")
	if line := eval[string](p, `navigator.clipboard.readText()`); !strings.Contains(line, "/lookup/id/ENSG00000157764") {
		t.Errorf("copied: %s", line)
	}
	if !strings.Contains(want, `"ENSG00000157764"`) {
		t.Errorf("the response was %.300s", want)
	}
	tab("Send", "#send")
	before = p.count()
	p.keys(kb.Enter)
	p.sent(before)
	p.until("Send has the focus again", `document.activeElement.id === 'send'`)
	tab("the response's tree", "#answer-body summary")
	p.until("it is unfolded", `document.activeElement.parentElement.open`)
	p.keys(kb.Enter)
	p.until("it is folded", `!document.activeElement.parentElement.open`)
	// Tab can leave the page. The first tab stop is the skip link.
	tab("the end of the page", "body")
	p.visit(c.url(europe, "/network"))
	p.keys(kb.Tab)
	p.until("the skip link has the focus", `document.activeElement.matches('a.skip')`)
	p.keys(kb.Enter)
	p.until("it leads to the content", `document.activeElement.id === 'main'`)
}
