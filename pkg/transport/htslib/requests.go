package htslib

import (
	"context"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/util/ttlmap"
	"mirrornet/pkg/util/wake"
)

// A request that htslib has left behind still takes megabytes into its buffers, so a server cannot tell it from one
// that is being read. The only sign is the client's next request for the same file or its index. That may also come
// from another program at the same address, so it delays the earlier request and never ends it.

const (
	// reaction is the time that a near client needs after a response to send its next request, or to close the last.
	reaction = 100 * time.Millisecond
	// maxPause limits the delay by another program's requests.
	maxPause = 10 * time.Second
	// ReadLasts is how long a read is remembered after the start of its latest request.
	ReadLasts = time.Minute
)

// Requests holds htslib's recent requests. The zero value is ready, and safe for concurrent use.
type Requests struct {
	reads ttlmap.Map[*read]
	pairs pairs
}

// read is one client's reading of a file and its index.
type read struct{ latest atomic.Pointer[Request] }

// Request is a running request. One goroutine uses it.
type Request struct {
	read     *read
	pairs    *pairs
	client   netip.Addr
	path     string
	forIndex bool
	answered context.Context // ends when the client can go on
	answer   context.CancelFunc
}

// Begin adds a request. The caller calls end after the response.
func (all *Requests) Begin(client netip.Addr, target string) (_ *Request, end func()) {
	file, _, _ := strings.Cut(target, "?")
	key, now := client.String()+" "+stemOf(file), time.Now()

	current, found := all.reads.Get(key, now)
	if !found {
		current = new(read)
	}
	all.reads.Put(key, current, now.Add(ReadLasts), now)

	r := &Request{read: current, pairs: &all.pairs, client: client, path: file, forIndex: IsIndex(file)}
	r.answered, r.answer = context.WithCancel(context.Background())
	current.latest.Store(r)
	return r, r.answer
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
