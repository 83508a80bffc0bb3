package fanout

import (
	"bytes"
	"context"
	"slices"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
)

const (
	// lingerTime is how long the download of a file pauses for another reader after its last one has closed. Requests
	// that waited together open their readers one after the other.
	lingerTime = 100 * time.Millisecond
	// catchUpTime is how long a window waits for the readers of a file that has failed.
	catchUpTime = 500 * time.Millisecond
	// fileChunk is the size of one read from the source for a file.
	fileChunk = 64 << 10
	// fileMemory is what a download to a file holds: that chunk and an unfinished block.
	fileMemory = 2 * fileChunk
)

// NeedsFile reports whether the body is long, is not buffered, and can still move to a file.
func (b *Body) NeedsFile() bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	long := b.limit == 0 || b.weight() > SmallBody
	affordable := b.budget == nil || b.cost >= fileMemory || b.budget.Has(fileMemory)
	return long && affordable && b.unbuffered && b.file == nil && b.start == 0
}

// MoveToFile takes ownership of file, and continues the body there. The writer calls it if NeedsFile is true, and while
// no read into Space is pending.
func (b *Body) MoveToFile(file *disk.BodyWriter) {
	for _, chunk := range b.chunks { // only the writer changes them
		if _, err := file.Write(chunk); err != nil {
			file.Close()
			return
		}
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.releaseMemory()
	if b.budget != nil {
		b.budget.Add(fileMemory)
		b.cost = fileMemory
	}

	b.file = file
	b.filing = true
	b.single = false
	b.filed, b.start = b.end, b.end
	b.chunks, b.scratch = nil, make([]byte, fileChunk)
	b.updateTimeout()
}

// appendToFile publishes p. If the file does not take all of it, the body continues in a window.
func (b *Body) appendToFile(p []byte) {
	n, err := b.file.Write(p)

	b.mu.Lock()
	defer b.mu.Unlock()

	b.filed += int64(n)
	b.start, b.end = b.filed, b.end+int64(len(p))
	if err != nil {
		b.filing, b.chunks = false, [][]byte{slices.Clip(bytes.Clone(p[n:]))}
		time.AfterFunc(catchUpTime, b.endCatchUp)
	}
	b.announceGrowth()
}

func (b *Body) endCatchUp() {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.catchUpEnded = true
	b.notify()
}

// AllowFallingBehind lets the others go on without this reader if the file fails while it is slow. It then gets
// [ErrBehind] at the end of the file. So it may wait for its client as long as the body is [Body.Filed].
func (r *Reader) AllowFallingBehind() {
	r.body.mu.Lock()
	defer r.body.mu.Unlock()
	r.mayFallBehind = true
}

// Keep marks a download that is wanted for the store. It is never [Body.GivenUp], and that of a file goes on when its
// last reader leaves.
func (b *Body) Keep() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.kept = true
}

// Filed reports whether the body is in a file.
func (b *Body) Filed() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.filing
}

// File returns the file that has all bytes so far, or nil. Only the writer may use it, and only before Release.
func (b *Body) File() *disk.BodyWriter {
	b.mu.Lock()
	defer b.mu.Unlock()

	if !b.filing {
		return nil
	}
	return b.file
}

// closeFile closes the file, if there is one. The caller holds b.mu.
func (b *Body) closeFile() {
	if b.file != nil {
		b.file.Close()
		b.file = nil
	}
}

func (b *Body) closeUnreadFile() {
	b.mu.Lock()
	defer b.mu.Unlock()

	if !b.taken {
		b.closeFile()
	}
}

// readFile is Next for bytes that are in the file. The caller holds body.mu, which readFile releases.
func (r *Reader) readFile() ([]byte, error) {
	b := r.body
	if r.blocks == nil {
		r.blocks, _ = b.file.Open() // it never fails
	}
	at, available := r.at, b.filed-r.at
	b.mu.Unlock()

	p, err := r.blocks.From(at)
	p = p[:min(int64(len(p)), available)]

	b.mu.Lock()
	defer b.mu.Unlock()

	r.took = int64(len(p))
	return p, err
}

// Whole returns a body of known length as a [store.LongBody], for ranges. Reading it waits for the download. It is
// valid until the Reader is closed.
func (r *Reader) Whole(ctx context.Context) store.Body {
	return store.LongBody(seeker{ctx, r}, r.body.Length)
}

// seeker reads a Body at any offset.
type seeker struct {
	ctx    context.Context
	reader *Reader
}

func (s seeker) Open() (store.Blocks, error) { return s, nil }

func (s seeker) Close() error { return nil }

func (s seeker) From(offset int64) ([]byte, error) {
	b := s.reader.body

	b.mu.Lock()
	s.reader.at, s.reader.took = offset, 0
	if !b.filing {
		b.notify() // the writer may be in WaitForRoom
	}
	b.mu.Unlock()

	return s.reader.Next(s.ctx, true)
}
