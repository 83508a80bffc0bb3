package httpcache

import (
	"context"
	"net/http"
	"strconv"
	"sync/atomic"

	"mirrornet/pkg/internal/fanout"
	"mirrornet/pkg/internal/parts"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// partPrefix begins the key of a part, and names the version of this format. No response has such a key, so no version
// without parts reads one. A part is an ordinary record of the disk tier, which counts it and evicts it by its own use.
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
	return validatorOf(head.Header) + " " + head.Header.Get("Content-Length")
}

// keepHead stores the header of a file whose parts are stored.
func (c *Cache) keepHead(ctx context.Context, p *Request, f *Response) {
	f.inParts = true
	f.Stored = f.storable && c.storage.mayStore(p, f)

	if f.Stored {
		head := *f.Entry
		c.storage.put(context.WithoutCancel(ctx), p, f, &head)
	}
}

// newFile returns the version of a file that head describes, without a source.
func (c *Cache) newFile(p *Request, head *store.Response) *parts.File {
	variant := rfc9111.VaryKey(selectingFields(head.Header), p.ClientHeader)
	name := partPrefix + p.fetchKey() + "\n" + variant + "\n" + versionOf(head) + "\n"

	stored := &storedParts{cache: c, request: p, head: head, name: name}
	stored.room.Store(c.Disk.Stats().Limit / 2)

	// A request shares no download from before a purge or an invalidation.
	id := name + string(p.Since.Stamp()) + "\n" + strconv.FormatUint(p.version, 10)
	return &parts.File{ID: id, Length: lengthIn(head), Store: stored}
}

// storedParts is the [parts.Store] of one request.
type storedParts struct {
	cache   *Cache
	request *Request
	head    *store.Response
	name    string       // the key of a part without its number
	room    atomic.Int64 // like a long body, one response takes at most half of the tier
}

func (s *storedParts) key(number int64) string { return s.name + strconv.FormatInt(number, 10) }

func (s *storedParts) Has(ctx context.Context, number int64) bool {
	return s.cache.Disk.Has(ctx, s.key(number))
}

// Load applies the purges of the file to each part, because its source may have changed the bytes but not the
// validator. After a soft purge, the validation of the header suffices.
func (s *storedParts) Load(ctx context.Context, number int64) []byte {
	p := s.request

	part, _, ok := s.cache.Disk.Get(ctx, s.key(number))
	if !ok || part.ResponseTime.Before(p.invalidated) || p.purged(StampOf(part), s.head) == purge.Hard {
		return nil
	}

	content, _ := part.Body.Plain()
	return content
}

// asItIs keeps the store from compressing a part, which each range would have to unpack.
var asItIs = http.Header{"Content-Encoding": {"identity"}}

func (s *storedParts) Save(number int64, content []byte) {
	c, p := s.cache, s.request
	if s.room.Add(-int64(len(content))) < 0 || !c.storage.mayStore(p, &Response{Entry: s.head}) {
		return
	}

	part := &store.Response{Key: s.key(number), Status: http.StatusOK, Body: store.NewBody(content).Packed(asItIs),
		Tags: withStamp(nil, p.Since.Stamp()), ResponseTime: c.Settings().Now()}
	c.Disk.PutAndWait(part, keepLasting)
}

// partKeeper keeps the finished parts of a download that is not stored whole. A nil partKeeper keeps nothing.
type partKeeper struct {
	cache    *Cache
	request  *Request
	head     *Response
	splitter parts.Splitter
	filed    bool // the download has a file, which becomes the stored body if it is completed
}

// newPartKeeper returns nil unless the download of f is a long file with a strong validator. It is called before any
// of that has been read.
func (c *Cache) newPartKeeper(p *Request, f *Response) *partKeeper {
	isLongFile := f.Entry.Status == http.StatusOK && f.Stream.Length > MaxBody && !f.Gzip
	if !p.Strict || c.Disk == nil || !f.storable || !isLongFile || validatorOf(f.Entry.Header) == "" {
		return nil
	}

	entry := *f.Entry
	entry.Header = entry.Header.Clone()
	entry.Header.Set("Content-Length", strconv.FormatInt(f.Stream.Length, 10))
	head := &Response{Entry: &entry, Reuse: f.Reuse, storable: true, vary: f.vary, variant: f.variant}

	f.Stream.EndAtMultiplesOf(parts.Size)
	return &partKeeper{cache: c, request: p, head: head, filed: f.Stream.Filed(),
		splitter: parts.Splitter{File: c.newFile(p, &entry)}}
}

// begin stores the file's header if its parts are stored as they arrive.
func (k *partKeeper) begin(ctx context.Context) {
	if k != nil && !k.filed {
		k.cache.keepHead(ctx, k.request, k.head)
	}
}

// add takes the next bytes of the download.
func (k *partKeeper) add(bytes []byte) {
	if k != nil && !k.filed {
		k.splitter.Write(bytes)
	}
}

// rescue copies the parts out of the file of a download that has ended early.
func (k *partKeeper) rescue(ctx context.Context, b *fanout.Body) {
	if k == nil || b.File() == nil || b.Size() < parts.Size {
		return
	}
	k.cache.keepHead(ctx, k.request, k.head)

	blocks, _ := b.File().Open() // it never fails
	defer blocks.Close()
	_, _ = store.CopyBlocks(&k.splitter, blocks, 0, b.Size()) // the tier counts a damaged file
}
