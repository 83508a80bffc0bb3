package tabix

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/bgzip"
	"mirrornet/pkg/util/words"
)

// Columns describes where a line stores its position. Column numbers are 1-based.
type Columns struct {
	Sequence, Start, End int  // End may be 0 or equal to Start
	FromZero             bool // positions are 0-based and half-open
	VCF                  bool // REF, END or SVLEN gives the end
	Comment              byte // prefix of comment lines
	Skip                 int  // lines before the data
}

// index is a parsed .tbi or .csi file: a tree of bins, each listing the chunks that hold its lines.
type index struct {
	Columns
	names     []string
	sequences []sequence
	minShift  int // the smallest bin has 1<<minShift bases
	depth     int // levels of bins below the largest
	last      uint64
	version   string // hash of the index
}

type sequence struct {
	bins map[uint32]bin
	// first is the linear index of a .tbi: the offset of the first line that overlaps each window of 1<<minShift bases.
	// A .csi stores this offset per bin.
	first []uint64
	long  []longLine // see [File.IndexLengths]
}

// longLine is a line that may reach beyond its bin. Its interval is 0-based and half-open.
type longLine struct {
	start, end int
	at         chunk
}

type bin struct {
	first  uint64 // 0 in .tbi
	chunks []chunk
}

// chunk is a range of virtual offsets. The upper 48 bits locate the block, and the lower 16 the byte within it.
type chunk struct{ from, to uint64 }

var errShort = errors.New("it is truncated")

// cursor reads little-endian numbers. It records an error if the data is too short.
type cursor struct {
	data []byte
	err  error
}

func (c *cursor) take(n int) []byte {
	if c.err != nil || n < 0 || n > len(c.data) {
		c.err = errShort
		return make([]byte, 8)[:min(max(n, 0), 8)]
	}
	b := c.data[:n]
	c.data = c.data[n:]
	return b
}

func (c *cursor) int32() int     { return int(int32(binary.LittleEndian.Uint32(c.take(4)))) }
func (c *cursor) uint64() uint64 { return binary.LittleEndian.Uint64(c.take(8)) }

// count reads an element count and checks that the remaining data can hold size bytes per element.
func (c *cursor) count(size int) int {
	n := c.int32()
	if n < 0 || n > len(c.data)/size {
		c.err = errShort
		return 0
	}
	return n
}

// readIndex parses a decompressed .tbi or .csi file.
func readIndex(data []byte) (*index, error) {
	c := &cursor{data: data}
	idx := &index{minShift: 14, depth: 5}
	var count int
	switch magic := string(c.take(4)); magic {
	case "TBI\x01":
		count = c.count(8)
		idx.header(c)
	case "CSI\x01":
		idx.minShift, idx.depth = c.int32(), c.int32()
		validBins := idx.minShift >= 1 && idx.depth >= 1 && idx.depth <= 9 && idx.minShift+3*idx.depth <= 60
		if c.err == nil && !validBins {
			return nil, fmt.Errorf("its bins have %d levels from 2^%d bases up", idx.depth, idx.minShift)
		}
		header := &cursor{data: c.take(c.count(1))}
		idx.header(header)
		if c.err == nil && header.err != nil {
			return nil, errors.New("it is the index of a BAM or BCF file")
		}
		count = c.count(4)
	default:
		return nil, errors.New("it begins with neither TBI nor CSI")
	}

	csi := string(data[:3]) == "CSI"
	for range count {
		idx.sequences = append(idx.sequences, idx.sequence(c, csi))
	}
	if c.err != nil {
		return nil, c.err
	}

	if len(idx.names) != len(idx.sequences) {
		return nil, fmt.Errorf("it has %s and %s", words.Count(len(idx.sequences), "sequence"),
			words.Count(len(idx.names), "name"))
	}
	if idx.Sequence < 1 || idx.Start < 1 || idx.End < 0 || idx.Skip < 0 {
		return nil, fmt.Errorf("its columns are %d, %d and %d, after %s", idx.Sequence, idx.Start, idx.End,
			words.Count(idx.Skip, "line"))
	}

	sum := sha256.Sum256(data)
	idx.version = hex.EncodeToString(sum[:8])
	return idx, nil
}

