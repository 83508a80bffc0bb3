package tabix

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"os"
	"slices"
	"strings"

	"github.com/biogo/hts/bgzf"
)

const writeBlockSize = 20_000

// Write compresses a sorted table that fits in memory, and writes it with a .tbi index. Lines that start with # are
// comments. Blocks end every 20,000 bytes, even within a line.
func Write(name string, table []byte, c Columns) error {
	packed, blocks, err := compress(table)
	if err != nil {
		return err
	}
	virtual := func(at int) uint64 { return uint64(blocks[at/writeBlockSize])<<16 | uint64(at%writeBlockSize) }
	idx, at := index{Columns: c}, 0
	for line := range bytes.Lines(table) {
		k := chunk{virtual(at), virtual(at + len(line))}
		at += len(line)
		if line[0] == '#' {
			continue
		}
		line = bytes.TrimRight(line, "\r\n")
		start, err := c.begin(line)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		_, end, _ := c.place(line) // a line without a valid end covers one base
		idx.add(string(cut(line, c.Sequence)), start, max(start, end), k)
	}
	packedIndex, _, err := compress(idx.encode())
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(name, packed, 0o600), os.WriteFile(name+".tbi", packedIndex, 0o600))
}

// compress returns data in the bgzip format, and the offset of each block.
func compress(data []byte) (packed []byte, blocks []int, err error) {
	var out bytes.Buffer
	w := bgzf.NewWriter(&out, 1)
	blocks = []int{0}
	for block := range slices.Chunk(data, writeBlockSize) {
		_, failed := w.Write(block)
		err = errors.Join(err, failed, w.Flush(), w.Wait())
		blocks = append(blocks, out.Len())
	}
	err = errors.Join(err, w.Close())
	return out.Bytes(), blocks, err
}

// add indexes the line at k.
func (idx *index) add(name string, start, end int, k chunk) {
	i := slices.Index(idx.names, name)
	if i < 0 {
		i = len(idx.names)
		idx.names, idx.sequences = append(idx.names, name), append(idx.sequences, sequence{bins: map[uint32]bin{}})
	}
	s := &idx.sequences[i]
	// Find the smallest bin that contains the line. From the bottom, the levels have bins of 2^14, 2^17 … 2^29 bases.
	level := (max(bits.Len32(uint32((start-1)^(end-1))), 14) - 14 + 2) / 3
	n := idx.bins(5-level) + uint32(start-1)>>(14+3*level)
	if list := s.bins[n].chunks; len(list) > 0 && list[len(list)-1].to == k.from {
		list[len(list)-1].to = k.to
	} else {
		s.bins[n] = bin{chunks: append(list, k)}
	}
	for len(s.first) <= (end-1)>>14 {
		s.first = append(s.first, k.from)
	}
}

// encode returns the index in the .tbi format.
func (idx *index) encode() []byte {
	little, format := binary.LittleEndian, 0
	if idx.VCF {
		format = 2
	}
	if idx.FromZero {
		format |= 0x10000
	}
	b, names := []byte("TBI\x01"), strings.Join(idx.names, "\x00")+"\x00"
	for _, n := range []int{len(idx.names), format, idx.Sequence, idx.Start, idx.End, '#', 0, len(names)} {
		b = little.AppendUint32(b, uint32(n))
	}
	b = append(b, names...)
	for _, s := range idx.sequences {
		b = little.AppendUint32(b, uint32(len(s.bins)))
		for _, n := range slices.Sorted(maps.Keys(s.bins)) {
			b = little.AppendUint32(little.AppendUint32(b, n), uint32(len(s.bins[n].chunks)))
			for _, k := range s.bins[n].chunks {
				b = little.AppendUint64(little.AppendUint64(b, k.from), k.to)
			}
		}
		b = little.AppendUint32(b, uint32(len(s.first)))
		for _, at := range s.first {
			b = little.AppendUint64(b, at)
		}
	}
	return b
}
