package origin

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/observe"
)

func TestResponses(t *testing.T) {
	patient := newHandler(t, func(*Config) {})
	impatient := newHandler(t, func(c *Config) { c.Timeout = time.Millisecond })
	const text = "; charset=UTF-8"
	for _, tc := range []struct {
		name, method, target, body string
		fields                     []string
		status                     int
		contentType, want          string // want is a substring of the body
	}{
		{"json", "GET", "/thing/a", "", nil, 200, apispec.JSON, `"html":"<b>&"`},
		{"browser", "GET", "/thing/a", "", []string{"Accept", "text/html,*/*;q=0.8"}, 200, apispec.HTML + text,
			`<span class="s">&#34;&lt;b&gt;&amp;&#34;</span>`},
		{"jsonp", "GET", "/thing/a?content-type=text/javascript;callback=a.b_c", "", nil, 200, apispec.JSONP + text,
			`a.b_c({"html"`},
		{"jsonp without callback", "GET", "/thing/a.jsonp", "", nil, 200, apispec.JSONP + text, `{"html"`},
		{"jsonp bad callback", "GET", "/thing/a?content-type=text/javascript;callback=alert(1)", "", nil, 400,
			apispec.JSON, `callback`},
		{"jsonp reserved word", "GET", "/thing/a?content-type=text/javascript;callback=if", "", nil, 400, apispec.JSON,
			`callback`},
		{"jsonp bad callback, errors in XML", "GET", "/thing/a?content-type=text/javascript;callback=if",
			"", []string{"Content-Type", "text/xml-x", "Accept", "text/xml"}, 400, apispec.JSON, `callback`},
		{"json ignores callback", "GET", "/thing/a?content-type=application/json;callback=alert(1)", "", nil, 200,
			apispec.JSON, `{"html"`},
		{"xml", "GET", "/thing/a.xml", "", nil, 200, apispec.XML + text, `<sub name="b" v="2" />`},
		{"yaml", "GET", "/thing/a.txt", "", nil, 200, apispec.Plain + text, "list: \n  - 1\n  - 2\nnil: ~\n"},
		{"semicolons", "GET", "/thing/a?n=2;kind=x", "", nil, 200, apispec.JSON, `"kind":"x"`},
		{"alias of a parameter", "GET", "/thing/a?type=y", "", nil, 200, apispec.JSON, `"kind":"y"`},
		{"unknown parameters pass", "GET", "/thing/a?wibble=1", "", nil, 200, apispec.JSON, `"kind":""`},
		{"numbers are not validated", "GET", "/thing/a?n=abc", "", nil, 200, apispec.JSON, `{"html"`},
		{"bad enum", "GET", "/thing/a?kind=z", "", nil, 400, apispec.JSON, `The kind 'z' is not understood by this service`},
		{"empty is absent", "GET", "/thing/a?n=&kind=", "", nil, 200, apispec.JSON, `{"html"`},
		{"missing parameter", "GET", "/need", "", nil, 400, apispec.JSON, `Missing mandatory parameter 'q'`},
		{"not found", "GET", "/thing/none", "", nil, 404, apispec.JSON, `{"error":"ID 'none' not found"}`},
		{"not found in xml", "GET", "/thing/none.xml", "", nil, 404, apispec.XML + text,
			`<data error="ID 'none' not found" />`},
		{"not found in html", "GET", "/thing/none", "", []string{"Accept", "text/html"}, 404, apispec.HTML + text,
			`ID &#39;none&#39; not found`},
		{"not found in jsonp", "GET", "/thing/none.jsonp", "", nil, 404, apispec.JSON, `{"error":`},
		{"broken", "GET", "/thing/broken", "", nil, 500, apispec.JSON, internalMessage},
		{"panic", "GET", "/thing/panic", "", nil, 500, apispec.JSON, internalMessage},
		{"too slow", "GET", "/slow", "", nil, 503, apispec.JSON, `took too long`},
		{"no such path", "GET", "/wibble", "", nil, 404, apispec.JSON, `page not found`},
		{"no such path in html", "GET", "/wibble", "", []string{"Accept", "text/html"}, 404, apispec.HTML + text,
			`page not found`},
		{"double slashes", "GET", "//thing//a", "", nil, 404, apispec.JSON, `page not found`},
		{"a page by another method", "PUT", "/", "", []string{"Accept", "text/html"}, 200, apispec.HTML + text, "<html"},
		{"unsupported method on unknown path", "PATCH", "/nothing", "", nil, 405, apispec.JSON, "use GET or POST"},
		{"a query that is not text", "GET", "/thing/a?x=%FF", "", nil, 400, apispec.JSON, "Bad Request"},
		{"a path that is not text", "GET", "/thing/%FF", "", nil, 400, apispec.JSON, "the path is not UTF-8"},
		{"wrong method", "DELETE", "/thing/a", "", nil, 405, apispec.JSON, `use GET`},
		{"wrong method of a page", "POST", "/openapi.json", "", nil, 405, apispec.JSON, `use GET`},
		{"post", "POST", "/thing", `{"ids":["a"],"x":1}`, nil, 200, apispec.JSON, `{"fields":2,"limit":50}`},
		{"post without body", "POST", "/thing", ``, nil, 200, apispec.JSON, `{"fields":0,`},
		{"post form", "POST", "/thing", `{"ids":["a"]}`, []string{"Content-Type", "application/x-www-form-urlencoded"},
			200, apispec.JSON, `{"fields":0,`},
		{"post not json", "POST", "/thing", `{"ids":`, nil, 400, apispec.JSON, `not JSON`},
		{"post a list", "POST", "/thing", `[]`, nil, 400, apispec.JSON, `must be a JSON object`},
		{"post null", "POST", "/thing", `null`, nil, 400, apispec.JSON, `must be a JSON object`},
		{"post too much", "POST", "/thing", `{"a":"` + strings.Repeat("x", MaxBody) + `"}`, nil, 413, apispec.JSON,
			`too large`},
		{"text of a handler", "GET", "/seq/a", "", nil, 200, apispec.FASTA + text, ">x\nACGT\n"},
		{"415", "GET", "/seq/a.yaml", "", nil, 415, apispec.JSON,
			`{"error":"Cannot find a Content-Type supported by your client."}`},
		{"a wrong request before 415", "GET", "/seq/none.yaml", "", nil, 404, apispec.YAML + text,
			"---\nerror: no sequence\n"},
		{"options", "OPTIONS", "/thing/a", "", nil, 200, "", ""},
		{"index", "GET", "/", "", []string{"Accept", "text/html"}, 200, apispec.HTML + text,
			`href="/documentation/info/thing"`},
		{"index for programs", "GET", "/", "", nil, 200, apispec.JSON, `"release":"115"`},
	} {
		t.Run(tc.name, func(t *testing.T) {
			h := patient
			if tc.target == "/slow" {
				h = impatient
			}

			w := request(h, tc.method, tc.target, tc.body, tc.fields...)
			got := []any{w.Code, w.Header().Get("Content-Type")}
			if diff := cmp.Diff([]any{tc.status, tc.contentType}, got); diff != "" {
				t.Errorf("%s\n%s", diff, w.Body)
			}
			if !strings.Contains(w.Body.String(), tc.want) {
				t.Errorf("body has no %q:\n%s", tc.want, w.Body)
			}
			if n := w.Header().Get("Content-Length"); n == "" {
				t.Error("no Content-Length")
			}
		})
	}
}

