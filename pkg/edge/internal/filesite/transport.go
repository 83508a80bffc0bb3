// Package filesite is an edge's way to the download sites that it mirrors. Each response of such a site passes its
// [Transport], so the layers above see one safe header and one body, however many requests that body has taken.
package filesite

import (
	"net/http"
	"sync/atomic"
	"time"

	"mirrornet/pkg/internal/budget"
	"mirrornet/pkg/internal/ranges"
	"mirrornet/pkg/internal/ttlmap"
	"mirrornet/pkg/rfc9111"
)

const (
	// maxSplits is the number of files that are read over several connections at once, if the budget is large.
	maxSplits = 4

	// After a refusal, a site gets one connection for each download. Its Retry-After applies within these limits.
	minRest = time.Minute
	maxRest = time.Hour
)

// Transport sends requests to download sites. All exported fields are required. It is safe for concurrent use.
type Transport struct {
	Base        http.RoundTripper
	Budget      *budget.Budget // with a Limit; the ranges that wait for their turn take up to half of it
	Connections int            // the most for one download

	splits  atomic.Int64
	resting ttlmap.Set // the hosts that have refused a request
}

// RoundTrip implements [http.RoundTripper].
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.WithContext(r.Context())
	r.Header = only(r.Header, requestFields)

	resp, err := t.send(r)
	if err != nil {
		return nil, err
	}

	if d := t.newDownload(r, resp); d != nil {
		resp.Body = d
	}
	resp.Header = mirroredHeader(resp)
	return resp, nil
}

// send sends one request, and notes if the site refuses it.
func (t *Transport) send(r *http.Request) (*http.Response, error) {
	resp, err := t.Base.RoundTrip(r)

	switch now := time.Now(); {
	case err != nil && r.Context().Err() == nil:
		t.resting.Add(r.URL.Host, minRest, now)
	case err == nil && isRefusal(resp.StatusCode):
		wanted, _ := rfc9111.RetryAfter(resp.Header, now)
		t.resting.Add(r.URL.Host, min(max(wanted, minRest), maxRest), now)
	}
	return resp, err
}

func isRefusal(status int) bool {
	return status == http.StatusTooManyRequests || status >= http.StatusBadGateway
}

// admit is [ranges.File.Admit] for a download from a host.
func (t *Transport) admit(host string) (leave func(), ok bool) {
	const cost = ranges.AdmittedBytes
	if t.Connections == 1 || t.resting.Has(host, time.Now()) {
		return nil, false
	}

	hasPlace := t.splits.Add(1) <= min(maxSplits, t.Budget.Limit/2/cost)
	hasMemory := hasPlace && t.Budget.Reserve(cost, cost)
	if !hasMemory {
		t.splits.Add(-1)
		return nil, false
	}

	return func() {
		t.Budget.Release(cost)
		t.splits.Add(-1)
	}, true
}
