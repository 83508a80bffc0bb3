package routing_test

import (
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// pattern generates n bytes.
type pattern struct {
	n, off int64
	each   func() // every 16 MB
}

func (p *pattern) Read(b []byte) (int, error) {
	if p.off == p.n {
		return 0, io.EOF
	}
	b = b[:min(int64(len(b)), p.n-p.off)]
	was := p.off
	b = b[:copy(b, edgetest.Noise[p.off%int64(len(edgetest.Noise)):])]
	p.off += int64(len(b))
	if p.each != nil && was>>24 != p.off>>24 {
		p.each()
	}
	return len(b), nil
}

func sumOf(t testing.TB, r io.Reader) (int64, uint32) {
	t.Helper()
	h := crc32.NewIEEE()
	n, err := io.Copy(h, r)
	if err != nil {
		t.Errorf("after %d bytes: %v", n, err)
	}
	return n, h.Sum32()
}

// Long bodies pass through two edges in both directions without being buffered.
func TestProxyLong(t *testing.T) {
	size, allowed := int64(200<<20), int64(48<<20)
	switch {
	case race.Enabled: // the plain run measures the memory
		size = 5 << 20
	case testing.Short():
		size, allowed = 49<<20, 36<<20
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Edges("europe-1", "asia-1")

		var peak atomic.Int64
		sample := func() {
			synctest.Wait() // how much is still on its way would depend on the scheduler
			peak.Store(max(peak.Load(), edgetest.LiveHeap()))
		}
		_, want := sumOf(t, &pattern{n: size})
		origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "POST" {
				if count, sum := sumOf(t, r.Body); count != size || sum != want {
					t.Errorf("the origin got %d other bytes", count)
				}
			}
			io.Copy(w, &pattern{n: size, each: sample})
		})
		for _, tt := range []struct {
			name string
			body io.Reader
			size int64
		}{{"POST of known length", &pattern{n: size, each: sample}, size},
			{"POST in chunks", &pattern{n: size, each: sample}, -1}, {"GET", nil, 0}} {
			start := edgetest.LiveHeap()
			peak.Store(start)
			method := "GET"
			if tt.body != nil {
				method = "POST"
			}
			r := n.Node("europe-1").NewRequest(method, "/other", tt.body, "Host", "asia.test")
			r.ContentLength = tt.size
			resp := n.Node("europe-1").Open(r)
			if count, sum := sumOf(t, resp.Body); count != size || sum != want || resp.Header.Get("Mirror-Region") != "asia" {
				t.Errorf("%s: got %d other bytes, by %s", tt.name, count, resp.Header.Get("Mirror-Region"))
			}
			if grown := peak.Load() - start; grown > allowed {
				t.Errorf("%s: the heap grew by %d MB", tt.name, grown>>20)
			}
		}
	})
}

func TestProxyKeepsTheRequest(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Edges("europe-1", "asia-1")

		origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			w.Header().Set("Trailer", "X-Sum")
			w.Header()["X-Many"] = []string{"1", "2"}
			w.WriteHeader(http.StatusMultiStatus)
			fmt.Fprintf(w, "%s %s %q own=%q body=%s trailer=%q te=%s", r.Method, r.RequestURI, r.Header["X-Own"],
				r.Header["X-Private"], body, r.Trailer, r.Header.Get("Te"))
			w.Header().Set("X-Sum", "42")
		})
		r := n.Node("europe-1").NewRequest("PATCH", "/other/a%2Fb?x=1;redirect=no&y=%20", chunked("content"),
			"Host", "asia.test", "X-Own", "1", "X-Own", "2", "X-Private", "x", "Connection", "x-private", "Te", "trailers")
		r.Trailer = http.Header{"X-After": {"late"}, "X-Forwarded-For": {"192.0.2.1"}}
		resp := n.Node("europe-1").Open(r)
		got, _ := io.ReadAll(resp.Body)
		want := `PATCH /other/a%2Fb?x=1;y=%20 ["1" "2"] own=[] body=content trailer=map["X-After":["late"]] te=trailers`
		if string(got) != want || resp.StatusCode != http.StatusMultiStatus || len(resp.Header["X-Many"]) != 2 ||
			resp.Trailer.Get("X-Sum") != "42" {
			t.Errorf("%d %s\nwant %s\n%v, trailer %v", resp.StatusCode, got, want, resp.Header, resp.Trailer)
		}
	})
}

