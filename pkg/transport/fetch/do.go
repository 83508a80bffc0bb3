package fetch

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"
)

// Do tries the sources in order and returns the first response. For a repeatable request, a 5xx or 421 is returned only
// if no other source does better. The error is an [*Error], [ErrTime], [ErrRequestBody] or the context's error.
//
// If an origin takes longer than usual for a repeatable request, Do hedges: it also tries the next source. The
// attempt whose response is returned wins, and the other is cancelled.
//
// The first source in another region is tried alone. If it fails a repeatable request, all remaining sources are tried
// in parallel, whatever their kind, so that the wait does not grow with the number of regions.
func (c *Client) Do(ctx context.Context, sources []Source, req Request) (*Answer, error) {
	w := &walk{Client: c, ctx: ctx, req: req, body: newBody(req), began: time.Now(), fail: &Error{Unsent: true}}
	if err := w.body.err(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRequestBody, err)
	}

	w.timeouts = c.timeoutsFor(req, sources)
	w.results = make(chan result, len(sources))

	// An origin that has lately stalled this target's body would delay the client again, so it goes last.
	movable, fixed := cutBeforeNoHedge(sources)
	w.sources = c.stalledLast(movable, req.Target, w.began)

	// So does an unresponsive origin, unless this request is its trial.
	w.sources, w.trialAwaitsHedge = c.origins.unresponsiveLast(w.sources, w.maySendTwice(), w.began)
	if len(fixed) > 0 {
		w.sources = slices.Concat(w.sources, fixed)
	}

	// The client has already waited for one region alone, so the others are tried in parallel from the start.
	if req.RegionFailed && len(sources) > 0 {
		w.parallel = w.mayRunParallel(sources[0])
	}
	return w.run()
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

// walk is the state of one call of Do. Only the caller's goroutine changes it, and attempts report through results.
//
// This file starts and ends the attempts. hedge.go decides when a second one starts beside a slow one, and result.go
// decides what each result means.
type walk struct {
	*Client
	ctx      context.Context
	req      Request
	body     *body
	began    time.Time
	timeouts timeouts

	sources   []Source    // sources[i] belongs to attempts[i]; the rest are untried
	attempts  []*attempt  // in the order of their start
	running   int         // attempts whose result has not been read
	results   chan result // one slot per source, so that no attempt blocks
	parallel  bool        // another region has failed, so all untried sources start at once
	outOfTime bool        // the total timeout has passed; this only chooses the error

	trialAwaitsHedge bool             // the first attempt is a trial, and its hedge has yet to start
	hedgeCheck       <-chan time.Time // fires when hedging is considered next; nil if there is nothing to hedge
	hedges           int              // attempts that were started beside a slow one
	firstHedge       *attempt         // the first of them that was not started for a trial, or nil
	hedgeWon         bool             // firstHedge gave the response

	records  []Attempt // the results so far, for Answer.Attempts or Error.Attempts
	fail     *Error    // the flags and the cause of the error, in case no source responds
	fallback *Answer   // the first 5xx response, or else a 421; it is returned if no source does better
}

// attempt is the request to one source, as the walk sees it. A [call] sends it and returns an [outcome]. The walk gets
// both as a [result], and makes an [Attempt] of that for the caller and for health checks.
type attempt struct {
	source      Source
	began       time.Time
	requestTime time.Time     // began, by Config.Now
	timeout     time.Duration // for the response header
	hasAllTime  bool          // timeout is all the time that is left to the request
	isTrial     bool          // it tests whether an unresponsive origin has recovered
	hedgeDelay  time.Duration // after this time, it is slower than usual for its origin
	cancel      context.CancelCauseFunc
	connected   atomic.Bool
	resultRead  bool // run has taken its result from walk.results
}

// cancelSoon ends a trial, but first leaves the origin the time to show that it is responsive.
func (a *attempt) cancelSoon() { time.AfterFunc(unresponsiveAfter, func() { a.cancel(nil) }) }

