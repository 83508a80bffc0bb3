package edge

import (
	"errors"
	"fmt"
	"net/http"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/budget"
	"mirrornet/pkg/internal/turns"
)

// DefaultBudgetBytes is the default of Config.BudgetBytes.
const DefaultBudgetBytes = 40 << 20

const (
	// bodyCopies counts a body as it was sent, its canonical form, its parsed fields, and its copy for retries.
	bodyCopies = 4

	// A body that is passed on while it arrives fills the transport's buffers and its stream's flow-control window.
	passedBodyBytes      = 256 << 10
	passedBodyBytesHTTP3 = 768 << 10
)

var errNoMemory = &failure{status: http.StatusTooManyRequests, retryAfter: 5,
	message: "this mirror has no memory for further requests of this size; send fewer at a time"}

// heldMemory is what one request has claimed of the node's budget. A hit without a long body claims nothing.
type heldMemory struct {
	request *http.Request // as it was sent
	claim   *budget.Claim // for the request itself, from its upload or its miss on
	buffers *budget.Claim // of a body that is passed on, if it could wait for them
	body    *budget.Body  // nil unless the body was read in full

	translation []byte // replaces body if it is not nil
}

// content returns the request body, or nil if there is none or it is passed on while it arrives.
func (h *heldMemory) content() []byte {
	switch {
	case h.translation != nil:
		return h.translation
	case h.body == nil:
		return nil
	}
	return h.body.Bytes
}

// postBody returns the body of a POST that is short enough for a key, or nil.
func (h *heldMemory) postBody(r *http.Request) []byte {
	switch {
	case r.Method != http.MethodPost:
		return nil
	case r.ContentLength == 0:
		return []byte{}
	}
	return h.content()
}

// dropBody frees the request body, which a slow reader of the response then does not hold.
func (h *heldMemory) dropBody() {
	h.translation = nil
	if h.body != nil {
		h.body.Close()
	}
}

func (h *heldMemory) release() {
	h.buffers.Release()
	h.claim.Release()
}

// receive returns r with its body in memory, if the body is short enough for a key or a retry. Another body is passed
// on while it arrives. The caller calls x.held.dropBody after a success.
func (ad *admission) receive(r *http.Request, x *exchange) (*http.Request, error) {
	intake, client := ad.intake, turns.ClientOf(x.client)
	if x.fromEdge() {
		intake.Hops = x.hops
	}

	// With HTTP/1, a body that waits stays in the kernel. Another edge's request must not wait in a circle.
	passed := r.ContentLength < 0 || r.ContentLength > maxPost
	awaitsBuffers := passed && r.ProtoMajor == 1 && !x.fromEdge()

	cost := budget.HeaderBytes(r)
	switch {
	case !passed:
		cost += budget.BufferBytes(r.ContentLength)
	case r.ProtoMajor == 3:
		cost += passedBodyBytesHTTP3
	case !awaitsBuffers:
		cost += passedBodyBytes
	}

	if passed || cost > budget.Light {
		x.held.claim = intake.Budget.Try(client, budget.Upload, budget.RequestBytes+cost)
		if x.held.claim == nil {
			return nil, ad.refuseForMemory()
		}
	}

	var err error
	switch {
	case awaitsBuffers:
		x.held.buffers, err = intake.Budget.Await(r.Context(), client, budget.Passed, passedBodyBytes)
	case !passed:
		x.held.body, err = intake.Receive(r.Context(), client, r.Body, r.ContentLength)
	}

	switch {
	case errors.Is(err, budget.ErrFull):
		return nil, ad.refuseForMemory()
	case err != nil:
		return nil, fmt.Errorf("%w: %w", fetch.ErrRequestBody, err)
	case passed:
		return r, nil
	}

	received := *r
	received.Body = x.held.body
	return &received, nil
}

// claimMiss claims the memory of a request that is about to wait for another server, unless its upload has done so.
func (ad *admission) claimMiss(x *exchange) error {
	if x.held.claim != nil {
		return nil
	}

	cost := budget.RequestBytes + 2*budget.HeaderBytes(x.held.request) // the header is sent on
	x.held.claim = ad.intake.Budget.Try(turns.ClientOf(x.client), budget.Miss, cost)
	if x.held.claim == nil {
		return ad.refuseForMemory()
	}
	return nil
}

func (ad *admission) refuseForMemory() error {
	ad.metrics().Limited("memory")
	return errNoMemory
}
