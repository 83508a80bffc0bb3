package fanout

import (
	"errors"
	"io"
	"sync"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/util/limit/budget"
)

const (
	// MaxBuffered is the size of the largest body that is held in memory in full.
	MaxBuffered = 16 << 20
	// SmallBody is the size up to which a body may use the last quarter of the budget.
	SmallBody = budget.Short
)

const (
	// openTimeout is how long a windowed body waits for a reader.
	openTimeout = 5 * time.Second
	// chunkSize is the largest chunk of a buffered body of unknown length.
	chunkSize = 256 << 10
)

var (
	ErrTruncated = errors.New("fanout: the source truncated the body")
	ErrTooLong   = errors.New("fanout: the body is too long to buffer")
	ErrBehind    = errors.New("fanout: the other readers have gone on")
	ErrAbandoned = errors.New("fanout: all readers have left")
	ErrStalled   = errors.New("fanout: the download has stalled")
)

// Body is a body that is still being downloaded. One goroutine writes it with Space and Grow. Any number of readers
// read it, each at its own speed.
type Body struct {
	Length  int64 // of the bytes, or -1; unknown if they are compressed
	Content int64 // the length of the content, or -1
	limit   int64 // a body with a longer content is windowed

	mu         sync.Mutex     // guards the fields below
	budget     *budget.Budget // nil means unlimited
	cost       int64          // bytes reserved for the leading chunks
	single     bool           // only one reader is allowed: an event stream, or a long body without a file
	taken      bool           // a reader has been opened
	chunks     [][]byte       // the last one grows within its capacity
	free       [][]byte       // window chunks for reuse
	start      int64          // offset of the first chunk; zero while the body is buffered
	end        int64
	unpacked   int64 // the content so far, if the body is compressed
	state      error // nil while growing, io.EOF when complete, or the error
	done       bool  // the writer has called Release
	unbuffered bool  // the body is in a window or in a file; see [place]
	refused    bool  // windowed because the budget was exhausted
	readers    []*Reader
	changed    chan struct{} // closed on any change; nil without waiters

	file         *disk.BodyWriter // has the first filed bytes; nil if there is none, or it is closed
	filed        int64
	filing       bool   // the file has all bytes so far, and there are no chunks
	partSize     int64  // see EndAtMultiplesOf; zero without parts
	partEnd      int64  // the end of the part in which the last reader closed; the download goes on at least to there
	kept         bool   // see Keep
	catchUpEnded bool   // the file failed at least catchUpTime ago
	scratch      []byte // for Space while filing

	within  func(time.Duration) // sets the source's read timeout; nil while the source is not read
	timeout time.Duration       // applies while the body has no reader
	stalled bool                // see SetStalled
	cut     bool                // the pending read must fail

	// deserted.go uses these.
	hadClient bool
	grewAt    time.Time   // or when the body was admitted
	relayed   bool        // see SetRelayed
	silence   *time.Timer // calls watchSilence; may be nil
}

// New returns an empty Body. length is -1 if unknown. limit is at most [MaxBuffered], and a body of up to [SmallBody]
// bytes is exempt from it.
func New(length, limit int64) *Body {
	limit = max(limit, SmallBody)
	return &Body{Length: length, Content: length, limit: limit, single: length > limit, unbuffered: length > limit}
}

// NewCompressed is like [New] for a compressed body. content is the length of its content. Its own length is unknown,
// because it changes if the download is resumed.
func NewCompressed(content, limit int64) *Body {
	b := New(content, limit)
	b.Length = -1
	return b
}

// NewLong is like [New] for a body whose content is known to be too long for memory.
func NewLong(content int64, compressed bool) *Body {
	b := &Body{Length: content, Content: content, single: true, unbuffered: true}
	if compressed {
		b.Length = -1
	}
	return b
}

// Admit reserves memory for the body, or makes it windowed if the budget is exhausted. Set events for an event
// stream, which is windowed and has one reader.
func (b *Body) Admit(memory *budget.Budget, events bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.budget, b.grewAt = memory, time.Now()

	if events {
		b.single, b.unbuffered = true, true
		return
	}
	if b.unbuffered || b.Length < 0 { // Space reserves as needed
		return
	}

	if memory.Reserve(b.Length+1, b.Length) {
		b.cost = b.Length + 1
	} else {
		b.unbuffered, b.refused = true, true
	}
}

// Space returns the buffer for the next read from the source.
func (b *Body) Space() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.filing {
		return b.scratch
	}
	if n := len(b.chunks); n > 0 {
		if last := b.chunks[n-1]; len(last) < cap(last) {
			return last[len(last):cap(last)]
		}
	}

	size := int64(chunkSize)
	switch {
	case b.unbuffered:
	case b.Length >= 0 && b.end == 0:
		size = b.Length + 1 // one extra byte detects EOF without a second chunk
	default:
		if b.end < chunkSize {
			size = max(4<<10, b.end) // doubles the total
		}
		if b.budget == nil {
			break
		}
		if b.budget.Reserve(size, b.end+size) {
			b.cost += size
		} else {
			b.unbuffered, b.refused = true, true
		}
	}

	var chunk []byte
	switch {
	case !b.unbuffered:
		chunk = make([]byte, 0, size)
	case len(b.free) > 0:
		last := len(b.free) - 1
		chunk, b.free = b.free[last][:0], b.free[:last]
	default:
		chunk = make([]byte, 0, WindowChunk)
	}

	b.chunks = append(b.chunks, chunk)
	return chunk[:cap(chunk)]
}

