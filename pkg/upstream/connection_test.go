package upstream

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/internal/testkit/testconn"
)

// droppable loses what is written to it once it is dropped.
type droppable struct {
	net.Conn
	dropped atomic.Bool
}

func (c *droppable) Write(b []byte) (int, error) {
	if c.dropped.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func TestSilentHTTP2ConnectionIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h2 http.Protocols
		h2.SetUnencryptedHTTP2(true)

		listener := testconn.Listen()
		server := &http.Server{Protocols: &h2, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/thing/slow" {
				time.Sleep(5 * time.Minute)
			}
			w.Write([]byte("{}"))
		})}
		go server.Serve(listener)
		t.Cleanup(func() { server.Close() })

		var opened []*droppable
		base := defaultBase(1).(*http.Transport)
		base.Protocols, base.Proxy = &h2, nil
		base.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := listener.Dial(ctx, network, address)
			if err != nil {
				return nil, err
			}

			opened = append(opened, &droppable{Conn: conn})
			return opened[len(opened)-1], nil
		}

		transport := New(Config{Base: base, Catalogue: index(t), Timeout: DefaultTimeout})
		defer transport.Close()

		if status := get(t, transport, "/thing/slow").StatusCode; status != http.StatusOK || len(opened) != 1 {
			t.Fatalf("a slow answer: status %d on %d connections", status, len(opened))
		}

		opened[0].dropped.Store(true)
		began := time.Now()
		status := get(t, transport, "/thing/x").StatusCode
		if status != http.StatusOK || time.Since(began) > 20*time.Second {
			t.Errorf("status %d after %s", status, time.Since(began))
		}
	})
}
