package httpcache

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
)

// partPrefix begins the key of a part, and numbers this format. No response has such a key, so a mirrornet without
// parts reads none. A part is an ordinary record of the disk tier, which counts it and evicts it by its own use.
const partPrefix = "part 1 "

// validatorOf returns the strong validator in a response's header, or "".
func validatorOf(h http.Header) string {
	_, validator := rfc9111.StrongValidator(rfc9111.Response{Header: h})
	return validator
}

// lengthIn returns the length of the file that head describes.
func lengthIn(head *store.Response) int64 {
	length, _ := strconv.ParseInt(head.Header.Get("Content-Length"), 10, 64) // it was checked before it was stored
	return length
}

// versionOf differs between any two versions of a file.
func versionOf(head *store.Response) string {
	h := head.Header
	return strings.Join([]string{validatorOf(h), h.Get("Content-Length"), h.Get("Content-Encoding"),
		strings.Join(selectingFields(h), ",")}, " ")
}

// generationFor returns the body of a file's header: the stamp and the origins of the request that has begun to store
// its parts. Their keys have it too. So a purge that removes the header also hides the parts, even if the source has
// changed the bytes and not the validator. stored is the header that is being replaced, if any.
func generationFor(req *Request, head *store.Response, stored Lookup) store.Body {
	if stored.Found() && versionOf(stored.response) == versionOf(head) {
		return stored.response.Body
	}
	return store.NewBody([]byte(string(req.Since.Stamp()) + req.Origins.generation()))
}

// keepHead stores the header of a file whose parts are stored.
func (c *Cache) keepHead(ctx context.Context, req *Request, resp *Response) {
	resp.inParts = true
	resp.Stored = resp.storable && c.storage.mayStore(req, resp)

	if resp.Stored {
		head := *resp.Entry
		c.storage.put(context.WithoutCancel(ctx), c.Store, req, resp, &head)
	}
}

// newFile returns the version of a file that head describes, without a source.
func (c *Cache) newFile(req *Request, head *store.Response) *fileparts.File {
	variant := rfc9111.VaryKey(selectingFields(head.Header), req.ClientHeader)
	generation, _ := head.Body.Identity() // it is too short to be compressed
	name := partPrefix + strings.Join([]string{req.fetchKey(), variant, versionOf(head), string(generation), ""}, "\n")

	length := lengthIn(head)
	return &fileparts.File{ID: name, Length: length, Store: storedParts{c, name, length, new(atomic.Int64)}}
}

// storedParts is the [fileparts.Store] of one version of a file.
type storedParts struct {
	cache  *Cache
	name   string // the key of a part without its number
	length int64
	saved  *atomic.Int64 // bytes, by one request
}

func (s storedParts) key(number int64) string { return s.name + strconv.FormatInt(number, 10) }

func (s storedParts) Has(ctx context.Context, number int64) bool {
	return s.cache.Disk.Has(ctx, s.key(number))
}

func (s storedParts) Load(ctx context.Context, number int64) []byte {
	part, _, ok := s.cache.Disk.Get(ctx, s.key(number))
	if !ok {
		return nil
	}

	content, _ := part.Body.Plain()
	return content
}

// asItIs keeps the store from compressing a part, which each range would have to unpack.
var asItIs = http.Header{"Content-Encoding": {"identity"}}

func (s storedParts) Save(number int64, content []byte) {
	if !s.hasRoom(len(content)) {
		s.noteRefusal()
		return
	}

	part := &store.Response{Key: s.key(number), Status: http.StatusOK, Body: store.NewBody(content).Packed(asItIs)}
	s.cache.Disk.PutAndWait(part, keepLasting)
}

// sharePeriod is the time in which the files that are too long to be stored whole may fill half of the disk tier.
const sharePeriod = time.Hour

// hasRoom keeps those files from displacing all others. One request, which may be a download, gets an eighth of that.
func (s storedParts) hasRoom(bytes int) bool {
	c, share := s.cache, s.cache.Disk.Stats().Limit/2
	if s.length <= share {
		return true
	}
	if s.saved.Add(int64(bytes)) > max(share/8, fileStart+2*fileparts.Size) {
		return false
	}

	now := c.Now()
	saved, known := c.savedParts.Get("", now)
	if !known {
		saved = new(atomic.Int64)
		c.savedParts.Put("", saved, now.Add(sharePeriod), now)
	}
	return saved.Add(int64(bytes)) <= share
}

// headOfParts returns the header under which the download of resp leaves its parts if it ends early. It is nil unless
// that is a long file with a strong validator, which the disk tier has room for.
func headOfParts(req *Request, resp *Response, stored Lookup) *Response {
	isLongFile := resp.Entry.Status == http.StatusOK && resp.Stream.Length > MaxBody && !resp.Gzip
	if !req.Kind.UsesParts() || !resp.Stream.Filed() || !isLongFile || validatorOf(resp.Entry.Header) == "" {
		return nil
	}

	entry := *resp.Entry
	entry.Header = entry.Header.Clone()
	entry.Header.Set("Content-Length", strconv.FormatInt(resp.Stream.Length, 10))
	entry.Body = generationFor(req, &entry, stored.fileHead())

	resp.Stream.EndAtMultiplesOf(fileparts.Size)
	return &Response{Entry: &entry, Reuse: resp.Reuse, storable: true, vary: resp.vary, variant: resp.variant}
}

// rescueParts copies the parts out of the file of a download that has ended early.
func (c *Cache) rescueParts(ctx context.Context, d *download, b *fanout.Body) {
	if d.head == nil || b.File() == nil || b.Size() < fileparts.Size || c.hasNewerParts(ctx, d.request, d.head.Entry) {
		return
	}
	c.keepHead(ctx, d.request, d.head)

	start := &Buffered{Body: store.LongBody(b.File(), b.Size())}
	defer start.Close()
	c.newFile(d.request, d.head.Entry).SaveFrom(start) // the tier counts a damaged file
}
