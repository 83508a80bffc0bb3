package httpcache

import (
	"context"
	"errors"
	"time"
)

// Freshness says how fresh the response is that a cache holds for a request. A batch has the lowest of its elements.
type Freshness uint8

const (
	Nothing       Freshness = iota // none is stored, or it serves only after a validation
	Stale                          // it may replace an error
	Revalidatable                  // it may be served while it is revalidated in the background
	Fresh
)

// State is what a caller knows of its sources.
type State uint8

const (
	Well      State = iota
	MayBeSlow       // they may be waiting for another server
	Slow
	Down
	Barred // they must not be asked
)

// Sources describes the sources of a request.
type Sources struct {
	State State
	// Patience is how long sources that may be slow get, if a stale response would do.
	Patience time.Duration
	// Revalidating means that they have already taken too long for an earlier request.
	Revalidating bool
}

// Action is what a request does.
type Action uint8

const (
	Serve              Action = iota // the stored response
	ServeAndRevalidate               // in the background
	WaitBriefly                      // for a fetch, and then serve the stored response; the fetch goes on
	Fetch                            // only its failure leads to the stored response
)

// Plan is the result of [Decide].
type Plan struct {
	Action Action
	Wait   time.Duration // of WaitBriefly
	Detail string        // for Cache-Status, if the stored response is served
}

// Details in Cache-Status of a stale response.
const (
	WhileRevalidating = "stale-while-revalidate"
	InsteadOfError    = "stale-if-error"
	noOriginAnswers   = "no origin answers"
	originIsSlow      = "origin is slow"
)

// Decide is the one rule for "serve the stored response, or wait?". It applies to responses and to the elements of
// batches, at edges and at mirrors.
func Decide(freshness Freshness, sources Sources) Plan {
	switch {
	case freshness == Fresh:
		return Plan{Action: Serve}
	case freshness == Revalidatable:
		return Plan{Action: ServeAndRevalidate, Detail: WhileRevalidating}
	case freshness == Nothing, sources.State == Well:
		return Plan{Action: Fetch}
	case sources.State == Barred:
		return Plan{Action: Serve, Detail: "overloaded"}
	case sources.State == Down:
		return Plan{Action: ServeAndRevalidate, Detail: noOriginAnswers}
	case sources.State == Slow, sources.Revalidating:
		return Plan{Action: ServeAndRevalidate, Detail: originIsSlow}
	}
	return Plan{Action: WaitBriefly, Wait: sources.Patience, Detail: originIsSlow}
}

// Outcome is how a fetch has ended.
type Outcome uint8

const (
	Answered    Outcome = iota
	Provisional         // the response lacks what a failing server would have added
	Failed              // without a response, or with an [Unusable] one
)

// StaleCopy is the kind of stored response that may be served although it is stale.
type StaleCopy uint8

const (
	NoStaleCopy StaleCopy = iota
	StaleOther            // such as a 404
	StaleAnswer           // a 200
)

// Replaces is the one rule for "does the stale copy replace what the fetch has brought?", at edges and at mirrors.
func (s StaleCopy) Replaces(o Outcome) bool {
	return (o == Failed && s != NoStaleCopy) || (o == Provisional && s == StaleAnswer)
}

// Work is how a caller gets what it lacks.
type Work struct {
	Fetch func(context.Context) error
	// Revalidate starts the same fetch in the background, unless that is under way.
	Revalidate func()
	// Outlasts means that a fetch goes on by itself after its client has left.
	Outlasts bool
}

var errImpatient = errors.New("httpcache: a brief wait has ended")

// Follow carries out a plan. If useStored is false, err is the result of the fetch.
func (plan Plan) Follow(ctx context.Context, work Work) (useStored bool, err error) {
	switch plan.Action {
	case Serve:
		return true, nil
	case ServeAndRevalidate:
		work.Revalidate()
		return true, nil
	case Fetch:
		return false, work.Fetch(ctx)
	}

	// The context stays open after a timely fetch, because the response's body is read under it.
	brief, giveUp := context.WithCancelCause(ctx)
	defer time.AfterFunc(plan.Wait, func() { giveUp(errImpatient) }).Stop()

	// The background revalidation joins the fetch, and keeps it alive after this client has left.
	if !work.Outlasts {
		defer time.AfterFunc(plan.Wait/2, work.Revalidate).Stop()
	}

	err = work.Fetch(brief)
	return err != nil && context.Cause(brief) == errImpatient, err
}
