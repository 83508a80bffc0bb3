package fanout

import (
	"context"
	"slices"
	"time"
)

// WindowChunk is the chunk size of a windowed body, which holds two chunks.
const WindowChunk = 16 << 10

// MustWait reports whether the writer must call WaitForRoom before it reads on.
func (b *Body) MustWait() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.windowed && !b.fileHasRoom() && b.end >= b.least
}

// fileHasRoom reports whether the body goes to a file and may grow. The caller holds b.mu.
func (b *Body) fileHasRoom() bool { return b.filing && (b.isWanted() || b.end == b.Length) }

// WaitForRoom blocks the writer of a windowed body until the readers catch up. It returns false if no reader is left.
func (b *Body) WaitForRoom(ctx context.Context) bool {
	for {
		b.mu.Lock()
		slowest, unread := b.slowest(), len(b.readers) == 0
		b.drop(slowest)

		if b.fileHasRoom() || b.end < b.least || (!unread && b.end-slowest <= WindowChunk) {
			b.mu.Unlock()
			return true
		}

		mayOpen, patience := b.admitsReaders(), openTimeout
		if b.filing {
			patience = linger
		}
		change := b.change()
		b.mu.Unlock()

		var giveUp <-chan time.Time
		if unread && !mayOpen {
			return false
		} else if unread {
			giveUp = time.After(patience)
		}

		select {
		case <-change:
		case <-giveUp:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// slowest returns the first offset that a reader still needs, or the start if no reader counts. The caller holds b.mu.
func (b *Body) slowest() int64 {
	slowest, counted := b.end, false
	for _, r := range b.readers {
		leftBehind := b.hurried && r.mayFallBehind && r.at < b.start
		if !leftBehind {
			slowest, counted = min(slowest, r.at), true
		}
	}

	if !counted {
		return b.start
	}
	return slowest
}

// drop frees the full chunks before an offset, and a failed file that all readers have passed.
// The caller holds b.mu.
func (b *Body) drop(offset int64) {
	for len(b.chunks) > 0 {
		c := b.chunks[0]
		if len(c) < cap(c) || b.start+int64(len(c)) > offset {
			return
		}
		if given := min(b.cost, int64(cap(c))); given > 0 {
			b.budget.Release(given)
			b.cost -= given
		} else if cap(c) == WindowChunk {
			b.free = append(b.free, c)
		}
		b.start += int64(len(c))
		b.chunks[0] = nil
		b.chunks = b.chunks[1:]

		if b.file != nil && !slices.ContainsFunc(b.readers, func(r *Reader) bool { return r.at < b.filed }) {
			b.closeFile()
		}
	}
}

// Shared reports whether the body has other readers and may become windowed.
func (r *Reader) Shared() bool {
	b := r.body
	b.mu.Lock()
	defer b.mu.Unlock()

	return len(b.readers) > 1 && !b.filing && (b.windowed || b.Content < 0)
}

// InTheWay reports whether the reader harms others while it does not read. Either a faster reader waits for it, or it
// keeps memory of a budget that is running out.
func (r *Reader) InTheWay() bool {
	b := r.body
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.cost > 0 && !b.filing && b.budget.Scarce(MaxBuffered) {
		return true
	}

	paces := b.windowed && !b.filing && b.state == nil
	return paces && slices.ContainsFunc(b.readers, func(other *Reader) bool { return other.at > r.at })
}
