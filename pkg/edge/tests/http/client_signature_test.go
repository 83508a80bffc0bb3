package http_test

import (
	"io"
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/rig"
)

// limited is an origin that allows each client a number of requests.
func limited(keys *clientsig.Keys, each int) http.HandlerFunc {
	var mu sync.Mutex
	taken := map[netip.Addr]int{}
	return func(w http.ResponseWriter, r *http.Request) {
		client, err := keys.Verify(r.Header.Get(header.Client), time.Now())
		if err != nil || !client.IsValid() {
			w.WriteHeader(http.StatusTeapot) // the edge did not name the client
			return
		}
		mu.Lock()
		taken[client]++
		n := taken[client]
		mu.Unlock()
		w.Header().Set("X-RateLimit-Remaining", strconv.Itoa(max(0, each-n)))
		if n > each {
			w.Header().Set("Retry-After", "7")
			w.Header().Set("Content-Type", "text/plain")
			w.WriteHeader(http.StatusTooManyRequests)
			io.WriteString(w, "enough")
			return
		}
		w.Header().Set("Content-Type", "application/json")
		io.WriteString(w, `{}`)
	}
}

// With a shared key, rate limits apply per client, and only forwarded requests count.
func TestRateLimitsArePerClient(t *testing.T) {
	keys, err := clientsig.New([][]byte{[]byte("secret of edges and origin")})
	if err != nil {
		t.Fatal(err)
	}
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", func(c *rig.Config) { c.ClientKeys = func() *clientsig.Keys { return keys } })
		e.Origin.Handle(limited(keys, 2))
		// The client's own Mirror-Client header is dropped.
		forged := keys.Sign(netip.MustParseAddr("203.0.113.1"), time.Now())
		as := func(client, target string) (int, string, string) {
			w := e.Get(target, "X-Forwarded-For", client, header.Client, forged)
			return w.Status, w.Header.Get("X-RateLimit-Remaining"), w.Header.Get("Retry-After")
		}
		for i, tc := range []struct {
			client, target   string
			code             int
			remaining, retry string
		}{
			{"192.0.2.1", "/thing/a", 200, "1", ""},
			{"192.0.2.1", "/thing/a", 200, "", ""}, // a hit is free
			{"192.0.2.1", "/thing/b", 200, "0", ""},
			{"192.0.2.1", "/thing/c", 429, "0", "7"},
			{"192.0.2.1", "/thing/a", 200, "", ""},
			{"192.0.2.2", "/thing/c", 200, "1", ""},
			{"192.0.2.1", "/thing/c", 200, "", ""},
			{"192.0.2.1", "/other", 429, "0", "7"}, // bypasses the cache
			{"192.0.2.2", "/other", 200, "0", ""},
		} {
			code, remaining, retry := as(tc.client, tc.target)
			if code != tc.code || remaining != tc.remaining || retry != tc.retry {
				t.Errorf("request %d, %s %s: %d, remaining %q, retry %q; want %d, %q, %q", i+1, tc.client, tc.target, code,
					remaining, retry, tc.code, tc.remaining, tc.retry)
			}
		}
	})
}

// One client's 429 does not reach another client that waits for the same fetch.
func TestRefusalIsNotShared(t *testing.T) {
	keys, err := clientsig.New([][]byte{[]byte("secret of edges and origin")})
	if err != nil {
		t.Fatal(err)
	}
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", func(c *rig.Config) { c.ClientKeys = func() *clientsig.Keys { return keys } })
		var first sync.Once
		arrived, release := make(chan struct{}), make(chan struct{})
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			refused := false
			first.Do(func() {
				close(arrived)
				<-release
				refused = true
			})
			if refused {
				w.WriteHeader(http.StatusTooManyRequests)
				return
			}
			w.Header().Set("Content-Type", "application/json")
			io.WriteString(w, `{}`)
		})
		codes := make([]int, 20)
		var wg sync.WaitGroup
		ask := func(i int) {
			codes[i] = e.Get("/thing/x", "X-Forwarded-For", "192.0.2."+strconv.Itoa(i)).Status
		}
		wg.Go(func() { ask(0) })
		<-arrived
		for i := range codes[1:] {
			wg.Go(func() { ask(i + 1) })
		}
		synctest.Wait()
		close(release)
		wg.Wait()
		for i, code := range codes {
			if want := map[bool]int{true: 429, false: 200}[i == 0]; code != want {
				t.Errorf("client %d got %d, want %d", i, code, want)
			}
		}
	})
}

// Without a key, the origin's limit applies to the node and so to all of its clients.
func TestLimitsWithoutKey(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get(header.Client) != "" {
				t.Error("the origin got the client's own field")
			}
			w.Header().Set("X-RateLimit-Remaining", "0")
			w.Header().Set("Retry-After", "7")
			w.WriteHeader(http.StatusTooManyRequests)
		})
		for _, target := range []string{"/thing/x", "/other"} {
			w := e.Get(target, header.Client, "v=1; t=1; client=192.0.2.1; sig=")
			if w.Status != 429 || w.Header.Get("Retry-After") != "7" || w.Header.Get("X-RateLimit-Remaining") != "0" {
				t.Errorf("%s: %d %v %s", target, w.Status, w.Header, w.Body)
			}
		}
	})
}
