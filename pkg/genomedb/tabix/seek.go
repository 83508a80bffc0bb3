package tabix

import (
	"bytes"
	"context"
	"sort"
	"strconv"
)

// EachFrom is like [File.Each], but visits only the lines that start in the interval. It is faster on dense tables,
// where one 16 kb index bin spans many blocks.
func (f *File) EachFrom(ctx context.Context, sequence string, start, end int, each func(line []byte) error) error {
	begin := func(line []byte) (first, last int, err error) {
		first, err = f.index.Columns.begin(line)
		return first, first, err
	}
	from := func(k chunk) uint64 { return f.skip(k, sequence, start) }
	return f.scan(ctx, sequence, start, end, begin, from, each)
}

// maxSkip limits the number of blocks that skip searches in one chunk.
const maxSkip = 4096

// skipResult caches a result of skip: a search for a position in (after, upto] can start at offset at.
type skipResult struct {
	sequence    string
	at          uint64
	after, upto int
}

// skip returns the offset of the first complete line in the last block of k where that line starts before start. It
// ignores read errors, which the following scan reports. It caches the result, because consecutive variants are often
// close together.
func (f *File) skip(k chunk, sequence string, start int) uint64 {
	last := f.last.Load()
	coversStart := last != nil && last.sequence == sequence && last.after < start && start <= last.upto
	if coversStart && k.from <= last.at && last.at < k.to {
		return last.at
	}

	var blocks []int64
	for at := int64(k.from >> 16); len(blocks) < maxSkip; {
		next, err := f.table.Next(at)
		if err != nil || next >= int64(k.to>>16) {
			break
		}
		blocks, at = append(blocks, next), next
	}

	lines := make([]int, len(blocks)) // offset of the first complete line in each block
	places := make([]int, len(blocks))
	i := sort.Search(len(blocks), func(i int) bool {
		before := false
		err := f.table.Peek(blocks[i], func(data []byte) bool {
			end := bytes.IndexByte(data, '\n') + 1
			line, _, whole := bytes.Cut(data[end:], []byte("\n"))
			if end == 0 || !whole {
				return false
			}
			at, err := f.index.begin(line)
			if err == nil && string(cut(line, f.index.Sequence)) == sequence {
				before = at < start
				lines[i] = end
				places[i] = at
			}
			return true
		})
		return err != nil || !before
	})

	l := &skipResult{sequence: sequence, at: k.from, after: start - 1, upto: start}
	if i > 0 {
		l.at, l.after = uint64(blocks[i-1])<<16|uint64(lines[i-1]), places[i-1]
	}
	if i < len(blocks) {
		l.upto = max(start, places[i])
	}
	f.last.Store(l)
	return l.at
}

// begin returns the 1-based start position of a line.
func (c Columns) begin(line []byte) (int, error) {
	n, err := strconv.Atoi(string(cut(line, c.Start)))
	if err != nil {
		return 0, c.noPlace(c.Start, line)
	}
	if c.FromZero {
		n++
	}
	return n, nil
}
