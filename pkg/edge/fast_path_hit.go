package edge

import (
	"bytes"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/route"
	"mirrornet/pkg/transport/fastpath"
)

// This file turns a repeated cache hit into an alias. The responder takes three steps:
//
//  1. considerRecording decides whether the response is worth recording.
//  2. A recorder copies the response while the client gets it.
//  3. addHit builds the alias from that copy.
//
// A hit without an alias is still correct. It only costs more CPU time.

// fastPathTiming is the fast path's Server-Timing. Its durations round to zero.
const fastPathTiming = `route;dur=0.00, cache;desc="hit";dur=0.00, lane`

// considerRecording returns the alias key under which a response is to be recorded, or nil if it is not to be. It notes
// each suitable hit in the table, and returns a key only from the second one on.
func (al *aliases) considerRecording(r *http.Request, ex *exchange, p *plan, resp *httpcache.Response) []byte {
	if al.table == nil {
		return nil
	}

	// The Cache-Status of a miss would be wrong for the next client.
	if !resp.Hit {
		return nil
	}

	// The response is about to expire, so the work of recording it would be wasted.
	if aliasLifetime(ex, p, resp) < time.Second {
		return nil
	}

	if !al.canSendBody(r, resp.Entry) {
		return nil
	}
	if !isOrdinaryRequest(r, ex) {
		return nil
	}
	return al.keyIfRepeated(r, ex, resp.Entry)
}

// canSendBody reports whether an alias could supply the body that r gets from a stored response.
func (al *aliases) canSendBody(r *http.Request, stored *store.Response) bool {
	asksForRange := len(r.Header["Range"]) > 0

	if al.bodiesInStore {
		// The fast path would read the body from the store and send all of it. It never cuts out a range.
		if asksForRange {
			return false
		}

		// Over HTTP/2, the fast path does not read the store at all. It can only replay a response without a body: one to a
		// HEAD, or the 304 that a conditional GET may get.
		if r.ProtoMajor == 2 && isUnconditionalGet(r) {
			return false
		}
		return true
	}

	// The table would refuse the alias, so each hit would copy the body for nothing.
	if !al.table.Fits(int64(stored.Body.Len())) {
		return false
	}

	// A range is replayed only if it was cut from a whole 200 response.
	return !asksForRange || stored.Status == http.StatusOK
}

// isUnconditionalGet reports whether r is a GET without a condition, which thus cannot get a 304.
func isUnconditionalGet(r *http.Request) bool {
	isConditional := r.Header["If-None-Match"] != nil || r.Header["If-Modified-Since"] != nil
	return r.Method == http.MethodGet && !isConditional
}

// isOrdinaryRequest reports whether the cache has seen the request as a client sent it, and routing has treated it like
// any other of that client. Only then may its response be replayed for each request with the same alias key.
func isOrdinaryRequest(r *http.Request, ex *exchange) bool {
	// This node only stands in for the region that routing has chosen. The next request must try that region again.
	if ex.decision.Action != route.Serve {
		return false
	}

	// The client's preference changes the routing decision, and may set a cookie.
	if ex.isSteered(r) {
		return false
	}

	// Parameters were removed from the target, so the alias would get the key of another request.
	if ex.ignored {
		return false
	}

	// The handler must see each request of another edge, to check its signature and to count it.
	if ex.hops > 0 {
		return false
	}

	// The client may get a refusal in place of the recorded response.
	if ex.pinCheck != nil {
		return false
	}

	// A BioMart client gets a translation of the recorded response, not that response itself.
	if ex.translated {
		return false
	}

	// The alias key says only that a request has cookies, not which. The network's own two are hidden from the cache, so
	// this response may be one for a request without cookies. Its alias would also serve requests with other cookies,
	// which may be credentials. (Serving has a separate check, lacksRoutingCookie, which protects routing.)
	return !slices.ContainsFunc(r.Header["Cookie"], ownCookie)
}

