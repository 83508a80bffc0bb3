package upstream

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/origin/upstream/verdict"
	"mirrornet/pkg/protocol/provenance"
)

// failure is the error for a request that the API has not answered. It becomes the client's response.
type failure struct {
	status     int
	message    string
	retryAfter time.Duration // zero if a retry would fail too
}

// temporary returns a failure that may soon be over.
func temporary(status int, message string) *failure {
	return &failure{status, message, 5 * time.Second}
}

func (f *failure) Error() string { return f.message }

func (f *failure) response(r *http.Request) *http.Response {
	if f.retryAfter == 0 {
		return errorResponse(r, f.status, f.message, 0)
	}

	return errorResponse(r, f.status, f.message+"; try again later", int((f.retryAfter+time.Second-1)/time.Second))
}

// outcome is the result of one attempt. Unless again is set, it has a response or an error.
type outcome struct {
	resp    *http.Response
	body    []byte             // of a buffered job, unless it is too long
	decoder *httpcache.Decoder // has read body, or is nil
	length  int64              // of the content, or -1
	isGzip  bool               // the long body of resp is the gzip of what its header describes
	verdict verdict.Verdict
	err     error
	// isFromOrigin means that the response arrived with an origin's label. A mirror later labels every response.
	isFromOrigin bool
	// again means that the job needs another turn, although it has not failed.
	again bool
}

func (o outcome) failed() bool { return o.err != nil || o.verdict.Failed() }

// succeeded reports whether the response is a 200 that is the server's answer.
func (o outcome) succeeded() bool {
	return o.verdict == verdict.Answer && o.resp.StatusCode == http.StatusOK
}

// saysNotFound reports whether the response is the server's error for something that does not exist.
func (o outcome) saysNotFound() bool {
	return o.verdict == verdict.Answer && !o.succeeded() && verdict.SaysNotFound(o.body)
}

// hasNoResult reports whether the server's answer is empty or "not found".
func (o outcome) hasNoResult() bool {
	if o.succeeded() {
		return o.body != nil && verdict.IsEmpty(o.body)
	}
	return o.saysNotFound()
}

// final reports whether a failed attempt would fail again.
func (o outcome) final() bool {
	f := o.failure()
	return f != nil && f.retryAfter == 0
}

// mayLast reports whether a failed attempt has got a 400 that a sound server may send for this request each time.
func (o outcome) mayLast() bool {
	return o.verdict == verdict.DatabaseError && o.resp.StatusCode == http.StatusBadRequest && verdict.MayLast(o.body)
}

func (o outcome) discard() {
	if o.resp != nil {
		o.resp.Body.Close()
	}
}

// reason describes a failed attempt, as a clause about the server. The public sees it, so it omits network errors.
func (o outcome) reason() string {
	_, isRedirect := errors.AsType[*failure](o.err)

	switch {
	case isRedirect:
		return "it sends a redirect that cannot be followed"
	case errors.Is(o.err, context.DeadlineExceeded):
		return "it does not answer in time"
	case o.err != nil:
		return "it does not answer"
	case o.verdict == verdict.DatabaseError:
		return "its database fails"
	case o.verdict == verdict.Redirected:
		return "it redirects to " + publicRedirectTarget(o.resp)
	case o.verdict == verdict.WrongFormat:
		return "it sends something else than was asked for, with " + provenance.Describe(o.resp).What()
	case o.verdict == verdict.Foreign:
		return provenance.Describe(o.resp).Error()
	}

	return fmt.Sprintf("it responds with status %d", o.resp.StatusCode)
}

// failure returns what a client gets in place of a response that only looks like an answer, or nil.
func (o outcome) failure() *failure {
	if known, ok := errors.AsType[*failure](o.err); ok {
		return known
	}

	switch {
	case o.verdict == verdict.DatabaseError:
		return temporary(http.StatusServiceUnavailable, "the upstream API's database failed")
	case o.verdict == verdict.Redirected && isPermanent(o.resp.StatusCode):
		return &failure{status: http.StatusBadGateway, message: "the upstream API redirects to " + redirectTarget(o.resp) +
			" for good, as a retired archive does; only stored responses can be served"}
	case o.verdict == verdict.Redirected:
		return temporary(http.StatusBadGateway, "the upstream API redirects to "+redirectTarget(o.resp))
	case o.verdict == verdict.WrongFormat:
		return temporary(http.StatusBadGateway, fmt.Sprintf("the upstream API sent something else than was asked for "+
			"(status %d, type %q)", o.resp.StatusCode, o.resp.Header.Get("Content-Type")))
	case o.verdict == verdict.Foreign:
		return temporary(http.StatusBadGateway, "another server has answered in the upstream API's place, with "+
			provenance.Describe(o.resp).What())
	}

	return nil
}

// error returns the error of a last attempt. It is nil if the client gets the API's own response, which may be a 5xx.
func (o outcome) error() error {
	f := o.failure()
	if f == nil {
		return o.err
	}

	o.discard()
	return f
}

// redirectTarget returns where a redirect leads, without credentials and query.
func redirectTarget(resp *http.Response) string {
	target, err := resp.Location()
	if err != nil {
		return "an invalid address"
	}

	return fmt.Sprintf("%.200s", &url.URL{Scheme: target.Scheme, Host: target.Host, Path: target.Path})
}

// publicRedirectTarget is like redirectTarget, for the log and the status. A page such as /help/archives tells the
// operator most. But a path that has a digit or repeats the request may hold a client's variant, and is left out.
func publicRedirectTarget(resp *http.Response) string {
	target, err := resp.Location()
	if err != nil {
		return redirectTarget(resp)
	}

	repeatsRequest := resp.Request != nil && strings.Contains(target.Path, path.Base(resp.Request.URL.Path))
	if repeatsRequest || strings.ContainsAny(target.Path, "0123456789") {
		return fmt.Sprintf("%.200s", &url.URL{Scheme: target.Scheme, Host: target.Host})
	}
	return redirectTarget(resp)
}
