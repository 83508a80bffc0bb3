package variantstore

import (
	"database/sql"
	"encoding/binary"
	"math/bits"
	"slices"
)

// numberColumn holds integers as packed distances from the least of them.
type numberColumn struct {
	least  int64
	width  uint   // bits for each value
	mask   uint64 // the greatest distance that fits
	packed []byte // followed by at least padding bytes
}

const (
	// maxPackedWidth is the most bits that one 8-byte read yields at any bit offset. Wider columns take 64.
	maxPackedWidth = 56
	// padding lets an 8-byte read start at the end of a block's last column.
	padding = 8
)

func (c *numberColumn) at(row int) int64 {
	bit := uint(row) * c.width
	word := binary.LittleEndian.Uint64(c.packed[bit/8:])

	return c.least + int64(word>>(bit%8)&c.mask)
}

// bound returns a number that no value exceeds.
func (c *numberColumn) bound() int64 { return c.least + int64(c.mask) }

func appendNumbers(to []byte, values []int64) []byte {
	var least, greatest int64
	if len(values) > 0 {
		least, greatest = slices.Min(values), slices.Max(values)
	}

	width := uint(bits.Len64(uint64(greatest - least)))
	if width > maxPackedWidth {
		width = 64
	}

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

// textColumn holds texts as codes. Code 0 is NULL, and code n is the text from bounds n-1 to n.
type textColumn struct {
	codes      numberColumn
	distinct   int64
	bounds     numberColumn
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
	to = appendNumbers(to, w.codes)
	to = binary.AppendVarint(to, int64(len(w.codeOf)))
	to = appendNumbers(to, w.bounds)
	to = append(to, w.dictionary...)

	clear(w.codeOf)
	w.codes, w.bounds, w.dictionary = w.codes[:0], w.bounds[:1], w.dictionary[:0]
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

func (p *parser) numbers(rows int) numberColumn {
	c := numberColumn{least: p.integer()}

	width := p.take(1)
	if p.failed || (width[0] > maxPackedWidth && width[0] != 64) {
		p.failed = true
		return c
	}

	c.width, c.packed = uint(width[0]), p.rest
	c.mask = 1<<c.width - 1
	p.take((int64(rows)*int64(c.width) + 7) / 8)
	return c
}

func (p *parser) texts(rows int) textColumn {
	codes := p.numbers(rows)
	distinct := p.count(rows)
	bounds := p.numbers(distinct + 1)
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
