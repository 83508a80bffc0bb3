package edge

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/miss"
	"mirrornet/pkg/edge/usage"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// failure is an error response that the edge generates itself.
type failure struct {
	status     int
	message    string
	retryAfter int    // seconds; zero omits the header
	blocked    bool   // by an operator
	allow      string // the methods that a 405 names, if not those of the API
}

func (f *failure) Error() string { return f.message }

// detail returns the parameter "detail" of Cache-Status.
func (f *failure) detail() string {
	if f.blocked {
		return "blocked"
	}
	return "failed"
}

// errorBody is the body of a failure's response.
type errorBody struct {
	Error string `json:"error"`
	Tried string `json:"tried,omitempty"` // the sources, with their results
}

// fail writes err as a JSON error response.
func (rs *responder) fail(w http.ResponseWriter, r *http.Request, err error) {
	ex := exchangeOf(r)
	f, fwd := classify(r, err)

	// An origin that has only the made-up sample is barred: it counts as down, although it runs. The usual message would
	// mislead its operator.
	if lacksOrigin(f, fwd) && ex.dataset.keeper.View().LeaderHasBarredSample() {
		f.message = barredSampleMessage(ex.dataset.name)
	}
	ex.noteFailure(f, fwd, err)

	h := w.Header()
	clear(h)
	rs.setMirrorHeaders(h, r, ex)
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Type", apispec.JSON)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Status", rfc9111.CacheStatus{Cache: rs.node, Fwd: fwd, Detail: f.detail()}.String())
	if f.status == http.StatusMethodNotAllowed { // RFC 9110 §15.5.6
		h.Set("Allow", cmp.Or(f.allow, "GET, HEAD, POST, OPTIONS"))
	}
	if parts, ok := errors.AsType[*miss.OnlyPartsError](err); ok {
		parts.Describe(h)
	}
	if f.retryAfter > 0 {
		h.Set("Retry-After", strconv.Itoa(f.retryAfter))
	}

	// The client may still send the rest of a body that has timed out, or the start of a tunnel. HTTP/1 would read those
	// bytes as the next request, so the connection must close.
	hasUnreadBytes := f.status == http.StatusRequestTimeout || r.Method == http.MethodConnect
	if hasUnreadBytes && r.ProtoMajor == 1 {
		h.Set("Connection", "close")
		http.NewResponseController(w).SetReadDeadline(time.Now().Add(abortLinger))
	}

	body, _ := json.Marshal(errorBody{Error: f.message, Tried: ex.listTries(rs.node).String()})
	h.Set("Content-Length", strconv.Itoa(len(body)+1))
	w.WriteHeader(f.status)
	if r.Method != http.MethodHead {
		w.Write(append(body, '\n'))
	}
}

// lacksOrigin reports whether a request has failed for want of a usable origin. f and fwd come from classify, which
// gives this pair for noSourceReachable, [miss.ErrOtherData], [miss.ErrNotHeld] and [httpcache.ErrIncomplete].
func lacksOrigin(f *failure, fwd string) bool {
	return fwd == fwdMiss && f.status == http.StatusServiceUnavailable
}

// noteFailure prepares the entry of a failed request in the metrics and the logs.
func (ex *exchange) noteFailure(f *failure, fwd string, err error) {
	o := &ex.outcome
	o.OverLimit = ex.rate != nil && !ex.rate.Allowed

	ex.result = usage.Miss
	if fwd == fwdNone {
		ex.result = usage.Refused
	}

	// The message of a 4xx may repeat a part of the request, which the ordinary log must not hold.
	if f.status >= http.StatusInternalServerError {
		ex.ownError = f.message
	}

	// No source has responded, so the log names the last one that was tried.
	if o.Source == "" {
		o.Source = lastSourceTried(err)
	}

	// An operator's block has its own action in the log, and no cache result.
	if f.blocked {
		o.Action, o.Cache = "block", ""
		return
	}

	// For the other metrics and the log, each other failure is a miss, even a refusal for which no source was asked.
	o.Cache = fwdMiss
}

// lastSourceTried returns the name of the last source that a failed fetch has tried, or "".
func lastSourceTried(err error) string {
	fetchErr, ok := errors.AsType[*fetch.Error](err)
	if !ok || len(fetchErr.Tries) == 0 {
		return ""
	}
	return fetchErr.Tries[len(fetchErr.Tries)-1].Source.Name
}

func barredSampleMessage(dataset region.DatasetName) string {
	const message = "the origin has the made-up sample in place of real data, so it counts as down; " +
		"the operator can start it with its data, or accept the sample with edge promote"

	if dataset == region.DefaultDataset {
		return message
	}
	return message + " --dataset " + string(dataset)
}

// Values of the parameter fwd in the Cache-Status of a failure (RFC 9211 §2.2).
const (
	fwdNone = ""         // Cache-Status omits the parameter
	fwdMiss = "uri-miss" // the request needed another server, whoever is at fault for the failure
)

// statusClientLeft is nginx's status for a client that has disconnected. It is meant for the log and the metrics.
// The response is written like any other, so a client that has closed only its sending side can get it.
const statusClientLeft = 499

