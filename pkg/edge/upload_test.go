package edge_test

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/internal/testkit/testconn"
	"mirrornet/pkg/internal/teststall"
)

// dialServer opens a raw connection to a node.
func dialServer(t testing.TB, n *fleetNode) (net.Conn, *bufio.Reader) {
	t.Helper()
	c, err := net.Dial("tcp", n.srv.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	c = testconn.New(c, 20*time.Second)
	return c, bufio.NewReader(c)
}

// An early response reaches the client at once and survives the rest of the upload.
func TestResponseDuringUpload(t *testing.T) {
	f := newFleet(t, testMap(t), []string{"europe-1"}, func(_ string, c *edge.Config) { c.Catalogue = edge.None })
	f.origin.set(func(w http.ResponseWriter, r *http.Request) {
		io.CopyN(io.Discard, r.Body, 1000)
		w.Header().Set("Connection", "close")
		w.WriteHeader(http.StatusRequestEntityTooLarge)
	})
	for _, head := range []string{"Content-Length: 8000000\r\n", "Content-Length: 8000000\r\nExpect: 100-continue\r\n",
		"Transfer-Encoding: chunked\r\n"} {
		c, in := dialServer(t, f.nodes["europe-1"])
		fmt.Fprintf(c, "PUT /other HTTP/1.1\r\nHost: europe.test\r\n%s\r\n", head)
		piece := strings.Repeat("x", 4096)
		if strings.HasPrefix(head, "Transfer") {
			piece = "1000\r\n" + piece + "\r\n"
		}
		io.WriteString(c, piece)
		r := &http.Request{Method: "PUT"}
		resp, err := http.ReadResponse(in, r) // the upload pauses until the response is read
		if err == nil && resp.StatusCode == http.StatusContinue {
			resp, err = http.ReadResponse(in, r)
		}
		if err != nil || resp.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("%q: %v %v", head, resp, err)
			continue
		}
		for range 200 {
			if _, err := io.WriteString(c, piece); err != nil {
				t.Errorf("%q: the connection was reset during the upload: %v", head, err)
				break
			}
		}
	}
}

// The body timeout applies to neither the response nor the next request.
func TestBodyTimeoutEndsWithTheBody(t *testing.T) {
	if testing.Short() {
		t.Skip("long: waits for a slow origin")
	}
	teststall.Repeat(t, testBodyTimeoutEndsWithTheBody)
}

func testBodyTimeoutEndsWithTheBody(t testing.TB) {
	f := newFleet(t, testMap(t), []string{"europe-1", "asia-1"}, func(_ string, c *edge.Config) {
		c.BodyTimeout = 200 * time.Millisecond
	})
	f.nodes["europe-1"].world.members[1].Advertise = refusing(t)
	f.nodes["europe-1"].edge.Refresh()
	f.origin.set(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		select {
		case <-time.After(400 * time.Millisecond):
		case <-r.Context().Done():
		}
		fmt.Fprint(w, string(body), err)
	})
	for _, host := range []string{"europe.test", "asia.test"} { // asia is unreachable, so both are served locally
		c, in := dialServer(t, f.nodes["europe-1"])
		for range 2 {
			fmt.Fprintf(c, "PUT /other HTTP/1.1\r\nHost: %s\r\nContent-Length: 7\r\n\r\ncontent", host)
			resp, err := http.ReadResponse(in, &http.Request{Method: "PUT"})
			if err != nil {
				t.Errorf("%s: %v", host, err)
				break
			}
			if body, _ := io.ReadAll(resp.Body); string(body) != "content<nil>" {
				t.Errorf("%s: %d %s", host, resp.StatusCode, body)
			}
		}
	}
}

