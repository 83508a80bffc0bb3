package hostroute

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
)

// maxBuffer is the length up to which a body is held, so that the request can go to another region.
const maxBuffer = 1 << 20

// readStart reads a body to its end, or to the first byte after limit. length is -1 if it is unknown.
func readStart(body io.Reader, length, limit int64) (start []byte, isWhole bool, err error) {
	if length == 0 || length > limit {
		return nil, length == 0, nil
	}

	buffer := bytes.NewBuffer(make([]byte, 0, max(length, 0)+bytes.MinRead))
	_, err = buffer.ReadFrom(io.LimitReader(body, limit+1))
	return buffer.Bytes(), int64(buffer.Len()) <= limit, err
}

// upload is the body of a request.
type upload struct {
	start  []byte
	rest   io.Reader // nil if start is all
	length int64
	// attempt is the number of the attempt that may read rest. It is negative once that attempt has begun to.
	attempt atomic.Int64
}

func readUpload(w http.ResponseWriter, r *http.Request, limit int64) (*upload, error) {
	start, isWhole, err := readStart(r.Body, r.ContentLength, limit)
	if isWhole {
		return &upload{start: start, length: int64(len(start))}, err
	}

	// A stream's results begin before its input ends. HTTP/2 allows that anyway.
	http.NewResponseController(w).EnableFullDuplex()
	return &upload{start: start, rest: r.Body, length: r.ContentLength}, err
}

// holdStart reads the start of a body whose announced length is too long to hold. It must precede attach.
func (u *upload) holdStart() (err error) {
	if u.start == nil {
		u.start, _, err = readStart(u.rest, -1, maxBuffer)
	}
	return err
}

// attach gives the body to a request. It returns false if an earlier request has used up a part of it.
func (u *upload) attach(out *http.Request) bool {
	out.ContentLength = u.length

	if u.rest != nil {
		last := u.attempt.Load()
		out.Body = io.NopCloser(io.MultiReader(bytes.NewReader(u.start), &restReader{u, last + 1}))
		return last >= 0 && u.attempt.CompareAndSwap(last, last+1)
	}

	if u.length > 0 {
		out.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(u.start)), nil }
		out.Body, _ = out.GetBody()
	}
	return true
}

// restReader keeps an attempt that has failed from taking bytes that belong to the next one.
type restReader struct {
	upload  *upload
	attempt int64
}

func (r *restReader) Read(p []byte) (int, error) {
	r.upload.attempt.CompareAndSwap(r.attempt, -r.attempt)
	if r.upload.attempt.Load() != -r.attempt {
		return 0, errors.New("the request has gone to another region")
	}
	return r.upload.rest.Read(p)
}

// answer is a response of which the start may have been read.
type answer struct {
	*http.Response
	start   []byte
	isWhole bool
	cancel  context.CancelCauseFunc
}

func (a *answer) buffer() (err error) {
	a.start, a.isWhole, err = readStart(a.Body, a.ContentLength, maxBuffer)
	if err != nil {
		return errors.New("broke off its response: " + plainError(err))
	}
	return nil
}

func (a *answer) close() {
	a.Body.Close()
	a.cancel(nil)
}

var copyBuffers = sync.Pool{New: func() any { return new([32 << 10]byte) }}

// relay sends an answer to the client. After an error, the caller must abort.
func relay(w http.ResponseWriter, r *http.Request, a *answer) error {
	header := w.Header()
	header["Content-Type"] = nil // net/http would guess a missing one
	removeHopByHop(a.Header)
	maps.Copy(header, a.Header)

	if a.isWhole && len(a.start) > 0 {
		header.Set("Content-Length", strconv.Itoa(len(a.start)))
	}

	w.WriteHeader(a.StatusCode)
	if a.isWhole || r.Method == http.MethodHead {
		w.Write(a.start) // a client that has left needs no abort
		return nil
	}

	buffer := copyBuffers.Get().(*[32 << 10]byte)
	defer copyBuffers.Put(buffer)

	_, err := io.CopyBuffer(flushingWriter{w}, io.MultiReader(bytes.NewReader(a.start), a.Body), buffer[:])
	return err
}

// flushingWriter passes each line of a stream on as it arrives.
type flushingWriter struct{ w http.ResponseWriter }

func (f flushingWriter) Write(p []byte) (int, error) {
	n, err := f.w.Write(p)
	http.NewResponseController(f.w).Flush() // a failure shows at the next write
	return n, err
}

// abort ends a response so that the client sees an error.
func abort(w http.ResponseWriter, r *http.Request) {
	if !r.ProtoAtLeast(1, 1) {
		reset(w)
	}
	panic(http.ErrAbortHandler)
}

// reset breaks the client's connection. In HTTP/1.0, an orderly close would mark the end of the body.
func reset(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}

	for {
		wrapper, isWrapper := conn.(interface{ NetConn() net.Conn })
		if !isWrapper {
			break
		}
		conn = wrapper.NetConn()
	}

	if tcp, isTCP := conn.(*net.TCPConn); isTCP {
		tcp.SetLinger(0)
	}
	conn.Close()
}

// forwardedHeader returns the header that goes on. It keeps net/http from adding fields of its own, and so from
// unpacking a response.
func forwardedHeader(received http.Header) http.Header {
	header := received.Clone()
	removeHopByHop(header)
	header.Del("Expect")

	if header.Get("Accept-Encoding") == "" {
		header.Set("Accept-Encoding", "identity")
	}
	if header.Get("User-Agent") == "" {
		header.Set("User-Agent", "")
	}
	return header
}

var hopByHop = []string{"Connection", "Keep-Alive", "Proxy-Authenticate", "Proxy-Authorization", "Proxy-Connection",
	"Te", "Trailer", "Transfer-Encoding", "Upgrade"}

func removeHopByHop(header http.Header) {
	for _, list := range header["Connection"] {
		for name := range strings.SplitSeq(list, ",") {
			header.Del(strings.TrimSpace(name))
		}
	}

	for _, name := range hopByHop {
		delete(header, name)
	}
}
