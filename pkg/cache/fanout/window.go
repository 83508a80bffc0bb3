package fanout

import (
	"context"
	"slices"
	"time"
)

// This file decides when the download of a body that is not buffered pauses or ends. The writer asks MustWait after
// each read from the source. If that is true, it calls WaitForRoom.

// WindowChunk is the chunk size of a windowed body, which holds two chunks.
const WindowChunk = 16 << 10

// place says where a body keeps its bytes. A body starts in a buffer or in a window. It moves from the buffer to a
// window if it is too long or the budget is exhausted. It moves from the window to a file if the disk has space, and
// back to a window if the file fails.
//
//	place     holds                              the download pauses
//	inBuffer  all bytes so far, in memory        never
//	inFile    all bytes so far, on disk          when nobody wants the rest; see [Body.isWanted]
//	inWindow  only the unread chunks, in memory  while it has no reader, or the slowest is more than one chunk behind
type place uint8

const (
	inBuffer place = iota
	inFile
	inWindow
)

// currentPlace returns where the body keeps its bytes. The caller holds b.mu.
func (b *Body) currentPlace() place {
	switch {
	case b.filing:
		return inFile
	case b.unbuffered:
		return inWindow
	}
	return inBuffer
}

// MustWait reports whether the writer must call WaitForRoom before it reads on. It is true even for a window
// that has room, because only that call frees the chunks that have been read.
func (b *Body) MustWait() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.currentPlace() != inBuffer && b.needsReadersToGoOn()
}

// needsReadersToGoOn reports whether the next read from the source may depend on readers: those of a window must move
// on, and a file that nobody wants must get a new one. The caller holds b.mu.
func (b *Body) needsReadersToGoOn() bool {
	// All readers closed in the middle of a part; see [Body.EndAtMultiplesOf]. The cache can store only whole parts, so
	// nothing pauses the download before the end of this one. That holds even if a reader has come since, or the file has
	// failed.
	if b.end < b.partEnd {
		return false
	}

	// A window gets room only when its readers move on.
	if b.currentPlace() != inFile {
		return true
	}

	// The file has the complete body. One more read finds the end, and then the cache can store it for later clients.
	if b.end == b.Length {
		return false
	}

	// Each reader follows a file at its own speed, so the download waits for none of them.
	if b.isWanted() {
		return false
	}

	// Nobody wants the rest of the file. The download ends unless a new reader opens it.
	return true
}

// writerStep says what the writer does before its next read from the source.
//
//	step           when                                                 the writer
//	readOn         no other row fits, or the readers do not matter      reads
//	awaitSlowest   the slowest reader is more than one chunk behind     waits without a limit
//	awaitOpening   the window has no reader, but one can still open it  waits up to openTimeout, and then gives up
//	lingerForNext  nobody wants the rest of a file                      waits up to lingerTime, and then gives up
//	abandon        the window has no reader, and none can open it       gives up
type writerStep uint8

const (
	readOn writerStep = iota
	awaitSlowest
	awaitOpening
	lingerForNext
	abandon
)

