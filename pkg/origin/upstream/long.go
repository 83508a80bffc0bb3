package upstream

import (
	"context"
	"io"
	"net/http"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/gzipbody"
)

// clientRange is the key of a context's value: the header of a client of the handler that wants a range. The request
// for the Transport lacks the range, because the handler cuts it from the whole body. RoundTrip has no other
// argument that could carry it.
type clientRange struct{}

func withRange(r *http.Request) context.Context {
	if r.Method != http.MethodGet || r.Header["Range"] == nil {
		return r.Context()
	}
	return context.WithValue(r.Context(), clientRange{}, r.Header)
}

// getRange is like get. It returns [httpcache.ErrPass] rather than download a long body for a range that the API can
// send alone.
func (c *call) getRange(ctx context.Context) (httpcache.Result, error) {
	client, _ := ctx.Value(clientRange{}).(http.Header)
	c.Range = client.Get("Range")

	res, err := c.get(ctx)
	if err == nil && c.Range != "" && res.Stream != nil && res.Entry.Header.Get("Accept-Ranges") == "bytes" {
		res.Close()
		return httpcache.Result{}, httpcache.ErrPass
	}
	return res, err
}

// forRange returns a call that passes on the client's range, with its conditions.
func (c *call) forRange() *call {
	r := c.request.Clone(c.request.Context())
	client := r.Context().Value(clientRange{}).(http.Header)

	for _, name := range httpcache.ConditionalHeaders {
		if values := client[name]; values != nil {
			r.Header[name] = values
		}
	}
	return &call{transport: c.transport, mirror: c.mirror, request: r, arrival: c.arrival}
}

// longBody prepares a body that is too long for memory for the cache. If the API has not compressed a long text of an
// endpoint, it is compressed here, once.
func (c *call) longBody(o outcome, cancel func()) *httpcache.Long {
	resp, body := o.resp, o.resp.Body
	h := resp.Header

	isPlainText := !o.isGzip && h.Get("Content-Encoding") == "" && gzipbody.Compressible(h.Get("Content-Type"))
	compresses := isPlainText && c.endpoint != nil && resp.StatusCode == http.StatusOK && !rfc9111.NoTransform(h)
	if compresses {
		body = gzipbody.Compress(body)
	}

	long := httpcache.NewLong(&cancelOnClose{body, cancel}, cancel)
	long.Gzip = o.isGzip || compresses
	if o.length > httpcache.MaxBody {
		long.Content = o.length
	}
	return long
}

// download is the body of a response that is still arriving. Without a Stream, Entry has the body for a range.
type download struct {
	httpcache.Result
	stream  streamReader
	content io.Reader // of stream
}

func newDownload(ctx context.Context, res httpcache.Result) *download {
	d := &download{Result: res, stream: streamReader{ctx: ctx, reader: res.Reader}}

	d.content = &d.stream
	if res.Gzip {
		d.content, _ = respond.Decode("gzip", io.NopCloser(&d.stream))
	}
	return d
}

func (d *download) Read(p []byte) (int, error) { return d.content.Read(p) }

func (d *download) Close() error {
	d.Result.Close()
	return nil
}

// streamReader reads the bytes of a download as they have arrived.
type streamReader struct {
	ctx    context.Context
	reader *fanout.Reader
	unread []byte
}

func (r *streamReader) Read(p []byte) (n int, err error) {
	if len(r.unread) == 0 {
		r.unread, err = r.reader.Next(r.ctx, true)
	}

	n = copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, err
}
