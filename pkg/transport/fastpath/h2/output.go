package h2

import (
	"encoding/binary"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/net/http2"
)

const (
	// maxQueued is the amount of queued output that triggers a write. Until that write begins, the server handles hits.
	maxQueued = 64 << 10
	// keptPassed is the least number of streams in output.passed. It exceeds the server's default of open streams.
	keptPassed = 256
)

var queues = sync.Pool{New: func() any { return new([]byte) }}

// output merges the layer's frames with the server's.
type output struct {
	conn      net.Conn
	writing   chan struct{} // a fair lock, held during writes to conn; taken before mu
	scheduled atomic.Bool   // a goroutine waits to send the queue
	partial   []byte        // the start of a frame, too short to inspect; guarded by writing

	mu          sync.Mutex // guards the fields below; never held while blocking
	queue       *[]byte    // the layer's frames, or nil
	window      window
	settings    settings
	interrupted bool // see spend
	stopped     bool // no more hits

	// The position in the server's output.
	remaining int  // bytes of the current frame
	separable bool // other frames may follow the current one; false before the first

	lastHit      uint32
	passed       []uint32 // the latest streams that went to the server and that it has not reset
	placeholders []uint32 // streams whose RST_STREAM is yet to be removed, in order
}

// respond queues a response if it can be sent at once, and reports whether it did.
func (o *output) respond(stream uint32, block, body []byte) bool {
	o.mu.Lock()
	length := int64(len(body))
	ok := !o.stopped && !o.full() && !o.settings.tableShrunk && length <= min(o.window.kept, int64(o.settings.window))
	if ok {
		o.window.kept -= length
		o.lastHit = stream
		q := o.openQueue()
		*q = appendResponse(*q, stream, block, body)
	}
	full := o.full()
	o.mu.Unlock()
	if full {
		o.flush()
	}
	return ok
}

func (o *output) stopHits() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.stopped = true
}

func (o *output) addPlaceholder(stream uint32) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.placeholders = append(o.placeholders, stream)
}

func (o *output) addPassed(stream uint32) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.passed) == 2*keptPassed {
		o.passed = slices.Delete(o.passed, 0, keptPassed)
	}
	o.passed = append(o.passed, stream)
}

// flush sends the queue. It does not wait for a write of the server, so Read still delivers resets and uploads then.
func (o *output) flush() {
	o.mu.Lock()
	ready := o.ready()
	o.mu.Unlock()
	if !ready { // if there is a queue, write sends it after the current frame
		return
	}
	select {
	case o.writing <- struct{}{}:
		o.sendQueue()
		<-o.writing
	default:
		if o.scheduled.CompareAndSwap(false, true) {
			go o.flushLater()
		}
	}
}

func (o *output) flushLater() {
	o.writing <- struct{}{}
	o.scheduled.Store(false)
	o.sendQueue()
	<-o.writing
}

// write sends the server's bytes and inserts the queue at the first frame boundary. A hit therefore precedes the
// acknowledgement of any later SETTINGS.
func (o *output) write(p []byte) (int, error) {
	o.writing <- struct{}{}
	defer func() { <-o.writing }()
	rest := p
	if o.partial != nil {
		rest, o.partial = append(o.partial, p...), nil
	}
	for len(rest) > 0 {
		o.mu.Lock()
		queue := o.takeQueue()
		piece, used := o.nextPiece(rest)
		o.mu.Unlock()
		o.send(queue)
		rest = rest[used:]
		if len(piece) == 0 {
			continue
		}
		if _, err := o.conn.Write(piece); err != nil {
			return 0, err
		}
	}
	o.sendQueue()
	return len(p), nil
}

// sendQueue sends the queue if it is ready. The caller must hold o.writing.
func (o *output) sendQueue() {
	o.mu.Lock()
	queue := o.takeQueue()
	o.mu.Unlock()
	o.send(queue)
}

func (o *output) send(queue *[]byte) {
	if queue == nil {
		return
	}
	if _, err := o.conn.Write(*queue); err != nil {
		o.stopHits()
		o.conn.Close() // the server's Read fails
	}
	*queue = (*queue)[:0]
	queues.Put(queue)
}

// The methods below require o.mu.

func (o *output) full() bool  { return o.queue != nil && len(*o.queue) >= maxQueued }
func (o *output) ready() bool { return o.queue != nil && o.remaining == 0 && o.separable }

func (o *output) openQueue() *[]byte {
	if o.queue == nil {
		o.queue = queues.Get().(*[]byte)
	}
	return o.queue
}

func (o *output) takeQueue() (queue *[]byte) {
	if o.ready() {
		queue, o.queue = o.queue, nil
	}
	return queue
}

// nextPiece returns the bytes to send for p[:used]. A piece ends where the queue fits in or a frame needs editing.
func (o *output) nextPiece(p []byte) (piece []byte, used int) {
	for used < len(p) && !o.ready() {
		rest := p[used:]
		if o.remaining > 0 {
			n := min(o.remaining, len(rest))
			o.remaining, used = o.remaining-n, used+n
			continue
		}

		if len(rest) < headerLen || len(rest) < min(wordFrameLen, headerLen+parseFrame(rest).length) {
			o.partial = slices.Clone(rest)
			return p[:used], len(p)
		}

		f := parseFrame(rest)
		if f.kind == http2.FrameRSTStream && len(o.placeholders) > 0 && o.placeholders[0] == f.stream {
			o.placeholders = o.placeholders[1:]
			return p[:used], used + wordFrameLen
		}

		o.remaining, o.separable = headerLen+f.length, !f.continued()
		o.settings.observe(f)
		switch f.kind {
		case http2.FrameData:
			o.spend(f.length)
		case http2.FrameRSTStream:
			if i, ok := slices.BinarySearch(o.passed, f.stream); ok {
				o.passed = slices.Delete(o.passed, i, i+1)
			}
		case http2.FrameGoAway:
			p = slices.Clone(p)
			o.goAway(p[used+headerLen:])
		}
	}

	return p[:used], used
}

// goAway raises the last stream ID in the payload of the server's GOAWAY to include the hits. The server ignores the
// streams between the two IDs. They are refused, so that the client retries them (RFC 9113 §8.7).
func (o *output) goAway(payload []byte) {
	last := uint31(payload)
	binary.BigEndian.PutUint32(payload, max(last, o.lastHit))
	for _, stream := range o.passed {
		if last < stream && stream < o.lastHit {
			q := o.openQueue()
			*q = appendReset(*q, stream, http2.ErrCodeRefusedStream)
		}
	}
	o.stopped, o.passed = true, nil
}