// Equivalent requests must get identical responses, because the edges cache them under one key.
func TestEquivalentRequests(t *testing.T) {
	h := newHandler(t, nil)
	for _, equal := range [][]string{
		{"/thing/a?content-type=text/html", "/thing/A/?content-type=text/html;redirect=no",
			"/th%69ng/a?n=1&content-type=text/html&deep=0;Mirror-Prefer=x",
			"/thing/a?callback=f;content-type=text/html&"},
		{"/thing/a?content-type=text/html;type=x;z=1", "/thing/a?z=%31&kind=x&content-type=text/html"},
		{"/thing/none", "/thing/NONE", "/thing/None.json", "/thing/none.json?redirect=content-type="},
	} {
		first := request(h, "GET", equal[0], "")
		for _, target := range equal {
			w := request(h, "GET", target, "")
			if w.Code != first.Code || w.Body.String() != first.Body.String() ||
				w.Header().Get("Cache-Tag") != first.Header().Get("Cache-Tag") {
				t.Errorf("%s\n%d %s\n%s\n%d %s", equal[0], first.Code, first.Body, target, w.Code, w.Body)
			}
			if head := request(h, "HEAD", target,
				""); head.Header().Get("Content-Length") != first.Header().Get("Content-Length") {
				t.Errorf("HEAD %s: length %s, GET's %s", target, head.Header().Get("Content-Length"),
					first.Header().Get("Content-Length"))
			}
		}
	}
}

