package hostroute

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type hangingEnsembl struct{}

func (hangingEnsembl) RoundTrip(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
}

// giveUp sends a request that the client leaves after a time.
func giveUp(t *testing.T, rt *Router, target string, limit time.Duration) {
	t.Helper()

	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(limit, cancel)

	defer func() {
		if got := recover(); got != http.ErrAbortHandler {
			t.Errorf("GET %s ended with %v, want an aborted response", target, got)
		}
	}()
	send(rt, httptest.NewRequestWithContext(ctx, "GET", target, nil))
}

func TestSummaryCountsWhatWasGivenUp(t *testing.T) {
	const (
		gene   = "https://rest.ensembl.org/lookup/id/g1"
		second = time.Second
	)
	fallback := &Upstream{IsFallback: true, Timeout: 10 * time.Minute}

	for name, c := range map[string]struct {
		upstream *Upstream
		target   string
		limits   []time.Duration
		want     string
		timeout  string // that is advised
	}{
		"only request":    {fallback, gene, []time.Duration{10 * second}, "1 request for rest.ensembl.org given up", "2s"},
		"almost 4s":       {fallback, gene, []time.Duration{3990 * time.Millisecond}, "after 4s", "1s"},
		"patient client":  {fallback, gene, []time.Duration{300 * second}, "after 5m", "20s"},
		"cancelled":       {fallback, gene, []time.Duration{second}, "1 request for rest.ensembl.org given up", ""},
		"cancelled later": {fallback, gene, []time.Duration{60 * second, second}, "2 requests", "15s"},
		"short already": {&Upstream{IsFallback: true, Timeout: 2 * second}, gene,
			[]time.Duration{10 * second}, "after 10s", ""},
		"no local data": {&Upstream{Timeout: time.Hour}, gene, []time.Duration{10 * second}, "after 10s", ""},
		"no upstream":   {nil, gene, []time.Duration{10 * second}, "after 10s", ""},
		"BioMart":       {fallback, "https://www.ensembl.org" + martPath, []time.Duration{10 * second}, "after 10s", ""},
		"name of no server": {fallback, "https://grch37.rest.ensembl.org/lookup/id/g1", []time.Duration{10 * second},
			"1 request for grch37.rest.ensembl.org given up", ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t)
			w.set("own", humanMock("own", "116", "GRCh38").with(hang))

			cfg := w.config("http://own")
			cfg.Ensembl, cfg.Upstreams = hangingEnsembl{}, map[string]*Upstream{"own": c.upstream}
			rt, err := New(t.Context(), cfg)
			if err != nil {
				t.Fatal(err)
			}

			supply := func(context.Context, Demand) error {
				t.Errorf("%s: a client that has left started a download", name)
				return nil
			}
			rt.Allow(Downloads{OnlyMart: true, Supplies: map[string]Supply{"own": supply}})

			for _, limit := range c.limits {
				giveUp(t, rt, c.target, limit)
			}

			var summary strings.Builder
			rt.WriteSummary(&summary, nil)
			_, advice, _ := strings.Cut(summary.String(), "--upstream-timeout ")
			timeout, _, _ := strings.Cut(advice, " ")
			if !strings.Contains(summary.String(), c.want) || timeout != c.timeout {
				t.Errorf("%s: the summary is %q; want %q, and the timeout %q", name, &summary, c.want, c.timeout)
			}
		})
	}
}
