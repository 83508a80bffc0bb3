package httpcache

import (
	"context"
	"io"
	"maps"
	"net/http"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/htslib"
)

// This file begins a response from the parts of a file. It first makes sure that the file's head is current, because
// the version cannot change once the client has got a byte.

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

// partsRequest is a client's request for a file that is or may be stored in parts.
type partsRequest struct {
	*Cache
	request   *Request
	sender    RangeSource
	head      Lookup    // the file's stored head, if any
	authority authority // of the first request to the source
	outdated  string    // the key of a whole copy that the source has replaced
	stage     responseStage
}

// ReadParts serves a request from the parts of a file, and fetches the missing ones while the body is read. It returns
// one of three things:
//
//   - a Result, which the caller closes
//   - the source's unread answer to the client's request, if the file cannot be kept in parts
//   - an error, which is [ErrPass] if the caller must send the client's request as it is
func (c *Cache) ReadParts(ctx context.Context, req *Request, lookup Lookup,
	from RangeSource) (Result, *fetch.Answer, error) {
	ctx = req.Replacing(ctx, lookup)
	r := &partsRequest{Cache: c, request: req, sender: from, head: lookup.fileHead()}
	if lookup.Found() {
		r.outdated = lookup.response.Key
	}

	// htslib's opening must learn the site's current version, so another node may not answer from its store alone.
	if req.opensFile() {
		r.authority = siteOnly
	}

	mustValidate := r.mayBreakOff(ctx)
	if mustValidate {
		r.head = r.head.unconfirmed()
		r.authority = siteOnly
	}

	if r.head.Fresh() {
		res, err := r.begin(ctx, r.head.Hit(""), nil)
		if err != fileparts.ErrOtherVersion {
			return res, nil, err
		}

		// The fetch of a missing part has shown that the file has changed. The client can still get the new version.
		r.head = Lookup{}
	}

	res, a, err := r.askSource(ctx, r.head)
	if err == ErrIncomplete && req.Kind.OutlastsOutages() {
		res, a, err = r.askForOtherCopy(ctx)
	}

	// If the version changes even between the requests of askSource, the client's own request is the safest.
	if err == fileparts.ErrOtherVersion {
		err = ErrPass
	}
	return res, a, err
}

// mayBreakOff reports whether a response from the stored parts could find out too late that the file has changed, or
// that its site is down. The site must then confirm the head first, even a fresh one.
func (r *partsRequest) mayBreakOff(ctx context.Context) bool {
	req := r.request

	// htslib's opening of the file has been validated, and that holds for the ranges which follow it.
	if req.Htslib != nil {
		return false
	}

	// The reader of a whole file, or of a range with an end, asks for its first missing part before the response
	// begins, and so notices a change early enough. A range without an end (parts.Open) is often left early, so its
	// reader does not fetch ahead.
	_, reading, _ := req.wantedRange()
	fetchesAhead := reading != fileparts.Open

	// A request that refuses an incomplete file needs more: a failed site must keep its response from beginning.
	if fetchesAhead && !r.refusesIncomplete() {
		return false
	}

	// There is nothing to confirm, or the client forbids asking.
	if !r.head.Found() || r.head.reuse.OnlyIfCached {
		return false
	}

	// A file that has all its parts needs no source.
	return !r.newFile(req, r.head.response).Complete(ctx)
}

// refusesIncomplete reports whether the request must fail in an outage unless all parts are stored. bcftools would take
// a missing part for the end of the data, and report success. It notices only a failure to open the file.
func (r *partsRequest) refusesIncomplete() bool {
	req := r.request
	if !r.Settings().RefuseIncomplete {
		return false
	}

	// A HEAD request reads no part.
	if req.Method != http.MethodGet {
		return false
	}

	// A client opens a file without a range. Another node passes that opening on as a range that asks for validation.
	return req.Range == "" || req.validatesForNode()
}