// "Expect: 100-continue" is decided by the origin, even through two edges.
func TestProxyExpect(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Edges("europe-1", "asia-1")

		for _, code := range []int{http.StatusExpectationFailed, http.StatusOK} {
			origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.Header.Get("Expect") != "100-continue" {
					t.Errorf("the origin received Expect %q", r.Header.Get("Expect"))
				}
				if code == http.StatusOK {
					io.Copy(io.Discard, r.Body)
				}
				w.WriteHeader(code)
			})
			c, in := n.Node("europe-1").Connect()
			fmt.Fprintf(c, "PUT /other HTTP/1.1\r\nHost: asia.test\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", 5<<20)
			r := &http.Request{Method: "PUT"}
			resp, err := http.ReadResponse(in, r)
			if err == nil && resp.StatusCode == http.StatusContinue {
				if code != http.StatusOK {
					t.Error("got 100 Continue although the origin refused the body")
				}
				io.Copy(c, &pattern{n: 5 << 20})
				resp, err = http.ReadResponse(in, r)
			}
			if err != nil || resp.StatusCode != code {
				t.Errorf("%v %v, want %d", resp, err, code)
			}
			c.Close()
		}
	})
}

// chunked is a body that cannot be sent twice.
func chunked(s string) io.Reader { return struct{ io.Reader }{strings.NewReader(s)} }

func TestProxyFallsBack(t *testing.T) {
	for _, tt := range []struct {
		name   string
		asia1  func(http.ResponseWriter, *http.Request) // nil: refuses connections
		asia2  func(http.ResponseWriter, *http.Request)
		method string
		body   func() io.Reader
		want   string
	}{
		{"the next node", nil, fakeEdge(200), "GET", nil, "200 asia-2 "},
		{"the next node, body of known length", nil, fakeEdge(200), "PUT",
			func() io.Reader { return strings.NewReader("content") }, "200 asia-2 content"},
		{"the next node, body in chunks", nil, fakeEdge(200), "PUT", func() io.Reader { return chunked("content") },
			"200 asia-2 content"},
		{"nobody there", nil, nil, "GET", nil, "200 here "},
		{"nobody there, body of known length", nil, nil, "PUT", func() io.Reader { return strings.NewReader("content") },
			"200 here content"},
		{"nobody there, body in chunks", nil, nil, "PUT", func() io.Reader { return chunked("content") }, "200 here content"},
		{"both unavailable", fakeEdge(503), fakeEdge(502), "GET", nil, "200 here "},
		{"first unavailable", fakeEdge(503), fakeEdge(200), "GET", nil, "200 asia-2 "},
		{"unavailable, to what must not be repeated", fakeEdge(503), fakeEdge(200), "PUT",
			func() io.Reader { return strings.NewReader("content") }, "503 asia-1 content"},
		{"a safe POST", fakeEdge(503), nil, "POST", func() io.Reader { return strings.NewReader(`{"ids":["a"]}`) },
			`200 here {"ids":["a"]}`},
		{"breaks off before its head", fakeEdge(0), fakeEdge(0), "GET", nil, "200 here "},
		{"breaks off, what must not be repeated", fakeEdge(0), fakeEdge(200), "PUT",
			func() io.Reader { return strings.NewReader("content") }, "502 "},
		{"the API's own error", fakeEdge(500), fakeEdge(500), "GET", nil, "500 asia-1 "},
		{"not found", fakeEdge(404), fakeEdge(200), "GET", nil, "404 asia-1 "},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				fmt.Fprintf(w, "here %s", body)
			})
			for i, h := range []http.HandlerFunc{tt.asia1, tt.asia2} {
				peer := n.Peer(fmt.Sprint("asia-", 1+i), nil)
				e.ChangeMember(peer.Name, func(m *topology.Member) { m.RTT = time.Duration(1+i) * time.Millisecond })
				if h != nil {
					peer.Handle(func(w http.ResponseWriter, r *http.Request) {
						w.Header().Set("Node", peer.Name)
						h(w, r)
					})
				}
			}

			target := "/other"
			if tt.method == "POST" {
				target = "/thing"
			}
			var body io.Reader
			if tt.body != nil {
				body = tt.body()
			}
			resp := e.Open(e.NewRequest(tt.method, target, body, "Host", "asia.test", "Content-Type", "application/json"))
			text, _ := io.ReadAll(resp.Body)
			resp.Body.Close()
			got := fmt.Sprintf("%d %s", resp.StatusCode, text)
			if strings.HasPrefix(string(text), `{"error"`) {
				got = fmt.Sprintf("%d ", resp.StatusCode)
			}
			if got != tt.want {
				t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
			}
			if by, want := resp.Header.Get("Mirror-Region"), strings.Contains(tt.want, "here"); want != (by == "europe") {
				t.Errorf("%s: Mirror-Region %s", tt.name, by)
			}
		})
	}
}

