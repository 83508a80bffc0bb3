package httpcache

import (
	"context"
	"io"
	"net/http"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// This file serves and completes a partial response: one stored 206. It has nothing to do with the parts of parts.go,
// although the names FromParts, HasParts and IgnoreParts mean such a response.

// needsPartial reports whether the request must be forwarded with a Range header (RFC 9111 §3.3, §3.4). Either
// the client wants a range of an uncached response, or only a partial response is stored. It sets req.partial.
func (req *Request) needsPartial(lookup Lookup) bool {
	if !req.Kind.UsesVary() || lookup.Found() || req.opensFile() {
		return false
	}
	if len(req.ClientHeader["Range"]) > 0 {
		req.partial = lookup.partial
		return true
	}
	if lookup.partial == nil {
		return false
	}

	// The ranges are joined in memory, so a long body is fetched whole.
	at, _ := rfc9111.ParseContentRange(lookup.partial.Header.Get("Content-Range"))
	if at.Length > MaxBody {
		return false
	}

	req.partial = lookup.partial
	if _, ok := req.MissingRange(); !ok {
		req.partial = nil
	}
	return req.partial != nil
}

// FromParts serves a range from a fresh partial response. It returns nil if the range is not stored. htslib
// gets none, because its opening has not validated that response.
func (req *Request) FromParts(lookup Lookup) *Response {
	if lookup.partial == nil || lookup.reuse.Verdict != rfc9111.Fresh {
		return nil
	}
	if req.Method != http.MethodGet || req.Htslib != nil {
		return nil
	}

	for _, name := range ConditionalHeaders[:4] {
		if len(req.ClientHeader[name]) > 0 {
			return nil
		}
	}
	if ifRange := req.ClientHeader.Get("If-Range"); ifRange != "" {
		if _, v := rfc9111.StrongValidator(ForRules(lookup.partial)); v != ifRange {
			return nil
		}
	}

	wanted, ok := rfc9111.ParseRange(req.ClientHeader)
	if !ok {
		return nil
	}

	resp := *lookup.partial
	resp.Header = resp.Header.Clone()
	if asked := resp.Header.Get("Range"); asked == "" || asked != req.ClientHeader.Get("Range") {
		have, err := lookup.partial.Body.Identity()
		if err != nil {
			return nil
		}
		body, at, ok := wanted.Slice(ForRules(lookup.partial), have)
		if !ok {
			return nil
		}
		resp.Body = store.NewBody(body)
		resp.Header["Content-Range"] = []string{at}
		resp.Header.Del("Content-Digest") // digests of different bytes
		resp.Header.Del("Content-Md5")
	}

	delete(resp.Header, "Range")
	return &Response{Entry: &resp, Hit: true, FromStore: true, Tier: lookup.tier, Reuse: lookup.reuse}
}

// PassHeader returns the header for a request that bypasses the cache. It has either the client's conditions or the
// missing range.
func (req *Request) PassHeader() http.Header {
	if req.Key == "" {
		return req.Header
	}
	h := req.Header.Clone()
	if req.Kind.UsesVary() || req.Range != "" {
		h.Del("Accept-Encoding") // ranges are stored uncompressed
	}
	for _, name := range ConditionalHeaders {
		if v := req.ClientHeader[name]; len(v) > 0 {
			h[name] = v
		}
	}
	if rest, ok := req.MissingRange(); ok {
		for _, name := range ConditionalHeaders {
			delete(h, name)
		}
		h.Set("Range", rest)
		if _, v := rfc9111.StrongValidator(ForRules(req.partial)); v != "" {
			h.Set("If-Range", v)
		}
	}
	return h
}

// MissingRange returns the Range that completes the partial response, if the client wants the full one. It does so even
// without a strong validator. Only a 200 is then of use, and any other response leads to a second request.
func (req *Request) MissingRange() (string, bool) {
	if req.partial == nil || len(req.ClientHeader["Range"]) > 0 || req.Method != http.MethodGet {
		return "", false
	}
	return rfc9111.Missing(ForRules(req.partial), req.partial.Body.Len())
}

// HasParts reports whether a partial response is stored for a request that got [ErrPass].
func (req *Request) HasParts() bool { return req.partial != nil }

// IgnoreParts makes [Request.PassHeader] request the full response instead of the missing range.
func (req *Request) IgnoreParts() { req.partial = nil }

// Complete combines the partial response with the answer to [Request.MissingRange]. It returns nil if they do not
// match.
func (c *Cache) Complete(ctx context.Context, req *Request, a *fetch.Answer) *Response {
	if a == nil || a.Response.StatusCode != http.StatusPartialContent {
		return nil
	}
	defer a.Response.Body.Close()

	room := 2 * int64(req.partial.Body.Len()) // for both ranges and the result
	if n := a.Response.ContentLength; n >= 0 {
		room += 2 * n
	} else {
		room += 2 * MaxBody
	}
	if !c.Budget.Reserve(room, 0) {
		return nil
	}
	defer c.Budget.Release(room)

	got := rfc9111.Response{Status: http.StatusPartialContent, Header: a.Response.Header, RequestTime: a.RequestTime,
		ResponseTime: c.Now()}
	body, err := io.ReadAll(io.LimitReader(c.BodyOf(a), MaxBody+1))
	if err != nil || !rfc9111.OnePart(got) {
		return nil
	}

	whole, all, ok := combine(req.partial, got, body, req.Policy)
	if !ok || whole.Status != http.StatusOK {
		return nil
	}
	delete(whole.Header, "Range")

	var resp *Response
	if ok, why := rfc9111.Storable(req.rules(), whole, req.Policy); ok {
		resp = c.storage.putResponse(context.WithoutCancel(ctx), req, whole, store.NewBody(all))
	} else { // only for this client
		rfc9111.RemoveHopByHop(whole.Header)
		fetch.DropRateLimits(whole.Header)
		resp = &Response{Entry: &store.Response{Key: req.Key, Status: whole.Status,
			Header: c.dropOwnHeaders(whole.Header), Body: store.NewBody(all),
			RequestTime: whole.RequestTime, ResponseTime: whole.ResponseTime}, Detail: why}
	}

	resp.FwdStatus = http.StatusPartialContent
	resp.Fwd = "partial"
	resp.Source = a.Source.Name
	resp.Cookies = rfc9111.Cookies(a.Response.Header)

	return resp
}

// combine joins a new range with the stored partial response.
func combine(stored *store.Response, got rfc9111.Response, body []byte, p rfc9111.Policy) (rfc9111.Response, []byte,
	bool) {
	have, err := stored.Body.Identity()
	if err != nil {
		return got, nil, false
	}
	return rfc9111.Combine(ForRules(stored), got, have, body, p, MaxBody)
}
