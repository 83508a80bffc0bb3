package all_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// A site is an origin with the sample genome's core databases, in front of a complete one.
type site struct {
	*origin.Handler
	genome    *genomedb.Registry
	upstream  http.Handler
	forwarded []string // targets, without those of the comparison

	keepsVariants bool // it never forwards them, so caches may store its results
}

const (
	geneTarget = "/lookup/id/ENSG00000157764"
	vepTarget  = "/vep/human/region/7:43811-43810:1/C"
)

func TestFallback(t *testing.T) {
	file := fixture.Sample(t, filepath.Join(t.TempDir(), "complete.sqlite"))
	complete := newOrigin(t, origin.Config{Modules: quickModules(), Genome: openWithout(t, file, "0")})
	core := openWithout(t, file, "kind <> 'core'")

	start := func(t *testing.T, upstream http.Handler, noForward ...string) *site {
		s := &site{genome: core, upstream: upstream, keepsVariants: len(noForward) > 0}
		fallback := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasPrefix(r.RequestURI, "/info/") {
				s.forwarded = append(s.forwarded, r.RequestURI)
			}
			s.upstream.ServeHTTP(w, r)
		})
		s.Handler = newOrigin(t, origin.Config{Modules: quickModules(), Genome: core, Upstream: fallback,
			NoForward: noForward})
		return s
	}

	t.Run("outage and release", func(t *testing.T) { testOutageAndRelease(t, start(t, complete)) })
	t.Run("assembly", func(t *testing.T) { testOtherAssembly(t, start(t, nil)) })
	t.Run("own species", func(t *testing.T) { testOwnSpecies(t, start(t, nil)) })
	t.Run("elements", func(t *testing.T) { testElements(t, start(t, complete)) })
	t.Run("plugins", func(t *testing.T) { testPlugins(t, file, complete) })
	t.Run("strict", func(t *testing.T) { testStrict(t, openWithout(t, file, "0"), complete) })
	t.Run("no-forward", func(t *testing.T) { testNoForward(t, start(t, complete, "vep", "variant_recoder")) })
}

func getJSON(target string) question { return question{method: http.MethodGet, target: target} }

func postJSON(target, body string) question {
	return question{http.MethodPost, target, body, map[string]string{"Content-Type": apispec.JSON}}
}

func postLines(target, body string) question {
	return question{http.MethodPost, target, body, map[string]string{"Accept": apispec.NDJSON}}
}

// expect checks a response's status and source. A 200 response must also be one that an edge would store.
func (s *site) expect(t *testing.T, q question, status int, source string) *httptest.ResponseRecorder {
	t.Helper()
	w := q.ask(s)
	if got := w.Header().Get(header.Source); w.Code != status || got != source {
		t.Errorf("%s %s: %d from %q, want %d from %q: %.300s", q.method, q.target, w.Code, got, status, source, w.Body)
	}
	if !strings.Contains(w.Header().Get("Access-Control-Expose-Headers"), header.Source) {
		t.Errorf("%s: browsers cannot read %s", q.target, header.Source)
	}

	if w.Code == http.StatusOK {
		s.expectStorable(t, q.target, w.Header())
	}
	return w
}

// expectPartial checks that a local result without known variants says so, in its header and in its body.
func (s *site) expectPartial(t *testing.T, q question, status int) {
	t.Helper()
	w := s.expect(t, q, status, "local")

	missing, caching := w.Header().Get(header.Missing), w.Header().Get("Cache-Control")
	storedAsComplete := caching != "no-store" && !s.keepsVariants
	if !strings.Contains(missing, "variation") || storedAsComplete {
		t.Errorf("%s %s is missing %q, with the Cache-Control %q; want variation and no-store", q.method, q.target,
			missing, caching)
	}
	if !strings.Contains(w.Body.String(), "data_missing") {
		t.Errorf("%s %s gives %.600s, want the warning data_missing", q.method, q.target, w.Body)
	}
}

func (s *site) expectStorable(t *testing.T, name string, h http.Header) {
	t.Helper()
	c, release := s.Catalogue(), h.Get(header.Release)

	served := release == c.Release || slices.Contains(c.OtherReleases, release)
	if !served || !c.Fingerprints.Match(h.Get(header.Fingerprint)) {
		t.Errorf("%s does not match the catalogue: %v", name, h)
	}
}

// canned is an upstream server with fixed bodies by path. Other paths name an unknown species.
type canned map[string]string

func (c canned) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, ok := c[r.URL.Path]
	if !ok {
		w.WriteHeader(http.StatusBadRequest)
		body = `{"error":"Can not find internal name for species"}`
	}
	io.WriteString(w, body)
}

