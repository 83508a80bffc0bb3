package variantstore

import (
	"database/sql"
	"encoding/binary"
	"math/bits"
	"slices"
)

// packedColumn holds integers as packed distances from the least of them.
type packedColumn struct {
	least int64
	width uint   // bits for each value
	mask  uint64 // the greatest distance that fits
	bytes []byte // followed by at least padding bytes
}

const (
	// maxPackedWidth is the most bits that one 8-byte read yields at any bit offset. Wider columns take 64.
	maxPackedWidth = 56
	// padding lets an 8-byte read start at the end of a block's last column.
	padding = 8
)

func (c *packedColumn) at(row int) int64 {
	bit := uint(row) * c.width
	word := binary.LittleEndian.Uint64(c.bytes[bit/8:])

	return c.least + int64(word>>(bit%8)&c.mask)
}

// packing returns the least of some values, and the bits that each needs.
func packing(values []int64) (least int64, width uint) {
	if len(values) == 0 {
		return 0, 0
	}

	least = slices.Min(values)
	width = uint(bits.Len64(uint64(slices.Max(values) - least)))
	if width > maxPackedWidth {
		width = 64
	}
	return least, width
}

func appendPacked(to []byte, values []int64) []byte {
	least, width := packing(values)
	to = binary.AppendVarint(to, least)
	to = append(to, byte(width))
	if width == 0 {
		return to
	}

	var pending uint64
	var pendingBits uint
	for _, value := range values {
		pending |= uint64(value-least) << pendingBits
		for pendingBits += width; pendingBits >= 8; pendingBits -= 8 {
			to = append(to, byte(pending))
			pending >>= 8
		}
	}

	if pendingBits > 0 {
		to = append(to, byte(pending))
	}
	return to
}

// numberColumn holds integers. If few of them differ, it holds each once, and a code for each row.
type numberColumn struct {
	values   packedColumn
	distinct int // 0 if there are no codes
	codes    packedColumn
}

func (c *numberColumn) at(row int) int64 {
	if c.distinct > 0 {
		row = int(min(uint64(c.codes.at(row)), uint64(c.distinct-1)))
	}
	return c.values.at(row)
}

// bound returns a number that no value exceeds.
func (c *numberColumn) bound() int64 { return c.values.least + int64(c.values.mask) }

// numberWriter writes number columns. Its fields are buffers.
type numberWriter struct {
	codeOf          map[int64]int64
	codes, distinct []int64
}

func (w *numberWriter) append(to []byte, values []int64) []byte {
	if !w.encode(values) {
		return appendPacked(binary.AppendVarint(to, 0), values)
	}

	to = binary.AppendVarint(to, int64(len(w.distinct)))
	return appendPacked(appendPacked(to, w.distinct), w.codes)
}

// encode finds the codes of values, unless they would take more space than they save.
func (w *numberWriter) encode(values []int64) (shorter bool) {
	// With more distinct values, codes would save too little to be worth the search.
	const rowsPerValue = 4

	_, width := packing(values)
	if width <= 1 {
		return false
	}

	clear(w.codeOf)
	w.codes, w.distinct = w.codes[:0], w.distinct[:0]
	for _, value := range values {
		code, known := w.codeOf[value]
		if !known {
			code = int64(len(w.distinct))
			w.codeOf[value] = code
			w.distinct = append(w.distinct, value)
		}

		if len(w.distinct)*rowsPerValue > len(values) {
			return false
		}
		w.codes = append(w.codes, code)
	}

	encodedBits := len(w.distinct)*int(width) + len(values)*bits.Len(uint(len(w.distinct)-1))
	return encodedBits < len(values)*int(width)
}

// textColumn holds texts as codes. Code 0 is NULL, and code n is the text from bounds n-1 to n.
type textColumn struct {
	codes      packedColumn
	distinct   int64
	bounds     packedColumn
	dictionary string
}

func (c *textColumn) at(row int) sql.NullString {
	code := c.codes.at(row)
	if code < 1 || code > c.distinct {
		return sql.NullString{}
	}

	return present(c.dictionary[c.bounds.at(int(code-1)):c.bounds.at(int(code))])
}

func present(text string) sql.NullString { return sql.NullString{String: text, Valid: true} }

// textWriter collects one block's part of a text column.
type textWriter struct {
	codes      []int64
	codeOf     map[string]int64
	bounds     []int64
	dictionary []byte
}

func newTextWriter() textWriter { return textWriter{codeOf: map[string]int64{}, bounds: []int64{0}} }

// add returns the number of bytes by which the dictionary has grown.
func (w *textWriter) add(text sql.NullString) (grown int) {
	if !text.Valid {
		w.codes = append(w.codes, 0)
		return 0
	}

	code, known := w.codeOf[text.String]
	if !known {
		code, grown = int64(len(w.bounds)), len(text.String)
		w.codeOf[text.String] = code
		w.dictionary = append(w.dictionary, text.String...)
		w.bounds = append(w.bounds, int64(len(w.dictionary)))
	}

	w.codes = append(w.codes, code)
	return grown
}

// flush appends the column and empties the writer.
func (w *textWriter) flush(to []byte) []byte {
	to = appendPacked(to, w.codes)
	to = binary.AppendVarint(to, int64(len(w.codeOf)))
	to = appendPacked(to, w.bounds)
	to = append(to, w.dictionary...)

	clear(w.codeOf)
	w.codes = w.codes[:0]
	w.bounds = w.bounds[:1]
	w.dictionary = w.dictionary[:0]
	return to
}

// parser reads the columns of a block. After a failure, its results are meaningless but safe to discard.
type parser struct {
	rest   []byte // includes the padding
	failed bool
}

// take returns the next n bytes.
func (p *parser) take(n int64) []byte {
	if n < 0 || n > int64(len(p.rest)-padding) {
		p.failed = true
		return nil
	}

	taken := p.rest[:n]
	p.rest = p.rest[n:]
	return taken
}

func (p *parser) integer() int64 {
	value, size := binary.Varint(p.rest)
	if size <= 0 {
		p.failed = true
		return 0
	}

	p.take(int64(size))
	return value
}

// count reads an integer from 0 to most.
func (p *parser) count(most int) int {
	value := p.integer()
	if value < 0 || value > int64(most) {
		p.failed = true
		return 0
	}
	return int(value)
}

func (p *parser) packed(rows int) packedColumn {
	c := packedColumn{least: p.integer()}

	width := p.take(1)
	if p.failed || (width[0] > maxPackedWidth && width[0] != 64) {
		p.failed = true
		return c
	}

	c.width, c.bytes = uint(width[0]), p.rest
	c.mask = 1<<c.width - 1
	p.take((int64(rows)*int64(c.width) + 7) / 8)
	return c
}

func (p *parser) numbers(rows int) numberColumn {
	distinct := p.count(rows)
	if distinct == 0 {
		return numberColumn{values: p.packed(rows)}
	}

	values := p.packed(distinct)
	return numberColumn{values: values, distinct: distinct, codes: p.packed(rows)}
}

func (p *parser) texts(rows int) textColumn {
	codes := p.packed(rows)
	distinct := p.count(rows)
	bounds := p.packed(distinct + 1)
	if p.failed {
		return textColumn{}
	}

	end := int64(0)
	for i := range distinct + 1 {
		next := bounds.at(i)
		if next < end {
			p.failed = true
		}
		end = next
	}

	// The dictionary is a copy, so that a text which a caller keeps does not keep the whole block in memory.
	return textColumn{codes: codes, distinct: int64(distinct), bounds: bounds, dictionary: string(p.take(end))}
}
