package upstream

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
)

// reply converts the cache's result to the client's response.
func (t *Transport) reply(r *http.Request, c *call, res httpcache.Result) *http.Response {
	s := res.Entry
	if res.FromStore {
		t.noteServed(c, s)
	}

	h, body := s.Header.Clone(), s.Body
	if !res.FromStore && !res.Stored { // filter the header as if it had been stored
		h = rfc9111.StoredHeader(httpcache.ForRules(s), c.Policy)
	}

	if c.callback != "" && s.Status == http.StatusOK {
		if text, err := body.Identity(); err == nil && json.Valid(text) {
			text = slices.Concat([]byte(c.callback), []byte("("), text, []byte(");"))
			body = store.NewBody(text)
			h.Set("Content-Type", apispec.JSONP+"; charset=UTF-8")
			h.Set("ETag", elements.MirrorTag(apispec.JSONP, text))
		}
	}

	h.Set("Cache-Status", cacheStatus(res).String())
	if res.FromStore || res.Collapsed || c.predates(s) { // a shared fetch may have begun before an edge's purge
		h.Set("Age", strconv.FormatInt(int64(rfc9111.CurrentAge(httpcache.ForRules(s), t.now())/time.Second), 10))
	}

	resp := newResponse(r, s.Status, h, body)
	if res.Reader != nil {
		resp.Body = newDownload(r.Context(), res)
	}
	if res.Stream != nil {
		resp.ContentLength = res.Stream.Content
	}
	if resp.ContentLength >= 0 {
		h.Set("Content-Length", strconv.FormatInt(resp.ContentLength, 10))
	}

	if r.Method == http.MethodHead {
		resp.Body.Close()
		resp.Body = http.NoBody
		if res.Stream == nil {
			resp.Body = omitted{http.NoBody, body}
		}
	}
	return resp
}

// omitted is the empty body of a response to HEAD. The handler derives the header from what a GET would get.
type omitted struct {
	io.ReadCloser
	content store.Body
}

// predates reports whether a response comes from a fetch that began before c arrived.
func (c *call) predates(stored *store.Response) bool {
	return !stored.RequestTime.IsZero() && stored.RequestTime.Before(c.arrival)
}

func cacheStatus(res httpcache.Result) rfc9111.CacheStatus {
	cs := rfc9111.CacheStatus{Cache: "origin"}
	switch {
	case res.Hit:
		cs.Hit = true
		cs.TTL = int64(res.Reuse.TTL / time.Second)
		cs.HasTTL = true
		cs.Detail = res.Detail
	case res.FromStore:
		cs.Fwd, cs.Detail = "stale", "stale-if-error"
	default:
		cs.Fwd = res.Fwd
		cs.FwdStatus = res.Entry.Status
		cs.Stored = res.Stored
		cs.Collapsed = res.Collapsed

		if res.Combined() {
			cs.Detail = httpcache.CombinedDetail
		}
	}
	return cs
}

// failed turns a *failure into a response. It returns other errors unchanged.
func failed(r *http.Request, err error) (*http.Response, error) {
	var f *failure
	if !errors.As(err, &f) {
		return nil, err
	}
	return f.response(r), nil
}

// errorResponse builds a JSON error response.
func errorResponse(r *http.Request, status int, message string, retryAfter int) *http.Response {
	fields := map[string]string{"error": message}
	if sentence := advice.ForVisitor(message, nil); sentence != "" {
		fields["message"] = sentence
	}
	text, _ := json.Marshal(fields)

	h := http.Header{"Content-Type": {apispec.JSON}, "Cache-Control": {"no-store"},
		"Cache-Status": {rfc9111.CacheStatus{Cache: "origin", Fwd: "uri-miss", Detail: "failed"}.String()}}
	if retryAfter > 0 {
		h.Set("Retry-After", strconv.Itoa(retryAfter))
	}
	return newResponse(r, status, h, store.NewBody(text))
}

func newResponse(r *http.Request, status int, h http.Header, body store.Body) *http.Response {
	return &http.Response{StatusCode: status, Status: strconv.Itoa(status) + " " + http.StatusText(status),
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: h, Request: r, ContentLength: int64(body.Len()), Body: &httpcache.Buffered{Body: body}}
}
