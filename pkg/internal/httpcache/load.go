package httpcache

import (
	"bytes"
	"context"
	"io"
	"maps"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/fanout"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

const (
	// bufferTimeout is how long a body of unknown length is buffered before it is streamed.
	bufferTimeout = 500 * time.Millisecond
	// streamPause is the silence after which a body of unknown length counts as incremental and is streamed
	// at once. It does not apply to catalogue endpoints.
	streamPause = 30 * time.Millisecond
)

// loader gets one response from a list of sources. It does not use the store.
type loader struct {
	*Config
	verbatim verbatim
}

// load returns the first complete response, or the start of a long one. The caller must pump or discard the latter.
// If s holds a response, the request is conditional.
func (l *loader) load(ctx context.Context, sources []fetch.Source, p *Request, s lookup, wait time.Duration) (*Response,
	error) {
	header := p.Header
	if s.response != nil && s.response.Status != 0 {
		header = header.Clone()
		maps.Copy(header, rfc9111.ConditionalHeader(ForRules(s.response)))
	}
	all, deadline := sources, time.Now().Add(wait)
	for {
		req := p.outgoing(header, deadline)
		a, err := p.Backend.Do(ctx, sources, req)
		if err != nil {
			return nil, err
		}
		resp, fromCache := a.Response, a.Source.Kind == fetch.Sibling || a.Source.Kind == fetch.Parent
		notModified := resp.StatusCode == http.StatusNotModified
		if fromCache && p.otherRelease(resp.Header) {
			sources = sourcesAfter(sources, a.Source)
		} else if uncompressed, retry := l.withoutTransform(header, resp); retry {
			header = uncompressed
		} else if validating, retry := p.pastOriginCache(header, s, a, l.Settings().Now()); retry {
			header = validating
		} else if notModified && s.response == nil {
			sources = nil // a 304 to an unconditional request
		} else if notModified && !validates(resp.Header, s.response) {
			s, header = lookup{reuse: s.reuse}, p.Header // retry without validators
		} else if f := l.admitted(p, s, a); f == nil {
			sources = sourcesAfter(sources, a.Source)
		} else {
			if f.Stream == nil {
				return f, nil
			}
			switch err := l.readStart(p, f, &download{Answer: a, sources: all, req: req}, deadline); {
			case err == nil:
				return f, nil
			case ctx.Err() != nil:
				return nil, context.Cause(ctx)
			case time.Until(deadline) <= 0:
				return nil, fetch.ErrTime
			default:
				l.Report(fetch.Attempt{Source: a.Source, Err: err})
				sources = sourcesAfter(sources, a.Source)
				resp.Body = http.NoBody // readStart has closed it
			}
		}
		resp.Body.Close()
		if len(sources) == 0 {
			return nil, &fetch.Error{Attempts: a.Attempts, Unusable: true}
		}
	}
}

// outgoing builds the request for one attempt.
func (p *Request) outgoing(header http.Header, deadline time.Time) fetch.Request {
	req := fetch.Request{Method: p.Method, Target: p.Target, Header: header, Repeatable: true, Interim: p.Interim,
		Total: max(1, time.Until(deadline)), Client: p.Client, Proto: p.Header.Get("X-Forwarded-Proto")}
	if p.Body != nil {
		req.Body, req.ContentLength = bytes.NewReader(p.Body), int64(len(p.Body))
	}
	return req
}

// validates reports whether a 304 with header h refers to the stored response. It may rewrite the ETag in h.
func validates(h http.Header, stored *store.Response) bool {
	alignETag(stored, h)
	return rfc9111.Updates(ForRules(stored), rfc9111.Response{Status: http.StatusNotModified, Header: h})
}

// readStart reads a small body completely, so that a failure can be retried before the client sees any of it.
// For a longer body it leaves the open download in f.
func (l *loader) readStart(p *Request, f *Response, in *download, deadline time.Time) error {
	in.Within(max(1, time.Until(deadline)))
	f.Stream.Admit(l.Budget, IsEventStream(in.Response.Header))
	complete, err := f.collect(in, p.Endpoint != nil)
	if err == nil && !complete {
		f.in = in
		return nil
	}
	in.close()
	f.Stream.Release()
	if complete {
		f.Entry.Body, f.Stream = f.decoder.Body(f.Stream.Bytes()), nil
		f.Trailer = in.trailer()
	}
	return err
}

// collect reads all of a small body, the start of a longer one and nothing of a windowed one. If catalogued is set, a
// pause does not mark the body as incremental.
func (f *Response) collect(in *download, catalogued bool) (complete bool, err error) {
	b, began := f.Stream, time.Now()
	for !b.Windowed() && b.Length <= fanout.SmallBody && b.Size() <= fanout.SmallBody {
		var n int
		if b.Length >= 0 {
			n, err = in.read(b.Space)
		} else {
			wait, ok := bufferTimeout-time.Since(began), false
			if !catalogued {
				wait = min(wait, streamPause)
			}
			if n, err, ok = in.readWithin(b.Space(), wait); !ok {
				return false, nil
			}
		}
		b.Grow(n)
		switch {
		case err == io.EOF:
			return true, nil
		case err != nil:
			return false, err
		}
	}
	return false, nil
}

// IsEventStream reports whether h describes server-sent events, which never end by themselves.
func IsEventStream(h http.Header) bool {
	t, _, _ := strings.Cut(h.Get("Content-Type"), ";")
	return strings.EqualFold(strings.TrimSpace(t), "text/event-stream")
}

func sourcesAfter(sources []fetch.Source, s fetch.Source) []fetch.Source {
	for i := range sources {
		if sources[i].Name == s.Name {
			return sources[i+1:]
		}
	}
	return nil
}
