package explorer

import (
	"encoding/json"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	api "mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/snippet"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/kit/nodetest"
	"mirrornet/pkg/test/kit/race"
)

// catalogue returns the catalogue of the real API.
func catalogue(t testing.TB) *apispec.Catalogue {
	t.Helper()
	c, err := api.Catalogue(api.Config{Modules: all.Modules()})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

type formInput struct {
	Endpoint  endpointData `json:"endpoint"`
	Values    values       `json:"values"`
	Format    string       `json:"format"`
	Base      string       `json:"base"`
	Canonical string       `json:"canonical"`
}

type builtRequest struct {
	Target    string   `json:"target"`
	Whole     bool     `json:"whole"`
	Body      string   `json:"body"`
	Permalink string   `json:"permalink"`
	Faults    []string `json:"faults"`
	Programs  []string `json:"programs"`
}

type scriptOutput struct {
	Requests  []builtRequest `json:"requests"`
	Sentences [][2]string    `json:"sentences"`
	Numbers   []string       `json:"numbers"`
	Messages  []string       `json:"messages"`
	Pasted    [][]string     `json:"pasted"`
	Lines     [][]string     `json:"lines"`
	Absent    [][]string     `json:"absent"`
	Variants  []absence      `json:"variants"`
}

// absence says how many entries a batch has, and which of them have no result.
type absence struct {
	Asked   int      `json:"asked"`
	Missing []string `json:"missing"`
}

type scriptInput struct {
	Languages []snippet.Language `json:"languages"` // of each request

	Requests []formInput         `json:"requests"`
	Headers  []map[string]string `json:"headers"`
	Numbers  []string            `json:"numbers"`
	Errors   [][2]string         `json:"errors"`
	Lists    []string            `json:"lists"`
	Answers  [][2]any            `json:"answers"`  // pairs of a list and a response body
	Variants [][2]string         `json:"variants"` // pairs of the text of a list field and a response body
}

// node runs the page's scripts on q under Node.js.
func node(t *testing.T, q scriptInput) (r scriptOutput) {
	t.Helper()
	// Encode empty lists as [], not null.
	q.Requests, q.Headers, q.Numbers, q.Errors = append([]formInput{}, q.Requests...),
		append([]map[string]string{}, q.Headers...), append([]string{}, q.Numbers...), append([][2]string{}, q.Errors...)
	q.Lists, q.Answers = append([]string{}, q.Lists...), append([][2]any{}, q.Answers...)
	in, err := json.Marshal(q)
	if err != nil {
		t.Fatal(err)
	}
	assets, err := filepath.Abs("../assets")
	if err != nil {
		t.Fatal(err)
	}
	var stderr strings.Builder
	cmd := nodetest.Command(t, "..", "testdata/request.mjs", assets)
	cmd.Stdin, cmd.Stderr = strings.NewReader(string(in)), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, stderr.String())
	}
	if err := json.Unmarshal(out, &r); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return r
}

// awkward holds strings that are special in URLs, JSON, shells or programming languages.
var awkward = []string{"ENSG00000157764", "7:100000-130000:1", "X.json", "v1.2", ".", "a/b", "50%", "%41", "%2F",
	"it's", `"q"`, `\`, "$HOME", "${x}", "`date`", "a b", "a+b", "a&b=c;d", "#x", "?", "ü", "🧬", "«url»", "‹get|x›",
	"<script>", "{id}", "1", "-3", "007", "1.5", "1e3", "true", "!*()~,@", "\u2028", "#{x}", "@list", "--", "\u200b",
	"\u009b201~", "\x1b[201~", "constructor", "__proto__"}

// The scripts and the Go code produce the same requests, links, programs and validation messages.
func TestScriptsAgreeWithGo(t *testing.T) {
	if race.Enabled {
		t.Skip("computes on one goroutine")
	}

	c := catalogue(t)
	ix, err := apispec.NewIndex(c)
	if err != nil {
		t.Fatal(err)
	}
	r := rand.New(rand.NewPCG(1, 2))
	some := func() string { return awkward[r.IntN(len(awkward))] }
	v := status.Visit{Catalogue: c, Report: status.Report{
		Region: "europe", Canonical: []string{"http://rest.example.org"},
		Regions: []status.Region{{Name: "europe", URL: "http://europe.example.org"}},
	}}
	var list []formInput
	var want []builtRequest
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		for range 12 {
			given := values{}
			for _, key := range keys(e) {
				switch {
				case r.IntN(3) == 0:
				case strings.HasPrefix(key, inBody):
					given[key] = []string{fieldValue(e, key, some()+"\n\n"+some()+" \r\n"+some())}
				default:
					given[key] = []string{fieldValue(e, key, some())}
					if p, _ := e.Param(key); p.Repeated {
						given[key] = append(given[key], fieldValue(e, key, some()), "", fieldValue(e, key, some()))
					}
				}
			}
			format := e.Formats[r.IntN(len(e.Formats))]
			if format == refusedFormats[e.ID] {
				format = e.Formats[0]
			}
			if format == apispec.JSONP {
				format = apispec.JSON
			}
			link := permalink(e, given, format)
			x := newEndpointView(&v, e, apispec.ParseQuery(strings.TrimPrefix(withBodyInQuery(link), "/?")))
			if x.Page != link {
				t.Fatalf("%s is %s after it was opened", link, x.Page)
			}
			q := formInput{x.Data.Endpoint, given, format, x.Data.Base, x.Data.Canonical}
			at, whole := target(e, given)
			body, _ := bodyOf(e, given, format)
			w := builtRequest{Target: at, Whole: whole, Body: body, Permalink: link, Faults: []string{}}
			for _, key := range keys(e) {
				for _, f := range slices.Concat(x.Required, x.Filled, x.Optional) {
					if f.Key == key {
						w.Faults = append(w.Faults, f.validate())
					}
				}
			}
			for _, p := range x.Programs {
				w.Programs = append(w.Programs, p.Text)
			}
			list, want = append(list, q), append(want, w)
			if whole {
				checkTarget(t, ix, e, at, given)
			}
		}
	}
	got := node(t, scriptInput{Requests: list, Languages: snippet.Languages()})
	for i, w := range want {
		if !reflect.DeepEqual(w, got.Requests[i]) {
			t.Fatalf("%s: a script writes (+), Go (-):\n%s", w.Permalink, gocmp.Diff(w, got.Requests[i]))
		}
	}
}

// checkTarget checks that the API parses target back into the given values.
func checkTarget(t *testing.T, ix *apispec.Index, e *apispec.Endpoint, target string, given values) {
	t.Helper()
	path, query, _ := strings.Cut(target, "?")
	req, _, ok := ix.Resolve(e.Method, path, query, nil)
	if !ok || req.Endpoint.ID != e.ID {
		t.Errorf("%s %s: resolves to %v, want %s", e.Method, target, req.Endpoint, e.ID)
		return
	}
	for name, value := range req.Path {
		if want := given.first(name); value != want && !strings.EqualFold(value, want) {
			t.Errorf("%s: %s is %q, want %q", target, name, value, want)
		}
	}
	sent := apispec.ParseQuery(query)
	for _, p := range e.Params {
		if p.In == apispec.InQuery {
			want := slices.DeleteFunc(slices.Clone(given[p.Name]), func(s string) bool { return s == "" })
			if !slices.Equal(sent.All(p.Name), want) {
				t.Errorf("%s: %s is %q, want %q", target, p.Name, sent.All(p.Name), want)
			}
		}
	}
}
