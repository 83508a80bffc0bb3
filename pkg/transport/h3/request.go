package h3

import (
	"bytes"
	"context"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"
)

// bodyStartTimeout limits the wait for the end of a request that usually has no body.
const bodyStartTimeout = 10 * time.Second

// ServeHTTP counts a request and passes it to the handler in the form that net/http uses.
func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	idle := r.Context().Value(idleKey{}).(*idleTimer)
	idle.add(1)
	defer idle.add(-1)
	s.active.Add(1)
	defer s.active.Add(-1)

	if r.ContentLength != 0 && strings.EqualFold(r.Header.Get("Expect"), "100-continue") {
		w.WriteHeader(http.StatusContinue)
	}
	adapted := *r
	b := &body{Reader: r.Body, request: r, trailer: r.Trailer, stream: http.NewResponseController(w)}
	adapted.Body = b
	// quic-go reports an unknown length for every request without Content-Length. A GET with a body is not cacheable.
	// The client of a CONNECT sends nothing before it has the response.
	expectsBody := r.Method == http.MethodPost || r.Method == http.MethodPut || r.Method == http.MethodPatch
	if r.ContentLength < 0 && !expectsBody && r.Method != http.MethodConnect {
		switch err := b.peek(); err {
		case nil:
		case io.EOF:
			adapted.Body, adapted.ContentLength = http.NoBody, 0
		default:
			panic(http.ErrAbortHandler)
		}
	}
	s.Handler.ServeHTTP(w, &adapted)
}

// A body fills the request's original Trailer map at EOF. quic-go replaces the map, which copies of the request miss.
type body struct {
	io.Reader
	request *http.Request
	trailer http.Header
	stream  *http.ResponseController
}

func (b *body) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	if err == io.EOF && b.trailer != nil {
		maps.Copy(b.trailer, b.request.Trailer)
		b.trailer = nil
	}
	return n, err
}

// Close interrupts reads. quic-go's Close would send H3_REQUEST_CANCELLED, and the client might discard the response.
func (b *body) Close() error { return b.stream.SetReadDeadline(time.Now()) }

// peek waits for the first byte without consuming it. If the body is empty, it returns io.EOF.
func (b *body) peek() error {
	b.stream.SetReadDeadline(time.Now().Add(bodyStartTimeout))
	defer b.stream.SetReadDeadline(time.Time{})
	first := make([]byte, 1)
	if _, err := io.ReadFull(b.Reader, first); err != nil {
		return err
	}
	b.Reader = io.MultiReader(bytes.NewReader(first), b.Reader)
	return nil
}

// An idleTimer closes a connection that has no request in a handler. quic-go's own timer stops when a stream opens, so
// an incomplete header would keep the connection open forever.
type idleTimer struct {
	timeout time.Duration
	conn    context.Context

	mu       sync.Mutex
	requests int
	timer    *time.Timer
}

type idleKey struct{}

// watchIdle adds an idleTimer to a new connection's context.
func (s *server) watchIdle(ctx context.Context, c *quic.Conn) context.Context {
	timer := time.AfterFunc(s.IdleTimeout, func() {
		c.CloseWithError(quic.ApplicationErrorCode(http3.ErrCodeNoError), "idle timeout")
	})
	context.AfterFunc(ctx, func() { timer.Stop() })
	return context.WithValue(ctx, idleKey{}, &idleTimer{timeout: s.IdleTimeout, conn: ctx, timer: timer})
}

func (t *idleTimer) add(requests int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.requests += requests
	if t.requests == 0 && t.conn.Err() == nil {
		t.timer.Reset(t.timeout)
	} else {
		t.timer.Stop()
	}
}
