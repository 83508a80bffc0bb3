package origin

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// failingServer lists its species, and has stored the results of the IDs that begin with "stored". It fails the rest.
type failingServer struct {
	completeServer
	status  int
	counted []bool
}

func (s *failingServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(strings.NewReader(string(body)))

	isStored := strings.Contains(string(body), `["stored"]`) || strings.HasSuffix(r.URL.Path, "/hstored")
	if isStored || s.bodies[r.RequestURI] != "" {
		s.completeServer.ServeHTTP(w, r)
		return
	}

	w.Header().Set("Retry-After", "5")
	http.Error(w, "failed", s.status)
}

func (s *failingServer) CountResponse(answered bool) { s.counted = append(s.counted, answered) }

// retired is an ID of a loaded species, whose dump does not have it.
const retired = "ENSG00000999999"

func testFailingServer(t *testing.T, genome *genomedb.Registry) {
	const whole, part = " " + header.Elements + "=" + elements.Whole, " " + header.Elements + "=" + elements.Part

	_, complete := inFront(t, genome)
	complete.bodies[vertebrates] = listing(human, mouse)
	server := &failingServer{completeServer: *complete}
	h := mustNew(t, Config{Genome: genome, Upstream: server})
	h.SetFallbackRelease("115", "", []string{"110"})

	for _, server.status = range []int{400, 404, 429, 500, 502, 503, 504} {
		failed := fmt.Sprint(server.status, " upstream () failed\n")

		wantAnswers(t, h, [][2]string{
			{"/gene/human/hstored?reads=funcgen", far},
			{"/gene/human/h1?reads=funcgen", `200 local (funcgen) {"id":"h1"}`},
			{"/gene/human/h1?reads=cache", "200 local (release) …"},
			{"/gene/human/h1?odd=1", "200 local (option:odd) …"},
			{"/any/h1", "200 local (other-species) …"},
			{"/id h1," + retired, `200 local (ids) [{"id":"h1"}]`},
			{"/id h1," + retired + whole, `200 local (ids) [{"id":"h1"}]`},
			{"/id h1,q" + part, "204 local () "},

			{"/id/q", failed},
			{"/id q,r", failed},
			{"/id h1,q", failed},
			{"/id h1,q" + whole, failed},
			{"/id h1,ENSGALG00010000001", failed},
			{"/gene/human/q", failed},
			{"/gene/human/hwrong?reads=funcgen", failed},
			{"/gene/rat/h1", failed},
			{"/wibble", failed},
		})
	}

	wantAnswers(t, h, [][2]string{
		{"/id?reads=funcgen h1,y1", `200 local (funcgen) [{"id":"h1"},{"id":"y1"}]`},
		{"/id stored,h1", `200 local, upstream () [{"id":"stored","far":1},{"id":"h1"}]`},
		{"/id?reads=funcgen stored,h1", `200 local, upstream (funcgen) [{"id":"stored","far":1},{"id":"h1"}]`},
	})

	head := ask(h, "/gene/human/h1?reads=funcgen If-None-Match="+ask(h, "/gene/human/h1").Header().Get("ETag")).Result()
	got := fmt.Sprint(head.StatusCode, head.Header["Cache-Control"], head.Header["Etag"], head.Header["Retry-After"])
	if want := "200 [no-store] [] []"; got != want {
		t.Errorf("a partial response has the status, Cache-Control, ETag and Retry-After %s, want %s", got, want)
	}

	server.counted = nil
	wantAnswers(t, h, [][2]string{{"/id/h1", local}, {"/id h1," + retired, "200 …"}, {"/id/q", "504 …"}})
	if want := []bool{true, false}; !slices.Equal(server.counted, want) {
		t.Errorf("a complete, a partial and a failed response count as %v, want %v", server.counted, want)
	}
}

// A server that counts as down may still hang. Only a request that has no local answer waits for it.
func testSilentServer(t *testing.T, genome *genomedb.Registry) {
	_, complete := inFront(t, genome)

	silent := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		canGiveUp := r.Context().Done() != nil
		if canGiveUp && !strings.HasPrefix(r.URL.Path, "/info/") {
			<-r.Context().Done()
			return
		}
		complete.ServeHTTP(w, r)
	})

	h := mustNew(t, Config{Genome: genome, Upstream: silent,
		UpstreamStatus: func() apispec.UpstreamStatus { return apispec.UpstreamStatus{State: apispec.UpstreamDown} }})
	h.SetFallbackRelease("115", "", []string{"110"})

	wantAnswers(t, h, [][2]string{
		{"/gene/human/h1?reads=funcgen", "200 local (funcgen) …"},
		{"/gene/human/q?reads=funcgen", far},
	})
}

func testOtherRelease(t *testing.T, genome *genomedb.Registry) {
	h, server := inFront(t, genome)
	server.bodies[vertebrates] = listing(`{"name":"homo_sapiens","aliases":["hsapiens"],"release":116}`)
	server.bodies["/info/assembly/mus_musculus"] = "400 unknown species"
	server.bodies["/lookup/id/new"] = `{"species":"homo_sapiens"}`
	server.bodies["/lookup/id/rat"] = `{"species":"rattus_norvegicus"}`
	server.bodies["/lookup/id"] = `{"new":{"species":"homo_sapiens"},"rat":{"species":"rattus_norvegicus"},"q":null}`
	h.SetFallbackRelease("116", "", []string{"110"})

	wantAnswers(t, h, [][2]string{
		{"/gene/human/h1?reads=funcgen", local},
		{"/gene/hsapiens/h1?reads=funcgen", local},
		{"/id/h1?species=hsapiens", local},
		{"/gene/human/new", "404 local …"},
		{"/id/new", "404 local …"},
		{"/id/rat", far},
		{"/id h1,new", `200 local () [{"id":"h1"}]`},
		{"/id h1,new,rat", `200 local, upstream () [{"id":"h1"},{"id":"rat","far":1}]`},
	})

	server.bodies["/lookup/id/rat"] = "503"
	wantAnswers(t, h, [][2]string{{"/id/rat", "503 upstream () 503"}, {"/id h1,rat", "503 upstream () 503"}})

	server.bodies["/lookup/id/rat"], server.bodies["/id"] = "{}", "[]"
	for line, want := range map[string]string{"/id/h1": "115", "/id h1,q": "115", "/id/rat": "116"} {
		if got := ask(h, line).Header().Get(header.Release); got != want {
			t.Errorf("%s has the release %q, want %s", line, got, want)
		}
	}
}
