package http1

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"
)

// watchDelay is how long a handler runs, after it has first consulted its context, before the connection is watched.
// The wait can be up to twice as long.
const watchDelay = 20 * time.Millisecond

// requestContext ends when the handler returns or the client leaves. It costs nothing until Done or Err is called.
type requestContext struct {
	parent context.Context

	mu       sync.Mutex // guards the fields below
	watcher  *watcher   // nil once it was asked to watch, or the context has ended
	canceled bool
	// standard is made by the first call of Done. Derived contexts find it through Value, so they need no goroutine.
	standard       context.Context
	cancelStandard context.CancelFunc
}

func (ctx *requestContext) Deadline() (time.Time, bool) { return ctx.parent.Deadline() }

func (ctx *requestContext) Done() <-chan struct{} {
	ctx.mu.Lock()
	defer ctx.mu.Unlock()

	ctx.watch()
	if ctx.standard == nil {
		ctx.standard, ctx.cancelStandard = context.WithCancel(ctx.parent)
		if ctx.canceled {
			ctx.cancelStandard()
		}
	}
	return ctx.standard.Done()
}

func (ctx *requestContext) Err() error {
	ctx.mu.Lock()
	defer ctx.mu.Unlock()

	ctx.watch()
	switch {
	case ctx.standard != nil:
		return ctx.standard.Err()
	case ctx.canceled:
		return context.Canceled
	}
	return ctx.parent.Err()
}

func (ctx *requestContext) Value(key any) any {
	ctx.mu.Lock()
	values := ctx.standard
	ctx.mu.Unlock()

	if values == nil {
		values = ctx.parent
	}
	return values.Value(key)
}

// watch asks the watcher, once, to notice that the client leaves. The caller holds ctx.mu.
func (ctx *requestContext) watch() {
	if ctx.watcher != nil {
		ctx.watcher.want()
		ctx.watcher = nil
	}
}

func (ctx *requestContext) cancel() {
	ctx.mu.Lock()
	defer ctx.mu.Unlock()

	ctx.canceled, ctx.watcher = true, nil
	if ctx.standard != nil {
		ctx.cancelStandard()
	}
}

// watcher reads from the connection while a slow handler runs, and cancels the request if that read fails. Like
// net/http's background read, it ends at the first bytes of another request.
//
// The end of a request does not stop the timer, so a busy connection sets it only once in watchDelay.
type watcher struct {
	mu      sync.Mutex // guards the fields below
	conn    *Conn
	request *requestContext // nil between requests
	spare   []byte
	wanted  bool // the handler has consulted the context
	expires bool // the handler has set a read deadline

	timer     *time.Timer
	ticking   bool
	inherited bool // the timer was set for an earlier request

	received chan int // gets the length of the read; nil unless one has begun
}

func (w *watcher) begin(c *Conn, request *requestContext, spare []byte) {
	w.mu.Lock()
	w.conn = c
	w.request = request
	w.spare = spare
	w.inherited = true
	w.mu.Unlock()
}

// want starts the read after watchDelay, unless the request ends first.
func (w *watcher) want() {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.wanted = true
	if !w.ticking {
		w.setTimer()
	}
}

// setTimer starts the delay for the current request. The caller holds w.mu.
func (w *watcher) setTimer() {
	w.ticking, w.inherited = true, false
	if w.timer == nil {
		w.timer = time.AfterFunc(watchDelay, w.tick)
	} else {
		w.timer.Reset(watchDelay)
	}
}

func (w *watcher) tick() {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.ticking = false
	if !w.wanted || w.received != nil { // no read is needed, or it has begun
		return
	}

	if w.inherited {
		w.setTimer()
	} else {
		w.conn.Socket.SetReadDeadline(time.Time{})
		w.start()
	}
}

// setDeadline cancels the request at t, unless the client sends something first.
func (w *watcher) setDeadline(t time.Time) error {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.expires = !t.IsZero()
	err := w.conn.Socket.SetReadDeadline(t)
	if w.received == nil {
		w.start()
	}
	return err
}

// start begins the read. The caller holds w.mu.
func (w *watcher) start() {
	received := make(chan int, 1)
	request := w.request
	spare := w.spare
	stream := w.conn.Stream
	w.received = received

	go func() {
		n, err := stream.Read(spare)

		w.mu.Lock()
		interrupted := errors.Is(err, os.ErrDeadlineExceeded) && !w.expires // by the server, not by the handler
		w.mu.Unlock()

		if err != nil && !interrupted {
			request.cancel()
		}
		received <- n
	}()
}

// end stops the read, if one has begun, and returns its length. The request's context must have been canceled.
func (w *watcher) end() (n int, watched bool) {
	w.mu.Lock()
	received, socket := w.received, w.conn.Socket

	w.request = nil
	w.spare = nil
	w.received = nil
	w.wanted = false
	w.expires = false
	w.mu.Unlock()

	if received == nil {
		return 0, false
	}

	socket.SetReadDeadline(time.Unix(1, 0))
	n = <-received
	socket.SetReadDeadline(time.Time{})
	return n, true
}