func TestHeaders(t *testing.T) {
	h := newHandler(t, nil)
	w := request(h, "GET", "/thing/A%20b?kind=x", "")
	want := map[string]string{
		"Cache-Control":               "public, max-age=60, stale-if-error=600",
		"Vary":                        "Accept, Content-Type",
		"Ensembl-Release":             "115",
		"Ensembl-Data":                "", // set only for the sample genome
		"Access-Control-Allow-Origin": "*",
		"X-Content-Type-Options":      "nosniff",
		"Cache-Tag":                   "all_things__really, release:115, thing:a%20b, kind:x, id:a%20b",
	}
	got := map[string]string{}
	for k := range want {
		got[k] = w.Header().Get(k)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	for target, want := range map[string]string{"/thing/none": "public, max-age=5", "/thing/broken": "no-store",
		"/thing/panic": "no-store", "/wibble": "public, max-age=60"} {
		if got := request(h, "GET", target, "").Header().Get("Cache-Control"); got != want {
			t.Errorf("%s: Cache-Control %q, want %q", target, got, want)
		}
	}
	if got := request(h, "DELETE", "/thing/a", "").Header().Get("Allow"); got != "GET, HEAD, OPTIONS" {
		t.Errorf("Allow %q", got)
	}
	if got := request(h, "OPTIONS", "/thing", "", "Origin", "http://a.test", "Access-Control-Request-Method", "POST",
		"Access-Control-Request-Headers", "content-type").Header(); got.Get("Allow") != "POST, OPTIONS" ||
		got.Get("Access-Control-Allow-Headers") != "content-type" {
		t.Errorf("preflight: %v", got)
	}
}

func TestConditional(t *testing.T) {
	h := newHandler(t, nil)
	tag := request(h, "GET", "/thing/a", "").Header().Get("ETag")
	if again := request(h, "GET", "/thing/a", "").Header().Get("ETag"); again != tag || !strings.HasPrefix(tag, `"`) {
		t.Fatalf("tags %q and %q", tag, again)
	}
	if xml := request(h, "GET", "/thing/a.xml", "").Header().Get("ETag"); xml == tag {
		t.Error("two formats share a strong ETag")
	}
	for field, want := range map[string]int{tag: 304, "W/" + tag: 304, `"x", ` + tag: 304, "*": 304, `"x"`: 200, "": 200} {
		w := request(h, "GET", "/thing/a", "", "If-None-Match", field)
		if w.Code != want {
			t.Errorf("If-None-Match %q: %d, want %d", field, w.Code, want)
		}
		if want == 304 && (w.Body.Len() > 0 || w.Header().Get("ETag") != tag || w.Header().Get("Cache-Control") == "" ||
			w.Header().Get("Vary") == "") {
			t.Errorf("304: %v", w.Header())
		}
	}
	head := request(h, "HEAD", "/thing/a", "")
	get := request(h, "GET", "/thing/a", "")
	if head.Body.Len() > 0 || head.Code != 200 ||
		head.Header().Get("Content-Length") != get.Header().Get("Content-Length") {
		t.Errorf("HEAD: %d %v", head.Code, head.Header())
	}
	if w := request(h, "POST", "/thing", `{}`, "If-None-Match", "*"); w.Code != 200 {
		t.Errorf("POST with If-None-Match: %d", w.Code)
	}
}

func TestStatusAndReadiness(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHandler(t, nil)
		for range 2 {
			request(h, "GET", "/thing/a", "")
		}
		request(h, "GET", "/thing/a", "", "If-None-Match", "*")
		request(h, "GET", "/wibble", "")
		for _, own := range []string{"/", "/openapi.json", apispec.WellKnown, "/-/healthz", "/-/status.json"} {
			if w := request(h, "GET", own, ""); w.Code != 200 {
				t.Errorf("%s: %d", own, w.Code)
			}
		}
		if probe := request(h, "GET", "/thing/a", "",
			"User-Agent", probeAgent); probe.Header().Get("Mirror-Catalogue") != h.Catalogue().Hash() {
			t.Errorf("probe: %v", probe.Header())
		}
		var st Status
		if err := json.Unmarshal(request(h, "GET", "/-/status.json", "").Body.Bytes(), &st); err != nil {
			t.Fatal(err)
		}
		want := Status{Requests: 4, ByEndpoint: map[string]int64{"thing": 3}, Release: "115",
			Catalogue: h.Catalogue().Hash(), UptimeS: st.UptimeS, State: "serving"}
		if diff := cmp.Diff(want, st); diff != "" {
			t.Error(diff)
		}
		h.Stop()
		if w := request(h, "GET", "/-/healthz", ""); w.Code != 503 ||
			!strings.Contains(w.Body.String(), `"state":"draining"`) {
			t.Errorf("stopping: %d %s", w.Code, w.Body)
		}
		if w := request(h, "GET", "/thing/a", ""); w.Code != 200 {
			t.Errorf("a draining origin refuses: %d", w.Code)
		}
	})
}

