package httpcache

import (
	"maps"
	"net/http"
	"slices"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/gzipbody"
)

// This file turns a source's answer into a [Response], before any of its body is read. storable.go has the rules that
// say whether that response is stored, and who else gets it.

// incoming is what a source's answer stands for. For a 304, that is the stored response with an updated header.
type incoming struct {
	rfc9111.Response

	body      store.Body   // if it is complete
	stream    *fanout.Body // if it has yet to be read; otherwise nil
	isGzip    bool         // the source sends the body as gzip; after a 304, it only serves noteCoding
	tags      []string
	transient bool // see [Buffered.Transient]
}

// newResponse evaluates the header of a source's answer. isGzip means that the body is the gzip of what the header
// describes. If the answer is a 304 for the stored response, newResponse closes its body.
func (l *loader) newResponse(req *Request, lookup Lookup, a *fetch.Answer, isGzip bool) *Response {
	now, header := l.Now(), a.Response.Header
	resp := &Response{FwdStatus: a.Response.StatusCode, Source: a.Source.Name, Fwd: forwardReason(lookup)}

	// Complete the source's header.
	unpackedLength := gzipbody.TakeLength(header)
	if l.Adapt != nil {
		l.Adapt(req, a, now)
	}
	req.keepAbsentCSI(a.Response)
	lifetimeFromCatalogue := DefaultFreshness(req.Endpoint, a.Response)

	resp.alwaysShared = l.isSharedError(req, resp.FwdStatus, lifetimeFromCatalogue)
	resp.Cookies = rfc9111.Cookies(header)
	if l.LimitsClients() {
		resp.RateLimits = fetch.RateLimits(header)
	}

	// Find the body.
	got := incoming{tags: req.Tags, isGzip: isGzip}
	got.Response = rfc9111.Response{Status: resp.FwdStatus, Header: header,
		RequestTime: a.RequestTime, ResponseTime: now}

	if resp.FwdStatus == http.StatusNotModified && lookup.Found() {
		a.Response.Body.Close()
		got.takeStored(req, lookup.response)
	} else {
		got.takeBody(a.Response, unpackedLength, l.Config)
	}

	resp.Stream = got.stream
	resp.Gzip = got.isGzip && got.stream != nil

	// Package respond learns from Vary whether to compress a type that is not text. Outside the catalogue, and from
	// another edge, Vary is therefore set by the coding that has arrived. An origin's catalogue endpoint keeps its own.
	if req.Endpoint == nil || a.Source.Kind.Edge() {
		noteCoding(got.Header, got.isGzip)
	}

	resp.OtherData = req.hasOtherData(got.Header)
	l.decideStorable(req, lookup, resp, &got)

	resp.EarlierHops = earlierHops(a)

	// Another edge has added a link to the region that is nearest to its own client.
	if a.Source.Kind.Edge() {
		got.Header = got.Header.Clone()
		fetch.DropAlternateLinks(got.Header)
	}

	l.setEntry(req, resp, &got)
	return resp
}

// takeStored replaces a 304 by the stored response that it confirms (RFC 9111 §4.3.4). The stored tags are not taken
// over, so the response has only those of the request.
func (got *incoming) takeStored(req *Request, stored *store.Response) {
	before := ForRules(stored)

	// A mirrored site that closes a file to websites just omits these headers, and an update would keep them for ever.
	if req.Kind == File {
		before.Header = maps.Clone(before.Header)
		maps.DeleteFunc(before.Header, func(name string, _ []string) bool { return rfc9111.IsCORS(name) })
	}

	got.Response = rfc9111.Update(before, got.Response, req.Policy)
	got.body = stored.Body

	// A 304 does not show whether the source compresses. This value makes noteCoding keep what the stored Vary says.
	got.isGzip = variesByEncoding(stored.Header)
}

// takeBody takes a complete body from a source's response, or makes an empty stream for a body that has yet to be read.
// unpackedLength is the length of a gzip body's content, or -1.
func (got *incoming) takeBody(from *http.Response, unpackedLength int64, limits *Config) {
	switch body := from.Body.(type) {
	case *Buffered:
		got.body = body.Body
		got.tags = append(slices.Clip(got.tags), body.Tags...)
		got.transient = body.Transient

	case *Long:
		got.stream = body.newStream(from.ContentLength)
		got.isGzip = body.Gzip
		got.transient = body.Transient

	default:
		if got.isGzip {
			got.stream = fanout.NewCompressed(unpackedLength, limits.maxInMemory())
		} else {
			got.stream = fanout.New(from.ContentLength, limits.maxInMemory())
		}
	}
}

// setEntry gives a response the status, header and body that its clients get. resp.storable has been decided.
func (l *loader) setEntry(req *Request, resp *Response, got *incoming) {
	resp.setVariant(req, got.Header)
	resp.Entry = &store.Response{Key: req.Key, Status: got.Status, Body: got.body, Tags: got.tags,
		RequestTime: got.RequestTime, ResponseTime: got.ResponseTime}

	// A response with other data is not stored. But it may become an element of a batch, which needs its age.
	if resp.storable || resp.OtherData {
		resp.Reuse = rfc9111.Evaluate(req.rules(), got.Response, req.Policy, got.ResponseTime)
	}

	if resp.storable {
		resp.answersOthers = req.sharesWithWaiters(got.Response)
		resp.Entry.Header = rfc9111.StoredHeader(got.Response, req.Policy)
	} else {
		resp.Entry.Header = resp.unstoredHeader(got.Header)
	}
	l.dropOwnHeaders(resp.Entry.Header)
}

// unstoredHeader edits h for a response that is delivered but not stored, and returns h.
func (resp *Response) unstoredHeader(h http.Header) http.Header {
	rfc9111.RemoveHopByHop(h)
	rfc9111.RemoveCookies(h) // resp.Cookies has them

	// The source's rate limit headers stay only in a 429, where they tell the client how long to wait.
	if resp.FwdStatus != http.StatusTooManyRequests {
		fetch.DropRateLimits(h)
	}
	return h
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

// earlierHops returns the headers that each hop appends to, or nil if the answer has none.
func earlierHops(a *fetch.Answer) http.Header {
	var hops http.Header

	for _, name := range [...]string{"Via", "Cache-Status", "Server-Timing"} {
		values := a.Response.Header[name]
		if len(values) == 0 {
			continue
		}

		// Another edge's timings have the same names as those that this node adds.
		if name == "Server-Timing" && a.Source.Kind.Edge() {
			continue
		}

		if hops == nil {
			hops = http.Header{}
		}
		hops[name] = values
	}
	return hops
}
