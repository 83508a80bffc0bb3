package gzipbody

import (
	"encoding/binary"
	"io"
	"sort"
	"sync"
)

// An index is a sequence of restart points, in the order of the content. A point has the offset in the content and the
// offset in the gzip, in eight bytes each. One byte tells how many bits at that offset are used. The last 32 KiB of
// content before the point follow, padded with zeros in front.
const (
	windowBytes = 32 << 10
	pointHead   = 8 + 8 + 1
	pointBytes  = pointHead + windowBytes

	// firstSpan is the content between two points. It doubles whenever an index reaches maxPoints.
	firstSpan = 1 << 20
	maxPoints = 256
)

// Points is an index that a [Seeker] can read.
type Points interface {
	io.ReaderAt
	Size() int64
}

// pointBefore returns the last point at or before an offset in the content, or the start of the body.
func pointBefore(index Points, offset int64) (boundary, error) {
	var err error
	var head [pointHead]byte

	after := sort.Search(int(index.Size()/pointBytes), func(i int) bool {
		if err == nil {
			_, err = index.ReadAt(head[:], int64(i)*pointBytes)
		}
		return int64(binary.BigEndian.Uint64(head[:])) > offset
	})
	if err != nil || after == 0 {
		return boundary{}, err
	}

	record := make([]byte, pointBytes)
	if _, err := index.ReadAt(record, int64(after-1)*pointBytes); err != nil {
		return boundary{}, err
	}

	return boundary{
		content: int64(binary.BigEndian.Uint64(record)),
		gzip:    int64(binary.BigEndian.Uint64(record[8:])),
		bit:     record[16],
		window:  record[pointHead:],

		inMember: true,
		unsure:   true,
	}, nil
}

// Index collects restart points in memory while a body is unpacked. It takes at most 8 MiB. The zero Index is empty.
// Readers may share it while the content is shorter than 256 MiB, because it only grows until then.
type Index struct {
	mu        sync.Mutex // guards the fields below
	points    [][]byte
	last      int64 // the last point's offset in the content
	doublings int
}

// offer adds a point if it is far enough beyond the last one.
func (index *Index) offer(p boundary) {
	index.mu.Lock()
	defer index.mu.Unlock()

	if !p.inMember || p.content < index.last+firstSpan<<index.doublings {
		return
	}

	record := make([]byte, pointBytes)
	binary.BigEndian.PutUint64(record, uint64(p.content))
	binary.BigEndian.PutUint64(record[8:], uint64(p.gzip))
	record[16] = p.bit
	copy(record[pointBytes-len(p.window):], p.window)

	index.points = append(index.points, record)
	index.last = p.content
	if len(index.points) < maxPoints {
		return
	}

	var everySecond [][]byte
	for i := 1; i < maxPoints; i += 2 {
		everySecond = append(everySecond, index.points[i])
	}
	index.points = everySecond
	index.doublings++
}

// Size returns the length of the index in bytes.
func (index *Index) Size() int64 {
	index.mu.Lock()
	defer index.mu.Unlock()
	return int64(len(index.points)) * pointBytes
}

// ReadAt implements [io.ReaderAt].
func (index *Index) ReadAt(p []byte, offset int64) (n int, err error) {
	index.mu.Lock()
	defer index.mu.Unlock()

	for n < len(p) {
		at := offset + int64(n)
		if at >= int64(len(index.points))*pointBytes {
			return n, io.EOF
		}
		n += copy(p[n:], index.points[at/pointBytes][at%pointBytes:])
	}
	return n, nil
}
