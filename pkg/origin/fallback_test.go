package origin

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// completeServer has the data of which fourSpecies is a part. It lacks the yeti, and has another mouse.
type completeServer struct {
	bodies  map[string]string // by target; "404" and the like are statuses
	release string
}

const (
	vertebrates, metazoa = "/info/species", "/info/species?division=EnsemblMetazoa"

	human = `{"name":"homo_sapiens","aliases":["Human"],"assembly":"grch38","release":115,` +
		`"groups":["core","variation","funcgen"]}`
	mouse = `{"name":"mus_musculus","assembly":"GRCm39","release":115}`
)

func listing(species ...string) string { return `{"species":[` + strings.Join(species, ",") + "]}" }

func (s *completeServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)
	var results []string
	for _, id := range batch.IDs {
		results = append(results, `{"id":"`+id+`","far":1}`)
	}

	body, status := cmp.Or(s.bodies[r.RequestURI], "["+strings.Join(results, ",")+"]"), http.StatusOK
	if body == "abort" {
		panic(http.ErrAbortHandler)
	}
	fmt.Sscan(body, &status)
	w.Header().Set(header.Release, s.release)
	w.WriteHeader(status)
	fmt.Fprint(w, body)
}

func inFront(t *testing.T, genome *genomedb.Registry, noForward ...string) (*Handler, *completeServer) {
	server := &completeServer{bodies: map[string]string{
		vertebrates:           listing(human, strings.Replace(mouse, "39", "38", 1)),
		metazoa:               listing(`{"name":"danio_rerio","assembly":"GRCz11","release":110}`),
		"/info/assembly/yeti": "400 Can not find internal name for species",
	}}

	h := mustNew(t, Config{Genome: genome, Upstream: server, NoForward: noForward})
	h.SetFallbackRelease("115", "", []string{"110"})
	return h, server
}

// wantAnswers compares the status, the source, what is missing, and the body. An ellipsis stands for any text.
func wantAnswers(t *testing.T, h http.Handler, rows [][2]string) {
	t.Helper()
	for _, row := range rows {
		w := ask(h, row[0])
		got := fmt.Sprintf("%d %s (%s) %s", w.Code, w.Header().Get(header.Source), w.Header().Get(header.Missing), w.Body)

		start, part, isOpen := strings.Cut(row[1], "…")
		if got != row[1] && !(isOpen && strings.HasPrefix(got, start) && strings.Contains(got, part)) {
			t.Errorf("%s:\n got %s\nwant %s", row[0], got, row[1])
		}
	}
}

const local, far = "200 local () …", "200 upstream () …"

