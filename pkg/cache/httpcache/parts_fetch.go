package httpcache

import (
	"context"
	"io"
	"net/http"
	"strconv"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// This file fetches the parts that a reader finds missing. They must be of the version that the reader has begun with.

// fetchableFile returns the version of a file that head describes, with this request's source for its missing parts.
func (r *partsRequest) fetchableFile(head *store.Response) *fileparts.File {
	file := r.newFile(r.request, head)
	file.Hops = r.sender.Hops()
	file.Fetch = func(ctx context.Context, span fileparts.Span) (io.ReadCloser, error) {
		return r.fetchSpan(ctx, head, span, anyNode)
	}

	// htslib leaves its previous request open when it seeks. The pause keeps that request from fetching more.
	if r.request.Htslib != nil {
		file.Pause = r.request.Htslib.Pause
	}
	return file
}

// fetchSpan returns a span of the file that head describes. If the site no longer has that version, the error is
// [fileparts.ErrOtherVersion].
func (r *partsRequest) fetchSpan(ctx context.Context, head *store.Response, span fileparts.Span,
	from authority) (io.ReadCloser, error) {
	header := r.request.rangeHeader(rfc9111.ByteRange{First: span.Start, Last: span.End - 1}, from)
	if r.request.Kind.JudgesDenials() {
		ctx = WithCopyHeader(ctx, head.Header)
	}

	a, err := detached(ctx, func(ctx context.Context) (*fetch.Answer, error) { return r.sender.Further(ctx, header) })
	if err != nil {
		return nil, err
	}

	current, start := r.describeAnswer(a, span)
	if current != nil && isSameVersion(current.Entry, head) {
		return &skipping{ReadCloser: r.BodyOf(a), skip: span.Start - start}, nil
	}
	a.Response.Body.Close()

	// A failure says nothing about the version, so the stored parts stay.
	status := a.Response.StatusCode
	if Unusable(status) || r.request.Doubts(status, a.Response.Header) {
		return nil, &fetch.Error{}
	}

	// The site has withdrawn the file. The parts stay here too, but a response that has not begun becomes the denial.
	if r.request.isDenied(status, a.Response.Header) {
		return nil, fileparts.ErrOtherVersion
	}

	// The other node may be the one that has the old version. Only the site can tell.
	if a.Source.Kind.Edge() && from == anyNode {
		return r.fetchSpan(ctx, head, span, siteOnly)
	}

	if current != nil {
		r.noteChange(ctx, r.request, classifyChange(head, current.Entry, r.stage))
	}
	r.forgetHead(ctx, head)
	return nil, fileparts.ErrOtherVersion
}

// describeAnswer returns the head of the file that an answer has bytes of, and the offset of its first byte. The head
// is nil if the answer cannot supply the wanted span, or may not be stored.
func (r *partsRequest) describeAnswer(a *fetch.Answer, wanted fileparts.Span) (head *Response, start int64) {
	// The source ignores ranges, and sends the whole file.
	if a.Response.StatusCode == http.StatusOK {
		return r.describeFile(a, a.Response.ContentLength), 0
	}

	// Bytes before the wanted span can be skipped, but a range that begins later leaves a gap.
	got, length, isRange := rangeIn(a.Response)
	if !isRange || got.Start > wanted.Start {
		return nil, 0
	}
	return r.describeFile(a, length), got.Start
}

// describeFile returns the head of the file that an answer has bytes of. That is the 200 which the source would send
// for the whole file, without its body. It returns nil if that response may not be stored. Another node's softly purged
// copy is not stored either, but its parts are read like any others.
func (r *partsRequest) describeFile(a *fetch.Answer, length int64) *Response {
	header := a.Response.Header.Clone()
	header.Set("Content-Length", strconv.FormatInt(length, 10))
	header.Del("Content-Range")
	dropDigestsOfRange(header)

	whole := *a
	whole.Response = &http.Response{StatusCode: http.StatusOK, Header: header, Body: &Buffered{}}

	head := r.evaluate(&whole, r.head.WithoutResponse())
	if head == nil || !(head.storable || head.Purged()) {
		return nil
	}
	return head
}

// evaluate applies the cache's usual rules to an answer. It returns nil if the answer is purged.
func (r *partsRequest) evaluate(a *fetch.Answer, stored Lookup) *Response {
	const isGzip = false // ranges are asked for without Accept-Encoding
	return r.loader.admitted(r.request, stored, a, isGzip)
}

// forgetHead removes the head of a file that has changed, so that the next client gets the new version.
func (r *partsRequest) forgetHead(ctx context.Context, head *store.Response) {
	ctx = context.WithoutCancel(ctx)

	// Another request may have removed the head already, or stored the new one.
	lookup := r.storage.lookUp(ctx, r.request)
	if lookup.InParts() && versionOf(lookup.head.response) == versionOf(head) {
		r.Disk.Delete(ctx, lookup.head.response.Key)
	}
}

// detached calls send with a context that ends with ctx only until send returns. The answer's body therefore outlasts
// the client. Other clients may be reading the same parts, and a part that has begun is stored.
func detached(ctx context.Context, send func(context.Context) (*fetch.Answer, error)) (*fetch.Answer, error) {
	own, cancel := context.WithCancelCause(context.WithoutCancel(ctx))

	detach := context.AfterFunc(ctx, func() { cancel(context.Cause(ctx)) })
	defer detach()

	return send(own)
}
