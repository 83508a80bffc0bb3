package fileparts

import (
	"context"
	"errors"
	"io"
)

// ErrOtherVersion means that a source does not have the version of a file whose parts are stored.
var ErrOtherVersion = errors.New("fileparts: the file has changed")

const (
	// Size is the length of each part but a file's last. A reader holds one part in memory.
	Size = 128 << 10

	// firstRun is the number of parts that an open range fetches at first. It doubles until shortRuns are fetched.
	firstRun  = 2
	shortRuns = 2 + 4 + 8
	// lookAhead is how many parts of a run are checked for being stored.
	lookAhead = 2048

	// shortRest is the number of parts that are read although nobody wants them, if that ends their run.
	shortRest = 8
)

// File is one version of a file, as one client may read it.
type File struct {
	// ID is equal for the files whose readers may share downloads.
	ID     string
	Length int64
	// Hops is the number of nodes that have forwarded the client's request. A reader does not wait for a request with
	// fewer hops to be answered, because that request may be waiting for the reader.
	Hops  int
	Store Store
	// Fetch returns the bytes of a span, or [ErrOtherVersion].
	Fetch func(context.Context, Span) (io.ReadCloser, error)
	// Pause, if not nil, gives the client of an open range the time to leave before a further run is fetched.
	Pause func(context.Context)
}

// Store holds the parts of one version of a file, by their numbers. It is safe for concurrent use.
type Store interface {
	// Has is a cheap guess whether Load would succeed.
	Has(ctx context.Context, number int64) bool
	// Load returns nil for a missing part.
	Load(ctx context.Context, number int64) []byte
	// Save takes ownership of content, which readers may still read.
	Save(number int64, content []byte)
}

// Span is the bytes from Start up to, but not including, End.
type Span struct{ Start, End int64 }

// Aligned returns the span of the parts that s touches, as if the file had no end.
func (s Span) Aligned() Span { return Span{s.Start / Size * Size, count(s.End) * Size} }

// count returns the number of parts that begin before an offset.
func count(offset int64) int64 { return (offset + Size - 1) / Size }

// span returns the bytes of the parts from first up to, but not including, end.
func (f *File) span(first, end int64) Span { return Span{first * Size, min(end*Size, f.Length)} }

// lengthOf returns the length of a part.
func (f *File) lengthOf(number int64) int { return int(min(Size, f.Length-number*Size)) }

// Complete reports whether all parts seem to be stored.
func (f *File) Complete(ctx context.Context) bool {
	for number := count(f.Length) - 1; number >= 0; number-- { // the end is most often missing
		if !f.Store.Has(ctx, number) {
			return false
		}
	}
	return true
}

// SaveFrom saves the whole parts in the start of the file.
func (f *File) SaveFrom(start io.Reader) {
	for number := range count(f.Length) {
		content := make([]byte, f.lengthOf(number))
		if _, err := io.ReadFull(start, content); err != nil {
			return
		}
		f.Store.Save(number, content)
	}
}