// run starts attempts and reads their results, until one result settles the request or no source is left.
func (w *walk) run() (*Answer, error) {
	defer w.finish()

	for {
		// Nothing runs at first, and again whenever all attempts so far have failed.
		if w.running == 0 {
			started := w.startNext()
			if !started {
				return w.giveUp()
			}
			if w.parallel {
				w.startRemaining()
			}
			w.scheduleHedge()
		}

		select {
		case r := <-w.results:
			w.running--
			r.resultRead = true

			answer, err := w.evaluate(r)
			if err != nil {
				w.closeFallback()
				return nil, err
			}
			if answer != nil {
				w.recordWinner(r)

				// The fallback itself is the answer if the request's body cannot be sent to another source.
				if answer != w.fallback {
					w.closeFallback()
				}
				return answer, nil
			}

			// This attempt has failed. Those that still run may hang, so the next source does not wait for them.
			if w.running > 0 && w.hasHedge() {
				started := w.startNext()
				if started {
					w.scheduleHedge()
				}
			}

		case <-w.hedgeCheck:
			w.hedgeIfDue()
		}
	}
}

func (w *walk) hasUntried() bool { return len(w.attempts) < len(w.sources) }
func (w *walk) latest() *attempt { return w.attempts[len(w.attempts)-1] }

// maySendTwice reports whether several sources may have the request at once. Each of them may act on it, and each needs
// the whole body.
func (w *walk) maySendTwice() bool { return w.req.Repeatable && w.body.replayable() }

// mayRunParallel reports whether s is another region, and the request may go to several regions at once.
func (w *walk) mayRunParallel(s Source) bool { return s.Kind == Region && w.maySendTwice() }

// startRemaining starts all untried sources.
func (w *walk) startRemaining() {
	for range len(w.sources) - len(w.attempts) {
		w.startNext()
	}
}

// startNext starts an attempt at the next source. It returns false if no source or no time is left.
//
// If no other attempt can overlap with this one, startNext blocks until the result is in w.results. That saves a
// goroutine.
func (w *walk) startNext() (started bool) {
	if !w.hasUntried() {
		return false
	}

	a := &attempt{source: w.sources[len(w.attempts)], began: time.Now(), requestTime: w.now()}
	a.timeout, a.hasAllTime = w.timeouts.forSource(a.source, a.began.Sub(w.began))
	if a.timeout <= 0 {
		w.outOfTime = true
		return false
	}

	a.isTrial = w.trialAwaitsHedge && len(w.attempts) == 0
	w.attempts = append(w.attempts, a)
	w.running++

	if w.sending != nil {
		w.sending(a.source.Kind, w.req.Target)
	}
	if w.mayHedgeLatest() {
		w.prepareHedge(a)
	}

	c := w.newCall(w.contextFor(a), a, w.req, w.body)
	send := func() {
		got, err := c.send()
		w.results <- result{attempt: a, outcome: got, err: err, took: time.Since(a.began)}
	}

	if w.mayOverlap() {
		go send()
	} else {
		send()
	}
	return true
}

// mayOverlap reports whether another attempt runs beside the latest one, or may start before it ends.
func (w *walk) mayOverlap() bool {
	if w.parallel || w.running > 1 {
		return true
	}
	return w.hasHedge() && w.mayHedgeLatest()
}

// contextFor returns the context of an attempt, and sets a.cancel.
func (w *walk) contextFor(a *attempt) (ctx context.Context) {
	// A trial outlasts the client's request. Otherwise a recovered origin that is slower than the next source would
	// never get to respond, and would stay last for good.
	if a.isTrial {
		ctx, a.cancel = context.WithCancelCause(context.WithoutCancel(w.ctx))
		context.AfterFunc(w.ctx, a.cancelSoon)
		return ctx
	}

	ctx, a.cancel = context.WithCancelCause(w.ctx)
	return ctx
}

// finish reports the hedge, if there was one, and cancels the attempts that still run.
func (w *walk) finish() {
	if w.firstHedge != nil {
		w.hedged(w.hedgeWon)
	}

	for _, a := range w.attempts {
		// This attempt has failed, or it has a response. Cancelling it would break a body that the caller is to read.
		// Closing that body cancels the attempt.
		if a.resultRead {
			continue
		}

		if a.isTrial {
			a.cancelSoon()
		} else {
			a.cancel(nil)
		}
	}

	// A response may still arrive, and would hold its connection. The client need not wait for that.
	if w.running > 0 {
		go func() {
			for range w.running {
				(<-w.results).discard()
			}
		}()
	}
}
