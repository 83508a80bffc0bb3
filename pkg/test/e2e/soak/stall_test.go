//go:build linux

package soak

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/test/e2e/soak/checker"
	"mirrornet/pkg/test/sim/standin"
)

// A stall is the way in which a source falls silent.
type stall struct {
	dataset    checker.Dataset // a relay stalls for Relayed, and the upstream server for Mirror
	withinBody bool            // otherwise before the header
	// process means that all connections of a relay stall, as if it were frozen. That ends with the trial. A single
	// connection stalls until the other side closes it.
	process bool
	// slow means that the upstream server answers after all, when the trial ends.
	slow bool
}

// A trap makes a source stall at the next request that contains a text.
type trap struct {
	stall
	text   string
	sprung chan struct{}   // closed once the source is silent
	lasts  context.Context // ends with the trial
}

// traps holds the traps that wait for their requests.
type traps struct {
	mu      sync.Mutex
	waiting []*trap
}

// set returns a new trap, and the function that ends it.
func (all *traps) set(ctx context.Context, how stall, text string) (t *trap, end func()) {
	lasts, cancel := context.WithCancel(ctx)
	t = &trap{stall: how, text: text, sprung: make(chan struct{}), lasts: lasts}

	all.mu.Lock()
	defer all.mu.Unlock()

	all.waiting = append(all.waiting, t)
	return t, func() {
		cancel()
		all.remove(func(other *trap) bool { return other == t })
	}
}

// take returns the trap for a request's path and body, or nil. A trap catches only one request.
func (all *traps) take(dataset checker.Dataset, request string) *trap {
	return all.remove(func(t *trap) bool { return t.dataset == dataset && strings.Contains(request, t.text) })
}

func (all *traps) remove(matches func(*trap) bool) *trap {
	all.mu.Lock()
	defer all.mu.Unlock()

	i := slices.IndexFunc(all.waiting, matches)
	if i < 0 {
		return nil
	}

	t := all.waiting[i]
	all.waiting = slices.Delete(all.waiting, i, i+1)
	return t
}

// upstreamFault is the hook of the upstream server.
func (s *soak) upstreamFault(r standin.Request) *standin.Fault {
	t := s.traps.take(checker.Mirror, r.Path+string(r.Body))
	if t == nil {
		return nil
	}

	close(t.sprung)

	switch {
	case t.slow:
		<-t.lasts.Done()
		return nil
	case t.withinBody:
		return standin.StalledBody
	default:
		return standin.LostRequest
	}
}

// A relay passes on the responses of another origin, unless a trap stalls it.
type relay struct {
	origin http.Handler
	traps  *traps
	frozen sync.RWMutex // held while the whole relay stalls
}

func (s *soak) startRelay(h host) error {
	listener, err := net.Listen("tcp", h.address())
	if err != nil {
		return err
	}

	go http.Serve(listener, &relay{origin: standin.Proxy("http://" + pinnedReference.address()), traps: &s.traps})
	return nil
}

func (rl *relay) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response := httptest.NewRecorder()
	rl.origin.ServeHTTP(response, r.WithContext(context.Background())) // the proxy would log each abandoned request
	maps.Copy(w.Header(), response.Header())

	rl.frozen.RLock() // only waits for a thaw
	t := rl.traps.take(checker.Relayed, r.URL.Path)
	rl.frozen.RUnlock()

	switch {
	case t == nil:
		w.WriteHeader(response.Code)
	case t.withinBody:
		// Without a length, a silent body could be a stream that pauses. An edge shares a body after its first MiB.
		w.Header().Del("Content-Length")
		w.Header().Del("Mirror-Content-Length")
		w.WriteHeader(response.Code)
		w.Write(response.Body.Next(response.Body.Len() * 9 / 10))
		http.NewResponseController(w).Flush()
		rl.fallSilent(t, r)
	default:
		rl.fallSilent(t, r)
		w.WriteHeader(response.Code)
	}

	w.Write(response.Body.Bytes())
}

// fallSilent returns when a trap's stall ends.
func (rl *relay) fallSilent(t *trap, r *http.Request) {
	end := r.Context().Done()
	if t.process {
		rl.frozen.Lock()
		defer rl.frozen.Unlock()
		end = t.lasts.Done()
	}

	close(t.sprung)
	<-end
}

const (
	longPath = "/sequence/id/LONG"
	// longTarget has an option with which a mirror does not turn the request into a batch.
	longTarget = longPath + "?type=cdna"
	// longLength is more than the edges' cache.max_object, so they pass on ranges. A mirror stores the response.
	longLength = 4 << 20
)

// withLongResponse adds longTarget to an origin. Each hundred bytes of the response have a mark.
func withLongResponse(origin http.Handler) http.Handler {
	line := checker.PinnedMark + strings.Repeat("ACGT", 25)[len(checker.PinnedMark):]
	body := fmt.Appendf(nil, `{"id":"LONG","seq":"%s"}`, strings.Repeat(line, longLength/len(line)+1))

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != longPath {
			origin.ServeHTTP(w, r)
			return
		}

		w.Header().Set("Content-Type", jsonType)
		w.Write(body)
	})
}