// askSource gets the file's current head, along with the first parts that the client wants unless these are stored. Its
// results are those of [Cache.ReadParts]. fallback is the head that serves if the sources fail, if any.
func (r *partsRequest) askSource(ctx context.Context, fallback Lookup) (Result, *fetch.Answer, error) {
	req := r.request
	asked := req.firstRange(r.head)
	header := req.rangeHeader(asked, r.authority)

	// A 304 has no bytes. If the first part is missing, it would only cost the client a second trip to the source.
	conditional := fallback.Found() && r.hasFirstPart(ctx)
	if conditional {
		maps.Copy(header, rfc9111.ConditionalHeader(ForRules(r.head.response)))
	}

	var stale *Response
	a, err := detached(ctx, func(ctx context.Context) (a *fetch.Answer, err error) {
		a, stale, err = r.sender.First(ctx, header, fallback)
		return a, err
	})
	if err != nil {
		return Result{}, nil, err
	}
	if stale != nil {
		res, err := r.beginInOutage(ctx, stale)
		return res, nil, err
	}

	if r.isOlderThanParts(a) {
		a.Response.Body.Close()
		return Result{}, nil, ErrIncomplete
	}

	var head *Response
	var arriving *arrivingParts
	if a.Response.StatusCode != http.StatusNotModified {
		head, arriving = r.headOf(ctx, a, asked)
	} else if conditional {
		head = r.confirmedHead(a)
	}

	if head == nil {
		r.giveUpParts(ctx, a.Response)
		a, err = req.asAnswer(a, asked)
		return Result{}, a, err
	}

	head.outdated = r.outdated
	r.keepHead(ctx, req, head)

	res, err := r.begin(ctx, head, arriving)
	return res, nil, err
}

// askForOtherCopy is askSource during an outage, for a file of which this node has only parts. Another node may have
// all of it, and would have lost against the stored head.
func (r *partsRequest) askForOtherCopy(ctx context.Context) (Result, *fetch.Answer, error) {
	res, a, err := r.askSource(ctx, Lookup{})
	if err != nil {
		return Result{}, nil, ErrIncomplete
	}

	if a != nil && r.request.leavesCopy(a.Response.StatusCode, a.Response.Header) {
		a.Response.Body.Close()
		return Result{}, nil, ErrIncomplete
	}
	return res, a, nil
}

// isOlderThanParts reports whether htslib would open another node's copy of a version that the stored parts have
// replaced. The index that it reads next is probably that of the parts.
func (r *partsRequest) isOlderThanParts(a *fetch.Answer) bool {
	h := a.Response.Header
	if !r.request.OpensForHtslib() || !r.head.Found() || r.head.foreign || !StandsIn(h) {
		return false
	}
	stored := r.head.response.Header

	copyConfirmed, _ := rfc9111.ParseDate(h.Get("Date"))
	partsConfirmed, _ := rfc9111.ParseDate(stored.Get("Date"))
	return VersionsDiffer(h, stored) && !copyConfirmed.After(partsConfirmed)
}

// hasFirstPart reports whether the store has the file's head, and all that the client's response needs to begin.
func (r *partsRequest) hasFirstPart(ctx context.Context) bool {
	if !r.head.Found() {
		return false
	}
	file := r.newFile(r.request, r.head.response)

	// A HEAD request needs no part, and neither does a range beyond the end of the file.
	span, _ := r.request.wantedSpan(file.Length)
	if span.Start >= span.End {
		return true
	}
	return file.Store.Has(ctx, span.Start/fileparts.Size)
}

// beginInOutage is begin for a stale head, which stands in for the answer of a source that has failed.
func (r *partsRequest) beginInOutage(ctx context.Context, stale *Response) (Result, error) {
	if r.refusesIncomplete() {
		complete := r.newFile(r.request, stale.Entry).Complete(ctx)
		if !complete {
			return Result{}, ErrIncomplete
		}
	}
	return r.begin(ctx, stale, nil)
}

// confirmedHead returns the stored head as a 304 has updated it. It returns nil if the 304 is for another version, or
// comes from an edge that has missed a purge.
func (r *partsRequest) confirmedHead(notModified *fetch.Answer) *Response {
	sameVersion := validates(notModified.Response.Header, r.head)
	if !sameVersion {
		return nil
	}
	return r.evaluate(notModified, r.head)
}

// giveUpParts notes that the source's answer cannot be kept in parts.
func (r *partsRequest) giveUpParts(ctx context.Context, answer *http.Response) {
	req, status := r.request, answer.StatusCode

	// The parts stay for an outage, and for the file's return.
	if req.leavesCopy(status, answer.Header) {
		return
	}

	// The source no longer has the stored version.
	if r.head.Found() {
		r.Disk.Delete(ctx, r.head.response.Key)
	}

	// htslib is about to seek in this file. Each seek would be sent twice: for whole parts, and then as it is.
	if req.opensFile() && status < http.StatusMultipleChoices {
		r.withoutParts.Add(req.collapseKey(), verbatimFor, r.Now())
	}
}

// arrivingParts is a response body that holds whole parts.
type arrivingParts struct {
	body io.ReadCloser
	span fileparts.Span
}

