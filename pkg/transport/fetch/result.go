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

// This file decides what the result of one try means: for the caller, for health checks and for the next source.

// result is a finished try. It has either a response or an error.
type result struct {
	*try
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

// timedOut reports whether the try's timeout or [Source.Life] has ended it.
func (r result) timedOut() bool {
	return errors.Is(r.err, errHeaderTimeout) || errors.Is(r.err, errNoLife)
}

// usedWholeTimeout reports whether the try has waited for all of r.timeout.
func (r result) usedWholeTimeout() bool {
	// A source without a sign of life is given up after its Life or the timeout, whichever is shorter.
	if errors.Is(r.err, errNoLife) {
		return r.timeout <= r.source.Life
	}
	return errors.Is(r.err, errHeaderTimeout)
}

// concernsHealthChecks reports whether health checks should learn of the result.
func (r result) concernsHealthChecks() bool {
	// Health checks have cancelled this try themselves.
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
func (op *operation) evaluate(r result) (*Answer, error) {
	// The caller may send any request elsewhere, as long as no source has got it and its body is whole.
	if r.sent || !op.body.untouched() {
		op.fail.Unsent = false
	}

	// The client's body broke off. No source is at fault, and none can help. A response that came anyway still counts.
	if broken := op.body.err(); broken != nil && r.resp == nil {
		return nil, fmt.Errorf("%w: %w", ErrRequestBody, broken)
	}

	// The caller has left, which says nothing about the source.
	if op.ctx.Err() != nil {
		r.discard()
		return nil, context.Cause(op.ctx)
	}

	// The total timeout has passed. No further source will start, because [timeouts.forSource] has no time left for it.
	if r.hasAllTime && r.usedWholeTimeout() {
		op.outOfTime = true

		// The caller's own limit may be too short for a healthy source, so health checks do not learn of the try.
		if op.req.Total > 0 {
			return nil, op.handleCallersLimit(r)
		}
	}

	// The source had closed the idle connection, which is no failure. It is tried again, before all untried sources.
	// net/http does this itself, but not for an unbuffered body.
	if r.idleClosed {
		rewound := op.body.rewind(r.sent)
		if rewound {
			op.sources = slices.Insert(slices.Clone(op.sources), len(op.tries), r.source)
			return nil, nil
		}
	}

	// An origin with hundreds of downloads may accept connections slowly. Health checks must not take it for dead.
	busy := op.isOriginBusy(r)
	if busy {
		r.err = fmt.Errorf("%w: %w", errBusy, r.err)
	}

	// One region has had its turn alone. If the request goes on, the client waits for all others at once.
	if op.mayRunParallel(r.source) && !op.isFirstFailure(r) {
		op.parallel = true
	}
	op.req.Failures = slices.Concat(op.req.Failures, r.failures)

	op.recordTry(r)
	if r.err != nil {
		return nil, op.handleFailure(r)
	}
	return op.handleResponse(r), nil
}

// isFirstFailure reports whether a result is the first 5xx of an origin for this request, and no node has asked that
// origin again. One more node then has its turn alone. If all began at once, each would repeat the request there.
func (op *operation) isFirstFailure(r result) bool {
	return len(op.req.Failures) == 0 && len(r.failures) > 0 && !r.failures.hasRepeat()
}

// handleCallersLimit ends a try that has exceeded [Request.Total]. It returns an error if the source may still act
// on a request that is not repeatable. Otherwise giveUp returns ErrTime or the fallback.
func (op *operation) handleCallersLimit(r result) error {
	if op.req.Repeatable || !r.sent {
		return nil
	}

	op.records = append(op.records, Try{Source: r.source, Err: ErrTime, Duration: r.took})
	op.fail.cause = ErrTime
	op.fail.Unsafe, op.fail.Late = true, true
	return op.finalError()
}

// isOriginBusy reports whether connecting to an origin timed out while the origin served other requests.
func (op *operation) isOriginBusy(r result) bool {
	if r.source.Kind != Origin || r.connected.Load() {
		return false
	}

	netErr, ok := errors.AsType[net.Error](r.err)
	if !ok || !netErr.Timeout() {
		return false
	}
	return op.origins.activeSince(r.source.Name, r.began)
}

// recordTry lists a result for the caller, and tells the health checks.
func (op *operation) recordTry(r result) {
	record := Try{Source: r.source, Err: r.err, Duration: r.took}
	if r.resp != nil {
		record.Status = r.resp.StatusCode
	}

	if r.concernsHealthChecks() {
		op.report(record)
	}
	op.records = append(op.records, record)
}

// handleFailure records a try that got no valid response. It returns an error if no other source may be tried.
func (op *operation) handleFailure(r result) error {
	op.fail.cause = r.err
	op.fail.Late = op.countsAsTimeout(r)
	if !isMissingResponse(r.err) {
		op.fail.Unusable = true
	}

	// The source may have acted on the request, so no other source may get it.
	if r.sent && !op.req.Repeatable {
		op.fail.Unsafe = true
		return op.finalError()
	}

	// This try may have used up a part of an unbuffered body. The next source would get only the rest.
	rewound := op.body.rewind(r.sent)
	if !rewound {
		return op.finalError()
	}

	// A busy origin serves other requests, so it gets another try after the other sources. These retries end once
	// the client has waited for as long as one source may take.
	if errors.Is(r.err, errBusy) && time.Since(op.began) < op.timeouts.perSource {
		op.sources = append(slices.Clip(op.sources), r.source)
	}
	return nil
}

// countsAsTimeout returns the value of [Error.Late] after a failed try. It decides whether the client is told of a
// timeout, or of a source that is unreachable.
func (op *operation) countsAsTimeout(r result) bool {
	if op.outOfTime {
		return true
	}
	if !r.timedOut() {
		return false
	}

	// The source may be slow and still at work on this request, so it must not be called unreachable.
	if !op.req.Repeatable {
		return true
	}

	// The request itself had time left. An operator may limit an origin's time with Source.Timeout, and the client is
	// told of that timeout. Request.Wait and Source.Life serve to pass over a source that seems to be down, so a source
	// that exceeds only those counts as unreachable.
	limitedBySourceTimeout := r.timeout == r.source.Timeout
	return limitedBySourceTimeout
}

// handleResponse returns the answer for the caller, or nil if another source may do better.
func (op *operation) handleResponse(r result) *Answer {
	answer := &Answer{Response: r.resp, Source: r.source, RequestTime: r.requestTime, listed: r.listed}
	if r.resp.StatusCode == http.StatusGatewayTimeout && r.source.Patience > 0 {
		answer.TimedOut = r.took > r.source.Patience/2
	}

	if !op.mayDoBetter(answer) {
		answer.Tries = op.records
		return answer
	}

	// If all sources fail, the client gets the first error response. Only a 421 gives way to a later one, because it
	// says no more than that a replica lacks the data.
	if op.fallback != nil && op.fallback.Response.StatusCode != http.StatusMisdirectedRequest {
		r.discard()
		return nil
	}
	op.closeFallback()
	op.fallback = answer

	// An unbuffered body cannot be sent again, so this response is the last.
	if !op.body.replayable() {
		answer.Tries = op.records
		return answer
	}
	return nil
}

// mayDoBetter reports whether another source is worth asking after a response.
func (op *operation) mayDoBetter(answer *Answer) bool {
	// The source may have acted on the request, even if it responds with an error.
	if !op.req.Repeatable {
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

func (op *operation) closeFallback() {
	if op.fallback != nil {
		op.fallback.Response.Body.Close()
	}
}

// giveUp ends a request for which no source or no time is left.
func (op *operation) giveUp() (*Answer, error) {
	// The API's own error is more useful to the client than ours.
	if op.fallback != nil {
		op.fallback.Tries = op.records
		return op.fallback, nil
	}

	// The caller's own limit has passed, which is no failure of the sources.
	if op.outOfTime && op.req.Total > 0 {
		return nil, ErrTime
	}
	return nil, op.finalError()
}

// finalError returns the error of a request to which no source has responded.
func (op *operation) finalError() *Error {
	op.fail.Tries = op.records
	return op.fail
}
