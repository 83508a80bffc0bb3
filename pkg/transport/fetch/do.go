package fetch

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/transport/trail"
)

// Do tries the sources in order and returns the first response. For a repeatable request, a 5xx or 421 is returned only
// if no other source does better. The error is an [*Error], [ErrTime], [ErrRequestBody] or the context's error.
//
// If an origin takes longer than usual for a repeatable request, Do hedges: it also tries the next source. The
// try whose response is returned wins, and the other is cancelled.
//
// The first source in another region is tried alone. If it fails a repeatable request, all remaining sources are tried
// in parallel, whatever their kind, so that the wait does not grow with the number of regions. After an origin's first
// 5xx for the request, one more is tried alone before that.
func (c *Client) Do(ctx context.Context, sources []Source, req Request) (*Answer, error) {
	op := &operation{Client: c, ctx: ctx, req: req, body: newBody(req), began: time.Now(), fail: &Error{Unsent: true}}
	if err := op.body.err(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRequestBody, err)
	}

	op.timeouts = c.timeoutsFor(req, sources)
	op.results = make(chan result, len(sources))

	// An origin that has lately stalled this target's body would delay the client again, so it goes last.
	movable, fixed := cutBeforeNoHedge(sources)
	op.sources = c.stalledLast(movable, req.Target, op.began)

	// So does an unresponsive origin, unless this request is its trial.
	op.sources, op.trialAwaitsHedge = c.origins.unresponsiveLast(op.sources, op.maySendTwice(), op.began)
	if len(fixed) > 0 {
		op.sources = slices.Concat(op.sources, fixed)
	}

	// The client has already waited for one region alone, so the others are tried in parallel from the start.
	if req.RegionFailed && len(sources) > 0 {
		op.parallel = op.mayRunParallel(sources[0])
	}
	return op.run()
}

// cutBeforeNoHedge splits the sources at the first that must wait for the failure of those before it. An origin that is
// merely slow must not be moved behind that one.
func cutBeforeNoHedge(sources []Source) (movable, fixed []Source) {
	for i := 1; i < len(sources); i++ {
		if sources[i].NoHedge {
			return sources[:i], sources[i:]
		}
	}
	return sources, nil
}

// operation is the state of one call of Do. Only the caller's goroutine changes it, and tries report through results.
//
// This file starts and ends the tries. hedge.go decides when a second one starts beside a slow one, and result.go
// decides what each result means.
type operation struct {
	*Client
	ctx      context.Context
	req      Request
	body     *body
	began    time.Time
	timeouts timeouts

	sources   []Source    // sources[i] belongs to tries[i]; the rest are untried
	tries     []*try      // in the order of their start
	running   int         // tries whose result has not been read
	results   chan result // one slot per source, so that no try blocks
	parallel  bool        // another region has failed, so all untried sources start at once
	outOfTime bool        // the total timeout has passed; this only chooses the error

	trialAwaitsHedge bool             // the first try is a trial, and its hedge has yet to start
	hedgeCheck       <-chan time.Time // fires when hedging is considered next; nil if there is nothing to hedge
	hedges           int              // tries that were started beside a slow one
	firstHedge       *try             // the first of them that was not started for a trial, or nil
	hedgeWon         bool             // firstHedge gave the response

	records  []Try   // the results so far, for Answer.Tries or Error.Tries
	fail     *Error  // the flags and the cause of the error, in case no source responds
	fallback *Answer // the first 5xx response, or else a 421; it is returned if no source does better
}

// try is the request to one source, as the operation sees it. A [call] sends it and returns an [outcome]. The operation
// gets both as a [result], and makes a [Try] of that for the caller and for health checks.
type try struct {
	source      Source
	began       time.Time
	requestTime time.Time     // began, by Config.Now
	timeout     time.Duration // for the response header
	hasAllTime  bool          // timeout is all the time that is left to the request
	isTrial     bool          // it tests whether an unresponsive origin has recovered
	hedgeDelay  time.Duration // after this time, it is slower than usual for its origin
	cancel      context.CancelCauseFunc
	connected   atomic.Bool
	listed      *trail.Try // in the request's trail; nil without one
	resultRead  bool       // run has taken its result from operation.results
}

// cancelSoon ends a trial, but first leaves the origin the time to show that it is responsive.
func (t *try) cancelSoon() { time.AfterFunc(unresponsiveAfter, func() { t.cancel(nil) }) }

