package browser

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/tracing"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

var genePage = flag.String("gene-page", "", "URL of a gene's page on a single edge, for TestGenePageSpeed")

// TestGenePageSpeed prints the longest task of the browser's main thread in each step on a gene's page.
func TestGenePageSpeed(t *testing.T) {
	if *genePage == "" {
		t.Skip("a measurement: make bench-gene-page PAGE=URL")
	}
	address, err := url.Parse(*genePage)
	if err != nil {
		t.Fatal(err)
	}

	for _, times := range []int{1, 10} {
		t.Run(fmt.Sprintf("rows times %d", times), func(t *testing.T) {
			site := httptest.NewServer(repeatVariants(address, times))
			t.Cleanup(site.Close)

			c := startChromium(t)
			c.hosts[hostOf(site.URL)] = true
			measureGenePage(c.open(t, desk, ""), site.URL+address.RequestURI())
		})
	}
}

func measureGenePage(p *page, address string) {
	p.measure("load", func() {
		p.visit(address)
		p.until("the variants are drawn", `document.querySelector('#overview .picture[aria-busy=false]')`)
		p.openVariants()
	})
	p.Log(p.text("#variants .above [role=status]"))

	p.measure("sort by each column", func() {
		columns := eval[[]string](p, `[...document.querySelectorAll('#variants th')].map((h) => h.textContent)`)
		for _, column := range columns {
			p.sortVariants(column)
			p.sortVariants(column)
		}
	})
	p.measure("save", func() { p.savedTable("#variants") })

	p.measure("filter by class", func() {
		p.focusOn("#variants [type=checkbox]")
		for range 2 {
			p.keys(" ")
			p.variantsSettle()
		}
	})
	p.measure("zoom", func() {
		p.click("#tab-overview")
		p.focusOn("#overview .sheet")
		p.keys(kb.ArrowDown + kb.ArrowRight + "++")
	})
	p.measure("filter by text", func() {
		p.openVariants()
		p.focusOn(variantsFilter)
		for _, letter := range "variant mis" {
			p.keys(string(letter))
			p.variantsSettle()
		}
	})
}

// measure traces a step. Unlike the duration of a task, its CPU time hardly depends on other programs.
func (p *page) measure(name string, step func()) {
	type traceEvent struct {
		Name     string
		PID, TID int
		Duration float64 `json:"dur"`  // microseconds
		CPU      float64 `json:"tdur"` // microseconds
		Args     struct{ Name string }
	}
	var events []traceEvent
	isComplete := false

	err := chromedp.Listen(p.ctx, func(event any) {
		p.mu.Lock()
		defer p.mu.Unlock()

		switch e := event.(type) {
		case *tracing.EventTracingComplete:
			isComplete = true
		case *tracing.EventDataCollected:
			for _, value := range e.Value {
				var one traceEvent
				if !isComplete && json.Unmarshal(value, &one) == nil {
					events = append(events, one)
				}
			}
		}
	})
	if err != nil {
		p.Fatal(err)
	}

	config := tracing.TraceConfig{IncludedCategories: []string{"disabled-by-default-devtools.timeline"},
		ExcludedCategories: []string{"*"}}
	send(p, tracing.Start, tracing.StartParams{TraceConfig: &config})
	step()
	p.settle()
	send(p, tracing.End, cdp.Empty{})
	p.poll("the trace is complete", func() bool { return isComplete })

	isMain := map[[2]int]bool{}
	for _, e := range events {
		if e.Name == "thread_name" && e.Args.Name == "CrRendererMain" {
			isMain[[2]int{e.PID, e.TID}] = true
		}
	}

	var cpu, duration float64
	for _, e := range events {
		if isMain[[2]int{e.PID, e.TID}] {
			cpu, duration = max(cpu, e.CPU), max(duration, e.Duration)
		}
	}
	if cpu == 0 {
		p.Fatalf("%s: the trace has no task of the main thread", name)
	}
	p.Logf("%-20s longest task: %3.0f ms of CPU, %4.0f ms by the clock", name, cpu/1000, duration/1000)
}

// repeatVariants returns a proxy of an edge that lists each variant of a gene several times.
func repeatVariants(edge *url.URL, times int) http.Handler {
	rewrite := func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: edge.Scheme, Host: edge.Host})
		r.Out.Header.Del("Accept-Encoding")
	}

	repeat := func(response *http.Response) error {
		path := response.Request.URL.Path
		if times == 1 || !strings.Contains(path, "/variation/") || !strings.Contains(path, "/gene/") {
			return nil
		}
		defer response.Body.Close()

		var listing map[string]any
		if err := json.NewDecoder(response.Body).Decode(&listing); err != nil {
			return err
		}

		variants, _ := listing["variants"].([]any)
		var repeated []any
		for _, variant := range variants {
			for range times {
				repeated = append(repeated, variant)
			}
		}
		listing["variants"] = repeated

		body, err := json.Marshal(listing)
		response.Body = io.NopCloser(bytes.NewReader(body))
		response.Header.Del("Content-Length")
		return err
	}

	return &httputil.ReverseProxy{Rewrite: rewrite, ModifyResponse: repeat}
}
