package edge

import (
	"errors"
	"fmt"
	"io"
	"net/http"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
)

// DefaultBudgetBytes is the default of Identity.BudgetBytes.
// Uploads and readers of parts share it, and edge serve adds an eighth of cache.memory.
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
	part    *budget.Claim // of a file that is read in parts
	body    *budget.Body  // nil unless the body was read in full
	start   *budget.Body  // of a body that has turned out to be too long for that, or nil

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
	if h.start != nil {
		h.start.Close()
	}
}

func (h *heldMemory) release() {
	h.part.Release()
	h.buffers.Release()
	h.claim.Release()
}

// receive returns r with its body in memory and its length stated, if the body is short enough for a key or a retry.
// Another body is passed on while it arrives. So is one of unknown length, unless mayBeKey is set. The caller calls
// ex.held.dropBody in any case.
func (ad *admission) receive(r *http.Request, ex *exchange, mayBeKey bool) (*http.Request, error) {
	mayBeStream := r.ContentLength < 0 && !mayBeKey
	if mayBeStream || r.ContentLength > maxPost {
		return r, ad.claimPassed(r, ex)
	}

	intake := ad.intake
	if ex.fromEdge() {
		intake.Hops = ex.hops
	}
	if err := ad.claimBuffered(r, ex); err != nil {
		return nil, err
	}

	body, err := intake.Receive(r.Context(), fairqueue.ClientOf(ex.client), r.Body, r.ContentLength)
	if err != nil {
		return nil, ad.uploadError(err)
	}

	received := *r
	if len(body.Bytes) > maxPost { // its length was unknown
		ex.held.start = body
		received.Body = io.NopCloser(io.MultiReader(freedAtEnd{body}, r.Body))
		return &received, ad.claimPassed(r, ex)
	}

	ex.held.body = body
	received.Body, received.ContentLength = body, int64(len(body.Bytes))
	if r.ContentLength >= 0 {
		return &received, nil
	}

	// From here on, the request is the same as one that has stated its length.
	received.TransferEncoding, received.Trailer = nil, nil
	return &received, ad.claimBuffered(&received, ex)
}

// freedAtEnd is the start of a passed body. It returns its memory once it is sent, because the rest may take long.
type freedAtEnd struct{ start *budget.Body }

func (f freedAtEnd) Read(p []byte) (int, error) {
	n, err := f.start.Read(p)
	if err == io.EOF {
		f.start.Close()
	}
	return n, err
}

// claimBuffered claims the memory in which a body arrives that is read in full.
func (ad *admission) claimBuffered(r *http.Request, ex *exchange) error {
	cost := budget.HeaderBytes(r) + budget.BufferBytes(r.ContentLength)
	if cost > budget.Light {
		return ad.claimUpload(ex, cost)
	}

	ex.held.claim.Release()
	ex.held.claim = nil
	return nil
}

// claimPassed claims the memory of a body that is passed on while it arrives.
func (ad *admission) claimPassed(r *http.Request, ex *exchange) error {
	header := budget.HeaderBytes(r)

	// With HTTP/1, a body that waits stays in the kernel. Another edge's request must not wait in a circle.
	switch {
	case r.ProtoMajor == 3:
		return ad.claimUpload(ex, header+passedBodyBytesHTTP3)
	case r.ProtoMajor != 1 || ex.fromEdge():
		return ad.claimUpload(ex, header+passedBodyBytes)
	}

	if err := ad.claimUpload(ex, header); err != nil {
		return err
	}

	var err error
	client := fairqueue.ClientOf(ex.client)
	ex.held.buffers, err = ad.intake.Budget.Await(r.Context(), client, budget.Passed, passedBodyBytes)
	if err != nil {
		return ad.uploadError(err)
	}
	return nil
}

// claimUpload replaces the claim of a request with a body.
func (ad *admission) claimUpload(ex *exchange, cost int64) error {
	ex.held.claim.Release()

	ex.held.claim = ad.intake.Budget.Try(fairqueue.ClientOf(ex.client), budget.Upload, budget.RequestBytes+cost)
	if ex.held.claim == nil {
		return ad.refuseForMemory()
	}
	return nil
}

// uploadError returns the error for a body that has not arrived, or has got no memory.
func (ad *admission) uploadError(err error) error {
	if errors.Is(err, budget.ErrFull) {
		return ad.refuseForMemory()
	}
	return fmt.Errorf("%w: %w", fetch.ErrRequestBody, err)
}

// claimMiss claims the memory of a request that is about to wait for another server, unless its upload has done so.
func (ad *admission) claimMiss(ex *exchange) error {
	ad.beginCost(ex, ex.outcome.Endpoint)
	if ex.held.claim != nil {
		return nil
	}

	cost := budget.RequestBytes + 2*budget.HeaderBytes(ex.held.request) // the header is sent on
	ex.held.claim = ad.intake.Budget.Try(fairqueue.ClientOf(ex.client), budget.Miss, cost)
	if ex.held.claim == nil {
		return ad.refuseForMemory()
	}
	return nil
}

// claimPart claims the memory of a reader of a file in parts.
//
// bcftools takes a refused seek for the end of the data. So a range waits for its memory, and a request without one
// must leave room for the seeks of the earlier readers. Another edge's request must not wait in a circle.
func (ad *admission) claimPart(r *http.Request, ex *exchange) error {
	memory, client := ad.intake.Budget, fairqueue.ClientOf(ex.client)

	if r.Header["Range"] != nil && !ex.fromEdge() {
		ex.held.part, _ = memory.Await(r.Context(), client, budget.Download, fileparts.Size) // nil after an error
	} else if room := memory.Try(client, budget.Download, budget.Short); room != nil {
		room.Shrink(fileparts.Size)
		ex.held.part = room
	}

	if ex.held.part == nil {
		return ad.refuseForMemory()
	}
	return nil
}

func (ad *admission) refuseForMemory() error {
	ad.metrics.Limited("memory")
	return errNoMemory
}
