package fanout

import (
	"context"
	"io"
)

// SetStalled says whether the source has sent nothing for too long. A stalled body opens only for the request that
// started the download.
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

// AwaitLife waits for a sign that the download is of use to a client that needs the content from offset on. The first
// row that fits gives the result:
//
//	the content has a byte at offset, or has grown since the call   true
//	the body is a window that has got bytes, even if it has failed  true
//	the body is complete                                            true
//	the body is stalled or has failed, or ctx has ended             false
//
// Call it before the client gets anything, so that the client can still turn to another fetch.
func (r *Reader) AwaitLife(ctx context.Context, offset int64) bool {
	b := r.body
	b.mu.Lock()
	defer b.mu.Unlock()

	// The download may be far from offset. Its very next byte then shows that it is alive.
	awaited := min(offset, b.progress())

	for b.progress() <= awaited {
		// The download may be waiting for this reader, and would then never grow.
		if b.currentPlace() == inWindow && b.end > 0 {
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
