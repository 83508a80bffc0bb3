package upstream

import (
	"context"
	"net/http"

	"mirrornet/pkg/internal/httpcache"
)

// clientRange is the key of a context's value: the header of a client of the handler that wants a range. The request
// for the Transport lacks the range, because the handler cuts it from the whole body.
type clientRange struct{}

func withRange(r *http.Request) context.Context {
	if r.Method != http.MethodGet || r.Header["Range"] == nil {
		return r.Context()
	}
	return context.WithValue(r.Context(), clientRange{}, r.Header)
}

// getRange is like get. It returns [httpcache.ErrPass] rather than download a long body for a range that the API can
// send alone.
func (q *call) getRange(ctx context.Context) (httpcache.Result, error) {
	client, _ := ctx.Value(clientRange{}).(http.Header)
	q.Range = client.Get("Range")

	res, err := q.get(ctx)
	if err == nil && q.Range != "" && res.Stream != nil && res.Entry.Header.Get("Accept-Ranges") == "bytes" {
		res.Close()
		return httpcache.Result{}, httpcache.ErrPass
	}
	return res, err
}

// forRange returns a call that passes on the client's range, with its conditions.
func (q *call) forRange() *call {
	r := q.request.Clone(q.request.Context())
	client := r.Context().Value(clientRange{}).(http.Header)

	for _, name := range httpcache.ConditionalHeaders {
		if values := client[name]; values != nil {
			r.Header[name] = values
		}
	}
	return &call{transport: q.transport, request: r, arrival: q.arrival, release: q.release}
}

// download is the body of a response that is still arriving. Without a Stream, Entry has the body for a range.
type download struct {
	httpcache.Result
	ctx    context.Context
	unread []byte
}

func (d *download) Read(p []byte) (n int, err error) {
	if len(d.unread) == 0 {
		d.unread, err = d.Reader.Next(d.ctx, true)
	}

	n = copy(p, d.unread)
	d.unread = d.unread[n:]
	return n, err
}

func (d *download) Close() error {
	d.Result.Close()
	return nil
}
