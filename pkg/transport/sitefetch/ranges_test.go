package sitefetch

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/util/wake"
)

const (
	longSize       = 12<<20 + 123
	connectionRate = 1 << 20 // bytes a second
	oneConnection  = longSize * time.Second / connectionRate
)

var randomBytes = sync.OnceValue(func() []byte {
	content := make([]byte, longSize+100)
	rand.NewChaCha8([32]byte{}).Read(content)
	return content
})

// longFile returns one of 100 versions of a file. All have the same size.
func longFile(version int64) []byte { return randomBytes()[version:][:longSize] }

// A quirk changes a site's response to its nth request. It reports whether it has responded itself.
type quirk func(s *slowSite, w http.ResponseWriter, r *http.Request, nth int64) bool

// slowSite gives each connection connectionRate.
type slowSite struct {
	quirk             quirk // may be nil
	version, requests atomic.Int64
}

func (s *slowSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	nth, version := s.requests.Add(1), s.version.Load()
	w.Header().Set("ETag", fmt.Sprintf(`"%d"`, version))

	if s.quirk == nil || !s.quirk(s, w, r, nth) {
		http.ServeContent(slowWriter{w, r.Context()}, r, "f", time.Time{}, bytes.NewReader(longFile(version)))
	}
}

type slowWriter struct {
	http.ResponseWriter
	ctx context.Context
}

func (w slowWriter) Write(p []byte) (int, error) {
	if !wake.After(w.ctx, time.Duration(len(p))*time.Second/connectionRate) {
		return 0, w.ctx.Err()
	}
	return w.ResponseWriter.Write(p)
}

// onRequests returns a quirk that calls h for some requests. The site then responds as usual, unless status is set.
func onRequests(first, last int64, status int, h func(*slowSite, http.ResponseWriter, *http.Request)) quirk {
	return func(s *slowSite, w http.ResponseWriter, r *http.Request, nth int64) bool {
		if nth < first || nth > last {
			return false
		}
		if status != 0 {
			w.WriteHeader(status)
			return true
		}

		h(s, w, r)
		return false
	}
}

func wantFile(t *testing.T, path string, version int64) {
	t.Helper()
	if got, err := os.ReadFile(path); !bytes.Equal(got, longFile(version)) {
		t.Errorf("got %d bytes, %v; they are not those of version %d", len(got), err, version)
	}
}

func TestLongFileInRanges(t *testing.T) {
	const all = 1000

	sends := func(name, value string) quirk {
		return onRequests(1, all, 0, func(_ *slowSite, w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(name, value)
		})
	}
	otherTag := func(_ *slowSite, w http.ResponseWriter, _ *http.Request) { w.Header().Set("ETag", `"other"`) }
	whole := func(_ *slowSite, _ http.ResponseWriter, r *http.Request) { r.Header.Del("Range") }
	shifted := func(_ *slowSite, _ http.ResponseWriter, r *http.Request) { r.Header.Set("Range", "bytes=1-") }
	silent := func(_ *slowSite, _ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	late := func(_ *slowSite, _ http.ResponseWriter, r *http.Request) { wake.After(r.Context(), 6*time.Second) }
	cut := func(*slowSite, http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	replaced := func(s *slowSite, _ http.ResponseWriter, _ *http.Request) { s.version.Store(1) }
	unconditional := func(s *slowSite, _ http.ResponseWriter, r *http.Request) {
		s.version.Store(1)
		r.Header.Del("If-Range")
	}

	for name, c := range map[string]struct {
		connections int
		quirk       quirk
		least, most float64 // of the time of one connection
		requests    int64   // at most
	}{
		"eight connections": {8, nil, 0.125, 0.2, 25},
		"two connections":   {2, nil, 0.5, 0.6, 25},
		"one connection":    {1, nil, 0.99, 1.01, 1},

		"no strong validator":  {8, sends("ETag", `W/"0"`), 0.99, 1.01, 1},
		"a rate limit":         {8, sends("X-RateLimit-Limit", "1000"), 0.99, 1.01, 1},
		"a cache's miss":       {8, sends("Cache-Status", "a; hit, b; fwd=uri-miss"), 0.99, 1.01, 1},
		"a cache's hit":        {8, sends("Cache-Status", "a; fwd=uri-miss, b; hit"), 0.125, 0.2, 25},
		"a revalidated file":   {8, sends("Cache-Status", "b; fwd=stale; fwd-status=304"), 0.125, 0.2, 25},
		"a miss before that":   {8, sends("Cache-Status", "a; fwd=stale; fwd-status=304, b; fwd=miss"), 0.99, 1.01, 1},
		"no ranges":            {8, onRequests(1, all, 0, whole), 0.99, 1.01, 8},
		"other ranges":         {8, onRequests(2, all, 0, shifted), 0.99, 1.01, 8},
		"a second machine":     {8, onRequests(5, 5, 0, otherTag), 0.99, 1.01, 8},
		"429 at once":          {8, onRequests(3, all, 429, nil), 0.99, 1.01, 8},
		"403 at once":          {8, onRequests(2, all, 403, nil), 0.99, 1.01, 15},
		"a firewall":           {8, onRequests(2, all, 0, cut), 0.99, 1.01, 15},
		"one reset":            {8, onRequests(3, 3, 0, cut), 0.125, 0.25, 40},
		"one client at a time": {8, onRequests(2, all, 0, silent), 0.99, 1.01, 8},
		"503 before the file":  {8, onRequests(1, 1, 503, nil), 0.99, 1.1, 2},

		// Ranges begin at the same instant, so the twelfth request may be for any of them. The limits allow for that.
		"late first ranges":     {8, onRequests(2, 8, 0, late), 0.5, 0.7, 25},
		"429 later":             {8, onRequests(12, 12, 429, nil), 0.4, 0.9, 25},
		"an expired link":       {8, onRequests(12, 12, 403, nil), 0.125, 0.6, 50},
		"a stalled range":       {8, onRequests(12, 12, 0, silent), 5, 5.6, 50},
		"a new file":            {8, onRequests(12, 12, 0, replaced), 1, 1.3, 30},
		"and no If-Range there": {8, onRequests(12, all, 0, unconditional), 1, 1.4, 30},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &slowSite{quirk: c.quirk}
				client := &Client{HTTP: serveInMemory(t, s), Connections: NewConnections(c.connections)}
				path, began := filepath.Join(t.TempDir(), "f"), time.Now()

				if _, err := client.Fetch(t.Context(), somewhere, path, nil); err != nil {
					t.Fatal(err)
				}
				wantFile(t, path, s.version.Load())

				took := float64(time.Since(began)) / float64(oneConnection)
				if took < c.least || took > c.most || s.requests.Load() > c.requests {
					t.Errorf("took %.3f of one connection's time, in %d requests; want %v to %v, in at most %d",
						took, s.requests.Load(), c.least, c.most, c.requests)
				}
			})
		})
	}
}

