package sockets

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"time"
)

// directResponse is the last response on an HTTP/1.1 connection. It is written past net/http; see [KeepFullDuplex].
type directResponse struct {
	conn net.Conn
	out  *bufio.Writer // keeps the first error, and returns it from each later call

	body     io.Writer      // writes to out in the response's framing
	chunks   io.WriteCloser // nil unless the body is chunked
	trailers []string       // the values of the Trailer header
}

// beginDirectResponse buffers the status line and the header.
func beginDirectResponse(c net.Conn, method string, status int, handlers http.Header) *directResponse {
	r := &directResponse{conn: c, out: bufio.NewWriter(c)}

	header := handlers.Clone()
	header.Set("Connection", "close")
	header.Del("Transfer-Encoding")
	if _, hasDate := header["Date"]; !hasDate {
		header.Set("Date", time.Now().UTC().Format(http.TimeFormat))
	}

	switch {
	case method == http.MethodHead, status == http.StatusNoContent, status == http.StatusNotModified:
		r.body = io.Discard

	case header.Get("Content-Length") != "":
		r.body = r.out

	// Without chunks, a client could not tell a broken response from a whole one.
	default:
		header.Set("Transfer-Encoding", "chunked")
		r.chunks = httputil.NewChunkedWriter(r.out)
		r.body = r.chunks
		r.trailers = header["Trailer"]
	}

	fmt.Fprintf(r.out, "HTTP/1.1 %03d %s\r\n", status, http.StatusText(status))
	r.writeFields(header)
	return r
}

func (r *directResponse) writeFields(fields http.Header) {
	_ = fields.Write(r.out)
	_, _ = r.out.WriteString("\r\n")
}

// finish sends the rest. The handler's header holds the trailers' values by now. Errors mean that the client has left.
func (r *directResponse) finish(handlers http.Header) {
	if r.chunks != nil {
		_ = r.chunks.Close()
		r.writeFields(r.trailersIn(handlers))
	}
	_ = r.out.Flush()

	// net/http writes its own response next, which must not reach the client. It may still drain the upload, so that no
	// reset destroys the response on its way.
	_ = closeWrite(r.conn)
}

// closeWrite ends the output of c, or of the first connection below it that can do so.
func closeWrite(c net.Conn) error {
	switch c := c.(type) {
	case interface{ CloseWrite() error }:
		return c.CloseWrite()
	case interface{ NetConn() net.Conn }:
		return closeWrite(c.NetConn())
	}
	return c.Close()
}

// trailersIn returns the fields that the response has announced as trailers, and those with [http.TrailerPrefix].
func (r *directResponse) trailersIn(handlers http.Header) http.Header {
	trailers := http.Header{}

	for name := range strings.SplitSeq(strings.Join(r.trailers, ","), ",") {
		name = http.CanonicalHeaderKey(strings.TrimSpace(name))
		trailers[name] = handlers[name]
	}

	for key, values := range handlers {
		if name, ok := strings.CutPrefix(key, http.TrailerPrefix); ok {
			trailers[name] = values
		}
	}
	return trailers
}
