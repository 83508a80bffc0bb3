package httpcache

import (
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/fanout"
	"mirrornet/pkg/internal/packed"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// tooLong is a detail in Cache-Status.
const tooLong = "too long to store"

// newResponse evaluates a source's response header. It closes the source's body unless Stream needs it. isGzip means
// that the body is the gzip of what the header describes.
func (l *loader) newResponse(req *Request, lookup Lookup, a *fetch.Answer, isGzip bool) *Response {
	now, header := l.Settings().Now(), a.Response.Header
	resp := &Response{FwdStatus: a.Response.StatusCode, Source: a.Source.Name, Fwd: forwardReason(lookup)}

	contentLength := packed.TakeLength(header)
	if l.Adapt != nil {
		l.Adapt(req, a, now)
	}

	req.keepAbsentIndex(a.Response)

	// A catalogue request contains nothing specific to a client, so its errors apply to all clients.
	resp.common = (DefaultFreshness(req.Endpoint, a.Response) && resp.FwdStatus >= 400) ||
		(req.ShareErrors && Unusable(resp.FwdStatus))
	if l.LimitsClients() {
		resp.common = resp.common && !l.ClientLimited(resp.FwdStatus)
		resp.RateLimits = fetch.RateLimits(header)
	}

	got := rfc9111.Response{Status: resp.FwdStatus, Header: header, RequestTime: a.RequestTime, ResponseTime: now}
	tags, transient := req.Tags, false
	var body store.Body
	var cookies []string // set by a 304
	if resp.FwdStatus == http.StatusNotModified && lookup.response != nil && lookup.response.Status != 0 {
		a.Response.Body.Close()
		got = rfc9111.Update(ForRules(lookup.response), got, req.Policy)
		body, cookies = lookup.response.Body, header["Set-Cookie"]
		isGzip = variesByEncoding(lookup.response.Header)
	} else if b, ok := a.Response.Body.(*Buffered); ok {
		body = b.Body
		tags, transient = append(slices.Clip(tags), b.Tags...), b.Transient
	} else if long, ok := a.Response.Body.(*Long); ok {
		resp.Stream = long.newStream(a.Response.ContentLength)
		transient = long.Transient
		isGzip = long.Gzip
	} else if isGzip {
		resp.Stream = fanout.NewCompressed(contentLength, l.maxInMemory())
	} else {
		resp.Stream = fanout.New(a.Response.ContentLength, l.maxInMemory())
	}

	resp.Gzip = isGzip && resp.Stream != nil
	if req.Endpoint == nil || a.Source.Kind.Edge() {
		noteCoding(got.Header, isGzip)
	}

	resp.OtherData = req.hasOtherData(got.Header)
	if len(cookies) > 0 && !rfc9111.StatesLifetime(rfc9111.Response{Status: got.Status, Header: header,
		ResponseTime: now}) {
		resp.Detail = "Set-Cookie in a 304 without explicit freshness"
	} else if transient {
		resp.common = true
	} else {
		l.checkStorable(req, lookup, resp, got)
	}

	resp.EarlierHops = earlierHops(a)
	if a.Source.Kind.Edge() { // remove the headers that the other edge wrote for its own client
		got.Header = got.Header.Clone()
		fetch.DropAlternateLinks(got.Header)
	}

	resp.vary = selectingFields(got.Header)
	resp.variant = rfc9111.VaryKey(resp.vary, req.ClientHeader)
	resp.Entry = &store.Response{Key: req.Key, Status: got.Status, Body: body, Tags: tags,
		RequestTime: got.RequestTime, ResponseTime: got.ResponseTime}

	if !resp.storable {
		if resp.OtherData { // a batch needs the age of its elements
			resp.Reuse = rfc9111.Evaluate(req.rules(), got, req.Policy, now)
		}
		resp.Entry.Header = l.dropOwnHeaders(resp.unstoredHeader(got.Header, cookies))
		return resp
	}

	resp.shared = !req.ByVary || rfc9111.AnswersOthers(req.rules(), got, req.Policy)
	resp.Entry.Header = l.dropOwnHeaders(rfc9111.StoredHeader(got, req.Policy))
	resp.Reuse = rfc9111.Evaluate(req.rules(), got, req.Policy, now)
	return resp
}

// forwardReason returns the fwd parameter of Cache-Status (RFC 9211 §2.2).
func forwardReason(lookup Lookup) string {
	switch {
	case lookup.variants:
		return "vary-miss"
	case lookup.reuse.Fwd != "":
		return lookup.reuse.Fwd
	}
	return "uri-miss"
}

// DefaultFreshness sets Cache-Control from the catalogue if the API sent no caching headers.
// It reports whether it did. The endpoint may be nil.
func DefaultFreshness(endpoint *apispec.Endpoint, resp *http.Response) bool {
	h := resp.Header
	if endpoint == nil || resp.StatusCode == http.StatusNotModified || h.Get("Cache-Control") != "" ||
		h.Get("Expires") != "" {
		return false
	}
	h.Set("Cache-Control", endpoint.Freshness.CacheControl(resp.StatusCode))
	return true
}

// keepAbsentIndex gives a lifetime to the 404 for an index in the format CSI, if its site has given none. htslib asks
// for two of these, which most files lack, before each read of a file.
func (req *Request) keepAbsentIndex(resp *http.Response) {
	if req.isAbsentIndex(resp.StatusCode) && resp.Header.Get("Cache-Control") == "" && resp.Header.Get("Expires") == "" {
		resp.Header.Set("Cache-Control", "max-age=300")
	}
}

func (req *Request) isAbsentIndex(status int) bool {
	return req.Strict && status == http.StatusNotFound && strings.HasSuffix(req.Target, ".csi")
}

// checkStorable sets resp.storable, or puts the reason against storing into resp.Detail.
func (l *loader) checkStorable(req *Request, lookup Lookup, resp *Response, got rfc9111.Response) {
	switch {
	case resp.Stream != nil && resp.Stream.Weight() > l.maxObject():
		resp.Detail = tooLong
	case resp.FwdStatus >= 500 && (lookup.response != nil || lookup.variants || req.Endpoint != nil):
		resp.Detail = "an error does not replace an answer"
	case resp.OtherData: // it would be stored under the wrong release's key
		resp.Detail, resp.common = "another release than the catalogue's", req.Endpoint != nil
	case !req.keyCovers(got.Header):
		resp.Detail = "varies by a header outside the key"
	default:
		resp.storable, resp.Detail = rfc9111.Storable(req.rules(), got, req.Policy)
	}
}

// earlierHops returns the headers that each hop appends to, or nil. Another edge's Server-Timing is left out.
func earlierHops(a *fetch.Answer) (h http.Header) {
	for _, name := range [...]string{"Via", "Cache-Status", "Server-Timing"} {
		if values := a.Response.Header[name]; len(values) > 0 && (name != "Server-Timing" || !a.Source.Kind.Edge()) {
			if h == nil {
				h = http.Header{}
			}
			h[name] = values
		}
	}
	return h
}

// unstoredHeader edits h for a response that is delivered but not stored, and returns h.
func (resp *Response) unstoredHeader(h http.Header, cookies []string) http.Header {
	rfc9111.RemoveHopByHop(h)
	if resp.FwdStatus != http.StatusTooManyRequests { // in a 429 they tell the client how long to wait
		fetch.DropRateLimits(h)
	}
	if resp.common { // several clients may receive it
		delete(h, "Set-Cookie")
	} else if len(cookies) > 0 {
		h["Set-Cookie"] = cookies
	}
	return h
}
