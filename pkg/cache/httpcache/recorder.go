package httpcache

import (
	"context"
	"net/http"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// Recorder stores a forwarded response while it is streamed to the client. It handles responses to range requests, and
// POST responses that represent their target. Only strict requests use it.
type Recorder struct {
	cache   *Cache
	request *Request // always a GET
	got     rfc9111.Response
	length  int64 // Content-Length, or -1
	body    []byte
	dropped bool // the body is too long, or the budget is exhausted
}

// Record returns a Recorder for the response to a forwarded request, or nil if it is not storable.
// A response to HEAD needs no Recorder: it updates the stored response at once.
func (c *Cache) Record(ctx context.Context, req *Request, a *fetch.Answer) *Recorder {
	if !req.Kind.IsStrict() || req.Key == "" || a.Response.ContentLength > c.maxInMemory() {
		return nil
	}
	got := rfc9111.Response{Status: a.Response.StatusCode, Header: a.Response.Header.Clone(),
		RequestTime: a.RequestTime, ResponseTime: c.Now()}
	if got.Status != http.StatusOK && !rfc9111.OnePart(got) {
		return nil
	}
	if req.isDenied(got.Status, got.Header) {
		return nil
	}

	encoded := got.Header.Get("Content-Encoding") != ""
	if req.Method == http.MethodHead {
		if encoded {
			got.Header.Del("Content-Length") // the compressed length
		}
		c.storage.updateByHEAD(ctx, req, got)
		return nil
	}
	if ok, _ := rfc9111.Storable(req.rules(), got, req.Policy); !ok || encoded { // not every client could decode it
		return nil
	}

	noteCoding(got.Header, false)
	return &Recorder{cache: c, request: req, got: got, length: a.Response.ContentLength}
}

// Write records the next bytes. It never fails.
func (rec *Recorder) Write(b []byte) (int, error) {
	if !rec.dropped && rec.makeRoom(int64(len(rec.body)+len(b))) {
		rec.body = append(rec.body, b...)
	} else {
		rec.Close()
	}
	return len(b), nil
}

func (rec *Recorder) makeRoom(need int64) bool {
	before := int64(cap(rec.body))
	room := max(need, 2*before, min(rec.length, MaxBody))

	if need > before && rec.cache.Budget.Reserve(room, need) {
		rec.body = append(make([]byte, 0, room), rec.body...)
		rec.cache.Budget.Release(before)
	}
	return need <= min(int64(cap(rec.body)), rec.cache.maxInMemory())
}

// Close releases the recorded bytes.
func (rec *Recorder) Close() {
	rec.cache.Budget.Release(int64(cap(rec.body)))
	rec.body, rec.dropped = nil, true
}

// Commit stores the recorded response, combined with any stored partial response.
func (rec *Recorder) Commit(ctx context.Context) {
	if rec.dropped {
		return
	}
	defer rec.Close()
	got, body := rec.got, rec.body
	if got.Status == http.StatusPartialContent {
		lookup := rec.cache.storage.lookUp(ctx, rec.request)
		if lookup.Found() {
			return // a complete response was stored in the meantime
		}
		got.Header["Range"] = rec.request.ClientHeader["Range"] // lets the same Range match again
		if lookup.partial != nil {
			if joined, all, ok := combine(lookup.partial, got, body, rec.request.Policy); ok {
				got, body = joined, all
				delete(got.Header, "Range")
			}
		}
	}
	rec.cache.storage.putResponse(ctx, rec.request, got, store.NewBody(body))
}
