// Package cachekey converts a request into a canonical request for the origin and a cache key. Requests that the
// catalogue declares equivalent get the same key. Requests that may get different responses never do.
//
// # Decisions
//
// The key depends only on the canonical request, and the edge fetches that request. A response therefore
// cannot depend on which equivalent request came first.
//
// Anything that the catalogue does not describe is kept as sent: unknown parameters, the order and values of duplicate
// parameters, and spellings of true ("1", "yes"). A duplicate entry is cheaper than a wrong response. Names are sorted,
// because no endpoint depends on their order.
//
// An ambiguous request has no canonical form and is passed through. This covers dot segments, form bodies, JSON with
// duplicate names or invalid Unicode, and targets whose canonical form matches another endpoint. It also covers media
// types rejected with 415, because the message may quote them.
//
// Package apispec normalizes requests for both the key and the origin's handlers. A response therefore
// cannot depend on anything that the key omits.
//
// JSONP with a callback shares the key of JSON. Without a callback it has its own key, because the origin defines that
// response.
package cachekey

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/idlist"
)

// Canonical is the normalized form that equivalent requests share.
type Canonical struct {
	// Request is the parsed request. Its Format is the client's, so it is [apispec.JSONP] if Callback is set.
	Request  apispec.Request
	Endpoint *apispec.Endpoint // Request.Endpoint
	// Target is the origin-form to fetch: the endpoint's path, and the sorted
	// query without defaults, callback, content-type and steering.
	Target string
	// Accept is the only content negotiation header of the fetch. A POST is sent with the Content-Type [apispec.JSON].
	Accept string
	// Body is the canonical JSON body of a POST.
	Body []byte
	// BodyNote tells how a body that was a table has been read. It is not part of the key, so only this request's
	// client gets it.
	BodyNote string
	// Key is the cache key. It is empty if Unsafe is set or Callback is invalid.
	Key string
	// Callback is the JSONP function name, if any. The caller must reject a name that fails [apispec.ValidCallback].
	Callback string
	// Unsafe is true if the endpoint is not declared read-only. The request must be forwarded unchanged, and the
	// response is not stored.
	Unsafe bool
}

// Keys canonicalizes requests according to a catalogue. It is safe for concurrent use.
type Keys struct {
	index *apispec.Index
}

// New returns the Keys for a catalogue.
func New(ix *apispec.Index) *Keys { return &Keys{ix} }

// Streams reports whether r is a streaming batch, whose response starts before the request body ends. Such a request
// has no canonical form and must be streamed to the origin.
func (k *Keys) Streams(r *http.Request) (e *apispec.Endpoint, ok bool) {
	if r.Method != http.MethodPost {
		return nil, false
	}
	req, _, ok := k.index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	return req.Endpoint, ok && req.Streams()
}

// Canonical returns the canonical form of r. body is the complete body of a POST, or nil. Canonical returns false if no
// endpoint matches or r has no canonical form. The caller then passes r through and does not cache it under the
// catalogue's rules. Canonical does not modify r and ignores its Host.
func (k *Keys) Canonical(r *http.Request, body []byte) (Canonical, bool) {
	switch r.Method {
	case http.MethodGet, http.MethodHead, http.MethodPost:
	default:
		return Canonical{}, false
	}

	sentPath := r.URL.EscapedPath()
	req, _, ok := k.index.Resolve(r.Method, sentPath, r.URL.RawQuery, r.Header)
	if !ok {
		return Canonical{}, false
	}
	e := req.Endpoint
	if req.Streams() { // see Streams
		return Canonical{}, false
	}

	c := Canonical{Request: req, Endpoint: e, Target: req.Target()}
	path, _, _ := strings.Cut(c.Target, "?")

	if strings.Contains(path, "/.") {
		for _, v := range req.Path {
			if v == "." || v == ".." { // an intermediary may resolve it
				return Canonical{}, false
			}
		}
	}

	// After case folding or alias resolution, a value may equal a literal segment of another endpoint's path.
	if path != sentPath {
		if matched, _, _ := k.index.Match(r.Method, path); matched != e {
			return Canonical{}, false
		}
	}

	c.Accept, ok = k.accept(r.Method, c.Target, req)
	if !ok {
		return Canonical{}, false
	}
	if req.Format == apispec.JSONP {
		c.Callback = req.Callback
	}
	method, digest := http.MethodGet, ""
	if r.Method == http.MethodPost {
		if e.Body == nil || !e.Body.Safe {
			c.Unsafe = true
			return c, true
		}
		if !c.setBody(r.Header, body) {
			return Canonical{}, false
		}
		sum := sha256.Sum256(c.Body)
		method, digest = http.MethodPost, hex.EncodeToString(sum[:])
	}
	if c.Callback != "" && !apispec.ValidCallback(c.Callback) {
		return c, true
	}
	c.Key = k.key(e, method, c.Target, digest, c.Accept)
	return c, true
}

