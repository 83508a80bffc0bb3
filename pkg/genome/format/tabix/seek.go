package tabix

import (
	"bytes"
	"context"
	"sort"
	"strconv"
	"sync"
)

// EachFrom is like [File.Each], but visits only the lines that start in the interval. It is faster on dense tables,
// where one 16 kb index bin spans many blocks.
func (f *File) EachFrom(ctx context.Context, sequence string, start, end int, each func(line []byte) error) error {
	begin := func(line []byte) (first, last int, err error) {
		first, err = f.index.Columns.begin(line)
		return first, first, err
	}
	return f.scan(ctx, sequence, start, end, begin, true, each)
}

// maxSkip limits the number of blocks that skip searches in one chunk.
const maxSkip = 4096

// keptLists limits the lists that a file keeps. For a table like CADD's, they take 4 MB and cover 60 Mb.
const keptLists = 4096

// blockStart tells where the first complete line of a block lies. It is read when a search needs it.
type blockStart struct {
	block int64

	once     sync.Once
	line     uint64 // a virtual offset; 0 if the block has no such line in the chunk
	position int
}

// blocksOf lists the blocks of a chunk after its first. It keeps the list, because variants are often close together.
// It ignores read errors, which the following scan reports.
func (f *File) blocksOf(k chunk) []blockStart {
	first, last := int64(k.from>>16), int64((k.to-1)>>16)
	if first == last {
		return nil
	}

	f.mu.Lock()
	blocks, isKept := f.lists[k]
	f.mu.Unlock()
	if isKept {
		return blocks
	}

	for at := first; at < last && len(blocks) < maxSkip; {
		next, err := f.table.Next(at)
		if err != nil || next > last {
			break
		}
		blocks, at = append(blocks, blockStart{block: next}), next
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.lists) == keptLists {
		clear(f.lists)
	}
	f.lists[k] = blocks
	return blocks
}

// skip returns the offset of the first complete line in the last block of k where that line starts before start.
//
// The starts of blocks are read without their checksums. Damage there cannot hide a line: it makes the scan begin
// too early, or in the damaged block, which is then checked.
func (f *File) skip(k chunk, sequence string, start int) uint64 {
	blocks := f.blocksOf(k)

	i := sort.Search(len(blocks), func(i int) bool {
		b := &blocks[i]
		b.once.Do(func() { f.readStart(b, k, sequence) })
		return b.line == 0 || b.position >= start
	})
	if i == 0 {
		return k.from
	}
	return blocks[i-1].line
}

// readStart finds the first complete line of a block. It ignores read errors, which the following scan reports.
func (f *File) readStart(b *blockStart, k chunk, sequence string) {
	_ = f.table.Peek(b.block, func(data []byte) bool {
		from, line, whole := lineAfter(data, 0)
		if !whole {
			return false
		}

		at := uint64(b.block)<<16 | uint64(from)
		position, ok := f.index.beginOn(line, sequence)
		if ok && at < k.to {
			b.line, b.position = at, position
		}
		return true
	})
}

// skipLines drops lines that begin before start from sorted data, by bisection. It may leave some of them.
func (c Columns) skipLines(data []byte, sequence string, start int) []byte {
	low, high := 0, len(data) // low is the offset of a line
	for low < high {
		middle := (low + high) / 2
		from, line, whole := lineAfter(data, middle)
		position, ok := c.beginOn(line, sequence)

		if whole && ok && position < start {
			low = from
		} else {
			high = middle
		}
	}
	return data[low:]
}

// lineAfter returns the first line that starts after an offset in data, and whether it ends there too.
func lineAfter(data []byte, offset int) (from int, line []byte, whole bool) {
	_, rest, _ := bytes.Cut(data[offset:], []byte("\n"))
	line, _, whole = bytes.Cut(rest, []byte("\n"))
	return len(data) - len(rest), bytes.TrimSuffix(line, []byte("\r")), whole
}

// beginOn returns the start position of a line, if it is a row of a sequence.
func (c Columns) beginOn(line []byte, sequence string) (position int, ok bool) {
	if len(line) == 0 || line[0] == c.Comment || string(cut(line, c.Sequence)) != sequence {
		return 0, false
	}
	position, err := c.begin(line)
	return position, err == nil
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
