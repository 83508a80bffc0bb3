package httpcache

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/transport/fetch"
)

// A download whose source sends nothing for [Settings.BodyTimeout] is marked as stalled. It takes no new readers, who
// start another fetch, and its origin is asked last for that target. If the source has stated a length, the read is cut
// at once. Any other source may still be computing the rest. Its read is cut when the source is down, when another
// fetch has got further, or after maxStall. A download that is cut is resumed if it can be.
//
// If all its clients have left, a download takes no new readers after a far shorter silence, and is not resumed. See
// deserted.go of package fanout.
//
// A stream may be stalled for ever, and is never marked. A stream is an event stream, or a body without a length that
// no other client could use.

const (
	// maxStall is how long the readers of a body without a length wait for its next byte.
	maxStall = 10 * time.Minute
	// longStallAfter is the time after which a [Long] body is marked as stalled, if BodyTimeout is longer. It has no
	// other source, so its readers wait for all of BodyTimeout.
	longStallAfter = 30 * time.Second
	// stallCheck is how often a stalled download looks for a reason to end.
	stallCheck = time.Second
)

// watchdog times the reads of one download. A nil watchdog does nothing.
type watchdog struct {
	cache    *Cache
	body     *fanout.Body
	key      string        // see rivalKey
	limit    time.Duration // the body is marked as stalled after it
	patience time.Duration // the read is cut after it

	overtaken atomic.Bool

	mu           sync.Mutex    // guards the fields below
	answer       *fetch.Answer // that is being read; nil between two reads
	began        time.Time     // of the pending read
	stalledSince time.Time     // the start of the first read that has exceeded the limit, or zero
	timer        *time.Timer
}

// newWatchdog returns nil for a stream.
func (c *Cache) newWatchdog(req *Request, resp *Response) *watchdog {
	statesLength := resp.Stream.Content >= 0 || resp.in.Response.ContentLength >= 0
	servesOthers := resp.storable || resp.alwaysShared || req.Endpoint != nil
	isStream := IsEventStream(resp.Entry.Header) || !servesOthers
	if isStream && !statesLength {
		return nil
	}

	timeout := c.Settings().BodyTimeout
	w := &watchdog{cache: c, body: resp.Stream, key: rivalKey(req, resp), limit: timeout, patience: timeout}

	if _, isLong := resp.in.Response.Body.(*Long); isLong {
		w.limit = min(timeout, longStallAfter)
	}
	if !statesLength {
		w.patience = max(timeout, maxStall)
	}
	return w
}

// rivalKey is equal for fetches of the same content, whatever their sources.
func rivalKey(req *Request, resp *Response) string {
	return fmt.Sprint(req.fetchKey(), "\n", resp.variant, "\n", resp.Entry.Status)
}

// beginRead starts the clock for a read of a.
func (w *watchdog) beginRead(a *fetch.Answer) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()

	w.answer = a
	w.began = time.Now()

	if w.timer == nil {
		w.timer = time.AfterFunc(w.limit, w.check)
	} else {
		w.timer.Reset(w.limit)
	}
}

// endRead stops the clock. The body stays stalled unless the read has brought something.
func (w *watchdog) endRead(got readResult) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()

	w.answer = nil
	w.timer.Stop()

	heard := len(got.bytes) > 0 || got.err == io.EOF
	if heard && !w.stalledSince.IsZero() {
		w.stalledSince = time.Time{}
		w.cache.stalls.remove(w)
		w.overtaken.Store(false)
		w.body.SetStalled(false)
	}
}

// check runs while a read takes longer than the limit.
func (w *watchdog) check() {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.answer == nil || time.Since(w.began) < w.limit { // the read has just ended
		return
	}
	w.answer.NoteStall()

	if w.stalledSince.IsZero() {
		w.stalledSince = w.began
		w.cache.stalls.add(w)
		w.body.SetStalled(true)
	}

	left := w.patience - time.Since(w.stalledSince)
	isDown := w.cache.IsDown != nil && w.cache.IsDown(w.answer.Source)
	if left <= 0 || isDown || w.overtaken.Load() {
		w.body.Cut()
		return
	}
	w.timer.Reset(min(left, stallCheck))
}

