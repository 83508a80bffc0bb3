package origin

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
)

// burstingServer fails all requests for data while it has a status. It has stored its answer for the gene hkept for an
// hour.
type burstingServer struct {
	*completeServer
	status int
}

func (s *burstingServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case strings.HasSuffix(r.URL.Path, "/hkept"):
		w.Header().Set("Age", "3600")
	case s.status != 0 && !strings.HasPrefix(r.URL.Path, "/info/"):
		io.Copy(io.Discard, r.Body)
		http.Error(w, "failed", s.status)
		return
	}
	s.completeServer.ServeHTTP(w, r)
}

// beforeBursts returns an origin whose endpoint /gene counts as one of /vep.
func beforeBursts(t *testing.T, genome *genomedb.Registry) (*Handler, *burstingServer) {
	_, complete := inFront(t, genome)
	complete.bodies[vertebrates] = listing(human, mouse)
	server := &burstingServer{completeServer: complete}

	module := geneModule()
	module.Endpoints[0].Spec.Tags = []string{"vep"}

	none := func(context.Context, string) ([]string, error) { return nil, nil }
	h := mustNew(t, Config{Modules: []ensembl.Module{module}, Genome: genome, Upstream: server, Loadable: none})
	h.SetFallbackRelease("115", "", []string{"110"})
	return h, server
}

func testBursts(t *testing.T, genome *genomedb.Registry) {
	const (
		gene    = "/gene/human/h1?reads=funcgen"
		kept    = "/gene/human/hkept?reads=funcgen"
		other   = "/id/h1?reads=funcgen"
		partial = "200 local (funcgen) …"
		refused = "503 …"
	)

	for name, c := range map[string]struct {
		earlier    string // a request that is answered before the errors
		pause      time.Duration
		status     int
		request    string
		want       string
		retryAfter string
	}{
		"burst":                {gene, 0, 500, gene, refused, "30"},
		"end of a burst":       {gene, 29500 * time.Millisecond, 502, gene, refused, "1"},
		"rate limit":           {gene, 10 * time.Second, 429, gene, refused, "20"},
		"after another answer": {other, 0, 503, gene, refused, "30"},
		"no download yet":      {gene, 0, 503, "/gene/chicken/c1" + offersLoads, refused, "30"},

		"outage":           {gene, longestBurst, 503, gene, partial, ""},
		"from the start":   {"", 0, 503, gene, partial, ""},
		"stored answer":    {kept, 0, 503, gene, partial, ""},
		"client's error":   {gene, 0, 400, gene, partial, ""},
		"only stored":      {gene, 0, 504, gene + " Cache-Control=only-if-cached", partial, ""},
		"another endpoint": {gene, 0, 503, other, partial, ""},

		"no true answer": {"", 0, 500, "/gene/human/q", refused, "5"},
		"no species":     {"", 0, 502, "/gene/chicken/c1", refused, "5"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h, server := beforeBursts(t, genome)
				if c.earlier != "" {
					wantAnswers(t, h, [][2]string{{c.earlier, far}})
				}
				time.Sleep(c.pause)

				server.status = c.status
				began := time.Now()
				wantAnswers(t, h, [][2]string{{c.request, c.want}})

				head := ask(h, c.request).Header()
				if head.Get("Retry-After") != c.retryAfter || time.Since(began) > 0 {
					t.Errorf("Retry-After is %q after %v, want %q at once", head.Get("Retry-After"), time.Since(began),
						c.retryAfter)
				}
				if c.want == partial && head.Get("Cache-Control") != "no-store" {
					t.Errorf("the local answer has the Cache-Control %q, want no-store", head.Get("Cache-Control"))
				}
			})
		})
	}
}
