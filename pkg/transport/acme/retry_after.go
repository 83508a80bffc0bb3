package acme

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/mholt/acmez/v3/acme"

	"mirrornet/pkg/protocol/rfc9111"
)

const (
	// maxRetryAfter is the longest period of Let's Encrypt's limits. It keeps a mistaken header from ending renewals.
	maxRetryAfter = 7 * 24 * time.Hour
	// maxProblem limits the body of an error response.
	maxProblem = 64 << 10
)

// A postponement is an error response with Retry-After (RFC 8555, section 6.6).
type postponement struct {
	status int
	detail string
	until  time.Time
}

func (p postponement) Error() string {
	return fmt.Sprintf("the CA responded with status %d and Retry-After: %s", p.status, p.detail)
}

// outage reports whether the delay is for all hostnames. A rate limit may concern only one.
func (p postponement) outage() bool { return p.status >= http.StatusInternalServerError }

// retryAfterTransport ends an operation at its first postponement. acmez does not report the Retry-After of an error,
// and repeats a request at once after a server error.
type retryAfterTransport struct {
	next http.RoundTripper
	end  context.CancelCauseFunc // of the operation
}

func (t retryAfterTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := t.next.RoundTrip(r)
	if err != nil || resp.StatusCode < http.StatusBadRequest {
		return resp, err
	}

	delay := retryDelay(resp.Header, time.Now())
	if delay <= 0 {
		return resp, nil
	}

	body, _ := io.ReadAll(io.LimitReader(resp.Body, maxProblem)) // the header counts even if the body breaks off
	resp.Body.Close()

	var problem acme.Problem
	_ = json.Unmarshal(body, &problem) // a proxy's error page has no details
	if problem.Type == acme.ProblemTypeBadNonce {
		resp.Body = io.NopCloser(bytes.NewReader(body))
		return resp, nil
	}

	postponed := postponement{
		status: resp.StatusCode,
		detail: cmp.Or(problem.Detail, problem.Type, http.StatusText(resp.StatusCode)),
		until:  time.Now().Add(delay),
	}
	t.end(postponed)
	return nil, postponed
}

// retryDelay returns the delay that Retry-After asks for. It returns 0 for a missing or invalid header.
func retryDelay(h http.Header, now time.Time) time.Duration {
	delay, _ := rfc9111.RetryAfter(h, now)
	return min(delay, maxRetryAfter)
}