// A stalled upload times out.
func TestBodyTimeout(t *testing.T) {
	f := newFleet(t, testMap(t), []string{"europe-1"}, func(_ string, c *edge.Config) {
		c.BodyTimeout = 100 * time.Millisecond
	})
	c, in := dialServer(t, f.nodes["europe-1"])
	fmt.Fprint(c, "POST /thing HTTP/1.1\r\nHost: europe.test\r\nContent-Length: 7\r\n\r\ncont")
	resp, err := http.ReadResponse(in, &http.Request{Method: "POST"})
	if err != nil || resp.StatusCode != http.StatusRequestTimeout || !resp.Close {
		t.Fatalf("%v %v", resp, err)
	}
	if _, err := io.Copy(io.Discard, in); err != nil {
		t.Errorf("the edge kept the connection open: %v", err)
	}
}

// If an unsafe request gets no response, the client is not invited to retry.
func TestUnsafeRequestWithoutResponse(t *testing.T) {
	teststall.Repeat(t, testUnsafeRequestWithoutResponse)
}

func testUnsafeRequestWithoutResponse(t testing.TB) {
	for _, tt := range []struct {
		name   string
		origin func(testing.TB) string
		method string
		want   int
		retry  bool
	}{
		{"hangs", func(t testing.TB) string { return hangingServer(t).URL }, "POST", http.StatusGatewayTimeout, false},
		{"hangs, and repeating is safe", func(t testing.TB) string { return hangingServer(t).URL }, "GET",
			http.StatusGatewayTimeout, true},
		{"breaks off", func(t testing.TB) string { return rawServer(t, "").URL }, "POST", http.StatusBadGateway, false},
		{"answers in no HTTP", func(t testing.TB) string { return rawServer(t, "hello\r\n\r\n").URL }, "POST",
			http.StatusBadGateway, false},
		{"refuses connections", func(t testing.TB) string { return refusing(t) }, "POST", http.StatusServiceUnavailable,
			true},
	} {
		s := newEdge(t, plainMode, withTimeout(100*time.Millisecond),
			func(c *edge.Config) { c.UnsafeTimeout = 150 * time.Millisecond }, withOrigins(t, tt.origin(t)))
		s.world.set(topology.NodeID("asia-1"), "unreachable", s.edge)
		w := s.request(tt.method, "/other", "", "Content-Type", "text/plain")
		if retry := w.Header().Get("Retry-After") != ""; w.Code != tt.want || retry != tt.retry {
			t.Errorf("%s: %d, Retry-After %q: %s", tt.name, w.Code, w.Header().Get("Retry-After"), w.Body)
		}
	}
}

// The edge responds to these requests without reading their bodies.
func TestUnreadBodyKeepsTheConnectionUsable(t *testing.T) {
	f := newFleet(t, testMap(t), []string{"europe-1"}, func(string, *edge.Config) {})
	c, in := dialServer(t, f.nodes["europe-1"])
	for i := range 50 {
		body := []string{"Content-Length: 2\r\n\r\nab", "Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n"}[i%2]
		fmt.Fprint(c, "GET /-/healthz HTTP/1.1\r\nHost: europe.test\r\n"+body)
		resp, err := http.ReadResponse(in, nil)
		if err != nil {
			t.Fatalf("request %d: %v", i+1, err)
		}
		io.Copy(io.Discard, resp.Body)
	}
}

func TestUnfinishedBodyClosesTheConnection(t *testing.T) {
	const broken = "Transfer-Encoding: chunked\r\n\r\nzz\r\nGET /-/healthz HTTP/1.1\r\nHost: europe.test\r\n\r\n"
	f := newFleet(t, testMap(t), []string{"europe-1"}, func(string, *edge.Config) {})
	for _, c := range [][2]string{
		{"GET /-/healthz", broken}, {"PUT /other", broken},
		{"GET /-/healthz", "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n"},
	} {
		conn, in := dialServer(t, f.nodes["europe-1"])
		fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: europe.test\r\n%s", c[0], c[1])
		if text, err := io.ReadAll(in); err != nil || bytes.Count(text, []byte("HTTP/1.1 ")) != 1 {
			t.Errorf("%q: want one response and the end, got %v\n%s", c, err, text)
		}
	}
}