// Get returns the key of a GET request from its [Canonical.Target] and [Canonical.Accept].
func (k *Keys) Get(e *apispec.Endpoint, target, accept string) string {
	return k.key(e, http.MethodGet, target, "", accept)
}

// key joins the parts of a key. Only the last part can contain a space.
func (k *Keys) key(e *apispec.Endpoint, method, target, digest, accept string) string {
	return "c1 " + k.index.Hash(e) + " " + method + " " + target + " " + digest + " " + accept
}

// Split returns the parts of a [Canonical.Key] that describe its request. ok is false for any other key.
func Split(key string) (method, target, accept string, ok bool) {
	parts := strings.SplitN(key, " ", 6)
	if len(parts) < 6 || parts[0] != "c1" {
		return "", "", "", false
	}
	return parts[2], parts[3], parts[5], true
}

// Plain returns the cache key for an API without a catalogue: the lower-case host, then the path and query as sent. It
// ignores the method and scheme.
func Plain(r *http.Request) string {
	host := r.Host
	if host == "" {
		host = r.URL.Host
	}
	path := cmp.Or(r.URL.EscapedPath(), "/")
	if r.URL.RawQuery != "" || r.URL.ForceQuery {
		path += "?" + r.URL.RawQuery
	}
	return PlainTarget(host, path)
}

// PlainTarget is like [Plain] for a host and an origin-form target, which it uses verbatim.
func PlainTarget(host, target string) string { return "p1 " + strings.ToLower(host) + target }

// Tags returns the endpoint's invalidation tags, with each "{name}" replaced by the parameter's value or default. It
// omits tags whose parameter has no value.
func (c Canonical) Tags() (tags []string) {
next:
	for _, t := range c.Endpoint.Tags {
		var b strings.Builder
		for {
			before, rest, found := strings.Cut(t, "{")
			name, after, closed := strings.Cut(rest, "}")
			b.WriteString(before)
			if !found || !closed {
				break
			}
			v := c.Request.Value(name)
			if v == "" {
				continue next
			}
			b.WriteString(v)
			t = after
		}
		tags = append(tags, b.String())
	}
	return tags
}

// accept returns an Accept value for which the origin chooses the same response format and error format as for req.
func (k *Keys) accept(method, target string, req apispec.Request) (string, bool) {
	e, format := req.Endpoint, req.Format
	if req.Unsupported && e.Refuse415 {
		return "", false
	}

	if format == apispec.JSONP && req.Callback != "" {
		// A batch can fail with status 200. The caller could wrap that error in the callback only if it is JSON.
		errorUnwrappable := method == http.MethodPost && req.ErrorFormat != apispec.JSON
		if errorUnwrappable || !e.Offers(apispec.JSON) {
			return "", false
		}
		format = apispec.JSON
	}

	if format == apispec.JSON && req.ErrorFormat == apispec.JSON && e.Offers(apispec.JSON) {
		return format, true // the common case
	}

	path, _, _ := strings.Cut(target, "?")
	h := http.Header{}
	if method == http.MethodPost {
		h.Set("Content-Type", apispec.JSON)
	}

	for _, try := range [...]string{format, req.ErrorFormat + "," + format, format + "," + req.ErrorFormat, "*/*"} {
		h.Set("Accept", try)
		got, _, ok := k.index.Resolve(method, path, "", h)
		if ok && got.Endpoint == e && got.Format == format && got.ErrorFormat == req.ErrorFormat &&
			!(got.Unsupported && e.Refuse415) {
			return try, true
		}
	}
	return "", false
}

// setBody sets the canonical JSON of a POST. A plain list gets that of the equal JSON batch.
func (c *Canonical) setBody(h http.Header, body []byte) (ok bool) {
	if !c.Endpoint.Body.PlainList {
		c.Body, ok = canonicalJSON(body)
		return ok && !isForm(h)
	}

	if len(body) == 0 { // an edge passes no body that is too long for a key
		return false
	}

	batch, err := idlist.AsJSON(c.Request, h.Get("Content-Type"), body)
	if errors.Is(err, idlist.ErrColumnOfJSON) { // the target keeps the parameter, so the origin refuses it
		c.Body, ok = canonicalJSON(body)
		return ok
	}
	if err != nil {
		return false
	}

	// The batch has no columns left to choose from.
	isColumn := func(v apispec.Value) bool { return v.Name == idlist.ColumnParam }
	c.Request.Query = slices.DeleteFunc(c.Request.Query, isColumn)
	c.Target = c.Request.Target()

	c.BodyNote = batch.Note
	c.Body, ok = canonicalJSON(batch.JSON)
	return ok
}

// isForm reports whether the body is a form, which the API does not parse as JSON.
func isForm(h http.Header) bool {
	t, _, _ := strings.Cut(strings.ToLower(h.Get("Content-Type")), ";")
	t = strings.TrimSpace(t)
	return t == "application/x-www-form-urlencoded" || strings.HasPrefix(t, "multipart/")
}
