package fanout

import (
	"context"
	"slices"
	"time"
)

// This file paces the download of a body that is not held in memory in full. The writer asks MustWait after each read
// from the source, and then calls WaitForRoom.

// WindowChunk is the chunk size of a windowed body, which holds two chunks.
const WindowChunk = 16 << 10

// place says where a body keeps its bytes. A body starts in memory or in a window. It moves from memory to a window if
// it is too long or the budget is exhausted, from there to a file if the disk has room, and back if the file fails.
//
//	place     holds                   the download pauses
//	inMemory  all bytes so far        never
//	inFile    all bytes so far        when its last reader has left
//	inWindow  only the unread chunks  while its slowest reader is more than one chunk behind, or it has no reader
type place uint8

const (
	inMemory place = iota
	inFile
	inWindow
)

// place returns where the body keeps its bytes. The caller holds b.mu.
func (b *Body) place() place {
	switch {
	case b.filing:
		return inFile
	case b.windowed:
		return inWindow
	}
	return inMemory
}

// MustWait reports whether the writer must call WaitForRoom before it reads on.
func (b *Body) MustWait() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.place() != inMemory && b.dependsOnReaders()
}

// dependsOnReaders reports whether the readers decide if the download goes on. The caller holds b.mu.
func (b *Body) dependsOnReaders() bool {
	// The last reader has left in the middle of a part of a file. The cache can store only whole parts, so the download
	// completes this one. See [Body.EndAtMultiplesOf].
	if b.end < b.least {
		return false
	}

	// A window gets room only when its readers move on.
	if b.place() != inFile {
		return true
	}

	// The file has all bytes. One more read finds the end, and then the cache can store it for later clients.
	if b.end == b.Length {
		return false
	}

	// Each reader follows a file at its own pace, so a slow one holds up nobody.
	return !b.isWanted()
}

// pace says what the writer does before its next read from the source.
//
//	pace           when                                                 the writer
//	readOn         the body has room                                    reads
//	awaitSlowest   the slowest reader is more than one chunk behind     waits without a limit
//	awaitOpening   the window has no reader, but one can still open it  waits for openTimeout, and then gives up
//	lingerForNext  the last reader of a file has left                   waits for linger, and then gives up
//	abandon        the window has no reader, and none can open it       gives up
type pace uint8

const (
	readOn pace = iota
	awaitSlowest
	awaitOpening
	lingerForNext
	abandon
)

// WaitForRoom blocks the writer until it may read on. It returns false if the writer must give up the download, because
// no reader is left or ctx has ended.
func (b *Body) WaitForRoom(ctx context.Context) bool {
	for {
		next, change := b.makeRoom()

		var giveUp <-chan time.Time
		switch next {
		case readOn:
			return true
		case abandon:
			return false
		case awaitOpening:
			giveUp = time.After(openTimeout)
		case lingerForNext:
			giveUp = time.After(linger)
		case awaitSlowest: // no limit, because a reader that harms others leaves by itself; see [Reader.InTheWay]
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

// makeRoom frees what all readers have passed, and returns the writer's pace. Unless that is readOn, change is closed
// at the body's next change.
func (b *Body) makeRoom() (next pace, change <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()

	slowest := b.slowest()
	b.drop(slowest)

	next = b.pace(slowest)
	if next == readOn {
		return readOn, nil
	}
	return next, b.change()
}

// pace returns what the writer does next, given the offset of the slowest reader. The caller holds b.mu.
func (b *Body) pace(slowest int64) pace {
	if !b.dependsOnReaders() {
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
	if b.place() == inFile {
		return lingerForNext
	}
	return awaitOpening
}

// slowest returns the first offset that a reader still needs. The caller holds b.mu.
func (b *Body) slowest() int64 {
	slowest := b.end
	hasReader := false

	for _, r := range b.readers {
		if !r.isLeftBehind() {
			slowest = min(slowest, r.at)
			hasReader = true
		}
	}

	// Nothing may be dropped, because the window's bytes are kept for a reader that has yet to reach them.
	if !hasReader {
		return b.start
	}
	return slowest
}

// isLeftBehind reports whether the download goes on without the reader. That happens only after the body's file has
// failed: a slow client that is still far back in the file would stop all others. The caller holds body.mu.
func (r *Reader) isLeftBehind() bool {
	b := r.body

	// Only a reader that can continue with a fetch of its own may be left.
	if !r.mayFallBehind {
		return false
	}

	// After the failure, the readers get the time catchUp to reach the window.
	return b.hurried && r.at < b.start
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
		if b.file != nil && !b.hasReaderInFile() {
			b.closeFile()
		}
	}
}

// recycle gives up a chunk that all readers have passed. The caller holds b.mu.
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

// hasReaderInFile reports whether a reader still needs bytes of the file. The caller holds b.mu.
func (b *Body) hasReaderInFile() bool {
	return slices.ContainsFunc(b.readers, func(r *Reader) bool { return r.at < b.filed })
}

// Shared reports whether the reader may come to hold up other readers.
func (r *Reader) Shared() bool {
	b := r.body
	b.mu.Lock()
	defer b.mu.Unlock()

	if len(b.readers) <= 1 {
		return false
	}

	switch b.place() {
	case inWindow:
		return true
	case inMemory:
		return b.Content < 0 // a body of unknown length may still outgrow its memory
	}
	return false
}

// InTheWay reports whether the reader harms other clients while it does not read.
func (r *Reader) InTheWay() bool {
	b := r.body
	b.mu.Lock()
	defer b.mu.Unlock()

	// A reader of a file keeps no chunks in memory, and nobody waits for it.
	if b.place() == inFile {
		return false
	}

	// The reader keeps memory of a budget that is running out. Other clients' long responses could not be stored.
	if b.cost > 0 && b.budget.Scarce(MaxBuffered) {
		return true
	}

	// Only a window that is still being downloaded waits for its slowest reader.
	hasEnded := b.state != nil
	if b.place() != inWindow || hasEnded {
		return false
	}
	return slices.ContainsFunc(b.readers, func(other *Reader) bool { return other.at > r.at })
}