// fakeEdge is a fake edge that echoes its name and the request. With status 0 it aborts.
func fakeEdge(status int) func(http.ResponseWriter, *http.Request) {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if status == 0 {
			panic(http.ErrAbortHandler)
		}
		node := w.Header().Get("Node")
		w.Header().Set("Mirror-Region", "asia")
		w.WriteHeader(status)
		fmt.Fprintf(w, "%s %s", node, body)
	}
}

// A slow upload does not trigger the response header timeout.
func TestSlowUpload(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		// 300 ms for the header
		origin := n.Origin("origin", rig.Echo)
		n.Configure(func(c *rig.Config) { c.Timeout = 600 * time.Millisecond })
		n.Edges("europe-1", "asia-1")

		origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			count, err := io.Copy(io.Discard, r.Body)
			fmt.Fprint(w, count, err)
		})
		in, out := io.Pipe()
		go func() {
			for range 10 {
				out.Write(make([]byte, 1000))
				time.Sleep(100 * time.Millisecond)
			}
			out.Close()
		}()
		e := n.Node("europe-1")
		resp := e.Open(e.NewRequest("PUT", "/other", in, "Host", "asia.test"))
		if body, _ := io.ReadAll(resp.Body); string(body) != "10000 <nil>" {
			t.Errorf("%d %s", resp.StatusCode, body)
		}
	})
}

// A silent node is abandoned after two seconds. A node that waits for its origin is not.
func TestProxySilent(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", rig.After(topology.RemoteLife+200*time.Millisecond, rig.Respond(200, "slow")))
		n.Peer("asia-1", rig.Hang)
		n.Edges("europe-1", "asia-2")
		n.Node("europe-1").SeeStatus("asia-1", edgetest.Measured(health.Serving, 1))
		n.Node("europe-1").SeeStatus("asia-2", edgetest.Measured(health.Serving, 2))

		got := n.Node("europe-1").Do("DELETE", "/other", "", "Host", "asia.test")
		if d := got.Took; got.Status != http.StatusGatewayTimeout || got.Header.Get("Retry-After") != "" ||
			d < topology.RemoteLife || d > 2*topology.RemoteLife {
			t.Errorf("unsafe request: %d after %s", got.Status, d)
		}
		if got := n.Node("europe-1").Get("/other", "Host", "asia.test"); got.Status != 200 ||
			got.Body != "slow" || !strings.Contains(strings.Join(got.Header.Values("Via"), ","), "asia-2") {
			t.Errorf("%d %s, Via %q", got.Status, got.Body, got.Header.Values("Via"))
		}
	})
}
