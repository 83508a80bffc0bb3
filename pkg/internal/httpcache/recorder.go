package httpcache

import (
	"context"
	"io"
	"net/http"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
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
func (c *Cache) Record(ctx context.Context, p *Request, a *fetch.Answer) *Recorder {
	if !p.Strict || p.Key == "" || a.Response.ContentLength > c.maxInMemory() {
		return nil
	}
	got := rfc9111.Response{Status: a.Response.StatusCode, Header: a.Response.Header.Clone(),
		RequestTime: a.RequestTime, ResponseTime: c.Settings().Now()}
	if got.Status != http.StatusOK && !rfc9111.OnePart(got) {
		return nil
	}
	encoded := got.Header.Get("Content-Encoding") != ""
	if p.Method == http.MethodHead {
		if encoded {
			got.Header.Del("Content-Length") // the compressed length
		}
		c.storage.updateByHead(ctx, p, got)
		return nil
	}
	if ok, _ := rfc9111.Storable(p.rules(), got, p.Policy); !ok || encoded { // not every client could decode it
		return nil
	}

	noteCoding(got.Header, false)
	return &Recorder{cache: c, request: p, got: got, length: a.Response.ContentLength}
}

// Tee returns a writer that writes to w and records the bytes.
func (k *Recorder) Tee(w io.Writer) io.Writer { return teeWriter{w, k} }

type teeWriter struct {
	io.Writer
	k *Recorder
}

func (g teeWriter) Write(b []byte) (int, error) {
	g.k.record(b)
	return g.Writer.Write(b)
}

func (k *Recorder) record(b []byte) {
	if k.dropped {
		return
	}
	need := len(k.body) + len(b)
	if int64(need) > k.cache.maxInMemory() {
		k.Close()
		return
	}
	if before := int64(cap(k.body)); int64(need) > before {
		room := max(int64(need), 2*before, min(k.length, MaxBody))
		if !k.cache.Budget.Reserve(room, int64(need)) {
			k.Close()
			return
		}
		k.body = append(make([]byte, 0, room), k.body...)
		k.cache.Budget.Release(before)
	}
	k.body = append(k.body, b...)
}

// Close releases the recorded bytes.
func (k *Recorder) Close() {
	k.cache.Budget.Release(int64(cap(k.body)))
	k.body, k.dropped = nil, true
}

// Commit stores the recorded response, combined with any stored parts.
func (k *Recorder) Commit(ctx context.Context) {
	if k.dropped {
		return
	}
	defer k.Close()
	got, body := k.got, k.body
	if got.Status == http.StatusPartialContent {
		s := k.cache.storage.lookUp(ctx, k.request)
		if s.Found() {
			return // a complete response was stored in the meantime
		}
		got.Header["Range"] = k.request.ClientHeader["Range"] // lets the same Range match again
		if s.parts != nil {
			if joined, all, ok := combine(s.parts, got, body, k.request.Policy); ok {
				got, body = joined, all
				delete(got.Header, "Range")
			}
		}
	}
	k.cache.storage.putResponse(ctx, k.request, got, store.NewBody(body))
}