// WaitForRoom frees the chunks that have been read, and blocks the writer until it may read on: until a window has
// room, or a file has a reader again. It returns false if the writer must give up the download, because the body has no
// reader or ctx has ended.
func (b *Body) WaitForRoom(ctx context.Context) bool {
	for {
		next, change := b.dropAndDecide()

		var giveUp <-chan time.Time
		switch next {
		case readOn:
			return true
		case abandon:
			return false
		case awaitOpening:
			giveUp = time.After(openTimeout)
		case lingerForNext:
			giveUp = time.After(lingerTime)
		case awaitSlowest: // no limit: the owner of a reader must close it if [Reader.InTheWay] is true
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

// dropAndDecide frees what all readers have passed, and returns the writer's next step. Unless that is readOn, change
// is closed at the body's next change.
func (b *Body) dropAndDecide() (next writerStep, change <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()

	slowest := b.slowest()
	b.drop(slowest)

	next = b.nextStep(slowest)
	if next == readOn {
		return readOn, nil
	}
	return next, b.change()
}

// nextStep returns what the writer does next, given the offset of the slowest reader. The caller holds b.mu.
func (b *Body) nextStep(slowest int64) writerStep {
	if !b.needsReadersToGoOn() {
		return readOn
	}

	if len(b.readers) > 0 {
		// Further bytes would pile up in memory.
		if b.end-slowest > WindowChunk {
			return awaitSlowest
		}
		return readOn
	}

	// No client can get this body any more, and the cache cannot store it.
	if !b.admitsReaders() {
		return abandon
	}

	// Requests that have waited for the same fetch open their readers one after the other, so one may be about to come.
	if b.currentPlace() == inFile {
		return lingerForNext
	}
	return awaitOpening
}

// slowest returns the first offset that a reader still needs. The caller holds b.mu.
func (b *Body) slowest() int64 {
	slowest := b.end
	hasFollower := false

	for _, r := range b.readers {
		if !r.mayBeSkipped() {
			slowest = min(slowest, r.at)
			hasFollower = true
		}
	}

	// Either the body has no reader, and one may still open it at the first byte. Or all its readers are far back in a
	// failed file, and skipping them would help nobody. In both cases the whole window is still needed.
	if !hasFollower {
		return b.start
	}
	return slowest
}

// mayBeSkipped reports whether the download may go on without the reader, for the sake of other readers. That happens
// only after the body's file has failed: a slow client that is still far back in the file would stop all others. The
// caller holds body.mu.
func (r *Reader) mayBeSkipped() bool {
	b := r.body

	// Only a reader that can continue with a fetch of its own may be skipped.
	if !r.mayFallBehind {
		return false
	}

	// The file has not failed, or its readers still have time to reach the window.
	if !b.catchUpEnded {
		return false
	}
	return r.at < b.start
}

// drop frees the chunks that end at or before an offset. The caller holds b.mu.
func (b *Body) drop(offset int64) {
	for len(b.chunks) > 0 {
		chunk := b.chunks[0]
		end := b.start + int64(len(chunk))

		// The writer is still filling this chunk.
		if len(chunk) < cap(chunk) {
			return
		}

		// A reader still needs it.
		if end > offset {
			return
		}

		b.recycle(chunk)
		b.start = end
		b.chunks[0] = nil
		b.chunks = b.chunks[1:]

		// A body has both a file and chunks only after the file has failed. It takes disk space until it is closed.
		if b.file != nil && !b.isFileNeeded() {
			b.closeFile()
		}
	}
}

// recycle frees or reuses a chunk that all readers have passed. The caller holds b.mu.
func (b *Body) recycle(chunk []byte) {
	// The memory that the body has reserved before it became a window returns to the budget, chunk by chunk.
	if b.cost > 0 {
		returned := min(b.cost, int64(cap(chunk)))
		b.budget.Release(returned)
		b.cost -= returned
		return
	}

	// The window reuses its own chunks, so that a long download allocates no further ones. A longer chunk would enlarge
	// the window.
	if cap(chunk) == WindowChunk {
		b.free = append(b.free, chunk)
	}
}

// isFileNeeded reports whether a reader still needs bytes of the file. The caller holds b.mu.
func (b *Body) isFileNeeded() bool {
	return slices.ContainsFunc(b.readers, func(r *Reader) bool { return r.at < b.filed })
}

// Shared reports whether the reader shares a window with other readers, or a buffer that may become one. It can then
// hold them up. It is false for a file, however many readers that has. Ask again later, because a file can fail.
func (r *Reader) Shared() bool {
	b := r.body
	b.mu.Lock()
	defer b.mu.Unlock()

	if len(b.readers) <= 1 {
		return false
	}

	switch b.currentPlace() {
	case inWindow:
		return true
	case inBuffer:
		return b.Content < 0 // a body of unknown length may still outgrow its memory
	}
	return false
}

// InTheWay reports whether the owner should close the reader instead of waiting for a slow client. That is so if the
// reader keeps scarce memory, or is behind another reader of a window that is still being downloaded. The latter
// includes a reader that is skipped after the failure of a file, which will need a fetch of its own anyway.
func (r *Reader) InTheWay() bool {
	b := r.body
	b.mu.Lock()
	defer b.mu.Unlock()

	// While the body is in a file, its readers keep no chunks in memory, and the download waits for none of them.
	if b.currentPlace() == inFile {
		return false
	}

	// The reader keeps memory of a budget that is running out. Other clients' long responses could not be stored.
	if b.cost > 0 && b.budget.Scarce(MaxBuffered) {
		return true
	}

	// Only a window that is still being downloaded waits for its slowest reader.
	hasEnded := b.state != nil
	if b.currentPlace() != inWindow || hasEnded {
		return false
	}
	return slices.ContainsFunc(b.readers, func(other *Reader) bool { return other.at > r.at })
}
