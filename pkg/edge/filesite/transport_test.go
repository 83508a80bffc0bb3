package filesite

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/util/limit/budget"
)

// pacedSite has the same file at each path. A response carries 256 KiB a second.
type pacedSite struct {
	content []byte
	base    *url.URL
	through *Transport
	version atomic.Int64 // changes only the ETag

	mu           sync.Mutex // guards the fields below
	active, peak int
}

func newPacedSite(n *simnet.Network, size, places, httpVersion int) *pacedSite {
	s := &pacedSite{content: make([]byte, size), base: &url.URL{Scheme: "http", Host: "site"}}
	rand.NewChaCha8([32]byte{}).Read(s.content)

	var protocols http.Protocols
	protocols.SetHTTP1(httpVersion == 1)
	protocols.SetUnencryptedHTTP2(httpVersion == 2)
	go (&http.Server{Handler: s, Protocols: &protocols}).Serve(n.Host("site").Listen(80))

	base := &http.Transport{DialContext: n.Host("edge").Dial, Protocols: &protocols, MaxIdleConnsPerHost: 100}
	s.through = &Transport{Base: base, Budget: &budget.Budget{Limit: 1 << 30}, Connections: 8, Places: places}
	return s
}

func (s *pacedSite) count(change int) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.active += change
	s.peak = max(s.peak, s.active)
}

func (s *pacedSite) mostAtOnce() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.peak
}

func (s *pacedSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	time.Sleep(time.Millisecond) // the handler that has had this place returns first
	s.count(1)
	defer s.count(-1)

	w.Header().Set("Content-Type", "application/gzip")
	w.Header().Set("ETag", fmt.Sprintf(`"%d"`, s.version.Load()))
	http.ServeContent(w, r, "", time.Time{}, pacedReader{bytes.NewReader(s.content), r.Context()})
}

type pacedReader struct {
	io.ReadSeeker
	ctx context.Context
}

func (r pacedReader) Read(p []byte) (int, error) {
	select {
	case <-time.After(time.Duration(len(p)) * time.Second >> 18):
	case <-r.ctx.Done():
		return 0, io.ErrClosedPipe
	}

	return r.ReadSeeker.Read(p)
}

func (s *pacedSite) open(ctx context.Context, name string) (*http.Response, error) {
	r, _ := http.NewRequestWithContext(ctx, "GET", s.base.String()+"/"+name, nil)
	return s.through.To(s.base, new(KnownFiles)).RoundTrip(r)
}

// download checks a whole file, which the client begins to read after a pause.
func (s *pacedSite) download(t *testing.T, name string, pause time.Duration) {
	resp, err := s.open(t.Context(), name)
	if err != nil {
		t.Errorf("%s: %v", name, err)
		return
	}
	defer resp.Body.Close()

	time.Sleep(pause)
	if got, err := io.ReadAll(resp.Body); err != nil || !bytes.Equal(got, s.content) {
		t.Errorf("%s: got %d bytes and %v, want the file", name, len(got), err)
	}
}

func (s *pacedSite) wantAllFree(t *testing.T) {
	t.Helper()

	time.Sleep(time.Second)
	if running, waiting := s.through.Use(s.base); running+waiting != 0 {
		t.Errorf("at the end, %d requests run and %d wait", running, waiting)
	}
}

func TestStuckClientsStarveNobody(t *testing.T) {
	for _, httpVersion := range []int{1, 2} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			s := newPacedSite(n, 1<<20, 3, httpVersion)

			var stalled, fast sync.WaitGroup
			for i := range 4 {
				stalled.Go(func() { s.download(t, fmt.Sprint("stalled", i), time.Hour) })
			}
			time.Sleep(time.Second)

			began := time.Now()
			for i := range 5 {
				fast.Go(func() { s.download(t, fmt.Sprint("fast", i), 0) })
			}
			fast.Wait()
			took := time.Since(began)

			stalled.Wait()
			if peak := s.mostAtOnce(); peak != 3 || took > 30*time.Second {
				t.Errorf("HTTP/%d: the site had %d requests at once, and the fast clients took %s", httpVersion, peak, took)
			}
			s.wantAllFree(t)
		})
	}
}

func TestSplitShrinksForOtherRequests(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		s := newPacedSite(n, 16<<20, 9, 1)

		var all sync.WaitGroup
		began := time.Now()
		all.Go(func() { s.download(t, "split", 0) })
		time.Sleep(time.Second)

		// Three clients hold a place each, and read nothing.
		others, leave := context.WithCancel(t.Context())
		for i := range 3 {
			if _, err := s.open(others, fmt.Sprint("other", i)); err != nil {
				t.Fatal(err)
			}
		}

		all.Wait()
		took := time.Since(began)
		leave()

		if peak := s.mostAtOnce(); peak > 9 || took > 20*time.Second {
			t.Errorf("the site had %d requests at once, and the file took %s; want at most 9, and a split", peak, took)
		}
		s.wantAllFree(t)
	})
}

func TestSplitReturnsAfterEachCrowd(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		s := newPacedSite(n, 16<<20, 9, 1)

		var all sync.WaitGroup
		began := time.Now()
		all.Go(func() { s.download(t, "split", 0) })

		for range 3 {
			time.Sleep(500 * time.Millisecond)
			crowd, leave := context.WithTimeout(t.Context(), 3*time.Second)
			for i := range 8 {
				go s.open(crowd, fmt.Sprint("other", i))
			}
			<-crowd.Done()
			leave()
		}

		all.Wait()
		if took := time.Since(began); took > 30*time.Second {
			t.Errorf("the file took %s, want less than half the time of one connection", took)
		}
		s.wantAllFree(t)
	})
}
