// Package trail records the sources that a request has waited for, so that its response can say why it was slow or
// has failed. A [Trail] travels in the request's context. Package fetch adds the tries, and an edge lists them.
//
// # Decisions
//
// The list is public. So a result is a status, "no copy" or an error type of RFC 9209, and never an error's text, which
// may hold an address or a URL.
//
// A try is added when it starts. One that hangs, or loses to a hedge, is then listed too.
//
// Edges pass their lists on in Server-Timing, because no version of an edge stores that header. Proxy-Status would be
// taken for the failure of a forward proxy.
package trail

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"time"
)

// Key is the context key of a request's [*Trail].
type Key struct{}

// Trail holds the tries that a request has waited for. The zero value is ready, and a nil Trail records nothing. It is
// safe for concurrent use.
type Trail struct {
	mu      sync.Mutex
	tries   []*Try
	omitted int
}

// With returns a context whose tries go to t.
func With(ctx context.Context, t *Trail) context.Context { return context.WithValue(ctx, Key{}, t) }

// Of returns the trail of a context, or nil.
func Of(ctx context.Context) *Trail {
	t, _ := ctx.Value(Key{}).(*Trail)
	return t
}

// Source is the server of a try. An origin's Name is its URL, which must not be published.
type Source struct {
	Name   string
	IsNode bool
}

// Start adds a try that begins now. It returns nil if t is nil.
func (t *Trail) Start(source Source) *Try {
	if t == nil {
		return nil
	}

	try := &Try{source: source, began: time.Now()}
	t.add(try)
	return try
}

func (t *Trail) add(try *Try) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if slices.Contains(t.tries, try) {
		return
	}

	var omitted int
	t.tries, omitted = shorten(append(t.tries, try))
	t.omitted += omitted
}

func (t *Trail) recorded() (tries []*Try, omitted int) {
	if t == nil {
		return nil, 0
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.tries), t.omitted
}

// IsEmpty reports whether t has no try. t must not be nil.
func (t *Trail) IsEmpty() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.tries) == 0
}

// FailedOrigins returns the origins that the tries have [Try.Blame]d since a time. t may be nil.
func (t *Trail) FailedOrigins(since time.Time) (origins []string) {
	tries, _ := t.recorded()
	for _, try := range tries {
		if !try.endedBefore(since) {
			try.change(func() { origins = append(origins, try.blamed...) })
		}
	}
	return origins
}

// Adopt adds the tries of other work, for which the request has waited since a time. Either trail may be nil.
func (t *Trail) Adopt(other *Trail, since time.Time) {
	if t == nil {
		return
	}

	tries, _ := other.recorded()
	for _, try := range tries {
		if !try.endedBefore(since) {
			t.add(try)
		}
	}
}

// List returns the tries so far. Those of another node follow the try at that node. node is this node's name, and
// nameOrigin returns the public name for an origin's URL.
func (t *Trail) List(node string, nameOrigin func(url string) string) List {
	tries, omitted := t.recorded()
	list := List{Omitted: omitted}

	for _, try := range tries {
		own, behind := try.describe()
		own.From, own.To = node, try.source.Name
		if !try.source.IsNode {
			own.To = nameOrigin(try.source.Name)
		}

		list.Items = append(append(list.Items, own), behind.Items...)
		list.Omitted += behind.Omitted
	}

	list.Items, omitted = shorten(list.Items)
	list.Omitted += omitted
	return list
}

// Try is the request to one source. Its methods do nothing if it is nil, and are safe for concurrent use.
type Try struct {
	source Source
	began  time.Time

	mu     sync.Mutex    // guards the fields below
	result string        // empty until the response header or the failure
	note   string        // why the response was of no use
	took   time.Duration // until then, and in reads of the body
	ended  time.Time     // zero until the try has failed, or its body is closed
	behind List          // the source's own tries
	blamed []string      // see Blame
}

// unanswered is the result of a try that still ran when its answer was no longer needed.
const unanswered = "unanswered"

// Fail ends a try without a response. errorType is one of RFC 9209 §2.3, or empty if the source is not at fault.
func (t *Try) Fail(errorType string) {
	t.change(func() {
		t.result, t.ended = errorType, time.Now()
		t.took = t.ended.Sub(t.began)
	})
}

// Respond records a response header. serverTiming has the values of its field Server-Timing.
func (t *Try) Respond(status int, serverTiming []string) {
	t.change(func() {
		t.result, t.took = strconv.Itoa(status), time.Since(t.began)

		// An origin may be any site, whose metrics are not ours.
		if t.source.IsNode {
			t.behind = parse(serverTiming)
		}
	})
}

// Blame records the origins whose 5xx are behind the response, by their random names. No list shows them.
func (t *Try) Blame(origins []string) { t.change(func() { t.blamed = origins }) }

// FindNoCopy replaces the status of a node that was asked only for what is stored, and has nothing. That status is 504,
// which a reader would take for a timeout.
func (t *Try) FindNoCopy() { t.change(func() { t.result = "no copy" }) }

// Read adds the time of one read of the body. The time in which a response waits unread is not the source's.
func (t *Try) Read(took time.Duration) { t.change(func() { t.took += took }) }

// Note says in a few words why the response was of no use. The first note stays, because it led to any later one.
func (t *Try) Note(words string) {
	t.change(func() {
		if t.note == "" {
			t.note = words
		}
	})
}

// Close ends a try that has a response.
func (t *Try) Close() { t.change(func() { t.ended = time.Now() }) }

func (t *Try) change(apply func()) {
	if t == nil {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	apply()
}

func (t *Try) endedBefore(at time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.ended.IsZero() && t.ended.Before(at)
}

// describe returns the try's result and time, and the tries of its source.
func (t *Try) describe() (own Item, behind List) {
	t.mu.Lock()
	defer t.mu.Unlock()

	switch {
	case t.result == "" && t.ended.IsZero():
		return Item{Result: unanswered, Took: time.Since(t.began)}, List{}
	case t.result == "":
		return Item{Result: unanswered, Took: t.took}, List{}
	case t.note != "":
		return Item{Result: t.result + " (" + t.note + ")", Took: t.took}, t.behind
	}
	return Item{Result: t.result, Took: t.took}, t.behind
}
