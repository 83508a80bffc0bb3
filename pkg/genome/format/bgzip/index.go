package bgzip

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"sort"

	"mirrornet/pkg/util/words"
)

// Index holds the compressed and uncompressed offset of each block.
type Index struct {
	blocks []block // sorted; the first is at 0, 0
}

type block struct{ packed, plain int64 }

// ReadIndex parses a .gzi file.
func ReadIndex(data []byte) (*Index, error) {
	if len(data) < 8 {
		return nil, errors.New("the bgzip index is shorter than 8 bytes")
	}
	n := binary.LittleEndian.Uint64(data)
	data = data[8:]
	if n != uint64(len(data)/16) || len(data)%16 != 0 {
		return nil, fmt.Errorf("the index declares %s of 16 bytes, but has %d bytes of entries",
			words.Count(n, "block"), len(data))
	}
	idx := &Index{make([]block, 1, n+1)}
	for ; len(data) > 0; data = data[16:] {
		b := block{int64(binary.LittleEndian.Uint64(data)), int64(binary.LittleEndian.Uint64(data[8:]))}
		if last := idx.blocks[len(idx.blocks)-1]; b.packed <= last.packed || b.plain < last.plain {
			return nil, fmt.Errorf("block %d is out of order", len(idx.blocks))
		}
		idx.blocks = append(idx.blocks, b)
	}
	return idx, nil
}

// Bytes encodes the index in .gzi format.
func (idx *Index) Bytes() []byte {
	data := binary.LittleEndian.AppendUint64(nil, uint64(len(idx.blocks)-1))
	for _, b := range idx.blocks[1:] {
		data = binary.LittleEndian.AppendUint64(data, uint64(b.packed))
		data = binary.LittleEndian.AppendUint64(data, uint64(b.plain))
	}
	return data
}

// Offset converts an uncompressed offset to a virtual offset.
func (idx *Index) Offset(at int64) (Offset, error) {
	i := sort.Search(len(idx.blocks), func(i int) bool { return idx.blocks[i].plain > at }) - 1
	if i < 0 || at-idx.blocks[i].plain > math.MaxUint16 {
		return Offset{}, fmt.Errorf("byte %d is outside the indexed blocks", at)
	}
	return Offset{File: idx.blocks[i].packed, Block: uint16(at - idx.blocks[i].plain)}, nil
}

// MakeIndex builds an index by reading the whole file. It calls each with the data of every block.
func (f *File) MakeIndex(each func(data []byte) error) (*Index, error) {
	idx := &Index{}
	plain := int64(0)
	err := f.Read(Offset{}, nil, func(at Offset, data []byte) (bool, error) {
		idx.blocks = append(idx.blocks, block{at.File, plain})
		plain += int64(len(data))
		return true, each(data)
	})
	if len(idx.blocks) == 0 { // empty file
		idx.blocks = []block{{}}
	}
	return idx, err
}
