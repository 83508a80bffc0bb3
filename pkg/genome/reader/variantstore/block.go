package variantstore

import (
	"database/sql"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"unsafe"

	"mirrornet/pkg/protocol/advice"
)

// layout describes the rows of a tree. Number 0 is the key.
type layout struct {
	numbers, texts int
	// sortedBy counts the leading numbers that decide the order of the rows.
	sortedBy int
	// intervals is true if number 1 tells how far a row reaches beyond its key.
	intervals bool
	// blockRows is the most rows that a leaf has.
	blockRows int
}

const (
	maxBlockRows = 1024
	// maxBlockText ends a block early, so that long alleles do not slow the lookups near them.
	maxBlockText = 32 << 10
)

// row holds the values of one row.
type row struct {
	numbers []int64
	texts   []sql.NullString
}

func newRow(l layout) row { return row{make([]int64, l.numbers), make([]sql.NullString, l.texts)} }

// block holds rows by column.
type block struct {
	rows    int
	numbers []numberColumn
	texts   []textColumn
	size    int64 // bytes in memory
}

var errDamaged = errors.New("the stored variants are damaged; " + advice.Verify(""))

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(data []byte, offset int64) uint32 {
	return crc32.Update(uint32(offset)^uint32(offset>>32), castagnoli, data)
}

// parseBlock reads the block that is stored at offset. It retains data.
func parseBlock(data []byte, offset int64, l layout) (block, error) {
	end := len(data) - crc32.Size
	if end < padding || checksum(data[:end], offset) != binary.LittleEndian.Uint32(data[end:]) {
		return block{}, errDamaged
	}

	p := parser{rest: data[:end]}
	b := block{rows: p.count(maxBlockRows), numbers: make([]numberColumn, l.numbers), texts: make([]textColumn, l.texts)}
	b.size = int64(cap(data) + l.numbers*int(unsafe.Sizeof(numberColumn{})) + l.texts*int(unsafe.Sizeof(textColumn{})))

	for i := range b.numbers {
		b.numbers[i] = p.numbers(b.rows)
	}
	for i := range b.texts {
		b.texts[i] = p.texts(b.rows)
		b.size += int64(len(b.texts[i].dictionary))
	}

	if p.failed || len(p.rest) != padding {
		return block{}, errDamaged
	}
	return b, nil
}

// blockWriter collects the rows of one block at a time.
type blockWriter struct {
	layout    layout
	numbers   [][]int64
	texts     []textWriter
	textBytes int

	numberWriter numberWriter
}

func newBlockWriter(l layout) *blockWriter {
	w := &blockWriter{layout: l, numbers: make([][]int64, l.numbers)}
	w.numberWriter.codeOf = map[int64]int64{}

	for range l.texts {
		w.texts = append(w.texts, newTextWriter())
	}
	return w
}

// add ignores the values of r that the layout lacks.
func (w *blockWriter) add(r row) {
	for i := range w.numbers {
		w.numbers[i] = append(w.numbers[i], r.numbers[i])
	}
	for i := range w.texts {
		w.textBytes += w.texts[i].add(r.texts[i])
	}
}

func (w *blockWriter) rows() int { return len(w.numbers[0]) }

func (w *blockWriter) full() bool {
	return w.rows() >= w.layout.blockRows || w.textBytes >= maxBlockText
}

// flush appends the block that is to be stored at offset, and empties the writer.
func (w *blockWriter) flush(to []byte, offset int64) []byte {
	start := len(to)
	to = binary.AppendVarint(to, int64(w.rows()))

	for i, values := range w.numbers {
		to = w.numberWriter.append(to, values)
		w.numbers[i] = values[:0]
	}
	for i := range w.texts {
		to = w.texts[i].flush(to)
	}
	w.textBytes = 0

	to = append(to, make([]byte, padding)...)
	return binary.LittleEndian.AppendUint32(to, checksum(to[start:], offset))
}
