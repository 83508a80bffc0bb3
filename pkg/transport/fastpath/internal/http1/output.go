package http1

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
)

const (
	// unframedBytes is net/http's buffer for a body. A response that fits gets a Content-Length, and longer ones are cut
	// into chunks by it.
	unframedBytes = 2 << 10
	// pendingBytes is the most output that waits for one write. A longer body is not copied.
	pendingBytes = 8 << 10
	// maxPooledFields keeps an unusually large header out of the pool.
	maxPooledFields = 64
)

var outputs = sync.Pool{New: func() any { return new(output) }}

// output frames and sends a response. A connection holds one only while its handler runs.
type output struct {
	state
	header  http.Header   // the handler's
	head    head          // header at the time of WriteHeader
	body    *bufio.Writer // writes to the output
	pending []byte        // framed bytes
	clock   clock

	pieces  [2][]byte
	buffers net.Buffers // of pieces
}

// state is the part of an output that is new for each response.
type state struct {
	conn    *Conn
	context *requestContext
	isHead  bool

	status   int   // 0 before WriteHeader
	length   int64 // of the body; -1: unknown
	complete bool  // the handler has returned
	framed   bool  // the head is pending or sent
	chunked  bool
	closes   bool  // no request follows
	err      error // of the first write that failed
}

func (o *output) recycle() {
	if len(o.header) > maxPooledFields || cap(o.pending) > 2*pendingBytes {
		return
	}

	o.state = state{}
	clear(o.header)
	o.head.reset()
	o.body.Reset(o)
	outputs.Put(o)
}

// Write frames a piece of the body.
func (o *output) Write(p []byte) (int, error) {
	if !o.framed {
		o.appendHead(p)
	}
	if o.isHead {
		return len(p), nil
	}

	if o.chunked {
		o.pending = append(strconv.AppendInt(o.pending, int64(len(p)), 16), "\r\n"...)
	}
	if o.err == nil && len(o.pending)+len(p) <= pendingBytes {
		o.pending = append(o.pending, p...)
	} else if err := o.send(p); err != nil {
		return 0, err
	}
	if o.chunked {
		o.pending = append(o.pending, "\r\n"...)
	}
	return len(p), nil
}

// drainBody frames the head and all that the handler has written. The next send reports an error.
func (o *output) drainBody() {
	o.body.Flush()
	if !o.framed {
		o.appendHead(nil)
	}
}

// send writes the pending bytes, followed by p. A failure cancels the request.
func (o *output) send(p []byte) error {
	pending := o.pending
	o.pending = pending[:0]

	switch {
	case o.err != nil || len(pending)+len(p) == 0:
		return o.err
	case len(p) == 0:
		_, o.err = o.conn.Stream.Write(pending)
	case len(pending) == 0:
		_, o.err = o.conn.Stream.Write(p)
	default:
		var to io.Writer = o.conn.Stream
		if !o.conn.Encrypted {
			to = o.conn.Socket // takes both pieces in one system call
			o.conn.Tuning.Sending(int64(len(pending) + len(p)))
		}

		o.pieces = [2][]byte{pending, p}
		o.buffers = o.pieces[:]
		_, o.err = o.buffers.WriteTo(to)
		o.pieces = [2][]byte{}
	}

	if o.err != nil {
		o.context.cancel()
	}
	return o.err
}

var framingFields = map[string]bool{"Content-Length": true, "Transfer-Encoding": true}

// inform sends a 1xx response.
func (o *output) inform(status int) {
	o.pending = appendStatusLine(o.pending, status)
	o.appendSection(o.header, framingFields)
	o.send(nil)
}

// appendLastChunk ends a chunked body with its trailers.
func (o *output) appendLastChunk() {
	trailers := http.Header{}
	for name, values := range o.header {
		if name, ok := strings.CutPrefix(name, http.TrailerPrefix); ok {
			trailers[name] = values
		}
	}
	for _, name := range o.head.trailers {
		for _, value := range o.header[name] {
			trailers.Add(name, value)
		}
	}

	o.pending = append(o.pending, "0\r\n"...)
	o.appendSection(trailers, nil)
}

// appendSection appends the fields of h that are not excluded, and an empty line.
func (o *output) appendSection(h http.Header, excluded map[string]bool) {
	b := bytes.NewBuffer(o.pending)
	h.WriteSubset(b, excluded)
	o.pending = append(b.Bytes(), "\r\n"...)
}
