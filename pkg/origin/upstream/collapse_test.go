package upstream

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// slowAPI is an in-memory API that takes a second to respond.
type slowAPI struct {
	status                   int
	cacheControl             string
	body                     []byte
	requests, traced, closed atomic.Int32
}

type traceKey struct{}

func (a *slowAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	a.requests.Add(1)
	if r.Context().Value(traceKey{}) != nil {
		a.traced.Add(1)
	}
	time.Sleep(time.Second)
	return &http.Response{StatusCode: a.status, Header: http.Header{"Cache-Control": {a.cacheControl}},
		Body: countedBody{bytes.NewReader(a.body), &a.closed}}, nil
}

type countedBody struct {
	io.Reader
	closed *atomic.Int32
}

func (b countedBody) Close() error {
	b.closed.Add(1)
	return nil
}

// overlap sends n identical requests concurrently.
func overlap(ctx context.Context, tr *Transport, n int) {
	var clients sync.WaitGroup
	for range n {
		clients.Go(func() {
			if resp, err := tr.RoundTrip(httptest.NewRequestWithContext(ctx, "GET", "http://api.test/x", nil)); err == nil {
				resp.Body.Close()
			}
		})
	}
	clients.Wait()
}

func TestRequestsCollapseAfterAnUnstorableResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := &slowAPI{status: 400, cacheControl: "no-store"}
		tr := newMirror(t, Config{Base: api})
		overlap(t.Context(), tr, 1)
		api.status, api.cacheControl = 200, "max-age=60"
		overlap(t.Context(), tr, 3)
		if n := api.requests.Load(); n != 2 {
			t.Errorf("the API got %d requests, want 2", n)
		}
	})
}

func TestBackgroundRevalidationKeepsContextValues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := &slowAPI{status: 200, cacheControl: "max-age=60, stale-while-revalidate=600"}
		tr := newMirror(t, Config{Base: api})
		for range 2 {
			overlap(context.WithValue(t.Context(), traceKey{}, true), tr, 1)
			time.Sleep(2 * time.Minute)
		}
		if n := api.traced.Load(); n != 2 {
			t.Errorf("%d API requests had the value, want 2", n)
		}
	})
}

func TestAbandonedLongBodyIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := &slowAPI{status: 200, body: make([]byte, 17<<20)}
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		overlap(ctx, newMirror(t, Config{Base: api}), 1)
		time.Sleep(time.Minute)
		if api.closed.Load() == 0 {
			t.Error("the API's response body is still open")
		}
	})
}
