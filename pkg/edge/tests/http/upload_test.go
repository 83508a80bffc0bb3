package http_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// An early response reaches the client at once and survives the rest of the upload.
func TestResponseDuringUpload(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Configure(rig.NoCatalogue)
		n.Edges("europe-1")

		origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			io.CopyN(io.Discard, r.Body, 1000)
			w.Header().Set("Connection", "close")
			w.WriteHeader(http.StatusRequestEntityTooLarge)
		})
		for _, head := range []string{"Content-Length: 8000000\r\n", "Content-Length: 8000000\r\nExpect: 100-continue\r\n",
			"Transfer-Encoding: chunked\r\n"} {
			c, in := n.Node("europe-1").Connect()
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
	})
}

// The body timeout applies to neither the response nor the next request.
func TestBodyTimeoutEndsWithTheBody(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Configure(func(c *rig.Config) { c.BodyTimeout = 200 * time.Millisecond })
		n.Edges("europe-1", "asia-1")

		n.Node("asia-1").Kill()
		origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			body, err := io.ReadAll(r.Body)
			select {
			case <-time.After(400 * time.Millisecond):
			case <-r.Context().Done():
			}
			fmt.Fprint(w, string(body), err)
		})
		for _, host := range []string{"europe.test", "asia.test"} { // asia is unreachable, so both are served locally
			c, in := n.Node("europe-1").Connect()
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
	})
}

// A stalled upload times out.
func TestBodyTimeout(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Configure(func(c *rig.Config) { c.BodyTimeout = 100 * time.Millisecond })
		n.Edges("europe-1")

		c, in := n.Node("europe-1").Connect()
		fmt.Fprint(c, "POST /thing HTTP/1.1\r\nHost: europe.test\r\nContent-Length: 7\r\n\r\ncont")
		resp, err := http.ReadResponse(in, &http.Request{Method: "POST"})
		if err != nil || resp.StatusCode != http.StatusRequestTimeout || !resp.Close {
			t.Fatalf("%v %v", resp, err)
		}
		if _, err := io.Copy(io.Discard, in); err != nil {
			t.Errorf("the edge kept the connection open: %v", err)
		}
	})
}

// If an unsafe request gets no response, the client is not invited to retry.
func TestUnsafeRequestWithoutResponse(t *testing.T) {
	for _, tt := range []struct {
		name   string
		origin http.HandlerFunc
		method string
		want   int
		retry  bool
	}{
		{"hangs", rig.Hang, "POST", http.StatusGatewayTimeout, false},
		{"hangs, and repeating is safe", rig.Hang, "GET", http.StatusGatewayTimeout, true},
		{"breaks off", edgetest.SendRaw(""), "POST", http.StatusBadGateway, false},
		{"answers in no HTTP", edgetest.SendRaw("hello\r\n\r\n"), "POST",
			http.StatusBadGateway, false},
		{"refuses connections", nil, "POST", http.StatusServiceUnavailable, true},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue, edgetest.WithTimeout(100*time.Millisecond),
				func(c *rig.Config) { c.UnsafeTimeout = 150 * time.Millisecond })
			e.Origin.Handle(tt.origin)
			w := e.Do(tt.method, "/other", "", "Content-Type", "text/plain")
			if retry := w.Header.Get("Retry-After") != ""; w.Status != tt.want || retry != tt.retry {
				t.Errorf("%s: %d, Retry-After %q: %s", tt.name, w.Status, w.Header.Get("Retry-After"), w.Body)
			}
		})
	}
}

// The edge responds to these requests without reading their bodies.
func TestUnreadBodyKeepsTheConnectionUsable(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Edges("europe-1")

		c, in := n.Node("europe-1").Connect()
		for i := range 50 {
			body := []string{"Content-Length: 2\r\n\r\nab", "Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n"}[i%2]
			fmt.Fprint(c, "GET /-/healthz HTTP/1.1\r\nHost: europe.test\r\n"+body)
			resp, err := http.ReadResponse(in, nil)
			if err != nil {
				t.Fatalf("request %d: %v", i+1, err)
			}
			io.Copy(io.Discard, resp.Body)
		}
	})
}

func TestUnfinishedBodyClosesTheConnection(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const broken = "Transfer-Encoding: chunked\r\n\r\nzz\r\nGET /-/healthz HTTP/1.1\r\nHost: europe.test\r\n\r\n"
		n.Edges("europe-1")

		for _, c := range [][2]string{
			{"GET /-/healthz", broken}, {"PUT /other", broken},
			{"GET /-/healthz", "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n"},
		} {
			conn, in := n.Node("europe-1").Connect()
			fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: europe.test\r\n%s", c[0], c[1])
			if text, err := io.ReadAll(in); err != nil || bytes.Count(text, []byte("HTTP/1.1 ")) != 1 {
				t.Errorf("%q: want one response and the end, got %v\n%s", c, err, text)
			}
		}
	})
}
