package htslib

import (
	"context"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/internal/wake"
)

// A request that htslib has left behind still takes megabytes into its buffers, so a server cannot tell it from one that
// is being read. The only sign is the client's next request for the same file or its index. That may also come from
// another program at the same address, so it delays the earlier request and never ends it.

const (
	// reaction is the time that a near client needs after a response to send its next request, or to close the last.
	reaction = 100 * time.Millisecond
	// maxPause limits the delay by another program's requests.
	maxPause = 3 * time.Second
)

// Requests holds htslib's running requests. The zero value is ready, and safe for concurrent use.
type Requests struct {
	mu    sync.Mutex // also guards read.running
	reads map[readKey]*read
}

type readKey struct {
	client netip.Addr
	stem   string
}

// read is one client's reading of a file and its index.
type read struct {
	running int
	latest  atomic.Pointer[Request]
}

// Request is a running request. One goroutine uses it.
type Request struct {
	read     *read
	forIndex bool
	answered context.Context // ends when the client can go on
	answer   context.CancelFunc
}

// Begin adds a request. The caller calls end after the response.
func (all *Requests) Begin(client netip.Addr, target string) (_ *Request, end func()) {
	file, _, _ := strings.Cut(target, "?")
	key := readKey{client, stemOf(file)}

	r := &Request{read: all.count(key, 1), forIndex: isIndex(file)}
	r.answered, r.answer = context.WithCancel(context.Background())
	r.read.latest.Store(r)

	return r, func() {
		r.answer()
		all.count(key, -1)
	}
}

// count changes the number of a read's running requests, and returns the read.
func (all *Requests) count(key readKey, change int) *read {
	all.mu.Lock()
	defer all.mu.Unlock()

	if all.reads == nil {
		all.reads = map[readKey]*read{}
	}
	if all.reads[key] == nil {
		all.reads[key] = new(read)
	}

	found := all.reads[key]
	found.running += change
	if found.running == 0 {
		delete(all.reads, key)
	}
	return found
}

// Answered notes that the response begins. r may be nil.
func (r *Request) Answered() {
	if r != nil && !r.forIndex {
		r.answer()
	}
}

// Pause returns once the client would have closed r if it had left r behind, or when ctx ends.
func (r *Request) Pause(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, maxPause)
	defer cancel()

	for awaited := r; wake.After(ctx, reaction); {
		next := r.read.latest.Load()

		outlivedASeek := awaited != r && !awaited.forIndex
		if next == awaited || outlivedASeek {
			return
		}

		select {
		case <-next.answered.Done():
		case <-ctx.Done():
		}
		awaited = next
	}
}
