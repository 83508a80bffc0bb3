package edge

import (
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/protocol/martquery"
)

const (
	// After an early response, lingerPiece limits each read of the remaining request body, and lingerTime limits
	// the total.
	lingerPiece = 5 * time.Second
	lingerTime  = 30 * time.Second
	// abortLinger is the limit after an aborted response, which the client should notice quickly.
	abortLinger = time.Second
)

// uploads allows a response while the client is still uploading, and then drains the request body. Closing a
// connection with unread data resets it, and the client may lose the response.
func (dp *dispatcher) uploads(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength == 0 {
			next.ServeHTTP(w, r)
			return
		}
		u := &upload{ReadCloser: r.Body, conn: http.NewResponseController(w)}
		if r.ContentLength > 0 && r.ContentLength <= maxPost { // this body is buffered for a key or a retry
			u.wait = dp.settings.Load().BodyTimeout
		}
		if r.ProtoMajor == 1 {
			u.conn.EnableFullDuplex() // otherwise net/http reads up to 256 KiB before it writes the header
		}
		cut := true
		defer func() {
			if cut && r.ProtoMajor == 1 { // net/http drains the body before it closes the connection
				u.conn.SetReadDeadline(time.Now().Add(abortLinger))
			}
		}()
		q := *r // net/http inspects the original request afterwards
		q.Body = u
		next.ServeHTTP(w, &q)
		cut = false
		if r.ProtoMajor == 1 && !u.drainRest(r.Header.Get("Expect") != "") {
			u.conn.SetReadDeadline(time.Now())
			respond.CloseAfter(w)
		}
	})
}

// receive is [admission.receive] with the timeout of a buffered body, also if its length is unknown.
func (dp *dispatcher) receive(r *http.Request, ex *exchange) (*http.Request, error) {
	if r.ContentLength >= 0 || !dp.keysByBody(r, ex) {
		return dp.admission.receive(r, ex, false)
	}

	if u, ok := r.Body.(*upload); ok {
		u.wait = dp.settings.Load().BodyTimeout
		defer u.endTimeout()
	}
	return dp.admission.receive(r, ex, true)
}

// keysByBody reports whether the body of r may become part of a cache key. Any other body may be a stream, whose client
// waits for the response before it sends the rest.
func (dp *dispatcher) keysByBody(r *http.Request, ex *exchange) bool {
	if r.Method != http.MethodPost || dp.mode != Auto {
		return false
	}

	current := ex.dataset.keeper.Settled(ex.sendProcessing).Current
	if current == nil {
		return false
	}
	if martquery.IsServiceRequest(r) {
		return true
	}

	resolved, _, ok := current.Index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	isSafe := ok && resolved.Endpoint.Body != nil && resolved.Endpoint.Body.Safe
	return isSafe && !resolved.Streams()
}

// upload is a request body with a read timeout.
type upload struct {
	io.ReadCloser
	conn     *http.ResponseController
	wait     time.Duration // per read; zero means no timeout
	until    time.Time     // the current deadline; used by Read only
	begun    atomic.Bool
	ended    atomic.Bool
	complete atomic.Bool // it ended without an error
}

// Read extends the deadline while data arrives. It clears the deadline at the end, because the response may take
// longer.
func (u *upload) Read(p []byte) (int, error) {
	u.begun.Store(true)
	if now := time.Now(); u.wait > 0 && u.until.Sub(now) < u.wait*3/4 {
		u.until = now.Add(u.wait)
		u.conn.SetReadDeadline(u.until)
	}
	n, err := u.ReadCloser.Read(p)
	if err == io.EOF {
		u.complete.Store(true)
	}
	if err != nil && !u.ended.Swap(true) && u.wait > 0 {
		u.conn.SetReadDeadline(time.Time{})
	}
	return n, err
}

// endTimeout lifts the timeout from the rest of a body that is too long to buffer. Its source sets the pace.
func (u *upload) endTimeout() {
	u.wait = 0
	if !u.ended.Load() {
		u.conn.SetReadDeadline(time.Time{})
	}
}

// drainRest drains the body after the response, and reports whether the connection can carry another request. In full
// duplex mode, net/http drops a connection whose body ends after the handler has returned.
func (u *upload) drainRest(expectsContinue bool) bool {
	if u.ended.Load() {
		return u.complete.Load()
	}
	if (expectsContinue && !u.begun.Load()) || u.conn.Flush() != nil {
		return false
	}
	defer u.conn.SetReadDeadline(time.Time{})
	piece := make([]byte, 32<<10)
	for end := time.Now().Add(lingerTime); time.Now().Before(end); {
		u.conn.SetReadDeadline(time.Now().Add(lingerPiece))
		if _, err := u.ReadCloser.Read(piece); err != nil {
			return err == io.EOF
		}
	}
	return false
}
