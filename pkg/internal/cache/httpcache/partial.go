package httpcache

import (
	"context"
	"io"
	"net/http"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// needsPartial reports whether the request must be forwarded with a Range header (RFC 9111 §3.3, §3.4). Either
// the client wants a range of an uncached response, or only a part of the wanted response is stored.
func (req *Request) needsPartial(lookup Lookup) bool {
	if (!req.Strict && !req.ByVary) || lookup.Found() || req.opensFile() {
		return false
	}
	if len(req.ClientHeader["Range"]) > 0 {
		req.parts = lookup.parts
		return true
	}
	if lookup.parts == nil {
		return false
	}

	// Parts are joined in memory, so a long body is fetched whole.
	at, _ := rfc9111.ParseContentRange(lookup.parts.Header.Get("Content-Range"))
	if at.Length > MaxBody {
		return false
	}

	req.parts = lookup.parts
	if _, ok := req.MissingRange(); !ok {
		req.parts = nil
	}
	return req.parts != nil
}

// FromParts serves a range from a fresh incomplete response. It returns nil if the range is not stored. htslib
// gets none, because its opening has not validated that response.
func (req *Request) FromParts(lookup Lookup) *Response {
	if lookup.parts == nil || lookup.reuse.Verdict != rfc9111.Fresh || req.Method != http.MethodGet || req.Htslib != nil {
		return nil
	}

	for _, name := range ConditionalHeaders[:4] {
		if len(req.ClientHeader[name]) > 0 {
			return nil
		}
	}
	if ifRange := req.ClientHeader.Get("If-Range"); ifRange != "" {
		if _, v := rfc9111.StrongValidator(ForRules(lookup.parts)); v != ifRange {
			return nil
		}
	}

	wanted, ok := rfc9111.ParseRange(req.ClientHeader)
	if !ok {
		return nil
	}

	resp := *lookup.parts
	resp.Header = resp.Header.Clone()
	if asked := resp.Header.Get("Range"); asked == "" || asked != req.ClientHeader.Get("Range") {
		have, err := lookup.parts.Body.Identity()
		if err != nil {
			return nil
		}
		body, at, ok := wanted.Slice(ForRules(lookup.parts), have)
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
	if req.ByVary || req.Range != "" {
		h.Del("Accept-Encoding") // parts are stored uncompressed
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
		if _, v := rfc9111.StrongValidator(ForRules(req.parts)); v != "" {
			h.Set("If-Range", v)
		}
	}
	return h
}

// MissingRange returns the Range that completes the stored part, if the client wants the full response. It does so even
// without a strong validator. Only a 200 is then of use, and any other response leads to a second request.
func (req *Request) MissingRange() (string, bool) {
	if req.parts == nil || len(req.ClientHeader["Range"]) > 0 || req.Method != http.MethodGet {
		return "", false
	}
	return rfc9111.Missing(ForRules(req.parts), req.parts.Body.Len())
}

// HasParts reports whether an incomplete response is stored for a request that got [ErrPass].
func (req *Request) HasParts() bool { return req.parts != nil }

// IgnoreParts makes [Request.PassHeader] request the full response instead of the missing range.
func (req *Request) IgnoreParts() { req.parts = nil }

// Complete combines the stored part with the response to [Request.MissingRange]. It returns nil if they do not match.
func (c *Cache) Complete(ctx context.Context, req *Request, a *fetch.Answer) *Response {
	if a == nil || a.Response.StatusCode != http.StatusPartialContent {
		return nil
	}
	defer a.Response.Body.Close()

	room := 2 * int64(req.parts.Body.Len()) // for the parts and the result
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
		ResponseTime: c.Settings().Now()}
	body, err := io.ReadAll(io.LimitReader(c.BodyOf(a), MaxBody+1))
	if err != nil || !rfc9111.OnePart(got) {
		return nil
	}

	whole, all, ok := combine(req.parts, got, body, req.Policy)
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

	return resp
}

// combine joins a new part with the stored parts.
func combine(parts *store.Response, got rfc9111.Response, body []byte, p rfc9111.Policy) (rfc9111.Response, []byte,
	bool) {
	have, err := parts.Body.Identity()
	if err != nil {
		return got, nil, false
	}
	return rfc9111.Combine(ForRules(parts), got, have, body, p, MaxBody)
}
