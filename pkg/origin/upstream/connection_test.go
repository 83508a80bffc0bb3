package upstream

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

func TestSilentHTTP2ConnectionIsReplaced(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		var h2 http.Protocols
		h2.SetUnencryptedHTTP2(true)

		server := &http.Server{Protocols: &h2, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/thing/slow" {
				time.Sleep(5 * time.Minute)
			}
			w.Write([]byte("{}"))
		})}
		go server.Serve(n.Host("api.test").Listen(80))

		// Each connection has a pipe of its own.
		var opened atomic.Int32
		base := baseOn(n.Host("mirror"))
		base.Protocols = &h2
		base.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			return n.Host(fmt.Sprint("mirror-", opened.Add(1))).Dial(ctx, network, address)
		}

		transport := newMirror(t, Config{Base: base})

		if status := get(t, transport, "/thing/slow").StatusCode; status != http.StatusOK || opened.Load() != 1 {
			t.Fatalf("a slow answer: status %d on %d connections", status, opened.Load())
		}

		n.OneWay("mirror-1", "api.test").Cut()
		began := time.Now()
		status := get(t, transport, "/thing/x").StatusCode
		if status != http.StatusOK || time.Since(began) > 20*time.Second {
			t.Errorf("status %d after %s", status, time.Since(began))
		}
	})
}
