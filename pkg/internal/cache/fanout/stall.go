package fanout

import (
	"context"
	"io"
)

// SetStalled says whether the source has sent nothing for too long. A stalled body takes no new readers.
func (b *Body) SetStalled(stalled bool) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.stalled = stalled
	b.notify()
}

// Stalled returns the last argument of SetStalled.
func (b *Body) Stalled() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.stalled
}

// Cut makes the pending read from the source fail.
func (b *Body) Cut() {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.cut = true
	b.updateTimeout()
}

// Progress returns the length of the content so far. It is comparable between a compressed body and a plain one.
func (b *Body) Progress() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.progress()
}

func (b *Body) progress() int64 { return max(b.end, b.unpacked) }

// AwaitLife waits until the content has a byte at offset, grows, or is complete. It returns false if the body stalls
// or fails first, or if ctx ends. The reader's client has got nothing then, and can turn to another fetch.
func (r *Reader) AwaitLife(ctx context.Context, offset int64) bool {
	b := r.body
	b.mu.Lock()
	defer b.mu.Unlock()

	offset = min(offset, b.progress())
	for b.progress() <= offset {
		if b.windowed && !b.filing && b.end > 0 { // the download may be waiting for this reader
			return true
		}
		if b.stalled || b.state != nil || ctx.Err() != nil {
			return b.state == io.EOF
		}

		change := b.change()
		b.mu.Unlock()
		select {
		case <-change:
		case <-ctx.Done():
		}
		b.mu.Lock()
	}
	return true
}
