package http_test

import (
	"crypto/tls"
	"net"
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fastpath"
)

// BenchmarkAlias measures a hit of the fast path with its counts, and without system calls.
func BenchmarkAlias(b *testing.B) {
	if !fastpath.Available() {
		b.Skip("this series of Go has no fast path")
	}

	for name, forwardedFor := range map[string]string{"direct": "", "balancer": "133.39.1.1"} {
		b.Run(name, func(b *testing.B) {
			e := benchEdge(b, rig.FastPath)
			r := benchRequest("/thing/x")
			r.TLS, r.ProtoMajor, r.ProtoMinor = new(tls.ConnectionState), 2, 0
			head := "GET /thing/x HTTP/1.1\r\nHost: europe.test\r\nAccept: application/json\r\n" +
				"User-Agent: python-requests/2.32.3\r\n"
			if forwardedFor != "" {
				r.Header.Set("X-Forwarded-For", forwardedFor)
				head += "X-Forwarded-For: " + forwardedFor + "\r\n"
			}
			for range 4 {
				e.Send(r)
			}

			listener, err := fastpath.Wrap(nil, new(http.Server), e.FastPath())
			if err != nil {
				b.Fatal(err)
			}
			client := listener.Client(&net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 5})
			request, out, now := []byte(head+"\r\n"), make([]byte, 0, 4096), time.Now()

			cpu(b, func() {
				for range b.N {
					match, found := client.Find(request, now)
					if !found {
						b.Fatal("the request has no alias")
					}
					_, body := match.AppendHead(out)
					client.Served(match, int64(len(body)))
				}
			})
		})
	}
}
