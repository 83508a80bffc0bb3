package fetch

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"
)

// Do tries the sources in order and returns the first usable response. Its error is an [*Error], [ErrTime] or
// the context's error.
//
// If an origin takes longer than usual for a repeatable request, Do hedges: it also tries the next source. The
// first usable response wins, and the other request is cancelled.
//
// The first source in another region is tried alone. If it fails, all remaining regions are tried in parallel,
// so that the wait does not grow with the number of regions.
func (c *Client) Do(ctx context.Context, sources []Source, req Request) (*Answer, error) {
	w := &walk{Client: c, ctx: ctx, req: req, body: newBody(req), began: time.Now(), fail: &Error{Unsent: true}}
	if err := w.body.err(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRequestBody, err)
	}
	w.sources, w.trial = c.silent.order(c.stalledLast(sources, req.Target, w.began),
		req.Repeatable && w.body.replayable(), w.began)
	w.parallel = req.RegionFailed && len(sources) > 0 && w.mayRunParallel(sources[0])
	w.results = make(chan result, len(sources))
	w.limit, w.total = time.Duration(c.timeout.Load()), req.Total
	switch {
	case !req.Repeatable:
		w.limit = time.Duration(c.unsafeTimeout.Load())
	case req.Wait > 0:
		w.limit = req.Wait
	case w.total == 0:
		w.total = w.limit // several sources that hang cost no more than one
		for _, s := range sources {
			w.total = max(w.total, s.Patience)
		}
	}
	w.hedgeAfter = min(silence, w.limit/4)
	if w.total > 0 {
		w.hedgeAfter = min(w.hedgeAfter, w.total/4)
	}
	return w.run()
}

// walk is the state of one call of Do.
type walk struct {
	*Client
	ctx        context.Context
	sources    []Source
	req        Request
	body       *body
	began      time.Time
	limit      time.Duration // header timeout for one source
	total      time.Duration // header timeout for all sources; 0 means none
	hedgeAfter time.Duration // longest wait for a silent source before hedging
	trial      bool          // the first source is silent, and is tried together with the second

	results  chan result // one slot per source, so that no attempt blocks
	tries    []*try      // in the order of their start
	running  int
	early    int     // number of hedged attempts
	hedged   *try    // the first hedged attempt, or nil
	won      bool    // the first hedged attempt won
	fail     *Error  // the failures so far
	parallel bool    // one other region failed, so the rest are tried in parallel
	kept     *Answer // the first 5xx response, or else a 421
	over     bool    // the total timeout has passed
}

// try is the attempt at one source.
type try struct {
	source    Source
	began     time.Time
	at        time.Time     // began, by Config.Now
	wait      time.Duration // header timeout
	last      bool          // wait is all the time that is left to the request
	trial     bool          // tests whether a silent origin has recovered
	usual     time.Duration // the origin's usual latency; hedging starts after it
	cancel    context.CancelCauseFunc
	connected atomic.Bool
	ended     bool // its result was read
}

func (t *try) endSoon() { time.AfterFunc(silence, func() { t.cancel(nil) }) }

// result is a finished try.
type result struct {
	*try
	outcome
	err  error
	took time.Duration
}

func (r result) discard() {
	if r.resp != nil {
		r.resp.Body.Close()
	}
}

func (w *walk) run() (*Answer, error) {
	defer w.cancelAttempts()

	var check <-chan time.Time // fires when hedging is considered next
	for {
		if w.running == 0 {
			if w.over || len(w.tries) == len(w.sources) || !w.start() {
				return w.giveUp()
			}
			for w.parallel && len(w.tries) < len(w.sources) && w.start() {
			}
			check = w.nextCheck()
		}

		select {
		case r := <-w.results:
			w.running--
			r.ended = true
			if answer, err := w.evaluate(r); answer != nil || err != nil {
				w.recordHedge(r, answer)
				if w.kept != nil && w.kept != answer {
					w.kept.Response.Body.Close()
				}
				return answer, err
			}

			if w.running > 0 && len(w.tries) < len(w.sources) && w.start() {
				check = w.nextCheck()
			}
		case <-check:
			if len(w.tries) == len(w.sources) {
				continue
			}
			if more := w.untilHedge(); more > 0 {
				check = time.After(more)
				continue
			}

			w.early++
			hedged := !w.trial
			if last := w.tries[len(w.tries)-1]; last.connected.Load() && time.Since(last.began) >= silence {
				w.silent.note(last.source.Name, last.began) // recorded now, because the next source may win and cancel this attempt
			}
			w.trial = false

			if w.start() {
				if hedged && w.hedged == nil {
					w.hedged = w.tries[len(w.tries)-1]
				}
				check = w.nextCheck()
			}
		}
	}
}