// keyIfRepeated returns the alias key of a request that was seen shortly before and still needs an alias, or else nil.
func (al *aliases) keyIfRepeated(r *http.Request, ex *exchange, stored *store.Response) []byte {
	var buffer [512]byte

	// The fast path leaves some requests to the handler, such as those with credentials or cache directives.
	key, isEligible := fastpath.AppendForwardedKey(buffer[:0], ex.asSent(r), nil, ex.viaProxy)
	if !isEligible {
		return nil
	}

	// Most requests come only once. Their aliases would push the useful ones out of the table.
	class := al.classOf(ex)
	isRepeated := al.table.Again(key, class)
	if !isRepeated {
		return nil
	}

	// The fast path compares only some headers. If the response varies on another, a client could get the wrong variant.
	// This call checks that, and returns the same key again. It comes late because only repeated requests are worth
	// the parsing of Vary.
	vary, variesOnAnything := rfc9111.VaryFields(stored.Header)
	key, coversVary := fastpath.AppendForwardedKey(buffer[:0], ex.asSent(r), vary, ex.viaProxy)
	if !coversVary || variesOnAnything {
		return nil
	}

	// A valid alias with its own body needs no second recording. One without a body does, because another node may have
	// replaced the stored response that it refers to.
	existing := al.table.Get(key, class, ex.generation, ex.start)
	if existing != nil && !al.bodiesInStore {
		return nil
	}
	return append([]byte(nil), key...)
}

// aliasLifetime returns how long a hit may be replayed.
func aliasLifetime(ex *exchange, p *plan, resp *httpcache.Response) time.Duration {
	switch resp.Reuse.Verdict {
	case rfc9111.Fresh:
		return resp.Reuse.TTL

	// A stale hit is replayed for only a second, so that the handler soon starts another revalidation if the running one
	// fails. That second must lie within stale-while-revalidate.
	case rfc9111.StaleWhileRevalidate:
		request := rfc9111.Request{Method: p.Method, Header: p.ClientHeader}
		later := rfc9111.Evaluate(request, httpcache.ForRules(resp.Entry), p.Policy, ex.start.Add(time.Second))
		if later.Verdict == rfc9111.StaleWhileRevalidate {
			return time.Second
		}
	}
	return 0
}

// recorder copies a response for an alias while it is written.
type recorder struct {
	http.ResponseWriter
	http2  bool // the client uses HTTP/2
	header http.Header
	status int
	body   []byte
}

func (rec *recorder) WriteHeader(status int) {
	// Only the first final status counts. A 1xx response may precede it.
	if rec.status == 0 && status >= 200 {
		rec.status, rec.header = status, rec.Header().Clone()
	}
	rec.ResponseWriter.WriteHeader(status)
}

func (rec *recorder) Write(b []byte) (int, error) {
	rec.body = append(rec.body, b...)
	return rec.ResponseWriter.Write(b)
}

// Unwrap lets http.ResponseController reach the connection.
func (rec *recorder) Unwrap() http.ResponseWriter { return rec.ResponseWriter }

// addHit adds an alias for the response that rec has recorded at time now.
func (al *aliases) addHit(rec *recorder, ex *exchange, p *plan, resp *httpcache.Response, key []byte, now time.Time) {
	head, ok := rec.aliasHead()
	if !ok {
		return
	}
	body, ok := al.bodyOf(rec, p, resp.Entry)
	if !ok {
		return
	}

	metrics, size := al.newMetrics(ex.outcome, rec.status)
	if ex.isUsage() {
		metrics.subject = ex.subject
	}
	metrics.isPage, metrics.hidesRate = ex.isPage, hidesRateLimits(rec.header)
	metrics.entry = al.recency.ID(resp.Entry.Key)
	if al.onUse != nil {
		metrics.cacheKey = strings.Clone(resp.Entry.Key)
		size += int64(len(metrics.cacheKey))
	}

	al.table.Put(&fastpath.Alias{
		Key: key, Class: al.classOf(ex), Cookie: lacksRoutingCookie,
		Status: rec.status, Head: head, Body: body.bytes, Fetch: body.read,
		At: now, Age: rfc9111.CurrentAge(httpcache.ForRules(resp.Entry), now), TTL: resp.Reuse.TTL,
		Data: metrics, DataBytes: size,

		// Each of these can end the alias.
		Until:      ex.start.Add(aliasLifetime(ex, p, resp)),
		Generation: ex.generation,
		Version:    ex.writeCount,       // the cache key's write counter before the lookup
		Current:    al.writes.of(p.Key), // that counter itself; the alias ends when the two differ
	})
}

