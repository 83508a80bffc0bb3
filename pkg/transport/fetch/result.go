package fetch

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"
)

// This file decides what the result of one attempt means: for the caller, for health checks and for the next source.

// result is a finished attempt. It has either a response or an error.
type result struct {
	*attempt
	outcome
	err  error
	took time.Duration
}

// discard closes a response that the caller will not get.
func (r result) discard() {
	if r.resp != nil {
		r.resp.Body.Close()
	}
}

// timedOut reports whether the attempt's timeout or [Source.Life] has ended it.
func (r result) timedOut() bool {
	return errors.Is(r.err, errHeaderTimeout) || errors.Is(r.err, errNoLife)
}

// usedWholeTimeout reports whether the attempt has waited for all of r.timeout.
func (r result) usedWholeTimeout() bool {
	// A source without a sign of life is given up after its Life or the timeout, whichever is shorter.
	if errors.Is(r.err, errNoLife) {
		return r.timeout <= r.source.Life
	}
	return errors.Is(r.err, errHeaderTimeout)
}

// concernsHealthChecks reports whether health checks should learn of the result.
func (r result) concernsHealthChecks() bool {
	// Health checks have cancelled this attempt themselves.
	if errors.Is(r.err, errUnreachable) {
		return false
	}

	// The edge lacks this dataset, but still serves its own.
	if errors.Is(r.err, errOtherDataset) {
		return false
	}

	// The source is alive, although it timed out. It may be an edge whose own sources are slow.
	if errors.Is(r.err, errHeaderTimeout) && r.alive {
		return false
	}
	return true
}

// evaluate returns the answer or the error with which a result ends the request. If it returns neither, the request
// goes on with the other sources.
func (w *walk) evaluate(r result) (*Answer, error) {
	// The caller may send any request elsewhere, as long as no source has got it and its body is whole.
	if r.sent || !w.body.untouched() {
		w.fail.Unsent = false
	}

	// The client's body broke off. No source is at fault, and none can help. A response that came anyway still counts.
	if broken := w.body.err(); broken != nil && r.resp == nil {
		return nil, fmt.Errorf("%w: %w", ErrRequestBody, broken)
	}

	// The caller has left, which says nothing about the source.
	if w.ctx.Err() != nil {
		r.discard()
		return nil, context.Cause(w.ctx)
	}

	// The total timeout has passed. No further source will start, because [timeouts.forSource] has no time left for it.
	if r.hasAllTime && r.usedWholeTimeout() {
		w.outOfTime = true

		// The caller's own limit may be too short for a healthy source, so health checks do not learn of the attempt.
		if w.req.Total > 0 {
			return nil, w.handleCallersLimit(r)
		}
	}

	// The source had closed the idle connection, which is no failure. It is tried again, before all untried sources.
	// net/http does this itself, but not for an unbuffered body.
	if r.idleClosed {
		rewound := w.body.rewind(r.sent)
		if rewound {
			w.sources = slices.Insert(slices.Clone(w.sources), len(w.attempts), r.source)
			return nil, nil
		}
	}

	// An origin with hundreds of downloads may accept connections slowly. Health checks must not take it for dead.
	busy := w.isOriginBusy(r)
	if busy {
		r.err = fmt.Errorf("%w: %w", errBusy, r.err)
	}

	// One region has had its turn alone. If the request goes on, the client waits for all others at once.
	if w.mayRunParallel(r.source) {
		w.parallel = true
	}

	w.recordAttempt(r)
	if r.err != nil {
		return nil, w.handleFailure(r)
	}
	return w.handleResponse(r), nil
}

// handleCallersLimit ends an attempt that has exceeded [Request.Total]. It returns an error if the source may still act
// on a request that is not repeatable. Otherwise giveUp returns ErrTime or the fallback.
func (w *walk) handleCallersLimit(r result) error {
	if w.req.Repeatable || !r.sent {
		return nil
	}

	w.records = append(w.records, Attempt{Source: r.source, Err: ErrTime, Duration: r.took})
	w.fail.cause = ErrTime
	w.fail.Unsafe, w.fail.Late = true, true
	return w.finalError()
}

// isOriginBusy reports whether connecting to an origin timed out while the origin served other requests.
func (w *walk) isOriginBusy(r result) bool {
	if r.source.Kind != Origin || r.connected.Load() {
		return false
	}

	netErr, ok := errors.AsType[net.Error](r.err)
	if !ok || !netErr.Timeout() {
		return false
	}
	return w.origins.activeSince(r.source.Name, r.began)
}

