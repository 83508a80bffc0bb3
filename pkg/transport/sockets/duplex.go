package sockets

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync/atomic"
)

// KeepFullDuplex lets the handlers of a server respond during an upload that began with "Expect: 100-continue", as
// curl's do. It wraps the Handler and ConnContext of a server that is not serving yet. [Connections.Track] calls it.
//
// net/http does not write the header of such a response while a Read of the body waits for the client.
// A client that waits for the first result before it sends more would hang. Such a response is therefore written
// directly to the connection. The connection then ends, as it does when net/http responds before the end of that body.
func KeepFullDuplex(s *http.Server) {
	outerContext := s.ConnContext
	s.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		if outerContext != nil {
			ctx = outerContext(ctx, c)
		}
		return context.WithValue(ctx, connKey{}, c)
	}

	next := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !expectsContinue(r) {
			next.ServeHTTP(w, r)
			return
		}

		// The handler may also be called without this server.
		c, ok := r.Context().Value(connKey{}).(net.Conn)
		if !ok {
			next.ServeHTTP(w, r)
			return
		}

		body := &watchedBody{ReadCloser: r.Body}
		writer := &duplexWriter{ResponseWriter: w, conn: c, method: r.Method, body: body}

		watched := *r // net/http inspects the original request afterwards
		watched.Body = body

		next.ServeHTTP(writer, &watched)
		writer.finish()
	})
}

// connKey finds the net.Conn in the context of a request.
type connKey struct{}

// expectsContinue reports whether r is an upload in HTTP/1.1 with an expectation. net/http has refused any other than
// 100-continue.
func expectsContinue(r *http.Request) bool {
	isHTTP11 := r.ProtoMajor == 1 && r.ProtoMinor >= 1
	hasBody := r.ContentLength != 0

	return isHTTP11 && hasBody && r.Header.Get("Expect") != ""
}

// watchedBody is a request body that tells how far it was read.
type watchedBody struct {
	io.ReadCloser
	begun, ended atomic.Bool
}

func (b *watchedBody) Read(p []byte) (int, error) {
	b.begun.Store(true)

	n, err := b.ReadCloser.Read(p)
	if err != nil {
		b.ended.Store(true)
	}
	return n, err
}

// duplexWriter decides at the final status whether net/http writes the response, or a directResponse.
type duplexWriter struct {
	http.ResponseWriter
	conn   net.Conn
	method string
	body   *watchedBody

	isFullDuplex bool
	hasStatus    bool
	direct       *directResponse // nil while net/http has the response
}

func (w *duplexWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// EnableFullDuplex is called by http.ResponseController.
func (w *duplexWriter) EnableFullDuplex() error {
	w.isFullDuplex = true
	return http.NewResponseController(w.ResponseWriter).EnableFullDuplex()
}

func (w *duplexWriter) WriteHeader(status int) {
	if w.hasStatus {
		return
	}

	// net/http sends an interim status at once. A final one only keeps it from sending "100 Continue" later.
	w.ResponseWriter.WriteHeader(status)
	if status < http.StatusOK {
		return
	}
	w.hasStatus = true

	// Only a full duplex handler reads while it writes.
	if !w.isFullDuplex {
		return
	}

	if w.body.begun.Load() && !w.body.ended.Load() {
		w.direct = beginDirectResponse(w.conn, w.method, status, w.Header())
	}
}

func (w *duplexWriter) Write(p []byte) (int, error) {
	w.WriteHeader(http.StatusOK)

	if w.direct != nil {
		return w.direct.body.Write(p)
	}
	return w.ResponseWriter.Write(p)
}

func (w *duplexWriter) Flush() { _ = w.FlushError() }

// FlushError is called by http.ResponseController.
func (w *duplexWriter) FlushError() error {
	w.WriteHeader(http.StatusOK)

	if w.direct != nil {
		return w.direct.out.Flush()
	}
	return http.NewResponseController(w.ResponseWriter).Flush()
}

// finish is called when the handler has returned. After a panic the response stays unfinished, so the client notices.
func (w *duplexWriter) finish() {
	w.WriteHeader(http.StatusOK)

	if w.direct != nil {
		w.direct.finish(w.Header())
	}
}
