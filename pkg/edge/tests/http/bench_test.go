package http_test

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// cannedOrigin serves a fixed 1 kB response without net/http, so that the benchmark measures only the edge.
func cannedOrigin(n *rig.Network) string {
	ln := n.Host("canned").Listen(80)
	body := strings.Repeat("x", 1000)
	answer := []byte("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nCache-Control: max-age=3600\r\n" +
		"ETag: \"v1\"\r\nContent-Length: " + strconv.Itoa(len(body)) + "\r\n\r\n" + body)
	go func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				for r := bufio.NewReader(c); ; {
					line, err := r.ReadSlice('\n')
					if err != nil {
						return
					}
					if len(line) == 2 { // end of the header; a GET has no body
						if _, err := c.Write(answer); err != nil {
							return
						}
					}
				}
			}()
		}
	}()
	return "canned"
}

func benchEdge(b testing.TB, change ...rig.Option) *rig.Edge {
	n := rig.New(b)
	n.Configure(rig.NoCatalogue, rig.Origins(cannedOrigin(n)), func(c *rig.Config) { c.Now = time.Now })
	return n.Edge("europe-1", change...)
}

// cpu reports CPU time per operation, because wall time is unreliable on a busy machine.
func cpu(b *testing.B, f func()) {
	used := func() time.Duration {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	b.ReportAllocs()
	b.ResetTimer()
	before := used()
	f()
	b.ReportMetric(float64(used()-before)/float64(b.N), "cpu-ns/op")
}

func benchRequest(target string) *http.Request {
	r := httptest.NewRequest(http.MethodGet, target, nil)
	r.RemoteAddr, r.Host = "127.0.0.1:5", "europe.test"
	r.Header.Set("Accept", "application/json")
	r.Header.Set("User-Agent", "bench")
	return r
}

func BenchmarkHit(b *testing.B) {
	for name, mode := range map[string]edge.Mode{"none": edge.None, "auto": edge.Auto} {
		b.Run(name, func(b *testing.B) {
			e := benchEdge(b, edgetest.WithMode(mode))
			r := benchRequest("/thing/x")
			e.ServeHTTP(&edgetest.Sink{H: http.Header{}}, r)
			cpu(b, func() {
				for range b.N {
					e.ServeHTTP(&edgetest.Sink{H: make(http.Header, 24)}, r)
				}
			})
		})
	}
}

func BenchmarkMiss(b *testing.B) {
	for name, mode := range map[string]edge.Mode{"none": edge.None, "auto": edge.Auto} {
		b.Run(name, func(b *testing.B) {
			e := benchEdge(b, edgetest.WithMode(mode))
			requests := make([]*http.Request, b.N)
			for i := range requests {
				requests[i] = benchRequest("/thing/" + strconv.Itoa(i))
			}
			cpu(b, func() {
				for _, r := range requests {
					e.ServeHTTP(&edgetest.Sink{H: make(http.Header, 24)}, r)
				}
			})
		})
	}
}

// BenchmarkBare measures a direct request to the origin.
func BenchmarkBare(b *testing.B) {
	n := rig.New(b)
	origin, t := rig.URL(cannedOrigin(n)), n.Host("client").Transport()
	cpu(b, func() {
		for i := range b.N {
			r, _ := http.NewRequest(http.MethodGet, fmt.Sprint(origin, "/thing/", i), nil)
			resp, err := t.RoundTrip(r)
			if err != nil {
				b.Fatal(err)
			}
			io.Copy(io.Discard, resp.Body)
			resp.Body.Close()
		}
	})
}
