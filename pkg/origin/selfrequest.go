package origin

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"runtime/debug"

	"mirrornet/pkg/util/redact"
)

// canary returns the status of a GET for target in state s.
func (d *dispatcher) canary(ctx context.Context, s *state, target string) int {
	return d.selfRequest(ctx, s, http.MethodGet, target, http.NoBody, nil, nil).status
}

// selfRequest runs an internal request against state s. try is as for [dispatcher.serve].
func (d *dispatcher) selfRequest(
	ctx context.Context, s *state, method, target string, body io.Reader, fields http.Header, try *localTry,
) (a capture) {
	ctx, cancel := context.WithTimeout(ctx, d.cfg.Timeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, target, body)
	if err != nil {
		return capture{status: http.StatusBadRequest}
	}
	r.RequestURI = target
	if fields != nil {
		r.Header = fields
	}
	a.header = http.Header{}
	rec := &recorder{ResponseWriter: &a}

	var m match
	m.Request, m.methods, m.ok = s.index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	func() {
		defer func() {
			v := recover()
			stoppedReading := v == http.ErrAbortHandler && a.truncated
			if v != nil && !stoppedReading {
				d.cfg.Logger.Error("panic in an internal request", "panic", redact.Panic(v), "stack", string(debug.Stack()))
				rec.status = http.StatusInternalServerError
			}
		}()
		d.serve(rec, r, s, m, try, nil)
	}()

	a.status = cmp.Or(rec.status, http.StatusServiceUnavailable) // without a status, it timed out
	return a
}

// capture is a ResponseWriter that keeps the first maxCaptured bytes of the body. Then it fails like a client that has
// left, so that the rest is not computed.
type capture struct {
	status    int
	header    http.Header
	body      []byte
	truncated bool
}

const maxCaptured = 64 << 10

func (c *capture) Header() http.Header { return c.header }

func (c *capture) WriteHeader(int) {}

func (c *capture) Write(b []byte) (int, error) {
	n := min(len(b), maxCaptured-len(c.body))
	c.body = append(c.body, b[:n]...)

	if n < len(b) {
		c.truncated = true
		return n, io.ErrShortWrite
	}
	return n, nil
}
