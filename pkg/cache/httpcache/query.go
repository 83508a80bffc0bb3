package httpcache

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"time"

	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// This file says what to send to a source, and judges the header of its answer. load.go reads the body.

// A Query is the cache's side of one attempt. The caller sends [Query.Request], and gives the answer to
// [Query.Evaluate], until that has a result.
type Query struct {
	cache    *Cache
	ctx      context.Context
	req      *Request
	deadline time.Time

	lookup Lookup        // the stored response that the request validates, if any
	header http.Header   // of the next request
	sent   fetch.Request // the latest request

	takesOldCopy  bool // see [Cache.QueryForOldCopy]
	passedOldCopy bool // see [Fetched.PassedOldCopy]
}

// Query begins an attempt. If lookup holds a response, the request is conditional.
func (c *Cache) Query(ctx context.Context, req *Request, lookup Lookup, deadline time.Time) Query {
	header := req.Header
	if lookup.Found() {
		header = header.Clone()
		maps.Copy(header, rfc9111.ConditionalHeader(ForRules(lookup.response)))
	}
	return Query{cache: c, ctx: req.withCopy(ctx, lookup), req: req, lookup: lookup, header: header, deadline: deadline}
}

// Request returns what to send next, and the context in which to send it.
func (q *Query) Request() (context.Context, fetch.Request) {
	q.sent = q.req.outgoing(q.header, q.deadline)
	return q.ctx, q.sent
}

// Evaluate judges the header of an answer. If only the request's headers keep the cache from using it, Evaluate
// changes those, closes the answer and reports askAgain. Each change removes its own cause.
func (q *Query) Evaluate(a *fetch.Answer) (got Fetched, askAgain bool) {
	l, req := &q.cache.loader, q.req

	got = Fetched{Answer: a, request: req, sent: q.sent, deadline: q.deadline, PassedOldCopy: q.passedOldCopy}
	bypass := l.bypassFor(req, q.header, q.lookup, a)
	notModified := a.Response.StatusCode == http.StatusNotModified
	askPlain := l.mustAskPlain(req, q.header, a)

	switch {
	// The cache may not undo this compression, and some clients cannot.
	case askPlain:
		q.header = q.header.Clone()
		q.header.Del("Accept-Encoding")

	// The origin has failed to renew its softly purged copy, so that copy serves as a stale one.
	case bypass != nil && bypass.IsSoft && q.takesOldCopy:
		got.Response = l.newResponse(req, q.lookup, a, describeContent(q.header, a))
		req.markPurged(got.Response, bypass.stamp)
		return got, false

	// The origin's own cache has sent a copy from before a purge.
	case bypass != nil:
		q.header, q.passedOldCopy = bypass.Header, bypass.IsSoft

	// The request had no condition, so there is none to leave out.
	case notModified && q.lookup.response == nil:
		return got, false

	// The source has confirmed another response than the stored one, so it must send the body.
	case notModified && !validates(a.Response.Header, q.lookup):
		q.lookup, q.header = q.lookup.WithoutResponse(), req.Header

	default:
		got.Response = l.admitted(req, q.lookup, a, describeContent(q.header, a))
		return got, false
	}

	a.Response.Body.Close()
	return Fetched{}, true
}

// Sender sends a request and returns a source's response, like [fetch.Client.Do].
type Sender func(context.Context, fetch.Request) (*fetch.Answer, error)

// Ask runs a [Query] for a caller with one source.
func (c *Cache) Ask(ctx context.Context, req *Request, lookup Lookup, wait time.Duration,
	send Sender) (Fetched, error) {
	query := c.Query(ctx, req, lookup, time.Now().Add(wait))
	for {
		answer, err := send(query.Request())
		if err != nil {
			return Fetched{}, err
		}

		got, askAgain := query.Evaluate(answer)
		if !askAgain {
			return got, nil
		}
	}
}

// outgoing builds the request for one attempt.
func (req *Request) outgoing(header http.Header, deadline time.Time) fetch.Request {
	out := fetch.Request{Method: req.Method, Target: req.Target, Header: header, Repeatable: true, Interim: req.Interim,
		Total: max(1, time.Until(deadline)), Client: req.Client, Proto: req.Header.Get("X-Forwarded-Proto"),
		Long: req.Long, ForAPI: req.Data != nil, ForData: req.ForData}
	if req.Body != nil {
		out.Body, out.ContentLength = bytes.NewReader(req.Body), int64(len(req.Body))
	}
	return out
}

// validates reports whether a 304 with header h refers to the stored response. It may rewrite the ETag in h.
func validates(h http.Header, lookup Lookup) bool {
	if !lookup.mayBeUpdatedBy(h) {
		return false
	}

	stored := lookup.response
	alignETag(stored, h)
	return rfc9111.Updates(ForRules(stored), rfc9111.Response{Status: http.StatusNotModified, Header: h})
}
