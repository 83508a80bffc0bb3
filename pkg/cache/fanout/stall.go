package fanout

import (
	"context"
	"io"
	"time"
)

// SetStalled says whether the source has sent nothing for too long. A stalled body opens only for the request that
// started the download.
func (b *Body) SetStalled(stalled bool) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.stalled = stalled
	b.notify()
}

// Stalled reports whether new clients need another fetch, after SetStalled or because the body is [Body.GivenUp].
func (b *Body) Stalled() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.stalled || b.isGivenUp()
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

// awaitLife waits for a sign that the download is of use to a new client. The first row that fits gives the result:
//
//	the content has a byte at the offset awaited                    true
//	the body is a window that has got bytes, even if it has failed  true
//	the body is complete                                            true
//	the body is stalled or has failed, or ctx has ended             false
//
// The caller holds body.mu.
func (r *Reader) awaitLife(ctx context.Context, awaited int64) bool {
	b := r.body

	for b.progress() <= awaited {
		// The download may be waiting for this reader, and would then never grow.
		if b.currentPlace() == inWindow && b.end > 0 {
			return true
		}
		if b.stalled || b.state != nil || ctx.Err() != nil {
			return b.state == io.EOF
		}
		b.awaitChange(ctx, nil)
	}
	return true
}

// awaitChange releases b.mu until the body changes, ctx ends or the timeout fires. timeout may be nil.
func (b *Body) awaitChange(ctx context.Context, timeout <-chan time.Time) {
	change := b.change()
	b.mu.Unlock()
	defer b.mu.Lock()

	select {
	case <-change:
	case <-timeout:
	case <-ctx.Done():
	}
}