// recordAttempt lists a result for the caller, and tells the health checks.
func (w *walk) recordAttempt(r result) {
	record := Attempt{Source: r.source, Err: r.err, Duration: r.took}
	if r.resp != nil {
		record.Status = r.resp.StatusCode
	}

	if r.concernsHealthChecks() {
		w.report(record)
	}
	w.records = append(w.records, record)
}

// handleFailure records an attempt that got no valid response. It returns an error if no other source may be tried.
func (w *walk) handleFailure(r result) error {
	w.fail.cause = r.err
	w.fail.Late = w.countsAsTimeout(r)
	if !isMissingResponse(r.err) {
		w.fail.Unusable = true
	}

	// The source may have acted on the request, so no other source may get it.
	if r.sent && !w.req.Repeatable {
		w.fail.Unsafe = true
		return w.finalError()
	}

	// This attempt may have used up a part of an unbuffered body. The next source would get only the rest.
	rewound := w.body.rewind(r.sent)
	if !rewound {
		return w.finalError()
	}

	// A busy origin serves other requests, so it gets another attempt after the other sources. These retries end once
	// the client has waited for as long as one source may take.
	if errors.Is(r.err, errBusy) && time.Since(w.began) < w.timeouts.perSource {
		w.sources = append(slices.Clip(w.sources), r.source)
	}
	return nil
}

// countsAsTimeout returns the value of [Error.Late] after a failed attempt. It decides whether the client is told of a
// timeout, or of a source that is unreachable.
func (w *walk) countsAsTimeout(r result) bool {
	if w.outOfTime {
		return true
	}
	if !r.timedOut() {
		return false
	}

	// The source may be slow and still at work on this request, so it must not be called unreachable.
	if !w.req.Repeatable {
		return true
	}

	// The request itself had time left. An operator may limit an origin's time with Source.Timeout, and the client is
	// told of that timeout. Request.Wait and Source.Life serve to pass over a source that seems to be down, so a source
	// that exceeds only those counts as unreachable.
	limitedBySourceTimeout := r.timeout == r.source.Timeout
	return limitedBySourceTimeout
}

// handleResponse returns the answer for the caller, or nil if another source may do better.
func (w *walk) handleResponse(r result) *Answer {
	answer := &Answer{Response: r.resp, Source: r.source, RequestTime: r.requestTime}
	if r.resp.StatusCode == http.StatusGatewayTimeout && r.source.Patience > 0 {
		answer.TimedOut = r.took > r.source.Patience/2
	}

	if !w.mayDoBetter(answer) {
		answer.Attempts = w.records
		return answer
	}

	// If all sources fail, the client gets the first error response. Only a 421 gives way to a later one, because it
	// says no more than that a replica lacks the data.
	if w.fallback != nil && w.fallback.Response.StatusCode != http.StatusMisdirectedRequest {
		r.discard()
		return nil
	}
	w.closeFallback()
	w.fallback = answer

	// An unbuffered body cannot be sent again, so this response is the last.
	if !w.body.replayable() {
		answer.Attempts = w.records
		return answer
	}
	return nil
}

// mayDoBetter reports whether another source is worth asking after a response.
func (w *walk) mayDoBetter(answer *Answer) bool {
	// The source may have acted on the request, even if it responds with an error.
	if !w.req.Repeatable {
		return false
	}

	// The source has waited long for a slow server. Another one would start that server's work again, with less time.
	if answer.TimedOut {
		return false
	}

	// A 5xx may be the fault of this source alone. With a 421, a partial replica says that it lacks the data.
	status := answer.Response.StatusCode
	return status >= 500 || status == http.StatusMisdirectedRequest
}

func (w *walk) closeFallback() {
	if w.fallback != nil {
		w.fallback.Response.Body.Close()
	}
}

// giveUp ends a request for which no source or no time is left.
func (w *walk) giveUp() (*Answer, error) {
	// The API's own error is more useful to the client than ours.
	if w.fallback != nil {
		w.fallback.Attempts = w.records
		return w.fallback, nil
	}

	// The caller's own limit has passed, which is no failure of the sources.
	if w.outOfTime && w.req.Total > 0 {
		return nil, ErrTime
	}
	return nil, w.finalError()
}

// finalError returns the error of a request to which no source has responded.
func (w *walk) finalError() *Error {
	w.fail.Attempts = w.records
	return w.fail
}