func testOutageAndRelease(t *testing.T, s *site) {
	// The upstream server has never answered.
	s.expect(t, getJSON(geneTarget), 200, "local")
	for _, target := range []string{"/lookup/id/ENSG0", "/lookup/symbol/yeti/A",
		"/overlap/region/human/7:100000-100100?feature=gene&feature=variation"} {
		s.expect(t, getJSON(target), 503, "local")
	}
	s.expectPartial(t, getJSON(vepTarget), 200)
	s.expect(t, getJSON(vepTarget+"?strict=1"), 503, "local")
	s.expectPartial(t, getJSON("/variant_recoder/human/7:g.43810C%3EA"), 200)
	before := s.Catalogue().Fingerprints[apispec.AllData]

	s.SetFallbackRelease(s.genome.ReleaseName(), "", nil)
	s.expect(t, getJSON(geneTarget), 200, "local")
	s.expect(t, getJSON("/lookup/id/ENSG0"), 400, "upstream")
	s.expect(t, getJSON(vepTarget), 200, "upstream")
	s.expect(t, getJSON("/overlap/region/human/7:100000-100100?feature=variation"), 200, "upstream")
	s.expect(t, getJSON(geneTarget+"?Blosum62=1"), 200, "upstream")
	s.expect(t, getJSON(vepTarget+"?strict=1"), 200, "upstream")

	for _, format := range []string{apispec.NDJSON, apispec.VCF, apispec.TSV} {
		stream := postLines("/vep/human/region", "7 43810 . C A . . .\n")
		stream.header["Accept"] = format
		s.expectPartial(t, stream, 200)
	}

	if s.Catalogue().Fingerprints[apispec.AllData] != before {
		t.Error("the end of an outage has changed the fingerprint")
	}
	for _, c := range s.Catalogue().Canaries() {
		s.expect(t, getJSON(c.Target), 200, "local")
	}

	unused, err := s.Switch(t.Context(), s.genome)
	if err != nil {
		t.Fatal(err)
	}
	<-unused

	s.SetFallbackRelease("999", "", nil)
	s.expect(t, getJSON("/lookup/id/ENSG0"), 503, "local") // the response still names the old release

	s.upstream = canned{"/info/species": `{"species":[{"name":"homo_sapiens","release":999}]}`, geneTarget: "{}"}
	s.expect(t, getJSON(geneTarget), 200, "local")
	s.expect(t, getJSON(vepTarget+"?strict=1"), 200, "local")
	if err := s.CheckFallback(t.Context(), s.genome); err == nil || !strings.Contains(err.Error(), "999") {
		t.Errorf("another release goes unnoticed: %v", err)
	}
}

func testOtherAssembly(t *testing.T, s *site) {
	s.upstream = canned{"/info/species": `{"species":[{"name":"homo_sapiens","assembly":"NCBI36"},{"name":"yeti"}]}`}
	s.SetFallbackRelease(s.genome.ReleaseName(), "", nil)

	if err := s.CheckFallback(t.Context(), s.genome); err == nil || !strings.Contains(err.Error(), "NCBI36") {
		t.Errorf("another assembly goes unnoticed: %v", err)
	}

	s.expect(t, getJSON(vepTarget), 200, "local")

	for _, target := range []string{"/info/species", "/info/species?content-type=text/xml"} {
		list := s.expect(t, getJSON(target), 200, "upstream").Body.String()
		if !strings.Contains(list, "GRCh38") || strings.Contains(list, "NCBI36") || !strings.Contains(list, "yeti") {
			t.Errorf("%s gives %s, want the local assembly of homo_sapiens, and the server's yeti", target, list)
		}
	}
}

func testOwnSpecies(t *testing.T, s *site) {
	s.upstream = canned{"/info/species": `{"species":[]}`, "/lookup/id": `{"ENSMUSG1":{"id":"ENSMUSG1"}}`}
	s.SetFallbackRelease("999", "", nil)
	goldentest.Get(s, "/info/species")

	w := s.expect(t, getJSON(vepTarget), 200, "local")
	if release := w.Header().Get(header.Release); release != s.genome.ReleaseName() {
		t.Errorf("the species has release %s", release)
	}
	s.expect(t, getJSON("/info/assembly/human"), 200, "local")
	s.expect(t, getJSON("/lookup/symbol/human/NOPE"), 400, "local")
	s.expect(t, getJSON("/map/translation/ENSP00000288602/x"), 400, "local")

	w = s.expect(t, postJSON("/lookup/id", `{"ids":["ENSG00000157764","ENSMUSG1"]}`), 200, "local, upstream")
	if body := w.Body.String(); !strings.Contains(body, "BRAF") || !strings.Contains(body, `{"id":"ENSMUSG1"}`) {
		t.Errorf("a part of the batch is missing: %s", body)
	}
}

