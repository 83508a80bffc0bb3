package httpcache

import (
	"context"
	"io"
	"maps"
	"net/http"
	"strconv"
	"strings"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/parts"
	"mirrornet/pkg/internal/htslib"
	"mirrornet/pkg/internal/packed"
	"mirrornet/pkg/respond"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// A file with a strong validator is fetched and stored in aligned parts if clients read it by range. Its header is
// stored like a response of its own, so it expires, is validated and is purged like one. parts_store.go names the
// parts after the validator.
//
// A file that changes during a response cuts that response. If a site's machines send different validators for one
// file, its ranges are passed on for a day. Several ranges in one request are passed on unless the file is stored
// whole. If cache.max_object is set, the parts of longer files are not stored.

// RangeSource sends the requests for a file's parts, with the given header.
type RangeSource interface {
	// First sends the request that the client's response waits for. If the sources fail, it may return the response of
	// stale instead of an answer.
	First(ctx context.Context, h http.Header, stale Lookup) (*fetch.Answer, *Response, error)
	// Further sends another request for the same client.
	Further(ctx context.Context, h http.Header) (*fetch.Answer, error)
	// Hops returns the number of nodes that have forwarded the client's request.
	Hops() int
}

// InParts reports whether the header of a file that is stored in parts was found.
func (lookup Lookup) InParts() bool { return lookup.file != nil }

// fileHead returns the lookup of that header, which has found nothing if there is none.
func (lookup Lookup) fileHead() Lookup {
	if lookup.file == nil {
		return Lookup{}
	}
	return *lookup.file
}

// UsesParts reports whether [Cache.ReadParts] serves a request that has got [ErrPass].
func (c *Cache) UsesParts(ctx context.Context, req *Request, lookup Lookup) bool {
	_, _, valid := req.wantedRange()

	switch {
	case !valid, !req.Strict, c.Disk == nil, req.Key == "", req.rules().NoStore(), c.passesRanges(req):
		return false
	case strings.Contains(req.Range, ","):
		return lookup.InParts() && c.newFile(req, lookup.file.response).Complete(ctx)
	}
	return req.Range != "" || lookup.InParts() || req.opensInParts()
}

// HasWantedParts reports whether all parts that a request would read are stored.
func (c *Cache) HasWantedParts(ctx context.Context, req *Request, lookup Lookup) bool {
	if !lookup.InParts() {
		return false
	}

	file := c.newFile(req, lookup.file.response)
	if req.wantsOtherVersion(lookup.file.response.Header) {
		return file.Complete(ctx)
	}

	span, _ := req.wantedSpan(file.Length)
	for part := span.Start / parts.Size; part*parts.Size < span.End; part++ {
		if !file.Store.Has(ctx, part) {
			return false
		}
	}
	return true
}

// prefersParts reports whether a request for a whole file is better served in parts than by a download. That is so if
// the client will seek. It is not so for a short file, which becomes one record, or for text that may come compressed.
func (c *Cache) prefersParts(ctx context.Context, req *Request, lookup Lookup) bool {
	if lookup.Found() || !c.UsesParts(ctx, req, lookup) {
		return false
	}
	if !lookup.InParts() || req.opensInParts() {
		return true
	}

	head := lookup.file.response
	file := c.newFile(req, head)
	mayShrink := respond.AcceptsGzip(req.ClientHeader) && packed.Compressible(head.Header.Get("Content-Type"))
	fetchesRest := file.Length > MaxBody && !mayShrink && !req.OnlyIfCached(c.Settings().Now())
	return fetchesRest || file.Complete(ctx)
}

// ReadParts serves a request from the parts of a file, and fetches the missing ones while the body is read. The caller
// closes the Result.
//
// If the source's response cannot be kept in parts, ReadParts returns it unread, as the answer to the client's request.
// If it is no such answer, the error is [ErrPass].
func (c *Cache) ReadParts(ctx context.Context, req *Request, lookup Lookup,
	from RangeSource) (Result, *fetch.Answer, error) {
	r := &partsRequest{Cache: c, request: req, source: from, head: lookup.fileHead(), atSite: req.opensFile()}
	if lookup.Found() {
		r.outdated = lookup.response.Key
	}

	if r.mayBreakOff(ctx) {
		r.head, r.atSite = r.head.unconfirmed(), true
	}

	if r.head.Fresh() {
		res, err := r.open(ctx, r.head.Hit(""), nil)
		if err != parts.ErrOtherVersion {
			return res, nil, err
		}
		r.head = Lookup{}
	}

	res, a, err := r.ask(ctx)
	if err == parts.ErrOtherVersion {
		err = ErrPass
	}
	return res, a, err
}

// partsRequest is a client's request for a file that is or may be stored in parts.
type partsRequest struct {
	*Cache
	request  *Request
	source   RangeSource
	head     Lookup // the file's stored header, if any
	outdated string // the key of a whole copy that the source has replaced
	atSite   bool   // other nodes must not answer from their stores alone
	begun    bool   // it is too late for another version
}

// mayBreakOff reports whether a response from the stored parts needs a validation. htslib's opening has validated its
// ranges. Most other readers ask for their first missing part instead.
func (r *partsRequest) mayBreakOff(ctx context.Context) bool {
	req := r.request
	_, reading, _ := req.wantedRange()

	atRisk := req.Htslib == nil && (reading == parts.Open || r.refusesIncomplete())
	return atRisk && r.head.Found() && !r.head.reuse.OnlyIfCached && !r.newFile(req, r.head.response).Complete(ctx)
}

func (r *partsRequest) refusesIncomplete() bool {
	req := r.request
	return r.Settings().RefuseIncomplete && req.Method == http.MethodGet && (req.Range == "" || req.validatesForNode())
}

// ask gets the file's current header, along with the first parts that the client wants unless these are stored.
func (r *partsRequest) ask(ctx context.Context) (Result, *fetch.Answer, error) {
	req := r.request
	asked := req.firstRange(r.head.Found())

	header := req.rangeHeader(asked, r.atSite)
	validating := r.head.Found() && r.hasFirstPart(ctx)
	if validating {
		maps.Copy(header, rfc9111.ConditionalHeader(ForRules(r.head.response)))
	}

	var stale *Response
	a, err := detached(ctx, func(ctx context.Context) (a *fetch.Answer, err error) {
		a, stale, err = r.source.First(ctx, header, r.head)
		return a, err
	})
	if err != nil {
		return Result{}, nil, err
	}
	if stale != nil && r.refusesIncomplete() && !r.newFile(req, stale.Entry).Complete(ctx) {
		return Result{}, nil, ErrIncomplete
	}
	if stale != nil {
		res, err := r.open(ctx, stale, nil)
		return res, nil, err
	}

	var resp *Response
	var arriving *arrivingParts
	if a.Response.StatusCode != http.StatusNotModified {
		resp, arriving = r.headOf(ctx, a, asked)
	} else if validating && validates(a.Response.Header, r.head.response) {
		resp = r.loader.admitted(req, r.head, a, false)
	}

	if resp == nil {
		if r.head.Found() && !Unusable(a.Response.StatusCode) {
			r.Disk.Delete(ctx, r.head.response.Key)
		}
		if req.opensFile() && a.Response.StatusCode < http.StatusMultipleChoices { // each seek would be sent twice
			r.withoutParts.Add(req.collapseKey(), verbatimFor, r.Settings().Now())
		}
		a, err = req.asAnswer(a, asked)
		return Result{}, a, err
	}

	resp.outdated = r.outdated
	r.keepHead(ctx, req, resp)

	res, err := r.open(ctx, resp, arriving)
	return res, nil, err
}

func (r *partsRequest) hasFirstPart(ctx context.Context) bool {
	file := r.newFile(r.request, r.head.response)
	span, _ := r.request.wantedSpan(file.Length)
	return span.Start >= span.End || file.Store.Has(ctx, span.Start/parts.Size)
}

// arrivingParts is a response body that holds whole parts.
type arrivingParts struct {
	body io.ReadCloser
	span parts.Span
}

// headOf returns the header of the whole file that a range comes from, and the whole parts in that range, if any. The
// header is nil if the file cannot be stored in parts.
func (r *partsRequest) headOf(ctx context.Context, a *fetch.Answer,
	asked rfc9111.ByteRange) (*Response, *arrivingParts) {
	got, length, ok := rangeIn(a.Response)
	if !ok || length <= 0 || length > r.maxObject() || got.Start != resolve(asked, length).Start {
		return nil, nil
	}

	whole := parts.Span{Start: parts.Span{End: got.Start}.Aligned().End, End: got.End}
	if got.End < length {
		whole.End -= got.End % parts.Size
	}

	hasPart := whole.Start < whole.End
	if (!hasPart && got != resolve(asked, length)) || validatorOf(a.Response.Header) == "" {
		return nil, nil
	}

	resp := r.describeFile(a, length)
	if resp != nil && r.head.Found() && !isSameVersion(r.head.response, resp.Entry) {
		r.noteChange(ctx, r.request, versionsConflict(r.head.response, resp.Entry, false))
	}
	if resp == nil || r.passesRanges(r.request) {
		return nil, nil
	}

	resp.Entry.Body = generationFor(r.request, resp.Entry, r.head)
	resp.FwdStatus = http.StatusPartialContent

	if !hasPart {
		a.Response.Body.Close()
		return resp, nil
	}
	return resp, &arrivingParts{&skipping{r.BodyOf(a), whole.Start - got.Start}, whole}
}

// describeFile returns the response, without a body, for the whole file that an answer has bytes of. It returns nil if
// that may not be stored.
func (r *partsRequest) describeFile(a *fetch.Answer, length int64) *Response {
	header := a.Response.Header.Clone()
	header.Set("Content-Length", strconv.FormatInt(length, 10))
	for _, name := range [...]string{"Content-Range", "Content-Digest", "Content-Md5"} {
		header.Del(name)
	}

	file := *a
	file.Response = &http.Response{StatusCode: http.StatusOK, Header: header, Body: &Buffered{}}
	resp := r.loader.admitted(r.request, r.head.WithoutResponse(), &file, false)
	if resp == nil || !resp.storable {
		return nil
	}
	return resp
}

// open returns the response with the header of resp and the file's parts as its body. arriving may be nil.
func (r *partsRequest) open(ctx context.Context, resp *Response, arriving *arrivingParts) (Result, error) {
	req, head := r.request, resp.Entry

	file := r.newFile(req, head)
	file.Hops = r.source.Hops()
	file.Fetch = func(ctx context.Context, s parts.Span) (io.ReadCloser, error) { return r.fetch(ctx, head, s, false) }
	if req.Htslib != nil {
		file.Pause = req.Htslib.Pause
	}

	span, reading := req.wantedSpan(file.Length)
	if req.wantsOtherVersion(head.Header) {
		span, reading = parts.Span{End: file.Length}, parts.Whole
	}

	reader := r.parts.NewReader(ctx, file, span, reading)
	if arriving != nil {
		reader.Adopt(arriving.body, arriving.span)
	}

	stored, err := reader.Prepare()
	if err != nil {
		reader.Close()
		return Result{}, err
	}
	if !stored && resp.Hit {
		resp.Hit, resp.Fwd = false, "partial"
	}

	r.begun = true
	if req.opensInParts() && !resp.FromStore && file.Length > fileStart { // bcftools needs the end, also in an outage
		r.Background(func(ctx context.Context) { r.parts.FetchEnd(ctx, file, htslib.EndMarker) })
	}

	entry := *head
	entry.Body = store.LongBody(opened{reader}, file.Length)
	resp.Entry, resp.parts = &entry, reader
	return Result{Response: resp}, nil
}

// opened is the [store.Opener] of a body that one client reads once.
type opened struct{ reader store.Blocks }

func (o opened) Open() (store.Blocks, error) { return o.reader, nil }

// fetch returns a span of the file that head describes.
func (r *partsRequest) fetch(ctx context.Context, head *store.Response, span parts.Span,
	atSite bool) (io.ReadCloser, error) {
	header := r.request.rangeHeader(rfc9111.ByteRange{First: span.Start, Last: span.End - 1}, atSite)

	a, err := detached(ctx, func(ctx context.Context) (*fetch.Answer, error) { return r.source.Further(ctx, header) })
	if err != nil {
		return nil, err
	}
	resp := a.Response

	got, length, ok := rangeIn(resp)
	if resp.StatusCode == http.StatusOK { // the source ignores ranges
		got = parts.Span{End: resp.ContentLength}
		length = resp.ContentLength
		ok = true
	}

	var file *Response
	if ok && got.Start <= span.Start {
		file = r.describeFile(a, length)
	}
	if file != nil && isSameVersion(file.Entry, head) {
		return &skipping{r.BodyOf(a), span.Start - got.Start}, nil
	}
	resp.Body.Close()

	switch {
	case Unusable(resp.StatusCode):
		return nil, &fetch.Error{}
	case a.Source.Kind.Edge() && !atSite: // that node may be the one that is behind
		return r.fetch(ctx, head, span, true)
	case file != nil:
		r.noteChange(ctx, r.request, versionsConflict(head, file.Entry, r.begun))
	}

	r.forgetHead(ctx, head)
	return nil, parts.ErrOtherVersion
}

// forgetHead removes the header of a file that has changed, unless another request has stored the new one.
func (r *partsRequest) forgetHead(ctx context.Context, head *store.Response) {
	ctx = context.WithoutCancel(ctx)

	lookup := r.storage.lookUp(ctx, r.request)
	if lookup.InParts() && versionOf(lookup.file.response) == versionOf(head) {
		r.Disk.Delete(ctx, lookup.file.response.Key)
	}
}

// detached calls send with a context that ends with ctx only until send returns. The answer's body can therefore
// outlast the client.
func detached(ctx context.Context, send func(context.Context) (*fetch.Answer, error)) (*fetch.Answer, error) {
	own, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, func() { cancel(context.Cause(ctx)) })()

	return send(own)
}