func TestDownloadsShareTheConnectionsOfASite(t *testing.T) {
	for connections, q := range map[time.Duration]quirk{8: nil, 1: onRequests(1, 1, 429, nil)} {
		synctest.Test(t, func(t *testing.T) {
			client := &Client{HTTP: serveInMemory(t, &slowSite{quirk: q}), Connections: NewConnections(8)}
			client.Head(t.Context(), somewhere)
			began := time.Now()

			var downloads sync.WaitGroup
			for range 3 {
				path := filepath.Join(t.TempDir(), "f")
				downloads.Go(func() {
					client.Fetch(t.Context(), somewhere, path, nil)
					wantFile(t, path, 0)
				})
			}
			downloads.Wait()

			least := 3*oneConnection/connections - time.Millisecond
			if took := time.Since(began); took < least || took > least*3/2 {
				t.Errorf("three files took %v, want about %v, as on %d connections", took, least, int(connections))
			}
		})
	}
}

func TestRangesGoPastARedirect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &slowSite{quirk: func(_ *slowSite, w http.ResponseWriter, r *http.Request, nth int64) bool {
			if nth == 1 {
				http.Redirect(w, r, "/storage", http.StatusFound)
			} else if r.URL.Path != "/storage" {
				t.Errorf("request %d is for %s, want /storage", nth, r.URL)
			}
			return nth == 1
		}}

		client := &Client{HTTP: serveInMemory(t, s), Connections: NewConnections(8)}
		client.HTTP.CheckRedirect = nil

		got, _, err := client.Get(t.Context(), somewhere, longSize)
		if !bytes.Equal(got, longFile(0)) || s.requests.Load() < 9 {
			t.Errorf("got %d bytes in %d requests, %v; want the file in ranges", len(got), s.requests.Load(), err)
		}
	})
}

func TestInterruptedDownloadsOfAChangingFile(t *testing.T) {
	for seed := range uint64(10) {
		synctest.Test(t, func(t *testing.T) {
			random, s := rand.New(rand.NewPCG(seed, 0)), &slowSite{}
			path, network := filepath.Join(t.TempDir(), "f"), serveInMemory(t, s)

			fetchFor := func(limit time.Duration) error {
				ctx, cancel := context.WithTimeout(t.Context(), limit)
				defer cancel()

				_, err := (&Client{HTTP: network, Connections: NewConnections(8)}).Fetch(ctx, somewhere, path, nil)
				return err
			}

			for fetchFor(time.Duration(random.Int64N(int64(oneConnection/5)))) != nil {
				synctest.Wait()
				s.version.Add(random.Int64N(2))
			}
			wantFile(t, path, s.version.Load())
		})
	}
}

func FuzzParseContentRange(f *testing.F) {
	f.Add("bytes 2-3/4")
	f.Add("bytes */-9223372036854775808")

	f.Fuzz(func(t *testing.T, field string) {
		if start, size := parseContentRange(field); start < -1 || size < -1 {
			t.Errorf("%q: got %d and %d", field, start, size)
		}
	})
}