func TestNotReady(t *testing.T) {
	genome := tiny(t)
	h := newHandler(t, func(c *Config) { c.Genome = genome })
	genome.Close()
	if w := request(h, "GET", "/-/healthz", ""); w.Code != 503 {
		t.Errorf("with a closed database: %d", w.Code)
	}
}

func TestOverload(t *testing.T) {
	entered, leave := make(chan bool), make(chan bool)
	h := newHandler(t, func(c *Config) {
		c.MaxConcurrent = 1
		c.Genome = nil
		c.Upstream = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			entered <- true
			<-leave
			w.WriteHeader(http.StatusNoContent)
		})
	})
	done := make(chan int)
	go func() { done <- request(h, "GET", "/thing/a", "").Code }()
	<-entered
	w := request(h, "GET", "/thing/a", "")
	if w.Code != 503 || w.Header().Get("Retry-After") == "" || !json.Valid(w.Body.Bytes()) {
		t.Errorf("beyond the limit: %d %v %s", w.Code, w.Header(), w.Body)
	}
	if w := request(h, "GET", "/-/healthz", ""); w.Code != 200 {
		t.Errorf("probe of a busy origin: %d", w.Code)
	}
	close(leave)
	if code := <-done; code != 204 {
		t.Errorf("the request within the limit: %d", code)
	}
}

func TestUpstreamMode(t *testing.T) {
	var seen []string
	h, err := New(Config{Modules: []ensembl.Module{testModule()},
		Upstream: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			seen = append(seen, r.Method+" "+r.URL.String())
		})})
	if err != nil {
		t.Fatal(err)
	}
	request(h, "GET", "/thing/a?x=1;y=2", "")
	request(h, "GET", "/something/else", "")
	request(h, "POST", "/thing", "{}")
	old := request(h, "GET", apispec.WellKnown, "")
	if err := h.SetRelease("116"); err != nil {
		t.Fatal(err)
	}
	changed := request(h, "GET", apispec.WellKnown, "", "If-None-Match", old.Header().Get("ETag"))
	if changed.Code != 200 || changed.Header().Get("Ensembl-Release") != "116" {
		t.Errorf("catalogue after a new release: %d %v", changed.Code, changed.Header())
	}
	if again := request(h, "GET", apispec.WellKnown, "",
		"If-None-Match", changed.Header().Get("ETag")); again.Code != 304 {
		t.Errorf("catalogue revalidation: %d", again.Code)
	}
	if diff := cmp.Diff([]string{"GET /thing/a?x=1;y=2", "GET /something/else", "POST /thing"}, seen); diff != "" {
		t.Error(diff)
	}
	if st := h.Status(); st.Requests != 3 || st.ByEndpoint["thing"] != 1 || st.ByEndpoint["things"] != 1 {
		t.Errorf("%+v", st)
	}
}

func TestPanicIsLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		m := observe.NewMetrics("origin", "")
		h := newHandler(t, func(c *Config) {
			c.Logger = slog.New(slog.NewTextHandler(&log, nil))
			c.Access = c.Logger
			c.Metrics = m
		})
		request(h, "GET", "/thing/panic", "")
		request(h, "GET", "/thing/a", "")
		for _, want := range []string{"panic while", "testModule", "endpoint=thing status=200", "endpoint=thing status=500"} {
			if !strings.Contains(log.String(), want) {
				t.Errorf("log has no %q:\n%s", want, log.String())
			}
		}
		if w := request(h.Admin("example.com"), "GET", "/metrics", ""); !strings.Contains(w.Body.String(),
			`mirrornet_requests_total{action="serve"`) {
			t.Error("no request counted in /metrics")
		}
		for _, path := range []string{"/livez", "/readyz", "/status.json"} {
			if w := request(h.Admin("example.com"), "GET", path, ""); w.Code != 200 {
				t.Errorf("%s: %d", path, w.Code)
			}
			if w := request(h.Admin("127.0.0.1"), "GET", path, ""); w.Code != 403 { // Host is example.com
				t.Errorf("%s with a foreign Host: %d", path, w.Code)
			}
		}
	})
}

func TestAccessLogOmitsSuccessfulProbes(t *testing.T) {
	var log bytes.Buffer
	h := newHandler(t, func(c *Config) { c.Access = slog.New(slog.NewTextHandler(&log, nil)) })
	h.state.Load().canaries["/thing/a"] = true
	h.state.Load().canaries["/thing/panic"] = true

	for _, c := range []struct {
		target, agent string
		isLogged      bool
	}{
		{"/thing/a", probeAgent, false},
		{"/thing/panic", probeAgent, true},
		{"/thing/a", "curl", true},
		{"/thing/b", probeAgent, true},
	} {
		log.Reset()
		request(h, "GET", c.target, "", "User-Agent", c.agent)
		if (log.Len() > 0) != c.isLogged {
			t.Errorf("%+v: the log has %q", c, log.String())
		}
	}
}

func TestNewErrors(t *testing.T) {
	m := testModule()
	m.Endpoints[0].Handle = nil
	for name, cfg := range map[string]Config{
		"no data source": {Modules: []ensembl.Module{testModule()}},
		"no handler":     {Modules: []ensembl.Module{m}, Genome: tiny(t)},
		"module twice":   {Modules: []ensembl.Module{testModule(), testModule()}, Genome: tiny(t)},
	} {
		if _, err := New(cfg); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

// A compressed response has its own ETag. The ETag of any encoding validates the response.
func TestCodings(t *testing.T) {
	h, err := New(Config{Modules: []ensembl.Module{testModule()}, Genome: tiny(t)})
	if err != nil {
		t.Fatal(err)
	}
	id := strings.Repeat("a", 1400)
	request := func(fields ...string) *httptest.ResponseRecorder {
		r := httptest.NewRequest(http.MethodGet, "/thing/"+id, nil)
		r.Header.Set("Accept", "application/json")
		for i := 0; i < len(fields); i += 2 {
			r.Header.Set(fields[i], fields[i+1])
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		return w
	}
	plain, coded := request(), request("Accept-Encoding", "gzip")
	zr, err := gzip.NewReader(coded.Body)
	if err != nil {
		t.Fatalf("%v: %v", err, coded.Header())
	}
	body, err := io.ReadAll(zr)
	if err != nil || string(body) != plain.Body.String() || coded.Header().Get("Content-Encoding") != "gzip" ||
		!strings.Contains(strings.Join(coded.Header().Values("Vary"), ","), "Accept-Encoding") ||
		coded.Header().Get("ETag") == plain.Header().Get("ETag") {
		t.Errorf("%v: %v, %d bytes of %d", err, coded.Header(), len(body), plain.Body.Len())
	}
	for _, tag := range []string{plain.Header().Get("ETag"), coded.Header().Get("ETag")} {
		if w := request("If-None-Match", tag); w.Code != http.StatusNotModified || w.Body.Len() != 0 {
			t.Errorf("If-None-Match %s: %d", tag, w.Code)
		}
	}
	if w := request("Range", "bytes=0-9"); w.Code != http.StatusPartialContent ||
		w.Body.String() != plain.Body.String()[:10] {
		t.Errorf("a range: %d %s", w.Code, w.Body)
	}
}
