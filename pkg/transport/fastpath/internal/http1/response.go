package http1

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"
)

// sniffed is the number of bytes from which a missing Content-Type is derived.
const sniffed = 512

var errFinished = errors.New("fastpath: the ResponseWriter was used after the handler had returned")

// response is the handler's ResponseWriter. Writes pass through output.body to the output.
type response struct {
	out     *output // nil after the handler has returned, so that a late call cannot reach another client
	written int64   // bytes of the body
	timed   atomic.Bool
}

func (w *response) begin(c *Conn, ex *Exchange) {
	w.out = outputs.Get().(*output)
	w.out.state = state{conn: c, context: &ex.context, isHead: ex.request.Method == http.MethodHead,
		closes: ex.request.Close, length: -1}
	if w.out.body == nil {
		w.out.header, w.out.body = http.Header{}, bufio.NewWriterSize(w.out, unframedBytes)
	}
}

// Header returns a map that another response uses after the handler has returned.
func (w *response) Header() http.Header {
	if w.out == nil {
		return http.Header{}
	}
	return w.out.header
}

func (w *response) WriteHeader(status int) {
	o := w.out
	if o == nil { // the handler has returned
		return
	}

	switch {
	case o.status != 0:
		o.conn.logf("http: superfluous response.WriteHeader call with status %d", status)
	case status < 100 || status > 999:
		panic(fmt.Sprintf("invalid WriteHeader code %v", status))
	case status < 200 && status != http.StatusSwitchingProtocols:
		o.inform(status)
	default:
		o.setStatus(status)
	}
}

func (w *response) Write(p []byte) (int, error) {
	if err := w.admit(len(p)); err != nil || len(p) == 0 {
		return 0, err
	}
	return w.out.body.Write(p)
}

func (w *response) WriteString(s string) (int, error) {
	if err := w.admit(len(s)); err != nil || len(s) == 0 {
		return 0, err
	}
	return w.out.body.WriteString(s)
}

// admit fixes the status, and counts n more bytes of the body. It returns an error if they must not be sent.
func (w *response) admit(n int) error {
	o := w.out
	if o == nil {
		return errFinished
	}
	if o.status == 0 {
		o.setStatus(http.StatusOK)
	}

	if n == 0 {
		return nil
	}
	if !allowsBody(o.status) {
		return http.ErrBodyNotAllowed
	}

	w.written += int64(n)
	if o.length >= 0 && w.written > o.length {
		return http.ErrContentLength
	}
	return nil
}

// ReadFrom lets the kernel send a file.
func (w *response) ReadFrom(src io.Reader) (n int64, err error) {
	o, plain := w.out, struct{ io.Writer }{w}
	if o == nil || o.conn.Encrypted {
		return io.Copy(plain, src)
	}

	if !o.framed {
		n, err = io.Copy(plain, io.LimitReader(src, sniffed))
		if err != nil || n < sniffed {
			return n, err
		}
	}
	if err := w.FlushError(); err != nil {
		return n, err
	}

	var rest int64
	switch {
	case o.chunked || o.isHead || !allowsBody(o.status):
		rest, err = io.Copy(plain, src)
	case o.length < 0:
		rest, err = w.sendDirectly(src)
	default:
		rest, err = w.sendWithinLength(src)
	}
	return n + rest, err
}

// sendWithinLength is like sendDirectly, but stops at the Content-Length. The client would take further bytes for the
// start of the next response.
func (w *response) sendWithinLength(src io.Reader) (int64, error) {
	room := w.out.length - w.written

	// The kernel sends a file only through a single LimitedReader, so a source within the length stays as it is.
	if limited, ok := src.(*io.LimitedReader); ok && limited.N <= room {
		return w.sendDirectly(src)
	}

	n, err := w.sendDirectly(io.LimitReader(src, room))
	if err != nil || w.written != w.out.length {
		return n, err
	}

	if excess, _ := src.Read(make([]byte, 1)); excess > 0 {
		return n, http.ErrContentLength
	}
	return n, nil
}

// sendDirectly copies from src to the socket, past the buffer.
func (w *response) sendDirectly(src io.Reader) (int64, error) {
	w.out.conn.Tuning.SendingFrom(src)

	n, err := w.out.conn.Socket.ReadFrom(src)
	w.written += n
	return n, err
}

func (w *response) Flush() { w.FlushError() }

// FlushError and the next three methods are called by http.ResponseController.
func (w *response) FlushError() error {
	if err := w.admit(0); err != nil {
		return err
	}

	w.out.drainBody()
	return w.out.send(nil)
}

func (w *response) SetReadDeadline(t time.Time) error {
	if w.out == nil {
		return errFinished
	}
	return w.out.conn.watcher.setDeadline(t)
}

func (w *response) SetWriteDeadline(t time.Time) error {
	if w.out == nil {
		return errFinished
	}

	w.timed.Store(true)
	return w.out.conn.Socket.SetWriteDeadline(t)
}

// EnableFullDuplex has nothing to do, because the request has no body.
func (w *response) EnableFullDuplex() error { return nil }

// CloseAfter closes the connection after the response. Package respond calls it.
func (w *response) CloseAfter() {
	if w.out == nil {
		return
	}

	w.out.closes = true
	if w.out.status == 0 {
		w.out.header.Set("Connection", "close")
	}
}

// finish sends the rest of the response and reports whether the connection can carry another.
func (w *response) finish() bool {
	o := w.out
	o.complete = true
	w.admit(0)
	o.drainBody()
	if o.chunked {
		o.appendLastChunk()
	}

	err := o.send(nil)
	wrongLength := !o.isHead && allowsBody(o.status) && o.length >= 0 && o.length != w.written
	return err == nil && !o.closes && !wrongLength
}

// release gives up the output. After a panic, it sends what was framed and leaves the response unfinished.
func (w *response) release() {
	o := w.out
	w.out = nil

	o.send(nil)
	if w.timed.Load() {
		o.conn.Socket.SetWriteDeadline(time.Time{})
	}
	o.recycle()
}

// setStatus fixes the status and the header.
func (o *output) setStatus(status int) {
	o.status = status
	o.head.copyFrom(o.header, status)
	if o.head.length == "" {
		return
	}

	length, err := strconv.ParseInt(o.head.length, 10, 64)
	if err != nil || length < 0 {
		o.conn.logf("http: invalid Content-Length of %q", o.head.length)
		delete(o.header, "Content-Length")
		return
	}
	o.length = length
}

func allowsBody(status int) bool {
	return status >= 200 && status != http.StatusNoContent && status != http.StatusNotModified
}
