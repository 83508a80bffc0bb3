package browser

import (
	"fmt"
	"slices"

	"github.com/chromedp/cdproto/network"

	"mirrornet/pkg/test/e2e"
)

// form is the input for the request form and the expected result.
type form struct {
	endpoint, format string
	fields           [][2]string // names and values
	method, target   string      // the equivalent HTTP request
	body             string
	status           int
	shows            string // text in the response
}

var forms = []form{
	{endpoint: "lookup_id", format: "application/json", fields: [][2]string{{"id", "ENSG00000157764"}, {"expand", "1"}},
		method: "GET", target: "/lookup/id/ENSG00000157764?expand=1", status: 200, shows: "ENST00000288602"},
	{endpoint: "sequence_id", format: "text/x-fasta", fields: [][2]string{{"id", "ENST00000288602"}, {"type", "cds"}},
		method: "GET", target: "/sequence/id/ENST00000288602?type=cds", status: 200, shows: ">ENST00000288602"},
	{endpoint: "overlap_region", format: "text/x-gff3",
		fields: [][2]string{{"species", "human"}, {"region", "7:100000-131000"}, {"feature", "exon"}},
		method: "GET", target: "/overlap/region/human/7:100000-131000?feature=exon&feature=transcript&feature=cds&feature=exon", status: 200, shows: "##gff-version 3"},
	{endpoint: "lookup_id_post", format: "application/json",
		fields: [][2]string{{"body.ids", "ENSG00000157764\rENST00000288602"}},
		method: "POST", target: "/lookup/id", body: `{"ids": ["ENSG00000157764", "ENST00000288602"]}`, status: 200,
		shows: "ENST00000288602"},
	{endpoint: "xref_external", format: "text/xml", fields: [][2]string{{"species", "homo_sapiens"}, {"symbol", "BRCA2"}},
		method: "GET", target: "/xrefs/symbol/homo_sapiens/BRCA2", status: 200, shows: "<opt>"},
	{endpoint: "lookup_id", format: "application/json", fields: [][2]string{{"id", "ENSG00000000000"}},
		method: "GET", target: "/lookup/id/ENSG00000000000", status: 400, shows: "ID 'ENSG00000000000' not found"},
}

// write fills in the form.
func (f form) write(p *page) {
	p.Helper()
	for _, field := range f.fields {
		at := fmt.Sprintf(`#request [name="%s"]`, field[0])
		p.until("there is "+at, fmt.Sprintf(`document.readyState === 'complete' &&
			document.querySelector(%s)`, quote(at)))
		if !eval[bool](p, fmt.Sprintf(`document.querySelector(%s).checkVisibility()`, quote(at))) {
			p.click("#request details > summary")
		}
		if eval[bool](p, fmt.Sprintf(`document.querySelector(%s).matches('select')`, quote(at))) {
			p.choose(at, field[1])
		} else {
			p.fill(at, field[1])
		}
	}
	p.choose("#f-content-type", f.format)
}

// client sends the same request without a browser.
func (f form) client(p *page, port int) *e2e.Reply {
	p.Helper()
	fields := []string{"Accept", f.format}
	if f.method == "POST" {
		fields = append(fields, "Content-Type", "application/json")
	}
	r, err := p.c.n.Ask(f.method, port, f.target, f.body, fields...)
	if err != nil {
		p.Fatal(err)
	}
	return r
}

// send presses Send and returns the response body.
func (p *page) send() string {
	p.Helper()
	return p.responseBody(p.pressSend())
}

// submit presses Send and waits for the result.
func (p *page) submit() {
	p.Helper()
	p.sent(p.pressSend())
}

// pressSend returns the number of earlier requests. Send is hidden while the page sends its first example.
func (p *page) pressSend() int {
	p.Helper()
	at := p.middle("#send")
	before := p.count()
	p.press(at[0], at[1])
	return before
}

func (p *page) count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.requests)
}

// responseBody returns the response body of the first fetch after the first n requests.
func (p *page) responseBody(n int) string {
	p.Helper()
	return string(send(p, network.GetResponseBody, network.GetResponseBodyParams{RequestID: p.sent(n)}).Body)
}

// sent waits until the page shows the result of the first fetch after the first n requests.
func (p *page) sent(n int) (id network.RequestID) {
	p.Helper()
	p.poll("a request is sent", func() bool {
		at := slices.IndexFunc(p.requests[n:], func(r *request) bool {
			return r.kind == network.ResourceTypeFetch && r.method != "OPTIONS"
		})
		if at >= 0 {
			id = p.requests[n+at].id
		}
		return at >= 0
	})
	p.waitForResponse()
	return id
}

func (p *page) waitForResponse() {
	p.Helper()
	p.until("the response is shown",
		`!document.querySelector('#answer').hasAttribute('aria-busy') &&
			document.querySelector('#answer [data-status]').dataset.status`)
}
