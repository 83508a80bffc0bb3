package httpcache

import (
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/fanout"
	"mirrornet/pkg/internal/packed"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// tooLong is a detail in Cache-Status.
const tooLong = "too long to store"

// newResponse evaluates a source's response header. It closes the source's body unless Stream needs it. isGzip means
// that the body is the gzip of what the header describes.
func (l *loader) newResponse(p *Request, s Lookup, a *fetch.Answer, isGzip bool) *Response {
	now, header := l.Settings().Now(), a.Response.Header
	f := &Response{FwdStatus: a.Response.StatusCode, Source: a.Source.Name, Fwd: forwardReason(s)}

	contentLength := packed.TakeLength(header)
	if l.Adapt != nil {
		l.Adapt(p, a, now)
	}

	p.keepAbsentIndex(a.Response)

	// A catalogue request contains nothing specific to a client, so its errors apply to all clients.
	f.common = (DefaultFreshness(p.Endpoint, a.Response) && f.FwdStatus >= 400) || (p.ShareErrors && Unusable(f.FwdStatus))
	if l.LimitsClients() {
		f.common = f.common && !l.ClientLimited(f.FwdStatus)
		f.RateLimits = fetch.RateLimits(header)
	}

	got := rfc9111.Response{Status: f.FwdStatus, Header: header, RequestTime: a.RequestTime, ResponseTime: now}
	tags, transient := p.Tags, false
	var body store.Body
	var cookies []string // set by a 304
	if f.FwdStatus == http.StatusNotModified && s.response != nil && s.response.Status != 0 {
		a.Response.Body.Close()
		got = rfc9111.Update(ForRules(s.response), got, p.Policy)
		body, cookies = s.response.Body, header["Set-Cookie"]
		isGzip = variesByEncoding(s.response.Header)
	} else if b, ok := a.Response.Body.(*Buffered); ok {
		body = b.Body
		tags, transient = append(slices.Clip(tags), b.Tags...), b.Transient
	} else if long, ok := a.Response.Body.(*Long); ok {
		f.Stream = long.newStream(a.Response.ContentLength)
		transient = long.Transient
		isGzip = long.Gzip
	} else if isGzip {
		f.Stream = fanout.NewCompressed(contentLength, l.maxInMemory())
	} else {
		f.Stream = fanout.New(a.Response.ContentLength, l.maxInMemory())
	}

	f.Gzip = isGzip && f.Stream != nil
	if p.Endpoint == nil || a.Source.Kind.Edge() {
		noteCoding(got.Header, isGzip)
	}

	f.OtherData = p.hasOtherData(got.Header)
	if len(cookies) > 0 && !rfc9111.StatesLifetime(rfc9111.Response{Status: got.Status, Header: header,
		ResponseTime: now}) {
		f.Detail = "Set-Cookie in a 304 without explicit freshness"
	} else if transient {
		f.common = true
	} else {
		l.checkStorable(p, s, f, got)
	}

	f.EarlierHops = earlierHops(a)
	if a.Source.Kind.Edge() { // remove the headers that the other edge wrote for its own client
		got.Header = got.Header.Clone()
		fetch.DropAlternateLinks(got.Header)
	}

	f.vary = selectingFields(got.Header)
	f.variant = rfc9111.VaryKey(f.vary, p.ClientHeader)
	f.Entry = &store.Response{Key: p.Key, Status: got.Status, Body: body, Tags: tags,
		RequestTime: got.RequestTime, ResponseTime: got.ResponseTime}

	if !f.storable {
		if f.OtherData { // a batch needs the age of its elements
			f.Reuse = rfc9111.Evaluate(p.rules(), got, p.Policy, now)
		}
		f.Entry.Header = l.dropOwnHeaders(f.unstoredHeader(got.Header, cookies))
		return f
	}

	f.shared = !p.ByVary || rfc9111.AnswersOthers(p.rules(), got, p.Policy)
	f.Entry.Header = l.dropOwnHeaders(rfc9111.StoredHeader(got, p.Policy))
	f.Reuse = rfc9111.Evaluate(p.rules(), got, p.Policy, now)
	return f
}

// forwardReason returns the fwd parameter of Cache-Status (RFC 9211 §2.2).
func forwardReason(s Lookup) string {
	switch {
	case s.variants:
		return "vary-miss"
	case s.reuse.Fwd != "":
		return s.reuse.Fwd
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
func (p *Request) keepAbsentIndex(resp *http.Response) {
	isAbsentIndex := p.Strict && resp.StatusCode == http.StatusNotFound && strings.HasSuffix(p.Target, ".csi")
	if isAbsentIndex && resp.Header.Get("Cache-Control") == "" && resp.Header.Get("Expires") == "" {
		resp.Header.Set("Cache-Control", "max-age=300")
	}
}

// checkStorable sets f.storable, or puts the reason against storing into f.Detail.
func (l *loader) checkStorable(p *Request, s Lookup, f *Response, got rfc9111.Response) {
	switch {
	case f.Stream != nil && f.Stream.Weight() > l.maxObject():
		f.Detail = tooLong
	case f.FwdStatus >= 500 && (s.response != nil || s.variants || p.Endpoint != nil):
		f.Detail = "an error does not replace an answer"
	case f.OtherData: // it would be stored under the wrong release's key
		f.Detail, f.common = "another release than the catalogue's", p.Endpoint != nil
	case !p.keyCovers(got.Header):
		f.Detail = "varies by a header outside the key"
	default:
		f.storable, f.Detail = rfc9111.Storable(p.rules(), got, p.Policy)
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
func (f *Response) unstoredHeader(h http.Header, cookies []string) http.Header {
	rfc9111.RemoveHopByHop(h)
	if f.FwdStatus != http.StatusTooManyRequests { // in a 429 they tell the client how long to wait
		fetch.DropRateLimits(h)
	}
	if f.common { // several clients may receive it
		delete(h, "Set-Cookie")
	} else if len(cookies) > 0 {
		h["Set-Cookie"] = cookies
	}
	return h
}