// headOf returns the head of the file that an answer has a range of, and the whole parts in that range, if any. The
// head is nil if the file cannot be stored in parts.
func (r *partsRequest) headOf(ctx context.Context, a *fetch.Answer,
	asked rfc9111.ByteRange) (*Response, *arrivingParts) {
	got, length, isRange := rangeIn(a.Response)
	if !isRange {
		return nil, nil
	}

	// The operator has limited the files that are stored.
	if length > r.maxObject() {
		return nil, nil
	}
	if !isUsableRange(got, resolve(asked, length), length) {
		return nil, nil
	}

	// Without a strong validator, the parts of two versions could not be told apart.
	if validatorOf(a.Response.Header) == "" {
		return nil, nil
	}

	head := r.describeFile(a, length)
	if head == nil {
		return nil, nil
	}

	// noteChange may find that the site's machines disagree about the version. The file's ranges are then passed on.
	if r.head.Found() && !isSameVersion(r.head.response, head.Entry) {
		r.replaceHead(ctx, a, head)
	}
	if r.passesRanges(r.request) {
		return nil, nil
	}

	head.Entry.Body = generationFor(r.request, head.Entry, r.head)
	head.FwdStatus = http.StatusPartialContent

	// A short suffix has only told the file's length. The reader fetches the last part.
	whole := wholePartsIn(got, length)
	if whole.Start >= whole.End {
		a.Response.Body.Close()
		return head, nil
	}

	body := &skipping{ReadCloser: r.BodyOf(a), skip: whole.Start - got.Start}
	return head, &arrivingParts{body: body, span: whole}
}

// replaceHead reacts to an answer whose head is of another version than the stored one.
func (r *partsRequest) replaceHead(ctx context.Context, a *fetch.Answer, head *Response) {
	// Another site's version shows no conflict at this one.
	if !StandsIn(a.Response.Header) && !r.head.foreign {
		r.noteChange(ctx, r.request, classifyChange(r.head.response, head.Entry, beforeResponse))
		return
	}

	// Another node's copy may be old, which shows no conflict at the site. Its head is not stored after a soft purge,
	// and the client's later ranges must not come from the stored parts then.
	r.noteChange(ctx, r.request, replacement)
	r.forgetHead(ctx, r.head.response)
}

// isUsableRange reports whether a source that has sent got in place of asked can supply the parts of a file.
func isUsableRange(got, asked fileparts.Span, length int64) bool {
	if got == asked {
		return true
	}

	// The source chooses ranges of its own.
	if got.Start != asked.Start {
		return false
	}

	// The source may send less than it was asked for, as long as each request brings a whole part.
	whole := wholePartsIn(got, length)
	return whole.Start < whole.End
}

// begin returns the client's response, with the given head and the file's parts as its body. arriving may be nil.
func (r *partsRequest) begin(ctx context.Context, resp *Response, arriving *arrivingParts) (Result, error) {
	req, head := r.request, resp.Entry
	file := r.fetchableFile(head)

	// The client's If-Range names another version, so it gets the whole file (RFC 9110 §13.1.5).
	span, reading := req.wantedSpan(file.Length)
	if req.wantsOtherVersion(head.Header) {
		span, reading = fileparts.Span{End: file.Length}, fileparts.Whole
	}

	reader := r.partDownloads.NewReader(ctx, file, span, reading)
	if arriving != nil {
		reader.Adopt(arriving.body, arriving.span)
	}

	allStored, err := reader.Prepare()
	if err != nil {
		reader.Close()
		return Result{}, err
	}
	r.stage = duringResponse

	// The head was a hit, but a part has needed the source, and Cache-Status must say so.
	if !allStored && resp.Hit {
		resp.Hit = false
		resp.Fwd = "partial"
	}

	if r.shouldFetchEnd(resp, file.Length) {
		r.Background(func(ctx context.Context) { r.partDownloads.FetchEnd(ctx, file, htslib.EndMarker) })
	}

	entry := *head
	entry.Body = store.LongBody(opened{reader}, file.Length)
	resp.Entry = &entry
	resp.partsReader = reader
	return Result{Response: resp}, nil
}

// shouldFetchEnd reports whether the last bytes of a file should be stored although this client does not ask for them.
// bcftools reads them to check that the file is complete, and must find them also during an outage.
func (r *partsRequest) shouldFetchEnd(resp *Response, length int64) bool {
	if !r.request.opensInParts() {
		return false
	}

	// An opening gets the stored head only if the source has just failed, so it is not asked again.
	if resp.FromStore {
		return false
	}

	// The opening itself fetches all of a short file.
	return length > fileStart
}

// opened is the [store.Opener] of a body that one client reads once.
type opened struct{ reader store.Blocks }

func (o opened) Open() (store.Blocks, error) { return o.reader, nil }