func (idx *index) header(c *cursor) {
	format := c.int32()
	idx.FromZero, idx.VCF = format&0x10000 != 0, format&0xFFFF == 2
	idx.Sequence = c.int32()
	idx.Start = c.int32()
	idx.End = c.int32()
	idx.Comment, idx.Skip = byte(c.int32()), c.int32()
	names := c.take(c.count(1))
	if c.err == nil && len(names) > 0 {
		idx.names = strings.Split(strings.TrimSuffix(string(names), "\x00"), "\x00")
	}
}

func (idx *index) sequence(c *cursor, csi bool) sequence {
	s := sequence{bins: map[uint32]bin{}}
	for range c.count(8) {
		number := uint32(c.int32())
		var b bin
		if csi {
			b.first = c.uint64()
		}
		n := c.count(16)
		b.chunks = make([]chunk, 0, n)
		for range n {
			b.chunks = append(b.chunks, chunk{c.uint64(), c.uint64()})
		}
		if number >= idx.bins(idx.depth+1) { // a pseudo-bin with line counts
			continue
		}
		for _, k := range b.chunks {
			idx.last = max(idx.last, k.to)
		}
		s.bins[number] = b
	}
	if !csi {
		n := c.count(8)
		s.first = make([]uint64, 0, n)
		for range n {
			s.first = append(s.first, c.uint64())
		}
	}
	return s
}

// bins returns the total number of bins in the top levels of the tree.
func (idx *index) bins(levels int) uint32 { return uint32((uint64(1)<<(3*levels) - 1) / 7) }

// chunks returns the sorted, disjoint chunks that may hold lines in a 0-based, half-open interval.
func (idx *index) chunks(name string, start, end int) (list []chunk) {
	i := slices.Index(idx.names, name)
	start, end = max(start, 0), min(end, 1<<(idx.minShift+3*idx.depth))
	if i < 0 || start >= end {
		return nil
	}

	s := idx.sequences[i]
	var first uint64
	if len(s.first) > 0 {
		first = s.first[min(start>>idx.minShift, len(s.first)-1)]
	} else {
		first = s.firstInBins(idx, start)
	}

	for level := range idx.depth + 1 {
		shift := idx.minShift + 3*(idx.depth-level)
		from, to := idx.bins(level)+uint32(start>>shift), idx.bins(level)+uint32((end-1)>>shift)
		add := func(b bin) {
			for _, k := range b.chunks {
				if k.to > first && k.to > k.from {
					list = append(list, chunk{max(k.from, first), k.to})
				}
			}
		}

		if int(to-from) < len(s.bins) {
			for n := from; n <= to; n++ {
				add(s.bins[n])
			}
			continue
		}
		for n, b := range s.bins {
			if from <= n && n <= to {
				add(b)
			}
		}
	}

	for _, line := range s.long {
		if line.start < end && line.end > start {
			list = append(list, line.at)
		}
	}

	slices.SortFunc(list, func(a, b chunk) int { return cmp.Compare(a.from, b.from) })
	joined := list[:0]
	for _, k := range list {
		if n := len(joined); n > 0 && k.from <= joined[n-1].to {
			joined[n-1].to = max(joined[n-1].to, k.to)
		} else {
			joined = append(joined, k)
		}
	}
	return joined
}

// firstInBins returns the lowest offset of a line that may overlap a position. It uses the smallest existing bin that
// contains the position.
func (s *sequence) firstInBins(idx *index, at int) uint64 {
	for level := idx.depth; level >= 0; level-- {
		if b, ok := s.bins[idx.bins(level)+uint32(at>>(idx.minShift+3*(idx.depth-level)))]; ok {
			return b.first
		}
	}
	return 0
}

func offset(virtual uint64) bgzip.Offset {
	return bgzip.Offset{File: int64(virtual >> 16), Block: uint16(virtual)}
}

// cut returns a line's column, counted from 1.
func cut(line []byte, column int) []byte {
	for range column - 1 {
		i := bytes.IndexByte(line, '\t')
		if i < 0 {
			return nil
		}
		line = line[i+1:]
	}
	if i := bytes.IndexByte(line, '\t'); i >= 0 {
		return line[:i]
	}
	return line
}
