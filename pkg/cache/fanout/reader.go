package fanout

import (
	"context"
	"io"

	"mirrornet/pkg/cache/store"
)

// Reader is one client's position in a Body. body.mu guards its fields.
type Reader struct {
	body *Body
	at   int64 // offset of the last slice returned
	took int64 // length of that slice

	mayFallBehind bool
	hesitates     bool // it is no client yet; see [Reader.hesitate]

	blocks store.Blocks // of the body's file, once it is read; only the reader's goroutine uses it
}

// Open returns a reader at the first byte. It returns false if that byte is gone or the body has failed. An
// exclusive or stalled body opens only for the leader, the request that started the download.
func (b *Body) Open(leader bool) (*Reader, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()

	r := b.open(leader)
	if r == nil {
		return nil, false
	}
	b.hadClient = true
	return r, true
}

// open adds a reader, or returns nil. The caller holds b.mu.
func (b *Body) open(leader bool) *Reader {
	failed := (b.state != nil && b.state != io.EOF) || (b.file != nil && b.file.Damaged())
	leaderOnly := b.single || b.stalled
	if failed || !b.admitsReaders() || (leaderOnly && !leader) {
		return nil
	}

	b.taken = true
	r := &Reader{body: b}
	b.readers = append(b.readers, r)
	b.updateTimeout()
	b.notify()
	return r
}

// admitsReaders reports whether a new reader would find the first byte. After the failure of a file, only the first
// reader is admitted, because a later one would hold up the others. The caller holds b.mu.
func (b *Body) admitsReaders() bool {
	if b.file != nil {
		return b.filing || !b.taken
	}
	return b.start == 0 && !(b.single && b.taken)
}

// Next returns the next bytes, which are valid until the next call to Next or Close. If no bytes are ready and wait
// is false, it returns nil, nil.
func (r *Reader) Next(ctx context.Context, wait bool) ([]byte, error) {
	b := r.body
	for {
		b.mu.Lock()
		if r.took > 0 {
			r.at, r.took = r.at+r.took, 0
			if b.currentPlace() == inWindow {
				b.notify() // the writer may be in WaitForRoom
			}
		}

		switch {
		case r.at < b.filed && b.file != nil:
			return r.readFile()
		case r.at < b.start:
			b.mu.Unlock()
			return nil, ErrBehind
		case r.at < b.end:
			p := b.from(r.at)
			r.took = int64(len(p))
			b.mu.Unlock()
			return p, nil
		case b.state != nil:
			err := b.state
			b.mu.Unlock()
			return nil, err
		}

		change := b.change()
		b.mu.Unlock()
		if !wait {
			return nil, nil
		}
		select {
		case <-change:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// from returns the rest of the chunk that contains the offset. The caller holds b.mu.
func (b *Body) from(at int64) []byte {
	at -= b.start
	for _, c := range b.chunks {
		if at < int64(len(c)) {
			return c[at:len(c):len(c)]
		}
		at -= int64(len(c))
	}
	return nil
}

// ReadAll waits for the complete body. It returns ErrTooLong if the body is not buffered, or ErrStalled.
func (r *Reader) ReadAll(ctx context.Context) ([]byte, error) {
	b := r.body
	for {
		b.mu.Lock()
		if b.stalled {
			b.mu.Unlock()
			return nil, ErrStalled
		}
		if b.unbuffered || b.state != nil {
			long, state := b.unbuffered, b.state
			b.mu.Unlock()
			switch {
			case long:
				return nil, ErrTooLong
			case state != io.EOF:
				return nil, state
			}
			return b.Bytes(), nil
		}
		change := b.change()
		b.mu.Unlock()
		select {
		case <-change:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// Close detaches the reader from its Body. Later calls have no effect.
func (r *Reader) Close() {
	if r.blocks != nil {
		r.blocks.Close()
		r.blocks = nil
	}

	r.body.mu.Lock()
	defer r.body.mu.Unlock()
	r.detach()
}

// detach removes the reader from its Body. The caller holds body.mu.
func (r *Reader) detach() {
	b := r.body
	for i := range b.readers {
		if b.readers[i] == r {
			b.readers = append(b.readers[:i], b.readers[i+1:]...)
			if b.partSize > 0 && len(b.readers) == 0 {
				b.partEnd = (b.end + b.partSize - 1) / b.partSize * b.partSize
			}

			b.updateTimeout()
			b.watchSilence()
			b.release()
			break
		}
	}
	b.notify()
}
