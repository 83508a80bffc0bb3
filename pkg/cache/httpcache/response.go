package httpcache

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/observe/tracing"
)

// Response is a stored or fetched response. Collapsed requests share it, so callers must not modify it.
type Response struct {
	Entry  *store.Response
	Stream *fanout.Body // the body while it is being downloaded; Entry has no body then
	Gzip   bool         // Stream is the gzip of the content that Entry describes
	Reuse  rfc9111.Reuse
	// Trailer is the source's trailer section. If Stream is not nil, read it only after the end of the body.
	Trailer http.Header

	Tier        store.Tier
	Source      string
	Fwd         string // why the request was forwarded (RFC 9211 §2.2)
	FwdStatus   int    // the source's status code
	Detail      string
	Err         error       // the fetch error that this stale response hides, if any
	RateLimits  http.Header // the origin's rate limit headers for the client that caused the fetch
	Cookies     http.Header // the cookies that the source has set for that client; Entry never has any
	EarlierHops http.Header // Via, Cache-Status and Server-Timing as received
	Hit         bool
	FromStore   bool // a hit, or a stale response after a failed fetch
	Stored      bool // this fetch has stored the response, or expects to once Stream is complete
	OtherData   bool // it does not match [Request.Data], so it is not stored

	// [Flight.Fetch] may set these two.
	Reserve  bool // it only serves if no other source does better
	Replaces bool // the stored response must be deleted even if this one is not storable

	storable      bool
	answersOthers bool // it is storable, and requests that are waiting for the same key may use it
	alwaysShared  bool // the waiters get it even if it is not storable; see storable.go
	repeatsCopy   bool // the source has sent the stored version of a file again, in place of a 304
	vary          []string
	variant       string            // rfc9111.VaryKey of the request that was sent
	outdated      string            // the key of a stored long body or head that this response replaces
	partsReader   *fileparts.Reader // reads the body of Entry for the only client of this Response, or is nil
	inParts       bool              // it describes a file that is stored in parts
	in            *download         // feeds Stream; owned by the flight
	stamp         purge.Stamp       // of the request that started the flight
	leader        *tracing.Span     // of the request that started the flight; may be nil
}

// Result is one request's view of a Response.
type Result struct {
	*Response
	Collapsed bool           // another request caused the fetch
	Reader    *fanout.Reader // reads Stream, if that is not nil
}

// Close releases what reads the body.
func (r Result) Close() {
	if r.Reader != nil {
		r.Reader.Close()
	}
	if r.Response != nil && r.partsReader != nil {
		r.partsReader.Close()
	}
}

// Buffer waits for the complete body of a request's result. If that is too long or has stalled, it returns ErrPass, so
// that a source serves the range.
func (c *Cache) Buffer(ctx context.Context, req *Request, r Result) (Result, error) {
	body, err := r.Reader.ReadAll(ctx)
	if err != nil {
		r.Close()
	}
	switch {
	case err == fanout.ErrTooLong, err == fanout.ErrStalled:
		c.noteTooLong(req, r.Stream) // the client's next range may be quicker than the download's own note
		return Result{}, ErrPass
	case err != nil && ctx.Err() != nil:
		return Result{}, err
	case err != nil:
		return Result{}, &fetch.Error{Unusable: true}
	}

	whole := store.NewBody(body)
	if r.Gzip {
		whole, _ = store.BodyOfGzip(body, int(r.Stream.Unpacked())) // the flight has checked it
	}

	complete := r.withBody(whole)
	complete.Trailer = r.Trailer
	return complete, nil
}

// withBody returns a streamed result as if it were complete.
func (r Result) withBody(body store.Body) Result {
	entry := *r.Entry
	entry.Body = body

	// Trailer is left out, because the flight may still set it.
	resp := r.Response
	r.Response = &Response{Entry: &entry, Reuse: resp.Reuse, Source: resp.Source, Fwd: resp.Fwd,
		FwdStatus: resp.FwdStatus, Detail: resp.Detail, RateLimits: resp.RateLimits, EarlierHops: resp.EarlierHops,
		Cookies: resp.Cookies, Stored: resp.Stored, OtherData: resp.OtherData}
	return r
}

