package store

import (
	"bytes"
	"encoding/binary"
	"hash/maphash"
	"io"
	"slices"
	"sync"

	"mirrornet/pkg/transport/gzipbody"
)

// BodyOfGzip returns the Body for intact gzip whose content has the given length, at most [MaxBody]. It takes ownership
// of coded, and keeps it as it is under the conditions of [NewGzipBody].
func BodyOfGzip(coded []byte, length int) (Body, error) {
	b := Body{frame: coded, size: length, coding: bodyGzip}
	if len(coded) == 0 {
		return Body{}, nil
	}
	if length >= CompressFrom && isWorthKeeping(coded, length) {
		return b, nil
	}

	content, err := b.Identity()
	return NewBody(content), err
}

// isWorthKeeping reports whether coded is one gzip member that saves enough.
func isWorthKeeping(coded []byte, length int) bool {
	// A member starts with two fixed bytes, and ends with the length of its content.
	n := len(coded)
	oneMember := n >= 4 && string(coded[:2]) == "\x1f\x8b" && binary.LittleEndian.Uint32(coded[n-4:]) == uint32(length)
	return oneMember && savesEnough(n, length)
}

// LongGzip returns the stored gzip of a body from [GzipLayout.BodyIn], as a [LongBody]. ok is false for any other
// body.
func (b Body) LongGzip() (coded Body, ok bool) {
	file, ok := b.source.(*gzipFile)
	if !ok {
		return Body{}, false
	}
	return LongBody(file.file, file.Coded), true
}

// GzipLayout describes a file that holds a long body as gzip, followed by its [gzipbody.Index]. It is zero for a file
// that holds the content.
type GzipLayout struct {
	Coded   int64 // the length of the gzip
	Content int64 // the length of what it unpacks to
}

// BodyIn returns the long body in a file of the given length.
func (l GzipLayout) BodyIn(file Opener, length int64) Body {
	if l.Coded == 0 {
		return LongBody(file, length)
	}
	return LongBody(&gzipFile{l, file, length}, l.Content)
}

// gzipFile is the [Opener] of a long body's content.
type gzipFile struct {
	GzipLayout
	file   Opener
	length int64 // of the file
}

func (g *gzipFile) Open() (Blocks, error) {
	blocks, err := g.file.Open()
	if err != nil {
		return nil, err
	}

	file := gzipbody.NewReaderAt(blocks)
	coded, index := io.NewSectionReader(file, 0, g.Coded), io.NewSectionReader(file, g.Coded, g.length-g.Coded)
	return unpackedBlocks{gzipbody.NewSeeker(coded, index), blocks}, nil
}

// unpackedBlocks is the [Blocks] of a gzip body.
type unpackedBlocks struct {
	*gzipbody.Seeker
	io.Closer
}

// Open returns a reader of the content. For a short range of a body that is stored as gzip, it unpacks about 1 MiB.
func (b Body) Open() (Blocks, error) {
	if b.source != nil {
		return b.source.Open()
	}

	if b.coding == bodyGzip && b.size > longBody {
		coded := bytes.NewReader(b.frame)
		seeker := gzipbody.NewSeeker(io.NewSectionReader(coded, 0, coded.Size()), recentIndexes.of(b.frame))
		return unpackedBlocks{seeker, io.NopCloser(coded)}, nil
	}

	content, err := b.Identity()
	return oneBlock(content), err
}

// oneBlock is the [Blocks] of a content in memory.
type oneBlock []byte

func (content oneBlock) From(offset int64) ([]byte, error) {
	if offset >= int64(len(content)) {
		return nil, io.EOF
	}
	return content[offset:], nil
}

func (oneBlock) Close() error { return nil }

// maxIndexes limits recentIndexes to 16 MiB.
const maxIndexes = 32

// recentIndexes has the indexes of the records whose ranges were read last. A record has no place for its index. The
// first range that reaches a part of its content therefore unpacks up to there.
var recentIndexes = indexCache{seed: maphash.MakeSeed()}

type indexCache struct {
	seed maphash.Seed

	mu      sync.Mutex // guards entries
	entries []cachedIndex
}

type cachedIndex struct {
	hash  uint64 // of the gzip
	index *gzipbody.Index
}

// of returns the index of a gzip member, which may be empty.
func (c *indexCache) of(member []byte) *gzipbody.Index {
	entry := cachedIndex{maphash.Bytes(c.seed, member), new(gzipbody.Index)}

	c.mu.Lock()
	defer c.mu.Unlock()

	if i := slices.IndexFunc(c.entries, func(e cachedIndex) bool { return e.hash == entry.hash }); i >= 0 {
		entry = c.entries[i]
		c.entries = slices.Delete(c.entries, i, i+1)
	} else if len(c.entries) == maxIndexes {
		c.entries = slices.Delete(c.entries, 0, 1)
	}

	c.entries = append(c.entries, entry)
	return entry.index
}