// noteRetry has the new request for a download that is given up ask the silent origin last.
func (w *watchdog) noteRetry() {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.answer != nil {
		w.answer.NoteStall()
	}
}

// passRivals tells the stalled downloads of the same content how far this one has got.
func (w *watchdog) passRivals() {
	if w != nil && w.cache.stalls.exist() {
		w.cache.stalls.overtake(w.key, w.body.Progress())
	}
}

// end is called when the download ends.
func (w *watchdog) end() {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()

	w.answer = nil
	if !w.stalledSince.IsZero() {
		w.cache.stalls.remove(w)
	}
}

// stalls holds the stalled downloads. The zero value is ready to use.
type stalls struct {
	keys  atomic.Int64 // len(byKey), so that a read needs no lock
	mu    sync.Mutex
	byKey map[string][]*watchdog
}

func (s *stalls) exist() bool { return s.keys.Load() > 0 }

func (s *stalls) add(w *watchdog) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.byKey == nil {
		s.byKey = map[string][]*watchdog{}
	}
	s.byKey[w.key] = append(s.byKey[w.key], w)
	s.keys.Store(int64(len(s.byKey)))
}

func (s *stalls) remove(w *watchdog) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.byKey[w.key] = slices.DeleteFunc(s.byKey[w.key], func(other *watchdog) bool { return other == w })
	if len(s.byKey[w.key]) == 0 {
		delete(s.byKey, w.key)
	}
	s.keys.Store(int64(len(s.byKey)))
}

// overtake marks the downloads of a key that have less content than progress. One with as much goes on, because its
// source may pause at that place each time.
func (s *stalls) overtake(key string, progress int64) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, w := range s.byKey[key] {
		if w.body.Progress() < progress {
			w.overtaken.Store(true)
		}
	}
}

// noteComplete marks all stalled downloads of the content that resp has fetched in full.
func (s *stalls) noteComplete(req *Request, resp *Response) {
	if s.exist() && !resp.FromStore {
		s.overtake(rivalKey(req, resp), math.MaxInt64)
	}
}

// giveWay reports whether a new request must fetch a streamed response again, because its download has stalled or
// failed.
func (c *Cache) giveWay(resp *Response) bool {
	if resp.Stream.GivenUp() {
		resp.in.watchdog.noteRetry()

		// The source may only be pausing, and a client that never waits that long can get the body only from the store. So
		// the old download goes on, unless the new request needs its connection.
		if resp.in.request.Kind == File && c.IsFull != nil && c.IsFull(resp.in.Source) {
			resp.Stream.Cut()
		}
	}
	return resp.Stream.Stalled() || resp.Stream.Err() != nil
}

// join opens the body of another request's fetch, for a client that needs the content from offset on. It waits for a
// sign of life, if there is doubt. Without one, stalled is true, and the client needs another fetch.
func (resp *Response) join(ctx context.Context, offset int64) (_ *fanout.Reader, stalled bool) {
	if resp.in.watchdog != nil {
		return resp.Stream.Join(ctx, offset)
	}

	// A stream may pause for any time.
	r, _ := resp.Stream.Open(false)
	return r, false
}

// readerFor is join for a client of the whole body, who may also be the one that has caused the fetch.
func (resp *Response) readerFor(ctx context.Context, collapsed bool) (_ *fanout.Reader, stalled bool) {
	if collapsed {
		return resp.join(ctx, 0)
	}

	r, _ := resp.Stream.Open(true)
	return r, false
}

// startLimit returns how long a source may pause before any client has got a part of its body. It leaves time for
// another source, if there is one.
func (l *loader) startLimit(d *download) time.Duration {
	limit := l.Settings().BodyTimeout

	isOther := func(s fetch.Source) bool { return s.Name != d.Source.Name }
	if slices.ContainsFunc(d.sources, isOther) {
		return min(limit, d.wait/2)
	}
	return limit
}

// readStated is read for the start of a body with a stated length.
func (d *download) readStated(b *fanout.Body) readResult {
	limit := max(1, min(d.startLimit, time.Until(d.startDeadline)))
	began := time.Now()

	d.Within(limit)
	got := d.read(b)

	if got.err != nil && got.err != io.EOF && time.Since(began) >= d.startLimit {
		d.NoteStall()
	}
	return got
}
