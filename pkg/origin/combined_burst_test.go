package origin

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/genomedb"
)

// burstingServer fails all requests for data until a time, and always those for the gene h2. It has kept its answer
// for the gene hkept for an hour.
type burstingServer struct {
	*completeServer
	status int
	until  time.Time
}

func (s *burstingServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	isFailing := time.Now().Before(s.until) || strings.HasSuffix(r.URL.Path, "/h2")

	switch {
	case strings.HasSuffix(r.URL.Path, "/hkept"):
		w.Header().Set("Age", "3600")
	case isFailing && !strings.HasPrefix(r.URL.Path, "/info/"):
		io.Copy(io.Discard, r.Body)
		http.Error(w, "failed", s.status)
		return
	}
	s.completeServer.ServeHTTP(w, r)
}

func beforeBursts(t *testing.T, genome *genomedb.Registry, timeout time.Duration) (*Handler, *burstingServer) {
	_, complete := inFront(t, genome)
	complete.bodies[vertebrates] = listing(human, mouse)
	server := &burstingServer{completeServer: complete, status: http.StatusServiceUnavailable}

	none := func(context.Context, string) ([]string, error) { return nil, nil }
	h := mustNew(t, Config{Genome: genome, Fallback: server, Loadable: none, UpstreamTimeout: timeout})
	h.SetFallbackRelease("115", "", []string{"110"})
	return h, server
}

func wantAnswerAfter(t *testing.T, h *Handler, request, want string, wait time.Duration) {
	t.Helper()

	began := time.Now()
	wantAnswers(t, h, [][2]string{{request, want}})
	if took := time.Since(began); took != wait {
		t.Errorf("%s took %v, want %v", request, took, wait)
	}
}

func testBursts(t *testing.T, genome *genomedb.Registry) {
	const (
		gene    = "/gene/human/h1?reads=funcgen" + offersLoads
		kept    = "/gene/human/hkept?reads=funcgen" + offersLoads
		partial = "200 local (funcgen) …"
		second  = time.Second
		outage  = time.Hour
	)
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
	}

	for name, c := range map[string]struct {
		earlier        string // a request that is answered before the errors
		pause, errors  time.Duration
		status         int
		timeout, waits time.Duration
		request, want  string
	}{
		"burst": {earlier: gene, errors: 8 * second, request: gene, want: far, waits: 8 * second},
		"batch": {earlier: gene, errors: 8 * second, request: "/id?reads=funcgen h1" + offersLoads,
			want: `200 upstream () [{"id":"h1","far":1}]`, waits: 8 * second},
		"species that is not loaded": {earlier: gene, errors: 8 * second,
			request: "/gene/chicken/c1?reads=variation" + offersLoads, want: far, waits: 8 * second},
		"rate limit": {earlier: gene, errors: 8 * second, status: 429, request: gene, want: far, waits: 8 * second},

		"outage": {earlier: gene, pause: 10 * second, errors: outage,
			request: gene, want: partial, waits: 20 * second},
		"short timeout": {earlier: gene, errors: outage, timeout: 2 * second,
			request: gene, want: partial, waits: 2 * second},
		"from the start":   {errors: outage, request: gene, want: partial},
		"old whole answer": {earlier: gene, pause: time.Minute, errors: outage, request: gene, want: partial},
		"kept answer":      {earlier: kept, errors: outage, request: gene, want: partial},
		"client's error":   {earlier: gene, errors: outage, status: 400, request: gene, want: partial},
		"a load suffices": {earlier: gene, errors: outage,
			request: "/id h1,ENSGALG00010000001" + offersLoads, want: "424 …"},
		"no downloads": {earlier: gene, errors: outage, request: "/gene/human/h1?reads=funcgen", want: partial},
	} {
		run(name, func(t *testing.T) {
			h, server := beforeBursts(t, genome, c.timeout)
			if c.earlier != "" {
				wantAnswerAfter(t, h, c.earlier, far, 0)
			}
			time.Sleep(c.pause)

			server.until = time.Now().Add(c.errors)
			if c.status != 0 {
				server.status = c.status
			}
			wantAnswerAfter(t, h, c.request, c.want, c.waits)
		})
	}

	run("no local answer", func(t *testing.T) {
		h, server := beforeBursts(t, genome, 0)
		wantAnswerAfter(t, h, gene, far, 0)

		for id, endpoint := range h.dispatcher.endpoints {
			needy := *endpoint
			needy.Needs = "variation"
			h.dispatcher.endpoints[id] = &needy
		}
		server.until = time.Now().Add(outage)
		wantAnswerAfter(t, h, "/gene/chicken/c1"+offersLoads, "503 …", 0)
	})

	run("an outage delays one request", func(t *testing.T) {
		h, server := beforeBursts(t, genome, 0)
		wantAnswerAfter(t, h, gene, far, 0)

		server.until = time.Now().Add(outage)
		wantAnswerAfter(t, h, gene, partial, longestBurst)
		wantAnswerAfter(t, h, kept, far, 0)
		wantAnswerAfter(t, h, gene, partial, 0)
	})

	run("inputs that always fail delay one request", func(t *testing.T) {
		const failing = "/gene/human/h2?reads=funcgen" + offersLoads

		h, server := beforeBursts(t, genome, 0)
		for _, wait := range []time.Duration{longestBurst, 0, 0} {
			wantAnswerAfter(t, h, gene, far, 0)
			wantAnswerAfter(t, h, failing, partial, wait)
		}

		time.Sleep(restAfterVainWait)
		wantAnswerAfter(t, h, gene, far, 0)
		server.until = time.Now().Add(8 * second)
		wantAnswerAfter(t, h, gene, far, 8*second)
	})

	run("answers to others do not prolong the wait", func(t *testing.T) {
		h, _ := beforeBursts(t, genome, 0)
		wantAnswerAfter(t, h, gene, far, 0)

		time.AfterFunc(longestBurst/2, func() { wantAnswers(t, h, [][2]string{{gene, far}}) })
		wantAnswerAfter(t, h, "/gene/human/h2?reads=funcgen"+offersLoads, partial, longestBurst)
	})

	run("the wait ends with the request", func(t *testing.T) {
		const limit = 2500 * time.Millisecond

		h, server := beforeBursts(t, genome, 0)
		wantAnswerAfter(t, h, gene, far, 0)
		server.until = time.Now().Add(outage)

		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(limit, cancel)
		r := httptest.NewRequestWithContext(ctx, http.MethodGet, "/gene/chicken/c1?reads=variation", nil)
		r.Header = http.Header{"Accept": {apispec.JSON}, advice.OptionalField: {"yes"}}

		w, began := httptest.NewRecorder(), time.Now()
		h.ServeHTTP(w, r)
		if took := time.Since(began); took != limit || w.Code != server.status {
			t.Errorf("status %d after %v, want the server's %d after %v", w.Code, took, server.status, limit)
		}

		// The script's next request must not run out of time too.
		wantAnswerAfter(t, h, gene, partial, 0)
	})
}