// start tries the next source. It returns false if no time is left.
func (w *walk) start() bool {
	t := &try{source: w.sources[len(w.tries)], began: time.Now(), at: w.now(), wait: w.limit}
	shortened := w.req.Repeatable && w.req.Wait > 0
	if t.source.Patience > 0 && !shortened {
		t.wait = t.source.Patience
	}
	if t.source.Timeout > 0 {
		t.wait = min(t.wait, t.source.Timeout)
	}
	if left := w.total - t.began.Sub(w.began); w.total > 0 && left <= t.wait {
		t.wait, t.last = left, true
	}

	w.over = w.over || t.wait <= 0
	if w.over {
		return false
	}

	w.tries = append(w.tries, t)
	w.running++
	if w.sending != nil {
		w.sending(t.source.Kind, w.req.Target)
	}
	if t.source.Kind == Origin && w.mayHedge() {
		usual := max(w.silent.begin(t.source.Name), t.source.Latency+t.source.Latency/4)
		t.usual = allowForBody(usual, w.req.ContentLength)
	}

	parent := w.ctx
	t.trial = w.trial && len(w.tries) == 1
	if t.trial {
		parent = context.WithoutCancel(parent)
	}
	ctx, cancel := context.WithCancelCause(parent)
	t.cancel = cancel
	if t.trial {
		context.AfterFunc(w.ctx, t.endSoon)
	}

	c := w.prepare(ctx, t, w.req, w.body)
	send := func() {
		got, err := c.send()
		w.results <- result{t, got, err, time.Since(t.began)}
	}
	concurrent := w.parallel || w.running > 1 || (len(w.tries) < len(w.sources) && w.mayHedge())
	if concurrent {
		go send()
	} else {
		send()
	}
	return true
}

// cancelAttempts cancels the running attempts. A trial continues briefly, so that an origin counts as recovered even if
// another one was faster.
func (w *walk) cancelAttempts() {
	if w.hedged != nil {
		w.hedge(w.won)
	}
	for _, t := range w.tries {
		if t.ended {
			continue
		}

		if t.trial {
			t.endSoon()
		} else {
			t.cancel(nil)
		}
	}
	if w.running > 0 {
		go func() {
			for range w.running {
				(<-w.results).discard()
			}
		}()
	}
}

func (w *walk) mayRunParallel(s Source) bool {
	return s.Kind == Region && w.req.Repeatable && w.body.replayable()
}

// mayHedge reports whether the latest attempt may be hedged. Requests to edges are not hedged, because an edge
// reports progress itself; see [Source.Life]. Nor are those to a source with [Source.Patience].
func (w *walk) mayHedge() bool {
	latest := w.sources[len(w.tries)-1]
	return w.req.Repeatable && w.body.replayable() && latest.Kind == Origin && latest.Patience == 0
}

// nextCheck returns a channel that fires when hedging is considered next, or nil if there is nothing to hedge.
func (w *walk) nextCheck() <-chan time.Time {
	if !w.mayHedge() || (w.running == 1 && len(w.results) == 1) {
		return nil
	}
	return time.After(w.untilHedge())
}

// untilHedge returns how much longer to wait for the latest attempt. Zero means hedge now.
//
// A source gets its usual latency. If its hedge budget is spent, it gets two seconds, or one second without a
// connection. Each further source gets half the time of the previous one, so the sum stays below twice the first
// wait. An origin that still serves other requests gets half of the header timeout.
func (w *walk) untilHedge() time.Duration {
	t := w.tries[len(w.tries)-1]
	waited, wait := time.Since(t.began), w.hedgeAfter>>w.early
	if w.hedgeAfter == silence && w.early == 0 {
		wait = min(max(wait, t.usual), w.limit/2)
	}
	usual := min(t.usual, wait)
	switch {
	case w.trial:
		return 0
	case waited < usual:
		return usual - waited
	case !t.connected.Load() && waited >= wait/2:
		return 0
	}

	mayHedge := w.silent.hedge(t.source.Name, t.began) // may take from the hedge budget
	if mayHedge {
		return 0
	}

	if waited < wait {
		return min(hedgeAgain, wait-waited)
	}
	if heard := w.silent.lastHeard(t.source.Name); heard.After(t.began) {
		return max(0, min(w.limit/2-waited, silence-time.Since(heard)))
	}
	return 0
}

