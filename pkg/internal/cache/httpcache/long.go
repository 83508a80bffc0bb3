package httpcache

import (
	"context"
	"io"
	"math"
	"net/http"
	"time"

	"mirrornet/pkg/internal/cache/fanout"
	"mirrornet/pkg/internal/cache/parts"
	"mirrornet/pkg/internal/turns"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// A body that has no room in memory moves to a file of the disk tier. Its flight stays open until the file is stored,
// so late requests join it and read the file from its start. The download ends with its last client, unless it renews
// a stored response.

// maxObject returns the size of the largest body that may be stored. The disk tier has a limit of its own.
func (c *Config) maxObject() int64 {
	limit := int64(math.MaxInt64)
	if c.Disk == nil {
		limit = MaxBody
	}

	if own := c.Settings().MaxObject; own > 0 {
		return min(limit, own)
	}
	return limit
}

// maxInMemory returns the size of the largest body that is stored without a file of its own.
func (c *Config) maxInMemory() int64 { return min(c.maxObject(), MaxBody) }

// SetFileKey gives a request a second key, which it shares with requests that differ only in their hostname. Their
// fetches are collapsed, and a long body is stored once, under this key. The caller has called SetKey, and invalidates
// both keys together.
func (c *Cache) SetFileKey(req *Request, key string) {
	req.fileKey = KeyIn(req.Dataset, key)

	version, invalidated := c.storage.invalidations.last(req.fileKey)
	req.version = max(req.version, version)
	if invalidated.After(req.invalidated) {
		req.invalidated = invalidated
	}
}

// moveToFile gives a download a file if it needs one and will be stored. The flight calls it between two reads.
func (c *Cache) moveToFile(ctx context.Context, req *Request, resp *Response) {
	b := resp.Stream
	if c.Disk == nil || !resp.storable || resp.in.triedFile || !b.NeedsFile() {
		return
	}
	resp.in.triedFile = true

	if IsEventStream(resp.Entry.Header) || b.Weight() > c.maxObject() || !c.storage.mayStore(req, resp) {
		return
	}

	if req.Client.IsValid() { // a mirror has the client in ctx
		ctx = turns.WithClient(ctx, turns.ClientOf(req.Client))
	}

	length := b.Length
	if last, known := c.lengths.Get(req.fetchKey(), c.Settings().Now()); known && length < 0 {
		length = last
	}

	if file, err := c.Disk.CreateBodyFor(ctx, length, c.maxObject()); err == nil { // the tier counts its failures
		b.MoveToFile(file)
	}
}

// learnLength remembers the length of a complete body that needed a file and had not stated it. The disk tier gives
// such a body little room. The next download of the key gets the room that it needs, or none if it is too long.
func (c *Cache) learnLength(req *Request, resp *Response) {
	if resp.in.triedFile && resp.Stream.Length < 0 {
		now := c.Settings().Now()
		c.lengths.Put(req.fetchKey(), resp.Stream.Size(), now.Add(keepStale), now)
	}
}

// noteLong remembers for a while that a key's body is too long for memory, if it is. Ranges then do not wait for it.
func (c *Cache) noteLong(req *Request, b *fanout.Body) (noted bool) {
	if b.Weight() <= c.maxInMemory() {
		return false
	}

	c.long.Add(req.collapseKey(), unsharedFor, c.Settings().Now())
	return true
}

// noteLength is noteLong for the flight, which alone knows whether the body gets a file. If a long body has none,
// requests do not wait for each other either.
func (c *Cache) noteLength(req *Request, b *fanout.Body) (noted bool) {
	noted = c.noteLong(req, b)
	if noted && b.Windowed() && !c.AlwaysCollapse {
		c.unshared.Add(req.collapseKey(), unsharedFor, c.Settings().Now())
	}
	return noted
}

// stillValid asks the source whether a download may serve another request, as for a stored response that is stale.
func (c *Cache) stillValid(ctx context.Context, flight Flight, resp *Response) bool {
	if !hasValidator(resp.Entry) || !flight.Request.CanReuse(resp, c.Settings().Now()) {
		return false
	}

	stale := Lookup{response: resp.Entry, reuse: rfc9111.Reuse{Verdict: rfc9111.Validate}}
	answer, err := flight.Fetch(ctx, flight.Request, stale)
	answer.Discard()
	return err == nil && answer.FwdStatus == http.StatusNotModified
}

// offerDownload lets [Cache.FromDownload] find resp. An earlier download is ahead, so it stays unless it is silent.
func (c *Cache) offerDownload(key flightKey, resp *Response) {
	earlier, found := c.downloads.LoadOrStore(key, resp)
	if found && earlier.(*Response).Stream.Stalled() {
		c.downloads.Store(key, resp)
	}
}

// FromDownload serves a request from the file of a running download. Unlike a flight, that is shared even if the
// sources have changed since it began. Unless FromDownload returns false, the caller closes the Result.
func (c *Cache) FromDownload(ctx context.Context, req *Request) (Result, bool) {
	wholeInMemory := req.NeedsFullBody && req.Range == ""
	if c.Disk == nil || wholeInMemory || !req.AcceptsCaches() || req.Htslib != nil { // it may have opened a newer version
		return Result{}, false
	}

	running, _ := c.downloads.Load(c.flightKey(Flight{Request: req}))
	resp, ok := running.(*Response)
	if !ok {
		return Result{}, false
	}

	offset, ok := resp.offsetFor(req.Range)
	if !ok {
		return Result{}, false
	}

	otherVariant := req.ByVary && rfc9111.VaryKey(resp.vary, req.ClientHeader) != resp.variant
	if otherVariant || req.purged(resp.since, resp.Entry) != purge.Valid || !req.canShare(resp, c.Settings().Now()) {
		return Result{}, false
	}

	reader, _ := resp.join(ctx, offset)
	if reader == nil {
		return Result{}, false
	}
	c.Settings().Metrics.Collapsed()

	res := Result{resp, true, reader}
	if req.Range != "" {
		body := reader.Whole(ctx)
		if resp.Gzip {
			body = store.LongBody(arrivingGzip{body.Source()}, resp.Stream.Content)
		}
		res = res.withBody(body)
	}
	return res, true
}

// offsetFor returns where a client with this Range field begins, and whether it should wait for the download.
//
// A client of the whole body waits for the first byte in the flight. A range must be a single one, in a content of
// known length. The bytes that are missing before it must be fewer than its own, or than MaxBody. If the file can be
// fetched in parts, only a range that is about to arrive waits.
func (resp *Response) offsetFor(field string) (offset int64, waits bool) {
	b := resp.Stream
	if field == "" {
		return 0, b.Progress() > 0
	}

	wanted, ok := rfc9111.ParseRange(http.Header{"Range": {field}})
	if !ok || b.Content < 0 || !b.Filed() {
		return 0, false
	}

	span := resolve(wanted, b.Content)
	missing := span.Start - b.Progress()
	if resp.in.head != nil {
		return span.Start, missing <= parts.Size
	}
	return span.Start, missing <= max(span.End-span.Start, MaxBody)
}

// Long is a response body that is known to be longer than MaxBody. A [Sender] without a [fetch.Client] returns it in
// place of a [Buffered] one.
type Long struct {
	io.ReadCloser
	// Transient is as in [Buffered].
	Transient bool
	// Gzip means that the body is the gzip of what the header describes.
	Gzip bool
	// Content is the length of that content, or -1.
	Content int64

	timeout *time.Timer
}

// NewLong returns a Long. cancel must end a pending Read.
func NewLong(body io.ReadCloser, cancel func()) *Long {
	l := &Long{ReadCloser: body, Content: -1, timeout: time.AfterFunc(math.MaxInt64, cancel)}
	l.timeout.Stop()
	return l
}

// newStream returns the body for a response with the given Content-Length.
func (l *Long) newStream(length int64) *fanout.Body {
	if l.Gzip {
		return fanout.NewLong(l.Content, true)
	}
	return fanout.NewLong(length, false)
}

// Within is like [fetch.Answer.Within], also for a [Long] body.
func (d *download) Within(limit time.Duration) {
	long, ok := d.Response.Body.(*Long)
	switch {
	case !ok:
		d.Answer.Within(limit)
	case limit > 0:
		long.timeout.Reset(limit)
	default:
		long.timeout.Stop()
	}
}
