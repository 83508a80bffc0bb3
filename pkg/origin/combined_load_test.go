package origin

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

const offersLoads = " " + header.Optional + "=yes"

func testLoadsAfterAFailure(t *testing.T, genome *genomedb.Registry) {
	_, complete := inFront(t, genome)
	complete.bodies[vertebrates] = listing(human, mouse)
	server := &failingServer{completeServer: *complete, status: http.StatusServiceUnavailable}

	var listings int
	loadable := func(context.Context, string) ([]string, error) {
		listings++
		return []string{"rara_avis"}, nil
	}
	h := mustNew(t, Config{Genome: genome, Upstream: server, Loadable: loadable})
	h.SetFallbackRelease("115", "", []string{"110"})

	wantAnswers(t, h, [][2]string{{"/gene/rara_avis/hstored" + offersLoads, far}})
	if listings > 0 {
		t.Error("a request that the server answers has waited for the download site's list of species")
	}

	wantAnswers(t, h, [][2]string{
		{"/gene/human/h1" + offersLoads, local},
		{"/gene/human/h1?reads=funcgen" + offersLoads, "200 local (funcgen) …"},
		{"/id h1,ENSGALG00010000001" + offersLoads, "503 …"},
		{"/gene/human/q" + offersLoads, "503 …"},
		{"/wibble" + offersLoads, "503 …"},
	})

	// A load would have to replace that genome, which has a sample.
	h = mustNew(t, Config{Genome: genomedb.Empty(115, "GRCh38"), Upstream: server, Loadable: loadable})
	h.SetFallbackRelease("115", "", nil)
	wantAnswers(t, h, [][2]string{{"/gene/chicken/h1" + offersLoads, "424 …"}, {"/gene/chicken/h1", "503 …"}})
	wantAnswers(t, h, [][2]string{{"/id ENSGALG00010000001" + offersLoads, "424 …"}})

	// Without any data, the origin is a mirror, also for streams.
	wantAnswers(t, h, [][2]string{{"/stream/human stored Accept=" + apispec.NDJSON, far}})

	named := ask(h, "/gene/rara_avis/h1"+offersLoads).Header().Get(header.Refusal)
	if !strings.Contains(named, "rara_avis") {
		t.Errorf("a request for a species that only the site lists names the loads %q", named)
	}

	for _, server.status = range []int{http.StatusBadRequest, http.StatusTooManyRequests} {
		if got := ask(h, "/gene/chicken/h1"+offersLoads).Code; got != server.status {
			t.Errorf("the server's status %d became %d", server.status, got)
		}
	}

	server.status = http.StatusServiceUnavailable
	h.SetFallbackRelease("116", "", nil)
	if got := ask(h, "/gene/chicken/h1"+offersLoads).Code; got != server.status {
		t.Errorf("status %d for a server of another release than the loads', want %d", got, server.status)
	}
}

// lateServer tells its release only to a request that waits for it.
type lateServer struct {
	*completeServer
	tell func()
}

func (s *lateServer) AwaitRelease(context.Context) {
	time.Sleep(time.Minute)
	s.tell()
}

func testLateRelease(t *testing.T, genome *genomedb.Registry) {
	_, complete := inFront(t, genome)
	server := &lateServer{completeServer: complete}
	h := mustNew(t, Config{Genome: genome, Upstream: server})
	server.tell = func() { h.SetFallbackRelease("115", "", []string{"110"}) }

	began := time.Now()
	wantAnswers(t, h, [][2]string{
		{"/gene/human/h1", local},
		{"/gene/human/h1?reads=funcgen Cache-Control=only-if-cached", "200 local (funcgen) …"},
	})
	if waited := time.Since(began); waited > 0 {
		t.Errorf("requests that do not need the server have waited for %v", waited)
	}

	wantAnswers(t, h, [][2]string{{"/gene/human/h1?reads=funcgen", far}})
}

// The server's first answer may show that the release of an earlier run is over.
func testReleaseChangesDuringARequest(t *testing.T, genome *genomedb.Registry) {
	_, complete := inFront(t, genome)
	complete.bodies[vertebrates] = listing(human, mouse)

	var h *Handler
	moving := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/gene/chicken/c1" && complete.release == "" {
			complete.release = "116"
			h.SetFallbackRelease("116", "", nil)
		}
		complete.ServeHTTP(w, r)
	})

	none := func(context.Context, string) ([]string, error) { return nil, nil }
	h = mustNew(t, Config{Genome: genome, Upstream: moving, Loadable: none})
	h.SetFallbackRelease("115", "", []string{"110"})

	wantAnswers(t, h, [][2]string{{"/gene/chicken/c1" + offersLoads, far}})
}
