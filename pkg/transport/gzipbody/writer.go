package gzipbody

import (
	"io"
	"iter"
)

// pieceBytes is the most content that is unpacked at a time.
const pieceBytes = 16 << 10

// Writer unpacks the gzip that is written to it. When Write returns, all content up to the source's last flush has been
// passed on. One goroutine at a time uses a Writer, and one must close it.
type Writer struct {
	resume func() (struct{}, bool) // runs the unpacking until it needs more input
	stop   func()

	input  []byte
	length int64
	err    error
}

// NewWriter returns a Writer that passes the content on to another one.
func NewWriter(content io.Writer) *Writer { return newWriter(content, boundary{}, nil) }

func newWriter(content io.Writer, from boundary, passed func(boundary)) *Writer {
	w := &Writer{length: from.content}

	// A decompressor pulls its input, so it runs as a coroutine.
	w.resume, w.stop = iter.Pull(func(needInput func(struct{}) bool) {
		unpacked := newReader(pendingInput{w, needInput}, from, passed)
		w.err = w.copy(content, unpacked)
	})
	return w
}

func (w *Writer) copy(to io.Writer, from io.Reader) error {
	piece := make([]byte, pieceBytes)
	for {
		n, err := from.Read(piece)
		w.length += int64(n)

		if n > 0 {
			if _, err := to.Write(piece[:n]); err != nil {
				return err
			}
		}
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// Write fails if the gzip is corrupt, or the content cannot be passed on.
func (w *Writer) Write(p []byte) (int, error) {
	w.input = p
	w.resume()

	n := len(p) - len(w.input)
	w.input = nil
	return n, w.err
}

// Length returns the length of the content so far.
func (w *Writer) Length() int64 { return w.length }

// Close returns an error unless the gzip is complete and intact. No bytes at all count as an empty content.
func (w *Writer) Close() error {
	w.stop()
	return w.err
}

// pendingInput reads what has been written to a Writer.
type pendingInput struct {
	w         *Writer
	needInput func(struct{}) (more bool)
}

func (in pendingInput) Read(p []byte) (int, error) {
	for len(in.w.input) == 0 {
		if !in.needInput(struct{}{}) {
			return 0, io.EOF
		}
	}

	n := copy(p, in.w.input)
	in.w.input = in.w.input[n:]
	return n, nil
}
