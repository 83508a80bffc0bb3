package httpcache

import (
	"context"
	"io"
	"math"
	"strings"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/gzipbody"
)

// gzipDownload is the state of a download of gzip. The source's bytes pass through a checker before clients get them.
type gzipDownload struct {
	*gzipbody.Checker
	received []byte // the space for the next read
}

func newGzipDownload() *gzipDownload {
	return &gzipDownload{gzipbody.NewChecker(), make([]byte, fanout.WindowChunk)}
}

// addTo checks the result of a read, and adds the bytes that the checker releases to b.
func (g *gzipDownload) addTo(b *fanout.Body, got readResult) error {
	released, err := g.Add(got.bytes)
	length := g.Length()
	if err != nil || (b.Content >= 0 && length > b.Content) {
		return ErrCorrupt
	}
	b.SetUnpacked(length)

	for len(released) > 0 {
		n := copy(b.Space(), released)
		b.Grow(n)
		released = released[n:]
	}

	if got.err != io.EOF {
		return got.err
	}
	if err := g.End(); err != nil {
		return err
	}
	if length < b.Content {
		return ErrCorrupt
	}
	return io.EOF
}

// resumeGzip fetches the rest of the content, and compresses it so that it continues the clients' gzip.
func (c *Cache) resumeGzip(ctx context.Context, resp *Response, sources []fetch.Source) (*fetch.Answer, error) {
	offset, ok := resp.in.gzip.ResumesAt()
	if !ok {
		return nil, ErrCorrupt
	}

	// A range must have a byte, even if only the trailer is missing.
	overlap := min(offset, 1)
	a, err := c.Resumer.Resume(ctx, sources, resp.in.req, offset-overlap,
		resp.Entry.Header.Get("ETag"), resp.Stream.Content)
	if err != nil {
		return nil, err
	}

	a.Through(func(rest io.ReadCloser) (io.ReadCloser, bool) {
		return resp.in.gzip.Resume(&skipping{rest, overlap}), true
	})
	return a, nil
}

// bodyOf returns the body of a complete download that is in memory.
func (d *download) bodyOf(all []byte) (store.Body, error) {
	if d.gzip == nil {
		return store.NewBody(all), nil
	}
	return store.BodyOfGzip(all, int(d.gzip.Length()))
}

// bodyIn returns the body of a complete download that is in a file.
func (d *download) bodyIn(file *disk.BodyWriter) (store.Body, error) {
	if d.gzip == nil {
		return file.Finish()
	}

	index := io.NewSectionReader(&d.gzip.Index, 0, d.gzip.Index.Size())
	body, err := file.FinishGzip(d.gzip.Length(), index)
	if err != nil || body.Len() > MaxBody {
		return body, err
	}

	// It is in a file only for lack of memory. A short body belongs in a record, which every tier can hold.
	coded, _ := body.LongGzip()
	if all, err := coded.Identity(); err == nil {
		return d.bodyOf(all)
	}
	return body, nil
}

// arrivingGzip is the [store.Opener] of the content of a running download. That has no index yet, so a range unpacks
// all before it.
type arrivingGzip struct{ coded store.Opener }

func (g arrivingGzip) Open() (store.Blocks, error) {
	blocks, err := g.coded.Open()
	if err != nil {
		return nil, err
	}

	coded := io.NewSectionReader(gzipbody.NewReaderAt(blocks), 0, math.MaxInt64)
	return struct {
		*gzipbody.Seeker
		io.Closer
	}{gzipbody.NewSeeker(coded, strings.NewReader("")), blocks}, nil
}