func testFallback(t *testing.T, genome *genomedb.Registry) {
	const never, lines = " Ensembl-Forward=Never", " Accept=" + apispec.NDJSON
	const mixed = `[{"id":"q","far":1},{"id":"y1"},{"id":"h1","far":1}]`

	h, _ := inFront(t, genome)
	wantAnswers(t, h, [][2]string{
		{"/wibble", far},
		{"/any/h1", far},
		{"/any/y1?species=yeti", local},
		{"/gene/human/h1", local},
		{"/gene/human/h1?db_type=Variation", local},
		{"/gene/human/h1?reads=cdna", local},
		{"/gene/human/h1?odd=0&even=", local},
		{"/gene/human/h1?reads=funcgen", far},
		{"/gene/human/h1?db_type=funcgen", far},
		{"/gene/human/h1?reads=ontology", local},
		{"/gene/human/h1?reads=compara", far},
		{"/gene/human/h1?reads=cache", far},
		{"/gene/human/h1?reads=plugin", far},
		{"/gene/human/h1?odd=1", far},
		{"/gene/human/hwanting", far},
		{"/gene/human/q", far},
		{"/gene/human/hwrong", far},
		{"/gene/human/broken", "500 local …"},
		{"/gene/rat/h1", far},
		{"/gene/danio_rerio/d1", local},
		{"/gene/danio_rerio/d1?reads=cdna", far},
		{"/gene/danio_rerio/d1?reads=otherfeatures", far},
		{"/gene/danio_rerio/d1?reads=rnaseq", far},
		{"/gene/danio_rerio/d1?reads=variation", far},
		{"/gene/danio_rerio/d1?reads=funcgen", far},
		{"/gene/yeti/q", "404 local …"},
		{"/id/m1", local}, // the server has another assembly
		{"/gene/mus_musculus/m1?reads=funcgen", local},
		{"/gene/mus_musculus/q", "404 local …"},
		{"/any/m1", local},
		{"/id/h1?species=rat", far},
		{"/id/h1?species=0", local},
		{"/id/y1?reads=funcgen", local},
		{"/own/h1?odd=1", local},
		{"/own/m1", local},

		{"/id h1,y1", `200 local () [{"id":"h1"},{"id":"y1"}]`},
		{"/id h1,q", `200 upstream () [{"id":"h1","far":1},{"id":"q","far":1}]`},
		{"/id q,y1,h1", "200 local, upstream () " + mixed},
		{"/id?reads=funcgen y1,h1", `200 local, upstream () [{"id":"y1"},{"id":"h1","far":1}]`},
		{"/id?callback=f q,y1,h1 Accept=" + apispec.JSONP, "200 local, upstream () f(" + mixed + ");"},
		{"/id q,y1,h1 Accept=" + apispec.JSONP, "200 local, upstream () " + mixed},
		{"/id q,y1 Accept=" + apispec.XML, "400 …Request JSON, or send them separately"},
		{"/id q,y1 " + header.Elements + "=" + elements.Part, "204 local () "},
		{"/id q " + header.Elements + "=" + elements.Whole, `200 upstream () [{"id":"q","far":1}]`},

		{"/id h1,q" + never, `200 local (ids) [{"id":"h1"}]`},
		{"/id q" + never, "503 local …'q' has no result in the local data, which is incomplete. The request has"},
		{"/id?reads=funcgen&b=1 h1" + never, `200 local (funcgen, option:b) [{"id":"h1"}]`},
		{"/id?reads=funcgen h1" + never + " " + header.Elements + "=" + elements.Part, "204 local () "},
		{"/id/q" + never, far},

		{"/stream/human h1,q" + lines, `200 local () {"id":"h1"}` + "\n" + `{"input":"q","error":"no gene"}` + "\n"},
		{"/stream/human hwanting" + lines, `200 local () {"id":"hwanting"}` + "\n"},
		{"/stream/human?reads=funcgen h1" + lines, `200 local (funcgen) {"id":"h1"}` + "\n"},
		{"/stream/human?reads=funcgen q" + lines, "200 local (funcgen) …incomplete. Streams are not forwarded"},
		{"/stream/rat h1" + lines, "503 local …the species rat is not loaded"},
	})

	if head := ask(h, "/id q,y1").Header(); head.Get("Cache-Control") != "no-store" {
		t.Errorf("a batch from both sides: %v", head)
	}
	if w := request(h, "POST", "/id", strings.Repeat("q", MaxBody+1)); w.Code != http.StatusRequestEntityTooLarge {
		t.Errorf("a body beyond the limit: %d", w.Code)
	}
}

// The catalogue offers an endpoint that the local data cannot serve, because the fallback may.
func testEndpointWithoutLocalData(t *testing.T, genome *genomedb.Registry) {
	e := geneModule().Endpoints[1]
	e.Spec.Examples = []apispec.Example{{Target: "/id/q", ContentType: apispec.JSON}}

	for _, fallback := range []http.Handler{nil, &completeServer{}} {
		h := mustNew(t, Config{Modules: moduleOf(e), Genome: genome, Upstream: fallback})
		if got := h.Catalogue().Endpoints[0].NoData; got != (fallback == nil) {
			t.Errorf("with the fallback %v, NoData is %v", fallback, got)
		}
	}
}

func testKeptRequests(t *testing.T, genome *genomedb.Registry) {
	h, _ := inFront(t, genome, "gene", "any", "stream")
	if err := h.compare(t.Context()); err != nil {
		t.Fatal(err)
	}

	var options, listed []string
	for letter := 'a'; letter <= 'q'; letter++ {
		options = append(options, strings.Repeat(string(letter), 41)+"=1")
		listed = append(listed, "option:"+strings.Repeat(string(letter), 40))
	}

	wantAnswers(t, h, [][2]string{
		{"/id/q", far},
		{"/wibble", "404 local …"},
		{"/gene/human/q", "404 local () …"},
		{"/gene/human/q?reads=funcgen", "503 local …--no-forward"},
		{"/gene/human/h1?reads=funcgen", "200 local (funcgen) …"},
		{"/gene/human/h1?reads=plugin", "200 local (option:plugin) …"},
		{"/gene/human/h1?" + strings.Join(options, "&"), "200 local (" + strings.Join(listed[:16], ", ") + ") …"},
		{"/gene/mus_musculus/m1", local},
		{"/any/hwrong", "503 local …may need species that are not loaded"},
		{"/any/h1", "200 local (other-species) …"},
		{"/stream/human?reads=funcgen hwanting Accept=" + apispec.NDJSON, `200 local (funcgen) {"id":"hwanting"}` + "\n"},
	})

	// The operator's choice holds for all clients, and a client's only for itself.
	for line, storable := range map[string]bool{
		"/gene/human/h1?reads=funcgen":               true,
		"/id?reads=funcgen h1 Ensembl-Forward=never": false,
	} {
		if got := ask(h, line).Header().Get("Cache-Control"); (got != "no-store") != storable {
			t.Errorf("%s has the Cache-Control %q, want storable to be %v", line, got, storable)
		}
	}
}

