package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/edge/dashboard"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

const markup = `"><img src=x onerror=alert(1)></script><script>alert(2)</script>`

// testHostile checks that a malicious catalogue or response cannot run code or hang the page.
func testHostile(t *testing.T, c *chromium, v view) {
	long := strings.Repeat("x", 50<<20) // the page shows 1 MB as text
	deep := strings.Repeat("[", 400_000) + strings.Repeat("]", 400_000)
	const line = `{"input":"7 1 . A C","id":".","seq_region_name":"7","start":1,"end":1,"allele_string":"A/C","most_severe_consequence":"missense_variant","transcript_consequences":[` +
		`{"consequence_terms":["intron_variant"],"impact":"MODIFIER","transcript_id":"T1"},{"consequence_terms":["missense_variant"],"impact":"MODERATE","transcript_id":"T2","sift_score":0.010}]}`
	responses := map[string]struct {
		mediaType, body string
		status          int
		shows           string // text on the page
	}{
		"proto": {apispec.JSON, `{"__proto__":{"polluted":1},"constructor":{"prototype":{"polluted":1}},` +
			fmt.Sprintf("%q", markup) + `:` + fmt.Sprintf("%q", markup) + `}`, 200, "onerror=alert(1)"},
		"deep":       {apispec.JSON, deep, 200, "[[[["},
		"levels":     {apispec.JSON, strings.Repeat(`{"a":[`, 3000) + strings.Repeat("]}", 3000), 200, `"a"`},
		"wide":       {apispec.JSON, "[" + strings.Repeat("0,", 450_000) + "0]", 200, "more of 449"},
		"surrogates": {apispec.JSON, "{\"\\ud800\":\"\\udfff\xff\xc0 \u202e\"}", 200, `\ud800`},
		"not JSON":   {apispec.JSON, "<html>" + markup, 200, "onerror=alert(1)"},
		"error":      {apispec.JSON, `{"error":` + fmt.Sprintf("%q", markup) + `}`, 400, "onerror=alert(1)"},
		"variants": {apispec.JSON,
			strings.ReplaceAll(`[{"input":X,"id":X,"seq_region_name":X,"allele_string":X,"colocated_variants":[{"id":X},{"id":{"toString":1}},X],"transcript_consequences":[{"consequence_terms":[X,{}],
			"gene_symbol":X,"impact":X,"hgvsc":X,"sift_prediction":X,"sift_score":{"source":{}}},null,7],"motif_feature_consequences":X},{"input":X,"error":X}]`, "X", fmt.Sprintf("%q", markup)), 200, "1 consequence of 1 variant and 1 error"},
		"many":    {apispec.JSON, "[" + strings.Repeat(line+",", 20_000) + line + "]", 200, "Show 200 more of 39,802"},
		"lines":   {apispec.NDJSON, strings.Repeat(line+"\n", 3), 200, "6 consequences of 3 variants"},
		"HTML":    {"text/html", markup, 500, "onerror=alert(1)"},
		"script":  {"text/javascript", "alert(3)", 200, "alert(3)"},
		"long":    {apispec.JSON, `"` + long + `"`, 200, "xxxx"},
		"nothing": {"", "", 200, "empty"},
	}
	pages, err := dashboard.New()
	if err != nil {
		t.Fatal(err)
	}
	catalogue := &apispec.Catalogue{Title: markup, Version: markup, Release: markup,
		Endpoints: []apispec.Endpoint{{ID: "x", Group: markup, Method: "GET", Path: "/x/{kind}",
			Summary: markup, Description: markup, Formats: []string{apispec.JSON, "text/html"}, Params: []apispec.Param{
				{Name: "kind", In: apispec.InPath, Required: true, Description: markup, Examples: []string{markup}},
				{Name: "elements", In: apispec.InQuery, Default: markup},
				{Name: "constructor", In: apispec.InQuery, Type: apispec.Enum, Allowed: []string{markup}}}}}}
	visit := status.Visit{Catalogue: catalogue}
	mux := http.NewServeMux()
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, r *http.Request) { pages.Explorer(w, r, visit) })
	mux.Handle("/-/assets/", pages.Assets())
	mux.HandleFunc("/x/{kind}", func(w http.ResponseWriter, r *http.Request) {
		a, ok := responses[r.PathValue("kind")]
		if !ok { // an endless response
			w.Header().Set("Content-Type", apispec.JSON)
			for r.Context().Err() == nil {
				if _, err := w.Write(make([]byte, 1<<20)); err != nil {
					return
				}
			}
			return
		}
		w.Header()["Content-Type"] = []string{a.mediaType}
		w.WriteHeader(a.status)
		fmt.Fprint(w, a.body)
	})
	site := httptest.NewServer(mux)
	defer site.Close()
	visit.Report = status.Report{Region: "here", Node: markup, Version: markup,
		Regions: []status.Region{{Name: "here", Title: markup, URL: site.URL, State: "serving"}}}
	p := c.open(t, v, "")
	c.hosts[strings.TrimPrefix(site.URL, "http://")] = true
	p.expect(`status of (400|500)`)
	open := func(kind string) {
		p.visit(site.URL + "/?endpoint=x&kind=" + strings.ReplaceAll(kind, " ", "%20") + "&content-type=application/json")
		p.submit()
		if !eval[bool](p, `({}).polluted === undefined && document.querySelectorAll('img').length === 0`) {
			t.Errorf("%s: the response injected markup or properties", kind)
		}
	}
	for kind, a := range responses {
		open(kind)
		if text := p.text("#answer-body"); !strings.Contains(text, a.shows) {
			t.Errorf("%s: the page shows %.200q", kind, text)
		}
	}
	p.visit(site.URL + "/?endpoint=x&kind=endless")
	p.click("#send")
	p.until("megabytes have arrived", `/MB/.test(document.querySelector('[data-size]').textContent)`)
	p.until("it is stopped", `document.querySelector('#stop').hidden ||
		document.querySelector('#stop').click() === undefined`)
	p.waitForResponse()
}
