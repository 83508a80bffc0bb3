package upstream

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/origin/upstream/monitor"
	"mirrornet/pkg/origin/upstream/pace"
	"mirrornet/pkg/origin/upstream/queue"
	"mirrornet/pkg/origin/upstream/verdict"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/transport/gzipbody"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/observe/tracing"
)

// exchange uses a turn for one request, and tells the monitor how it went.
func (s *sender) exchange(ctx context.Context, turn *queue.Turn[*job], j *job) outcome {
	defer s.queue.Leave(turn)

	ctx, revoke := context.WithCancelCause(ctx)
	defer context.AfterFunc(turn.Revoked, func() { revoke(queue.ErrAbandoned) })()

	suspect := func() { s.startCheck(j.request.URL, pingEvery) }
	finish := s.monitor.Sent(j.kind, suspect)
	o, refused := s.roundTrip(ctx, turn.Permit, j)

	cause := context.Cause(ctx)
	givenUp := o.err != nil && cause != nil && !errors.Is(cause, context.DeadlineExceeded)

	var seen *monitor.Outcome
	switch {
	case refused, o.verdict == verdict.Doubtful:
		seen = &monitor.Outcome{Endpoint: j.endpoint, NoData: true}
	case givenUp, o.again:
	case o.failed():
		ownFault := o.mayLast() || (o.resp != nil && o.resp.StatusCode == http.StatusInternalServerError)
		seen = &monitor.Outcome{Endpoint: j.endpoint, Failure: o.reason(), OwnFault: ownFault}
	default:
		seen = &monitor.Outcome{Endpoint: j.endpoint}
	}

	needsPing := finish(seen)
	if needsPing {
		suspect()
	}

	if errors.Is(o.err, queue.ErrAbandoned) { // the queue decides whether it gets another turn
		return outcome{again: true}
	}
	return o
}

// roundTrip sends a request and judges the response. refused means that the API rejects all requests.
func (s *sender) roundTrip(ctx context.Context, permit *pace.Permit, j *job) (_ outcome, refused bool) {
	r, from := s.location.outgoing(ctx, j)

	// net/http would ask for gzip too, but would drop the compressed bytes.
	whole := r.Method != http.MethodHead && r.Header["Range"] == nil
	choosesCoding := j.buffered && whole && r.Header["Accept-Encoding"] == nil
	mayBeArchive := j.endpoint == "" && (j.asksPlain || httpcache.NamesArchive(r.URL.Path))
	asksForGzip := choosesCoding && !mayBeArchive

	if asksForGzip {
		r.Header.Set("Accept-Encoding", "gzip")
	} else if choosesCoding {
		r.Header.Set("Accept-Encoding", "identity")
	}

	s.sent.Add(1)
	resp, err := tracing.RoundTrip(s.base, r, "upstream", nil)
	if err != nil {
		s.pacer.Finish(permit, nil, false, time.Now())
		return outcome{err: cmp.Or(context.Cause(ctx), err)}, false
	}

	refused = s.refuses(j, resp, permit.Trial)
	pauseChanged := s.pacer.Finish(permit, resp, refused, time.Now())
	if pauseChanged {
		s.notePause()
	}
	if refused && resp.StatusCode != http.StatusServiceUnavailable {
		drain(resp)
		return outcome{again: true}, true
	}

	followed, err := s.location.follow(j, from, r, resp)
	if followed || err != nil {
		drain(resp)
		return outcome{again: followed, err: err}, false
	}

	resp.Request = r

	isGzip := asksForGzip && gzipbody.IsGzip(resp.Header.Get("Content-Encoding"))
	if isGzip && j.endpoint == "" && !j.urgent && !httpcache.IsNegotiated(resp, false) {
		drain(resp)
		j.asksPlain = true
		return outcome{again: true}, false
	}

	o := outcome{resp: resp, verdict: verdict.OfStatus(resp.StatusCode), length: resp.ContentLength}
	o.isFromOrigin = provenance.IsLabelled(resp.Header)
	if isGzip {
		o.decoder, o.length = gunzip(resp)
	}
	return s.checkAuthor(j, from, judge(ctx, j, o)), refused
}