// Grow publishes n bytes that were written to Space.
func (b *Body) Grow(n int) {
	if n == 0 {
		return
	}
	if b.filing { // only the writer changes it
		b.appendToFile(b.scratch[:n])
		return
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	last := &b.chunks[len(b.chunks)-1]
	*last = (*last)[:len(*last)+n]
	b.end += int64(n)
	b.unbuffered = b.unbuffered || b.end > b.limit
	b.announceGrowth()
}

// SetUnpacked notes the length of a compressed body's content so far.
func (b *Body) SetUnpacked(length int64) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.unpacked = length
	b.unbuffered = b.unbuffered || length > b.limit
}

// Unpacked returns the last argument of SetUnpacked.
func (b *Body) Unpacked() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.unpacked
}

// Weight returns the greatest length that the body or its content is known to have.
func (b *Body) Weight() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.weight()
}

func (b *Body) weight() int64 { return max(b.Content, b.end, b.unpacked) }

// announceGrowth announces new bytes. The caller holds b.mu.
func (b *Body) announceGrowth() {
	b.grewAt = time.Now()
	for _, r := range b.readers {
		r.hesitates = false
	}

	if b.isWanted() { // a download that nobody awaits gets no more time
		b.updateTimeout()
	}
	b.notify()
}

// Finish ends the body with io.EOF or an error. Later calls have no effect.
func (b *Body) Finish(why error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.within = nil
	if b.state == nil {
		b.state = why
		b.notify()
	}
}

// Release ends the writer's use of the bytes. The memory returns to the budget when the last reader closes.
func (b *Body) Release() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.done, b.scratch = true, nil
	b.release()
}

// release frees the memory and the file of an unused body. The caller holds b.mu.
func (b *Body) release() {
	if !b.done || len(b.readers) > 0 {
		return
	}
	b.releaseMemory()

	switch {
	case b.taken:
		b.closeFile()
	case b.file != nil: // the first reader may still come
		time.AfterFunc(openTimeout, b.closeUnreadFile)
	}
}

// releaseMemory returns the chunks' memory to the budget. The caller holds b.mu.
func (b *Body) releaseMemory() {
	if b.cost > 0 {
		b.budget.Release(b.cost)
		b.cost = 0
	}
}

// SetTimeout registers the function that sets the source's read timeout. Pass nil while the source is not being read.
func (b *Body) SetTimeout(bound func(time.Duration), timeout time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.within, b.timeout = bound, timeout
	b.cut = false
	b.updateTimeout()
	b.watchSilence()
}

// updateTimeout sets the source's read timeout. While a body has readers, only [Body.Cut] ends a read. A body that is
// not buffered is aborted when nobody wants it any more. The caller holds b.mu.
func (b *Body) updateTimeout() {
	if b.within == nil {
		return
	}

	switch {
	case b.cut:
		b.within(1)
	case len(b.readers) > 0:
		b.within(0)
	case b.filing && !b.isWanted():
		b.within(lingerTime)
	case b.unbuffered && b.taken && !b.isWanted():
		b.within(1)
	default:
		b.within(b.timeout)
	}
}

// Abandoned reports whether the body is not buffered, and nobody wants it.
func (b *Body) Abandoned() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.unbuffered && !b.isWanted()
}

// isWanted reports whether the body has readers, or is fetched for the store alone. The store wants the rest of a part
// ([Body.EndAtMultiplesOf]), a file after [Body.Keep], and a file that no reader has opened. The caller holds b.mu.
func (b *Body) isWanted() bool {
	return len(b.readers) > 0 || b.end < b.partEnd || (b.filing && (b.kept || !b.taken))
}

// EndAtMultiplesOf divides the body into parts of partSize bytes, which the cache can store separately. When the last
// reader closes, the download goes on to the end of the current part.
func (b *Body) EndAtMultiplesOf(partSize int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.partSize = partSize
}

// notify wakes all waiters. The caller holds b.mu.
func (b *Body) notify() {
	if b.changed != nil {
		close(b.changed)
		b.changed = nil
	}
}

// change returns a channel that is closed on the next change. The caller holds b.mu.
func (b *Body) change() <-chan struct{} {
	if b.changed == nil {
		b.changed = make(chan struct{})
	}
	return b.changed
}

// Bytes returns the body as one slice. The body must be complete and not windowed.
func (b *Body) Bytes() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.end == 0:
		return []byte{}
	case len(b.chunks) == 1 && cap(b.chunks[0]) <= int(b.end)*9/8+16:
		return b.chunks[0][:b.end:b.end]
	}
	whole := make([]byte, 0, b.end)
	for _, c := range b.chunks {
		whole = append(whole, c...)
	}
	b.chunks = [][]byte{whole} // readers continue in the copy
	return whole
}

// Windowed reports whether the body is held in full neither in memory nor in a file, and therefore cannot be stored.
func (b *Body) Windowed() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.currentPlace() == inWindow
}

// UnstoredReason returns the metric label for why the body is windowed. It is empty for other bodies and event
// streams.
func (b *Body) UnstoredReason() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.filing:
		return ""
	case b.refused:
		return "memory"
	case b.weight() > b.limit:
		return "length"
	}
	return ""
}

// Size returns the number of bytes written so far.
func (b *Body) Size() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.end
}

// Err returns the error that truncated the body, or nil.
func (b *Body) Err() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.state == io.EOF || b.state == ErrAbandoned {
		return nil
	}
	return b.state
}

// Exclusive reports whether the body allows only one reader.
func (b *Body) Exclusive() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.single
}