// recordHedge records which origins lost to a hedged attempt.
func (w *walk) recordHedge(r result, answer *Answer) {
	won := answer != nil && r.resp != nil && r.resp.StatusCode < 500
	for _, t := range w.tries {
		overtaken := won && !t.ended && t.began.Before(r.began)
		if overtaken && !t.trial && t.source.Kind == Origin && t.source.Patience == 0 {
			w.silent.noteLostHedge(t.source.Name, t.began, time.Now())
		}
	}
	w.won = won && r.try == w.hedged
}

// evaluate evaluates one result. It returns nil, nil if the next source should be tried.
func (w *walk) evaluate(r result) (*Answer, error) {
	w.fail.Unsent = w.fail.Unsent && !r.sent && w.body.untouched()
	if broken := w.body.err(); broken != nil && r.resp == nil { // the client's fault: no retry
		return nil, fmt.Errorf("%w: %w", ErrRequestBody, broken)
	}
	if w.ctx.Err() != nil {
		r.discard()
		return nil, context.Cause(w.ctx)
	}

	outOfTime := r.last && (errors.Is(r.err, errHeaderTimeout) || (errors.Is(r.err, errNoLife) && r.wait <= r.source.Life))
	if outOfTime {
		w.over = true
		if w.req.Total > 0 { // the caller's timeout does not count against the source
			return nil, nil
		}
	}
	if r.idled && w.body.rewind(false) { // net/http does this itself, but not for a long body
		w.sources = slices.Insert(slices.Clone(w.sources), len(w.tries), r.source)
		return nil, nil
	}

	crowded := w.isOriginBusy(r)
	if crowded {
		r.err = fmt.Errorf("%w: %w", errBusy, r.err)
	}
	w.parallel = w.parallel || w.mayRunParallel(r.source)

	a := Attempt{Source: r.source, Err: r.err, Duration: r.took}
	if r.resp != nil {
		a.Status = r.resp.StatusCode
		a.KeptOpen = !r.resp.Close
	}
	switch {
	case errors.Is(r.err, errUnreachable): // health checks know already
	case errors.Is(r.err, errOtherDataset): // the edge still serves its own datasets
	case !r.alive || !errors.Is(r.err, errHeaderTimeout): // a live edge that times out is waiting for its own sources
		w.report(a)
	}
	w.fail.Attempts = append(w.fail.Attempts, a)

	if r.err != nil {
		w.fail.cause = r.err
		w.fail.Unusable = w.fail.Unusable || !sentNothing(r.err)
		timedOut := errors.Is(r.err, errHeaderTimeout) || errors.Is(r.err, errNoLife)
		w.fail.Late = w.over || (timedOut && (!w.req.Repeatable || r.wait == r.source.Timeout))
		w.fail.Unsafe = !w.req.Repeatable && r.sent
		if w.fail.Unsafe || !w.body.rewind(r.sent) {
			return nil, w.fail
		}
		if crowded && time.Since(w.began) < w.limit {
			w.sources = append(slices.Clip(w.sources), r.source) // retry after the other sources
		}
		return nil, nil
	}

	return w.accept(r)
}

// accept returns a response to the caller. It holds back a 5xx or 421 response while another source may do better.
func (w *walk) accept(r result) (*Answer, error) {
	answer := &Answer{Response: r.resp, Source: r.source, RequestTime: r.at}
	patience := r.source.Patience
	answer.TimedOut = r.resp.StatusCode == http.StatusGatewayTimeout && patience > 0 && r.took > patience/2

	misdirected := r.resp.StatusCode == http.StatusMisdirectedRequest
	final := (r.resp.StatusCode < 500 && !misdirected) || answer.TimedOut
	if final || !w.req.Repeatable {
		answer.Attempts = w.fail.Attempts
		return answer, nil
	}

	if w.kept != nil {
		if w.kept.Response.StatusCode != http.StatusMisdirectedRequest { // a 421 says less than any other error
			r.discard()
			return nil, nil
		}
		w.kept.Response.Body.Close()
	}

	w.kept = answer
	if !w.body.replayable() {
		return w.giveUp()
	}
	return nil, nil
}

// isOriginBusy reports whether connecting to an origin timed out while the origin served other requests.
func (w *walk) isOriginBusy(r result) bool {
	var late net.Error
	return r.source.Kind == Origin && !r.connected.Load() && errors.As(r.err, &late) && late.Timeout() &&
		w.silent.respondedSince(r.source.Name, r.began)
}

// giveUp returns the response that was held back, or an error if there was no response.
func (w *walk) giveUp() (*Answer, error) {
	switch {
	case w.kept != nil:
		w.kept.Attempts = w.fail.Attempts
		return w.kept, nil
	case w.over && w.req.Total > 0:
		return nil, ErrTime
	}
	return nil, w.fail
}
