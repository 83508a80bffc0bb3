package httpcache

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// stampPrefix marks the last tag of a stored response as its stamp.
const stampPrefix = " "

// StampOf returns the stamp of a stored response.
func StampOf(r *store.Response) purge.Stamp {
	if n := len(r.Tags); n > 0 {
		if stamp, ok := strings.CutPrefix(r.Tags[n-1], stampPrefix); ok {
			return purge.Stamp(stamp)
		}
	}
	return ""
}

func withStamp(tags []string, stamp purge.Stamp) []string {
	if stamp == "" {
		return tags
	}
	return append(slices.Clip(tags), stampPrefix+string(stamp))
}

// subject describes a response to req for the purge log.
func (req *Request) subject(r *store.Response) purge.Subject {
	return purge.Subject{Dataset: req.Dataset, Target: req.Target, Body: req.Body, Tags: r.Tags, Header: r.Header}
}

// purged returns the effect of the purges after stamp on a response to req.
func (req *Request) purged(stamp purge.Stamp, r *store.Response) purge.Verdict {
	return req.purgedAs(stamp, req.subject(r))
}

// purgedAs is purged for a response that the caller has described.
func (req *Request) purgedAs(stamp purge.Stamp, s purge.Subject) purge.Verdict {
	if req.purges == nil || stamp == req.purges.Position().Stamp() {
		return purge.Valid
	}

	verdict := req.purges.Check(stamp, s)
	if req.InBatch.ID != "" {
		element := req.InBatch.subject(req.Dataset)
		element.OnlyItems = s.OnlyItems
		verdict = max(verdict, req.purges.Check(stamp, element))
	}
	return verdict
}

// admitted is newResponse for a source that may be another edge, which may be behind this one. It returns nil if the
// response is purged. A softly purged one is kept as a last resort, unless lookup has a response.
func (l *loader) admitted(req *Request, lookup Lookup, a *fetch.Answer, isGzip bool) *Response {
	if req.purges == nil || !a.Source.Kind.Edge() {
		return l.newResponse(req, lookup, a, isGzip)
	}
	stamp := req.purges.Latest(a.Response.Header.Get(header.Purges))
	resp := l.newResponse(req, lookup, a, isGzip)
	switch verdict := req.purged(stamp, resp.Entry); {
	case verdict == purge.Valid:
		return resp
	case verdict == purge.Hard, !resp.storable, lookup.response != nil:
		return nil
	}

	req.markPurged(resp, stamp)
	if !resp.Reuse.StaleIfError {
		return nil
	}
	return resp
}

// markPurged turns another cache's response into a softly purged copy, which is served as stale and is not stored.
func (req *Request) markPurged(resp *Response, stamp purge.Stamp) {
	resp.Reuse = req.asStale(resp.Entry, resp.Reuse, resp.Entry.ResponseTime)
	resp.Entry.Tags = withStamp(resp.Entry.Tags, stamp)
	resp.storable = false
	resp.FromStore = true
	resp.Detail = softPurge
	resp.EarlierHops = nil
}

// softPurge is the detail of a softly purged response's Reuse.
const softPurge = "purged"

// Purged reports whether the response is stale because of a soft purge. Reuse.Age is then past its lifetime.
func (resp *Response) Purged() bool { return resp.Reuse.Detail == softPurge }

// asStale evaluates a softly purged response as if it had expired. It must be validated before use.
func (req *Request) asStale(r *store.Response, actual rfc9111.Reuse, now time.Time) rfc9111.Reuse {
	if stored := r.ResponseTime.Add(r.ClockSet); now.Before(stored) { // by a node whose clock is ahead
		now = stored
	}
	reuse := rfc9111.Evaluate(req.rules(), ForRules(r), req.Policy, now.Add(max(0, actual.TTL+time.Second)))
	reuse.Verdict = rfc9111.Validate
	reuse.Fwd = "stale"
	reuse.Detail = softPurge

	// The operator has chosen a soft purge to keep a mirrored file for outages, however old it is.
	if req.Kind.OutlastsOutages() {
		reuse.StaleIfError = req.mayReplaceError(r, reuse)
	}
	return reuse
}

// AfterPurges returns what is left of a lookup after the purges so far, and after a withdrawal of its file.
func (req *Request) AfterPurges(lookup Lookup, now func() time.Time) Lookup {
	if !lookup.Found() {
		return lookup
	}
	switch verdict := req.purged(StampOf(lookup.response), lookup.response); {
	case verdict == purge.Valid:
	case verdict == purge.Hard, lookup.response.Status == http.StatusPartialContent:
		return Lookup{}
	case lookup.foreign: // it must be confirmed anyway, and is no copy for an outage
	case lookup.reuse.Detail != softPurge:
		lookup.reuse = req.asStale(lookup.response, lookup.reuse, now())
	}
	return req.afterWithdrawal(lookup)
}

// mayStore reports whether a fetched response has been neither invalidated nor hard-purged since the request arrived.
// Such a response would never be served, but could replace a newer one. A softly purged one may be stored.
func (s *storage) mayStore(req *Request, resp *Response) bool {
	return s.isCurrent(req) && req.purged(req.Since.Stamp(), resp.Entry) != purge.Hard
}

// isOvertaken reports whether a softly purged response would replace that of a later fetch, which has ended sooner. In
// any other case it is worth storing, because it serves in outages, and a 304 can spare a long download.
func (s *storage) isOvertaken(ctx context.Context, in store.Store, req *Request, fetched *store.Response) bool {
	if req.purged(req.Since.Stamp(), fetched) == purge.Valid {
		return false
	}

	lookup := s.lookUpFrom(ctx, in, req, s.Now)
	if !lookup.Found() {
		lookup = lookup.fileHead()
	}
	return lookup.Found() && !lookup.response.RequestTime.Before(fetched.RequestTime)
}

// minSlowCheck is the length of a request body from which a check against the purge log slows a hit.
const minSlowCheck = 256

// needsNewStamp reports whether a fresh hit is worth storing again. That keeps it from being dropped when the log
// forgets unrelated purges, and saves a batch from checking each element on every hit. A GET of a catalogue endpoint
// keeps its stamp, because it does not check the purges that apply to its entry as an element of a batch.
func (req *Request) needsNewStamp(r *store.Response) bool {
	if len(req.Body) >= minSlowCheck && r.Body.Len() <= fanout.SmallBody {
		return StampOf(r) != req.Since.Stamp()
	}
	return req.Kind.UsesVary() && req.purges.Expiring(StampOf(r))
}

// updateStamp records that a fresh hit has survived all purges so far. It also puts a hidden one back into all tiers.
func (s *storage) updateStamp(ctx context.Context, req *Request, lookup Lookup) {
	isDue := lookup.hidden || req.needsNewStamp(lookup.response)
	if !isDue || !s.isCurrent(req) || s.writes.of(req.fetchKey()) != lookup.writes {
		return
	}
	s.writes.add(req.fetchKey(), time.Time{}) // concurrent hits need not write too
	r := *lookup.response
	req.Origins.mark(&r, req.Since.Stamp())
	s.Store.Put(context.WithoutCancel(ctx), &r, req.retention(&r, lookup.reuse.TTL))
}

// atCurrentPosition returns a copy of req for a fetch that starts now. All requests that have waited for a purged
// response can share that fetch. The caller must check its lookup again.
func (req *Request) atCurrentPosition() *Request {
	next := *req
	next.Since = req.purges.Position()
	return &next
}
