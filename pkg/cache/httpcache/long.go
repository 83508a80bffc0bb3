package httpcache

import (
	"context"
	"math"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/util/limit/fairqueue"
)

// A body that has no room in memory moves to a file of the disk tier. Its flight stays open until the file is stored,
// so late requests join it and read the file from its start (long_join.go). The download ends with its last client,
// unless it is a background revalidation.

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

	// The later invalidation of the two keys counts.
	count, invalidated := c.storage.invalidations.last(req.fileKey)
	req.invalidations = max(req.invalidations, count)
	if invalidated.After(req.invalidated) {
		req.invalidated = invalidated
	}
}

// moveToFile gives a download a file if it needs one and will be stored. The flight calls it between two reads.
func (c *Cache) moveToFile(ctx context.Context, req *Request, resp *Response) {
	body, d := resp.Stream, resp.in

	// The disk tier's space is for responses that stay there.
	if c.Disk == nil || !resp.storable {
		return
	}

	// A download gets one try. After a refusal, it continues in a window.
	if d.triedFile || !body.NeedsFile() {
		return
	}
	d.triedFile = true

	if !c.deservesFile(req, resp) {
		return
	}

	// The tier limits the room that the downloads of one client take. A mirror has put the client into ctx already.
	if req.Client.IsValid() {
		ctx = fairqueue.WithClient(ctx, fairqueue.ClientOf(req.Client))
	}

	length := c.expectedLength(req, body)
	file, err := c.Disk.CreateBodyFor(ctx, length, c.maxObject())
	if err != nil {
		c.noteRefusal(req, d, length, err)
		return
	}
	body.MoveToFile(file)
}

// deservesFile reports whether a storable response can still end up in the store.
func (c *Cache) deservesFile(req *Request, resp *Response) bool {
	// An event stream never ends, and would only fill the disk.
	if IsEventStream(resp.Entry.Header) {
		return false
	}
	if resp.Stream.Weight() > c.maxObject() {
		return false
	}

	// An invalidation or a hard purge may have come since the request arrived.
	return c.storage.mayStore(req, resp)
}

// expectedLength returns the length that a body's source has stated, or else that of the key's last download, or -1.
func (c *Cache) expectedLength(req *Request, body *fanout.Body) int64 {
	if body.Length >= 0 {
		return body.Length
	}

	last, known := c.lengths.Get(req.fetchKey(), c.Now())
	if !known {
		return -1
	}
	return last
}

// learnLength remembers the length of a complete body that needed a file and had not stated it. The disk tier gives
// such a body little room. The next download of the key gets the room that it needs, or none if it is too long.
func (c *Cache) learnLength(req *Request, resp *Response) {
	if resp.in.triedFile && resp.Stream.Length < 0 {
		now := c.Now()
		c.lengths.Put(req.fetchKey(), resp.Stream.Size(), now.Add(keepStale), now)
		c.Disk.NoteOversized(req.fetchKey(), resp.Stream.Size())
	}
}

// tooLongFor is how long the cache remembers that a key's body was too long for memory.
const tooLongFor = 10 * time.Second

// noteTooLong reports whether a body is too long for memory, and remembers that. The next ranges of its key are then
// passed on, and do not wait for the whole body in vain.
func (c *Cache) noteTooLong(req *Request, body *fanout.Body) (isTooLong bool) {
	if body.Weight() <= c.maxInMemory() {
		return false
	}

	c.tooLongKeys.Add(req.collapseKey(), tooLongFor, c.Now())
	return true
}

// noteTooLongAndPause is noteTooLong, and also pauses collapsing if the body has no body file. Only the
// flight calls it, because only the flight knows whether the body gets one.
func (c *Cache) noteTooLongAndPause(req *Request, body *fanout.Body) (isTooLong bool) {
	isTooLong = c.noteTooLong(req, body)
	if !isTooLong {
		return false
	}

	// Later clients cannot read a long body without a file, so they should not wait for its flight.
	if body.Windowed() && !c.AlwaysCollapse {
		c.pausedKeys.Add(req.collapseKey(), collapsePause, c.Now())
	}
	return true
}