// classify maps an error to its response and to the parameter fwd of Cache-Status. The first case that fits decides.
func classify(r *http.Request, err error) (f *failure, fwd string) {
	if own, ok := errors.AsType[*failure](err); ok {
		return own, fwdNone
	}

	switch {
	case errors.Is(err, miss.ErrNotCached):
		return &failure{status: http.StatusGatewayTimeout,
			message: "the request has only-if-cached, but no usable response is cached"}, fwdNone

	// The delay is random, so that the refused clients do not all return at once.
	case errors.Is(err, miss.ErrOverloaded):
		return &failure{status: http.StatusServiceUnavailable, retryAfter: 5 + rand.IntN(10),
			message: "this mirror is overloaded and has no cached response; try again, or use another mirror"}, fwdNone

	// This timeout also cancels the request's context, although the client is still there. So it precedes the next case.
	case errors.Is(err, fetch.ErrRequestBody) && errors.Is(err, os.ErrDeadlineExceeded):
		return &failure{status: http.StatusRequestTimeout,
			message: "timed out reading the request body; send it again"}, fwdMiss

	// A client that leaves ends its own fetch. The operator must not see that as a failure of this node.
	case hasClientLeft(r):
		return &failure{status: statusClientLeft, message: "the client disconnected"}, fwdMiss

	// The request may have had an effect. Retry-After would invite the client to repeat it.
	case errors.Is(err, miss.ErrSampleActed):
		return &failure{status: http.StatusBadGateway, message: "the origin has the made-up sample in place of real " +
			"data; it may have carried out this request, so check before you send it again"}, fwdMiss

	// In the next four cases the data exists, but no source that has it can be used at present.
	case errors.Is(err, miss.ErrOtherData):
		return unavailableForNow("the reachable origins have other data than this mirror serves; try again"), fwdMiss
	case errors.Is(err, miss.ErrLostResults): // its origin has responded; with fwdNone, lacksOrigin is false
		return unavailableForNow("the upstream server has left out results that it gave before, " +
			"so its database may be failing; try again"), fwdNone
	case errors.Is(err, httpcache.ErrIncomplete):
		return unavailableForNow("the site does not answer, and this mirror has only parts of the file; try again"), fwdMiss
	case errors.Is(err, miss.ErrNotHeld): // a replica may have a published file, and yet be no source for this pull
		return unavailableForNow("no origin that can serve this request is reachable; try again"), fwdMiss

	// The origins are reachable. With fwdNone, lacksOrigin is false.
	case errors.Is(err, miss.ErrOriginsFailed):
		return unavailableForNow("the origins have failed this request, and no response is cached; try again"), fwdNone

	// The client's upload has broken off, so no source is at fault.
	case errors.Is(err, fetch.ErrRequestBody):
		return &failure{status: http.StatusBadRequest, message: "the request body is incomplete; send it again"}, fwdMiss
	}
	return classifyNoResponse(err), fwdMiss
}

// classifyNoResponse returns the failure for a request to which no source has sent a valid response. The
// messages call each source "the origin", even another region. These fields of [fetch.Error] decide:
//
//	Unsafe    the request is not repeatable, and was sent
//	Late      the time has run out, or the last try has ended in a timeout that counts as slow and not as down
//	Unusable  a source has responded, but its response is invalid
func classifyNoResponse(err error) *failure {
	fetchErr, hasDetails := errors.AsType[*fetch.Error](err)
	if !hasDetails {
		// The time for the whole request has run out.
		if errors.Is(err, fetch.ErrTime) || errors.Is(err, context.DeadlineExceeded) {
			return sourcesTimedOut()
		}
		return noSourceReachable()
	}

	foreign, isForeign := errors.AsType[*provenance.Foreign](err)

	switch {
	// In these three cases the origin may have carried out the request. Retry-After would invite the client to repeat it.
	case fetchErr.Unsafe && fetchErr.Late:
		return &failure{status: http.StatusGatewayTimeout,
			message: "the origin timed out; it may still carry out this request, so check before you send it again"}
	case fetchErr.Unsafe && isForeign:
		return &failure{status: http.StatusBadGateway, message: inOriginsPlace(foreign) +
			"; the origin may have carried out this request, so check before you send it again"}
	case fetchErr.Unsafe:
		return &failure{status: http.StatusBadGateway,
			message: "the origin closed the connection without a response; it may have carried out this request, so " +
				"check before you send it again"}

	case isForeign:
		return &failure{status: http.StatusBadGateway, retryAfter: 5, message: inOriginsPlace(foreign) + "; try again"}
	case fetchErr.Unusable:
		return &failure{status: http.StatusBadGateway, retryAfter: 5,
			message: "the origin sent an invalid response; try again"}
	case fetchErr.Late:
		return sourcesTimedOut()
	}
	return noSourceReachable()
}

func inOriginsPlace(foreign *provenance.Foreign) string {
	return "another server has answered in the origin's place, with " + foreign.What()
}

func sourcesTimedOut() *failure {
	return &failure{status: http.StatusGatewayTimeout, retryAfter: 5,
		message: "timed out waiting for the origins and other mirrors; try again"}
}

func noSourceReachable() *failure {
	return unavailableForNow("no origin is reachable, and no mirror has a cached response; try again")
}

// unavailableForNow returns a 503 that asks the client to try again in five seconds.
func unavailableForNow(message string) *failure {
	return &failure{status: http.StatusServiceUnavailable, retryAfter: 5, message: message}
}
