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

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge/internal/miss"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/region"
	"mirrornet/pkg/rfc9111"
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

// detail returns the parameter of that name in Cache-Status.
func (f *failure) detail() string {
	if f.blocked {
		return "blocked"
	}
	return "failed"
}

// fail writes err as a JSON error response.
func (rs *responder) fail(w http.ResponseWriter, r *http.Request, err error) {
	ex := exchangeOf(r)
	f, fwd := classify(r, err)
	lacksOrigin := fwd != "" && f.status == http.StatusServiceUnavailable
	if lacksOrigin && ex.dataset != nil && ex.dataset.keeper.View().LeaderHasBarredSample() {
		f.message = barredSampleMessage(ex.dataset.name)
	}

	fetchErr, _ := errors.AsType[*fetch.Error](err)
	if ex.outcome.Source == "" && fetchErr != nil && len(fetchErr.Attempts) > 0 {
		ex.outcome.Source = fetchErr.Attempts[len(fetchErr.Attempts)-1].Source.Name
	}

	h := w.Header()
	clear(h)
	rs.setMirrorHeaders(h, r, ex)
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Type", apispec.JSON)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Status", rfc9111.CacheStatus{Cache: rs.node(), Fwd: fwd, Detail: f.detail()}.String())
	if f.status == http.StatusMethodNotAllowed { // RFC 9110 §15.5.6
		h.Set("Allow", cmp.Or(f.allow, "GET, HEAD, POST, OPTIONS"))
	}
	if f.retryAfter > 0 {
		h.Set("Retry-After", strconv.Itoa(f.retryAfter))
	}
	hasUnreadBytes := f.status == http.StatusRequestTimeout || r.Method == http.MethodConnect
	if hasUnreadBytes && r.ProtoMajor == 1 {
		h.Set("Connection", "close") // the rest of the body, or a tunnel's start, must not be read as a request
		http.NewResponseController(w).SetReadDeadline(time.Now().Add(abortLinger))
	}

	ex.outcome.Cache = "uri-miss"
	if f.blocked {
		ex.outcome.Action, ex.outcome.Cache = "block", ""
	}

	body, _ := json.Marshal(map[string]string{"error": f.message})
	h.Set("Content-Length", strconv.Itoa(len(body)+1))
	w.WriteHeader(f.status)
	if r.Method != http.MethodHead {
		w.Write(append(body, '\n'))
	}
}

func barredSampleMessage(dataset region.DatasetName) string {
	const message = "the origin has the made-up sample in place of real data, so it counts as down; " +
		"the operator can start it with its data, or accept the sample with edge promote"

	if dataset == region.DefaultDataset {
		return message
	}
	return message + " --dataset " + string(dataset)
}

// classify maps an error to its response and to the fwd parameter of Cache-Status.
func classify(r *http.Request, err error) (f *failure, fwd string) {
	if own, ok := errors.AsType[*failure](err); ok {
		return own, "" // the request was not forwarded (RFC 9211 §2.2)
	}

	fetchErr, fetchFailed := errors.AsType[*fetch.Error](err)

	switch {
	case errors.Is(err, miss.ErrNotCached):
		return &failure{status: http.StatusGatewayTimeout,
			message: "the request has only-if-cached, but no usable response is cached"}, ""
	case errors.Is(err, miss.ErrOverloaded): // the random delay spreads out the retries
		return &failure{status: http.StatusServiceUnavailable, retryAfter: 5 + rand.IntN(10),
			message: "this mirror is overloaded and has no cached response; try again, or use another mirror"}, ""
	case errors.Is(err, fetch.ErrRequestBody) && errors.Is(err, os.ErrDeadlineExceeded): // this also cancels the context
		f = &failure{status: http.StatusRequestTimeout, message: "timed out reading the request body; send it again"}
	case r.Context().Err() != nil:
		f = &failure{status: 499, message: "the client disconnected"} // only the log sees it
	case errors.Is(err, miss.ErrOtherData):
		f = &failure{status: http.StatusServiceUnavailable, retryAfter: 5,
			message: "the reachable origins have other data than this mirror serves; try again"}
	case errors.Is(err, miss.ErrLostResults):
		return &failure{status: http.StatusServiceUnavailable, retryAfter: 5, message: "the upstream server has left " +
			"out results that it gave before, so its database may be failing; try again"}, ""
	case errors.Is(err, httpcache.ErrIncomplete):
		f = &failure{status: http.StatusServiceUnavailable, retryAfter: 5,
			message: "the site does not answer, and this mirror has only parts of the file; try again"}
	case errors.Is(err, miss.ErrNotHeld):
		f = &failure{status: http.StatusServiceUnavailable, retryAfter: 5,
			message: "the replica lacks this data, and no origin that has it is reachable; try again"}
	case errors.Is(err, fetch.ErrRequestBody):
		f = &failure{status: http.StatusBadRequest, message: "the request body is incomplete; send it again"}
	case fetchFailed && fetchErr.Unsafe && fetchErr.Late:
		f = &failure{status: http.StatusGatewayTimeout,
			message: "the origin timed out; it may still carry out this request, so check before you send it again"}
	case fetchFailed && fetchErr.Unsafe:
		f = &failure{status: http.StatusBadGateway,
			message: "the origin closed the connection without a response; it may have carried out this request, so " +
				"check before you send it again"}
	case fetchFailed && fetchErr.Unusable:
		f = &failure{status: http.StatusBadGateway, message: "the origin sent an invalid response; try again", retryAfter: 5}
	case fetchFailed && fetchErr.Late,
		!fetchFailed && (errors.Is(err, fetch.ErrTime) || errors.Is(err, context.DeadlineExceeded)):
		f = &failure{status: http.StatusGatewayTimeout,
			message: "timed out waiting for the origins and other mirrors; try again", retryAfter: 5}
	default:
		f = &failure{status: http.StatusServiceUnavailable,
			message: "no origin is reachable, and no mirror has a cached response; try again", retryAfter: 5}
	}
	return f, "uri-miss"
}