// run starts tries and reads their results, until one result settles the request or no source is left.
func (op *operation) run() (*Answer, error) {
	defer op.finish()

	for {
		// Nothing runs at first, and again whenever all tries so far have failed.
		if op.running == 0 {
			started := op.startNext()
			if !started {
				return op.giveUp()
			}
			if op.parallel {
				op.startRemaining()
			}
			op.scheduleHedge()
		}

		select {
		case r := <-op.results:
			op.running--
			r.resultRead = true

			answer, err := op.evaluate(r)
			if err != nil {
				op.closeFallback()
				return nil, err
			}
			if answer != nil {
				op.recordWinner(r)

				// The fallback itself is the answer if the request's body cannot be sent to another source.
				if answer != op.fallback {
					op.closeFallback()
				}
				return answer, nil
			}

			// This try has failed. Those that still run may hang, so the next source does not wait for them.
			if op.running > 0 && op.hasHedge() {
				started := op.startNext()
				if started {
					op.scheduleHedge()
				}
			}

		case <-op.hedgeCheck:
			op.hedgeIfDue()
		}
	}
}

func (op *operation) hasUntried() bool { return len(op.tries) < len(op.sources) }
func (op *operation) latest() *try     { return op.tries[len(op.tries)-1] }

// maySendTwice reports whether several sources may have the request at once. Each of them may act on it, and each needs
// the whole body.
func (op *operation) maySendTwice() bool { return op.req.Repeatable && op.body.replayable() }

// mayRunParallel reports whether s is another region, and the request may go to several regions at once.
func (op *operation) mayRunParallel(s Source) bool { return s.Kind == Region && op.maySendTwice() }

// startRemaining starts all untried sources.
func (op *operation) startRemaining() {
	for range len(op.sources) - len(op.tries) {
		op.startNext()
	}
}

// startNext starts a try at the next source. It returns false if no source or no time is left.
//
// If no other try can overlap with this one, startNext blocks until the result is in op.results. That saves a
// goroutine.
func (op *operation) startNext() (started bool) {
	if !op.hasUntried() {
		return false
	}

	t := &try{source: op.sources[len(op.tries)], began: time.Now(), requestTime: op.now()}
	t.timeout, t.hasAllTime = op.timeouts.forSource(t.source, t.began.Sub(op.began))
	if t.timeout <= 0 {
		op.outOfTime = true
		return false
	}

	t.isTrial = op.trialAwaitsHedge && len(op.tries) == 0
	t.listed = trail.Of(op.ctx).Start(trail.Source{Name: t.source.Name, IsNode: t.source.Kind.Edge()})
	op.tries = append(op.tries, t)
	op.running++

	if op.sending != nil {
		op.sending(t.source.Kind, op.req.Target)
	}
	if op.mayHedgeLatest() {
		op.prepareHedge(t)
	}

	c := op.newCall(op.contextFor(t), t, op.req, op.body)
	send := func() {
		got, err := c.send()
		op.results <- result{try: t, outcome: got, err: err, took: time.Since(t.began)}
	}

	if op.mayOverlap() {
		go send()
	} else {
		send()
	}
	return true
}

// mayOverlap reports whether another try runs beside the latest one, or may start before it ends.
func (op *operation) mayOverlap() bool {
	if op.parallel || op.running > 1 {
		return true
	}
	return op.hasHedge() && op.mayHedgeLatest()
}

// contextFor returns the context of a try, and sets t.cancel.
func (op *operation) contextFor(t *try) (ctx context.Context) {
	// A trial outlasts the client's request. Otherwise a recovered origin that is slower than the next source would
	// never get to respond, and would stay last for good.
	if t.isTrial {
		ctx, t.cancel = context.WithCancelCause(context.WithoutCancel(op.ctx))
		context.AfterFunc(op.ctx, t.cancelSoon)
		return ctx
	}

	ctx, t.cancel = context.WithCancelCause(op.ctx)
	return ctx
}

// finish reports the hedge, if there was one, and cancels the tries that still run.
func (op *operation) finish() {
	if op.firstHedge != nil {
		op.hedged(op.hedgeWon)
	}

	for _, t := range op.tries {
		// This try has failed, or it has a response. Cancelling it would break a body that the caller is to read.
		// Closing that body cancels the try.
		if t.resultRead {
			continue
		}

		if t.isTrial {
			t.cancelSoon()
		} else {
			t.cancel(nil)
		}
	}

	// A response may still arrive, and would hold its connection. The client need not wait for that.
	if op.running > 0 {
		go func() {
			for range op.running {
				(<-op.results).discard()
			}
		}()
	}
}