func testConflicts(t *testing.T, genome *genomedb.Registry) {
	const rest = " on the upstream server"
	differing := func(name string) string { return `{"name":"` + name + `","release":9}` }

	for _, c := range []struct{ target, body, want string }{
		{vertebrates, listing(human, mouse), "<nil>"},
		{vertebrates, "503", "<nil>"},
		{vertebrates, listing(human, differing("mus_musculus")), "mus_musculus has release 115 here and 9" + rest},
		{metazoa, "404", "<nil>"}, // an older schema belongs to the main release,
		{"/info/assembly/yeti", "404", "yeti has release none here and 115" + rest},
		{"/info/assembly/yeti", "503", "<nil>"},
		{vertebrates, listing(differing("homo_sapiens"), differing("mus_musculus"), differing("yeti")),
			"mus_musculus has release 115 here and 9" + rest + "; yeti has release none here and 9" + rest},
		{metazoa, listing(differing("homo_sapiens"), differing("mus_musculus"), differing("yeti"),
			differing("danio_rerio")), "mus_musculus has release 115 here and 9" + rest + "; 1 more species differs"},
	} {
		h, server := inFront(t, genome)
		server.bodies[vertebrates], server.bodies["/info/assembly/danio_rerio"] = listing(human, mouse), "{}"
		server.bodies[c.target] = c.body
		h.SetFallbackRelease("115", "", nil)

		if err := h.CheckFallback(t.Context(), genome); !strings.HasSuffix(fmt.Sprint(err), c.want) {
			t.Errorf("%s with %s: %v", c.target, c.body, err)
		}
	}
}

func testChangesUpstream(t *testing.T, genome *genomedb.Registry) {
	h, server := inFront(t, genome)
	for _, step := range []struct{ species, request, want string }{
		{listing(human, mouse), "/id/m1", local},
		{listing(human, strings.Replace(mouse, "39", "40", 1)), "/id/m1?reads=cdna", local},
		{listing(human, mouse), "/id/m1?reads=cdna", far},
		{listing(human, strings.Replace(mouse, "}", `,"groups":["core"]}`, 1)), "/id/m1?reads=cdna", local},
		{listing(human, strings.Replace(mouse, "115}", `116}`, 1)), "/id/m1?reads=cdna", local},
		{listing(strings.Replace(human, "Human", "man", 1), `{"name":"mus_musculus","aliases":["Human"]}`),
			"/gene/human/h1", far},
	} {
		server.bodies[vertebrates] = step.species
		if err := h.compare(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantAnswers(t, h, [][2]string{{step.request, step.want}})
	}

	server.release = "110"
	wantAnswers(t, h, [][2]string{{"/id/q", far}})
	server.release = "116"
	wantAnswers(t, h, [][2]string{{"/id/q", "503 …changing its release"}, {"/id q,y1", "503 …changing its release"}})

	server.release, server.bodies["/id"] = "", "404"
	wantAnswers(t, h, [][2]string{{"/id q,y1", `200 local, upstream () [{"id":"y1"}]`}})
	server.bodies["/id"] = "429"
	wantAnswers(t, h, [][2]string{{"/id q,y1", "429 upstream () 429"}, {"/id q", "429 upstream () 429"}})

	server.bodies["/id"] = "abort"
	wantAnswers(t, h, [][2]string{{"/id q,y1", "503 …cut short"}})
	server.bodies["/id"] = "<html>"
	wantAnswers(t, h, [][2]string{{"/id q,y1", "200 upstream () <html>"}})

	// One list suffices if it has each species.
	second := server.bodies[metazoa]
	server.bodies[vertebrates] = listing(human, mouse, `{"name":"danio_rerio"}`, `{"name":"yeti"}`)
	server.bodies[metazoa] = "504"
	if err := h.compare(t.Context()); err != nil {
		t.Errorf("with all species in the first list, and without the second: %v, want no error", err)
	}
	server.bodies[metazoa] = second

	// The zebrafish has the same release on both sides, but the ontology has not.
	server.bodies[vertebrates] = listing(human)
	server.bodies["/info/assembly/mus_musculus"] = "400 unknown species"
	h.SetFallbackRelease("116", "", []string{"110"})
	wantAnswers(t, h, [][2]string{{"/id/q", far}, {"/id/d1", local}, {"/id/d1?reads=ontology", far}})

	h.SetFallbackRelease("117", "", nil)
	server.bodies[vertebrates] = "503"
	wantAnswers(t, h, [][2]string{{"/id/h1", local}, {"/id/q", "503 local …has not told its release and species"}})
	if release := h.Catalogue().Release; release != "117" {
		t.Errorf("the catalogue has release %s", release)
	}
}