// checkAuthor fails an attempt whose response another program has sent in the API's place.
func (s *sender) checkAuthor(j *job, from site, o outcome) outcome {
	// Outside the catalogue, the server may be any site. Ensembl's does not mark its static files.
	if o.failed() || j.endpoint == "" {
		return o
	}

	// The verdict has read the body, and so knows the HTML that Ensembl's server sends for a format that it lacks.
	mayBePage := o.verdict == verdict.Doubtful && !provenance.IsMarked(o.resp.Header)

	err := s.authors.Check(provenance.Exchange{Transport: s.base, Request: o.resp.Request, Response: o.resp,
		Prefix: from.prefix, ForData: mayBePage && j.format != apispec.HTML})
	if err != nil {
		o.verdict = verdict.Foreign
	}
	return o
}

// gunzip removes the content coding gzip from resp. length is that of the content, or -1.
func gunzip(resp *http.Response) (_ *httpcache.Decoder, length int64) {
	decoder, _ := httpcache.NewDecoder("gzip", resp.Body)
	resp.Body = decoder
	resp.ContentLength = -1
	resp.Uncompressed = true
	resp.Header.Del("Content-Encoding")
	resp.Header.Del("Content-Length")
	for _, name := range httpcache.DigestFields {
		resp.Header.Del(name)
	}
	return decoder, gzipbody.TakeLength(resp.Header)
}

// judge reads the body of a buffered job, or the start of a long one, and completes the verdict.
func judge(ctx context.Context, j *job, o outcome) outcome {
	resp := o.resp
	if !j.buffered {
		return o
	}

	declaredLong, wanted := o.length > httpcache.MaxBody, int64(httpcache.MaxBody+1)
	if declaredLong {
		wanted = verdict.Searched
	}

	start, err := budget.ReadFetched(ctx, resp.Body, wanted)
	if err != nil {
		resp.Body.Close()
		return outcome{err: fmt.Errorf("upstream: reading the response body: %w", cmp.Or(context.Cause(ctx), err))}
	}

	whole := !declaredLong && len(start) <= httpcache.MaxBody
	switch {
	case whole:
		resp.Body.Close()
		o.body, resp.Body = start, io.NopCloser(bytes.NewReader(start))
	case j.stores && resp.StatusCode == http.StatusOK && o.decoder.CanRewind():
		coded, rest := o.decoder.Rewind()
		o.isGzip, resp.Body = true, budget.PutBack(ctx, coded, rest)
	default:
		resp.Body = budget.PutBack(ctx, start, resp.Body)
	}

	if j.format != "" {
		o.verdict = verdict.Of(resp, start, whole, j.format)
	}
	if o.verdict != verdict.Answer {
		resp.Header.Set("Cache-Control", "no-store")
	}

	return o
}

func drain(resp *http.Response) {
	io.Copy(io.Discard, io.LimitReader(resp.Body, 64<<10))
	resp.Body.Close()
}

// refuses reports whether resp rejects all of this server's requests rather than one. After a 403 for a path outside
// the catalogue or for a combined POST, it asks for /info/ping to find out.
func (s *sender) refuses(j *job, resp *http.Response, trial bool) bool {
	switch {
	case !pace.Refuses(resp):
		return false
	case trial, resp.StatusCode != http.StatusForbidden:
		return true
	case j.request.Header.Get("Authorization") != "":
		return false
	case j.urgent, resp.Header.Get("Retry-After") != "":
		return true
	case j.endpoint != "" && !j.combined:
		return true
	}

	s.ping(j.request.URL)
	_, refusal := s.pacer.Paused()
	return refusal == http.StatusForbidden
}

// notePause reports that a pause has begun or ended. A server that only enforces its rate limit is not down.
func (s *sender) notePause() {
	until, status := s.pacer.Paused()

	reason := ""
	if !until.IsZero() && status != http.StatusTooManyRequests {
		reason = fmt.Sprintf("it refuses all requests with status %d", status)
	}
	s.monitor.Exclude(monitor.Refusal, reason)

	if until.IsZero() {
		s.logger.Info("the API accepts requests again")
		return
	}
	s.logger.Warn("the API refuses requests; pausing and serving cached responses",
		"status", status, "until", until.Format(time.RFC3339))
}
