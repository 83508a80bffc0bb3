package hostroute

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// routerBefore starts a router for own data at the host "own", whose upstream server has a timeout of ten minutes.
func (w *world) routerBefore(u Upstream, isAbsent bool) (*Router, error) {
	u.Timeout, u.IsAbsent = 10*time.Minute, func() bool { return isAbsent }

	cfg := w.config("http://own")
	cfg.Names, cfg.Upstreams = map[string]string{"own": "--upstream"}, map[string]*Upstream{"own": &u}
	return New(w.t.Context(), cfg)
}

func TestStartWaitsForASlowUpstream(t *testing.T) {
	for name, c := range map[string]struct {
		delay    time.Duration
		isAbsent bool
		took     time.Duration
		starts   bool
	}{
		"slow":          {3 * time.Minute, false, 3 * time.Minute, true},
		"hung":          {time.Hour, false, 10*time.Minute + inquiryTime, false},
		"no connection": {time.Hour, true, inquiryTime, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t)
			w.set("own", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if strings.HasPrefix(r.URL.Path, "/info/") {
					select {
					case <-time.After(c.delay):
					case <-r.Context().Done():
					}
				}
				humanMock("own", "116", "GRCh38").ServeHTTP(w, r)
			}))

			began := time.Now()
			_, err := w.routerBefore(Upstream{}, c.isAbsent)
			if took := time.Since(began); took != c.took || (err == nil) != c.starts {
				t.Errorf("%s: %v after %v; want a start to be %v after %v", name, err, took, c.starts, c.took)
			}
		})
	}
}

// beforeSlowUpstream is local data without human. Its upstream server has GRCh37, takes a minute, and nothing is stored.
func beforeSlowUpstream(w http.ResponseWriter, r *http.Request) {
	isLocal := r.URL.Path == "/info/data" || r.URL.Path == martPath || r.URL.Path == "/local"

	switch {
	case isLocal:
		w.Header().Set("Ensembl-Source", "local")
	case strings.Contains(r.Header.Get("Cache-Control"), "only-if-cached"):
		w.WriteHeader(http.StatusGatewayTimeout)
		return
	default:
		time.Sleep(time.Minute)
		w.Header().Set("Ensembl-Source", "upstream")
	}
	humanMock("own", "116", "GRCh37").ServeHTTP(w, r)
}

func TestOnlyWhatNeedsTheUpstreamWaits(t *testing.T) {
	for assumed, c := range map[string]struct {
		host   string
		status int // of the upstream's answer
	}{
		"GRCh37": {"http://grch37.rest.ensembl.org", http.StatusOK},
		"":       {"http://rest.ensembl.org", http.StatusBadGateway},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t)
			w.set("own", http.HandlerFunc(beforeSlowUpstream))

			began := time.Now()
			rt, err := w.routerBefore(Upstream{IsFallback: true, Human: assumed}, false)
			if err != nil {
				t.Fatal(err)
			}

			expect(t, rt, c.host+"/local", http.StatusOK, "own /local")
			if took := time.Since(began); took > 0 {
				t.Errorf("the start and a local answer took %v", took)
			}

			// The assumption of the start is no reason to pass on an answer of another assembly.
			expect(t, rt, c.host+"/far", c.status, "")
		})
	}
}