func testElements(t *testing.T, s *site) {
	s.SetFallbackRelease(s.genome.ReleaseName(), "", nil)

	for body, source := range map[string]string{
		`{"ids":["ENSG00000157764"]}`:         "local",
		`{"ids":["ENSG00000157764","ENSG0"]}`: "upstream",
	} {
		for _, mode := range []string{elements.Whole, elements.Part} {
			q := postJSON("/lookup/id", body)
			q.header[header.Elements] = mode

			content, _ := elements.Content(s.expect(t, q, 200, source).Result())
			encoded, _ := io.ReadAll(content)
			results, err := elements.Decode(encoded, 2)
			if err != nil || len(results) == 0 {
				t.Fatalf("%s %s: %d results, %v", mode, body, len(results), err)
			}

			for _, result := range results {
				s.expectStorable(t, result.ID, result.Header)
				if got := result.Header.Get(header.Source); got != source {
					t.Errorf("%s %s: %s is from %q", mode, body, result.ID, got)
				}
			}
		}
	}
}

// A refusal by strict=1 is final, unless the local data lacks something.
func testStrict(t *testing.T, genome *genomedb.Registry, upstream http.Handler) {
	s := &site{Handler: newOrigin(t, origin.Config{Modules: quickModules(), Genome: genome, Upstream: upstream})}
	s.SetFallbackRelease(genome.ReleaseName(), "", nil)

	const wrongReference = `"variants":["7 43810 . G A . . ."]`
	s.expect(t, postJSON("/vep/human/region", "{"+wrongReference+"}"), 200, "local")
	s.expect(t, postJSON("/vep/human/region?strict=1", "{"+wrongReference+"}"), 400, "local")
	s.expect(t, postJSON("/vep/human/region", `{"strict":1,`+wrongReference+"}"), 400, "local")
	s.expect(t, getJSON("/variant_recoder/human/7-43810-G-A?strict=1"), 400, "local")

	s.expect(t, getJSON("/vep/human/id/rs1?strict=1"), 400, "upstream")
	s.expect(t, getJSON("/vep/yeti/region/1:1-1/A?strict=1"), 400, "upstream")
}

func testNoForward(t *testing.T, s *site) {
	s.SetFallbackRelease(s.genome.ReleaseName(), "", nil)
	mirror := newOrigin(t, origin.Config{Modules: quickModules(), NoForward: []string{"vep", "variant_recoder"},
		Upstream: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			s.forwarded = append(s.forwarded, r.RequestURI)
		})})

	incomplete := []question{getJSON(vepTarget), getJSON("/variant_recoder/human/7:g.43810C%3EA"),
		postJSON("/vep/human/region", `{"variants":["7 43810 . C A . . ."]}`),
		postLines("/vep/human/region", "7 43810 . C A . . .\n"),
		postJSON("/variant_recoder/human", `{"ids":["7:g.43810C>A"]}`)}
	for _, q := range incomplete {
		s.expectPartial(t, q, 200)
	}

	s.expect(t, getJSON(vepTarget+"?strict=1"), 200, "local")
	s.expect(t, postJSON("/variant_recoder/human", `{"ids":["7:g.43810C>A","rs699"]}`), 400, "local")

	refused := []question{getJSON("/vep/human/id/rs699"), getJSON("/vep/yeti/region/1:1-1/A"),
		getJSON("/variant_recoder/human/rs699"), postLines("/vep/human/id", "rs699\n")}
	for _, q := range refused {
		s.expect(t, q, 503, "local")
	}

	others := []question{{method: http.MethodPut, target: "/vep/human/region"},
		{method: http.MethodHead, target: vepTarget}}
	for _, target := range []string{"/VEP/human/id/rs1", "//vep/human/id/rs1", "/%76ep/human/id/rs1.json", "/vep",
		"/vep/human/typo/rs1", "/variant_recorder/human/rs1", "/lookup/id/x/../../../vep/human/id/rs1",
		"/vep/human/id/rs1?a=%ff"} {
		others = append(others, getJSON(target))
	}
	for _, q := range slices.Concat(incomplete, refused, others) {
		q.ask(s)
		if w := q.ask(mirror); w.Code < http.StatusBadRequest {
			t.Errorf("%s %s: a mirror without data answers %d", q.method, q.target, w.Code)
		}
	}

	if len(s.forwarded) > 0 {
		t.Errorf("forwarded: %q", s.forwarded)
	}
	s.expect(t, getJSON("/variation/human/rs699"), 200, "upstream")

	err := origin.CheckNoForward(quickModules(), []string{"vepp"})
	if err == nil || !strings.Contains(err.Error(), "variant_recoder, variation, vep") {
		t.Errorf("an unknown name gives %v", err)
	}
}