// aliasHead returns the recorded header as [fastpath.Alias.Head]. That has two gaps, which the fast path fills with the
// current Age and with the ttl of Cache-Status. ok is false if the header must not be replayed.
func (rec *recorder) aliasHead() (head [3][]byte, ok bool) {
	// A cookie is meant for one client.
	if len(rec.header["Set-Cookie"]) > 0 {
		return head, false
	}

	// An error such as 416 has no Age, but the fast path would add one.
	if len(rec.header["Age"]) == 0 {
		return head, false
	}

	// The fast path writes exactly one Cache-Status, with a ttl.
	beforeTTL, fromTTL, hasTTL := strings.Cut(rec.header.Get("Cache-Status"), "; ttl=")
	if !hasTTL || len(rec.header["Cache-Status"]) != 1 {
		return head, false
	}
	afterTTL := strings.TrimLeft(fromTTL, "-0123456789")

	statusLine := "HTTP/1.1 " + strconv.Itoa(rec.status) + " " + http.StatusText(rec.status) + "\r\n"
	fixed := append(make([]byte, 0, 1024), statusLine...)
	fixed, ok = appendAliasFields(fixed, rec.header, "Age", "Cache-Status", "Server-Timing")
	if !ok {
		return head, false
	}

	// A body that was compressed on the fly has no Content-Length. The fast path cannot send chunks, so it needs one.
	if len(rec.header["Content-Length"]) == 0 && len(rec.body) > 0 {
		fixed = append(fixed, "Content-Length: "...)
		fixed = strconv.AppendInt(fixed, int64(len(rec.body)), 10)
		fixed = append(fixed, "\r\n"...)
	}

	return [3][]byte{
		bytes.Clone(append(fixed, "Age: "...)), // the table counts capacity, so the spare room is cut off
		[]byte("\r\nCache-Status: " + beforeTTL + "; ttl="),
		[]byte(afterTTL + "\r\nServer-Timing: " + fastPathTiming + "\r\n\r\n"),
	}, true
}

// aliasBody supplies the body of an alias. At most one field is set.
type aliasBody struct {
	bytes []byte
	read  func() ([]byte, bool) // runs for each request; if it returns false, the handler gets the request
}

// bodyOf returns the body for the alias of a recorded response. ok is false if no alias is to be added.
func (al *aliases) bodyOf(rec *recorder, p *plan, stored *store.Response) (body aliasBody, ok bool) {
	// The response to a HEAD, or a 304, needs no read of the store.
	if len(rec.body) == 0 {
		return aliasBody{}, true
	}

	if al.bodiesInStore {
		// The fast path would send the stored bytes, and they would not match the recorded header.
		if !rec.hasUnchangedBody(p, stored) {
			return aliasBody{}, false
		}
		return aliasBody{read: al.storedBody(stored)}, true
	}

	// The fast path sends no body of this length over HTTP/2. Without an alias, each later hit would be copied in vain. So
	// it gets a placeholder, which stops further recording and hands each request to the handler.
	if rec.http2 && len(rec.body) > fastpath.MaxHTTP2Body {
		placeholder := aliasBody{read: func() ([]byte, bool) { return nil, false }}
		return placeholder, true
	}
	return aliasBody{bytes: rec.body}, true
}

// hasUnchangedBody reports whether the client has got the stored content itself: whole, uncompressed and not as JSONP.
func (rec *recorder) hasUnchangedBody(p *plan, stored *store.Response) bool {
	isConverted := rec.header.Get("Content-Encoding") != "" || p.callback != ""
	return !isConverted && len(rec.body) == stored.Body.Len()
}

// storedBody returns a function that reads the body of a recorded response from the store.
func (al *aliases) storedBody(recorded *store.Response) func() ([]byte, bool) {
	// The function must not refer to the response, or the alias would keep the body in memory.
	key := strings.Clone(recorded.Key)
	responseTime := recorded.ResponseTime
	length := recorded.Body.Len()

	return func() ([]byte, bool) {
		current, _, found := al.store.Get(context.Background(), key)
		if !found {
			return nil, false
		}

		// Another node has replaced the response in the shared store. Its body does not belong to the alias's header.
		if !current.ResponseTime.Equal(responseTime) || current.Body.Len() != length {
			return nil, false
		}

		body, err := current.Body.Identity()
		return body, err == nil
	}
}