// Unusable reports whether status describes a failing or rate-limited source rather than the resource.
func Unusable(status int) bool { return status >= 500 || status == http.StatusTooManyRequests }

// Begin writes the header of a streamed response, as [respond.Begin] does. Unless asIs is true, the client must get the
// content of Stream instead of its bytes.
func (resp *Response) Begin(w http.ResponseWriter, r *http.Request, s respond.Source, extra http.Header,
	o respond.Options) (asIs, done bool) {
	if !resp.Gzip {
		return true, respond.Begin(w, r, s, resp.Stream.Length, extra, o)
	}
	return respond.BeginGzip(w, r, s, resp.Stream.Content, extra, o)
}

// Discard closes the body of an unused response. resp may be nil.
func (resp *Response) Discard() {
	if resp != nil && resp.in != nil {
		resp.in.end()
		resp.Stream.Release()
	}
}

// Trickles reports whether a body is streamed although it is short so far. resp may be nil.
func (resp *Response) Trickles() bool {
	return resp != nil && resp.Stream != nil && !resp.Stream.Windowed() && resp.Stream.Weight() <= fanout.SmallBody
}

func (resp *Response) hasBodyFile() bool {
	return resp.Entry.Body.Source() != nil || (resp.Stream != nil && resp.Stream.Filed())
}

// Storable reports whether the rules of caching allow storing a fetched response.
func (resp *Response) Storable() bool { return resp.storable }

// CombinedDetail is the detail in Cache-Status with which a mirror says that it fetched a response along with others.
const CombinedDetail = "combined"

// Combined reports whether the source of a fetched response sent [CombinedDetail]. resp may be nil.
func (resp *Response) Combined() bool {
	return resp != nil && HasDetail(resp.EarlierHops, CombinedDetail)
}

// HasDetail reports whether any cache has put a detail into the Cache-Status of h.
func HasDetail(h http.Header, detail string) bool {
	return slices.ContainsFunc(h["Cache-Status"], func(s string) bool { return strings.Contains(s, "; detail="+detail) })
}

// StandsIn reports whether another edge has sent a stored response, with the header h, because its sources have failed.
func StandsIn(h http.Header) bool { return HasDetail(h, InsteadOfError) || HasDetail(h, softPurge) }

// Stale returns the stored response in place of a source's. detail goes into Cache-Status.
func (req *Request) Stale(lookup Lookup, detail string) *Response {
	resp := &Response{Entry: lookup.response, FromStore: true, Tier: lookup.tier,
		Fwd: cmp.Or(lookup.reuse.Fwd, "stale"), Detail: detail, Reuse: lookup.reuse}
	resp.setVariant(req, lookup.response.Header)
	return resp
}

// setVariant records which request headers select a response with header h, and their values in req.
func (resp *Response) setVariant(req *Request, h http.Header) {
	resp.vary = selectingFields(h)
	resp.variant = rfc9111.VaryKey(resp.vary, req.ClientHeader)
}

// Buffered is a response body that is complete. If a [Sender] returns one, the cache does not copy it.
type Buffered struct {
	Body store.Body
	// Tags are stored in addition to [Request.Tags].
	Tags []string
	// Transient marks a response that waiting requests share but that is not stored.
	Transient bool

	blocks store.Blocks // of Body, after the first Read
	unread []byte       // of the last block
	offset int64        // of the next block
}

// Read decodes or opens Body on first use.
func (b *Buffered) Read(p []byte) (n int, err error) {
	if len(b.unread) == 0 {
		b.unread, err = b.nextBlock()
		b.offset += int64(len(b.unread))
	}

	n = copy(p, b.unread)
	b.unread = b.unread[n:]
	return n, err
}

func (b *Buffered) nextBlock() (_ []byte, err error) {
	switch {
	case b.offset == int64(b.Body.Len()):
		return nil, io.EOF
	case b.Body.Source() == nil:
		return b.Body.Identity()
	case b.blocks == nil:
		b.blocks, err = b.Body.Source().Open()
	}

	if err != nil {
		return nil, err
	}
	return b.blocks.From(b.offset)
}

// Close closes the file of a long body.
func (b *Buffered) Close() error {
	if b.blocks == nil {
		return nil
	}
	return b.blocks.Close()
}
