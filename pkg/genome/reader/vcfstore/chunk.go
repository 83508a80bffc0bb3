package vcfstore

// This file finds variants in the text of a chunk, and parses only their records.

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/util/lists"
)

// chunk is the text of a chunk, with an entry for each of its variants. What a search returns has copies
// of the text, so a chunk may be overwritten afterwards.
type chunk struct {
	id      int64
	file    *File
	on      *assembly.Sequence
	text    []byte
	entries []entry // in the order of the variants' IDs
	blocks  []block // one for each blockEntries entries
}

// block is the interval that some consecutive entries touch. A search passes over the blocks outside its own.
type block struct{ first, last int64 }

const blockEntries = 16

// entry is what is known of a variant before its record is parsed.
type entry struct {
	first, last int64  // the variant touches no base outside them
	position    int64  // POS
	from, to    int32  // the record in the chunk's text
	rs          uint32 // see rsNumber
	nth         uint8  // among the variants of the record
	structural  bool
}

// size returns the bytes that the chunk holds.
func (c *chunk) size() int64 {
	return int64(unsafe.Sizeof(*c)) + int64(cap(c.text)) + int64(cap(c.entries))*int64(unsafe.Sizeof(entry{})) +
		int64(cap(c.blocks))*int64(unsafe.Sizeof(block{}))
}

// set gives the chunk a text, and lists its variants.
func (c *chunk) set(id int64, file *File, on *assembly.Sequence, text []byte) error {
	*c = chunk{id: id, file: file, on: on, text: text, entries: slices.Grow(c.entries[:0], ChunkLines),
		blocks: slices.Grow(c.blocks[:0], ChunkLines/blockEntries)}

	end := int32(0)
	for line := range bytes.Lines(text) {
		e, ok := plainEntry(line)
		e.from, e.to = end, end+int32(len(line))
		end = e.to

		if ok {
			c.entries = append(c.entries, e)
			continue
		}

		variants, position, err := c.parse(&e)
		if err != nil {
			return err
		}
		for i, v := range variants {
			e.position = position
			e.first, e.last = min(v.Start, v.End), max(v.Start, v.End)
			e.nth, e.structural = uint8(i), v.Structural()
			c.entries = append(c.entries, e)
		}
	}

	for entries := range slices.Chunk(c.entries, blockEntries) {
		b := block{math.MaxInt64, math.MinInt64}
		for i := range entries {
			b.first, b.last = min(b.first, entries[i].first), max(b.last, entries[i].last)
		}
		c.blocks = append(c.blocks, b)
	}
	return nil
}

// plainEntry returns the place of a record that plainly is one short variant: its alleles are bases in upper case, and
// the first ALT is not REF. Nearly all records are such.
func plainEntry(line []byte) (e entry, ok bool) {
	at := columnEnd(line, 0) + 1
	for ; at < len(line) && line[at]-'0' <= 9; at++ {
		e.position = 10*e.position + int64(line[at]-'0')
	}
	if at >= len(line) || line[at] != '\t' {
		return e, false
	}

	idEnd := columnEnd(line, at+1)
	e.rs = rsNumber(line[at+1 : idEnd])

	refStart := idEnd + 1
	refEnd := basesEnd(line, refStart)
	if refEnd >= len(line) || line[refEnd] != '\t' {
		return e, false
	}

	at = basesEnd(line, refEnd+1)
	if at == refEnd+1 || bytes.Equal(line[refStart:refEnd], line[refEnd+1:at]) {
		return e, false
	}
	for at < len(line) && line[at] == ',' {
		at = basesEnd(line, at+1)
	}

	refLength, altLength := refEnd-refStart, at-(refEnd+1)
	e.first, e.last = e.position, e.position+int64(refLength)-1

	// An insertion touches the base on either side, and MoveInsertions may move it by one more.
	isSNV := refLength == 1 && altLength == 1
	if !isSNV {
		e.first, e.last = e.first-1, e.last+2
	}
	return e, at < len(line) && line[at] == '\t'
}

// rsNumber returns the low bits of the number in an ID column that is one rsID, and 0 for any other.
func rsNumber(column []byte) (number uint32) {
	digits, isRS := bytes.CutPrefix(column, []byte("rs"))
	if !isRS {
		return 0
	}

	for _, c := range digits {
		if c-'0' > 9 {
			return 0
		}
		number = 10*number + uint32(c-'0')
	}
	return number
}

// columnEnd returns the offset of the next tab. For the short first columns, a loop is faster than bytes.IndexByte.
func columnEnd(line []byte, at int) int {
	for at < len(line) && line[at] != '\t' {
		at++
	}
	return at
}

var isPlainBase = [256]bool{'A': true, 'C': true, 'G': true, 'T': true, 'N': true}

func basesEnd(line []byte, at int) int {
	for at < len(line) && isPlainBase[line[at]] {
		at++
	}
	return at
}

// parse returns the variants of an entry's record, without their IDs.
func (c *chunk) parse(e *entry) (variants []Variant, position int64, err error) {
	var record vcf.Record
	if err := record.Parse(bytes.TrimRight(c.text[e.from:e.to], "\r\n")); err != nil {
		return nil, 0, err
	}
	if variants, err = Append(nil, &record, c.on); err != nil {
		return nil, 0, err
	}

	if c.file.project != "" {
		NameByRS(variants)
	}
	if c.file.traits.EarlyInsertions {
		MoveInsertions(variants)
	}
	return variants, int64(record.Position), nil
}

// filter selects variants. Only keep needs a parsed record, so the other fields exclude what they can.
type filter struct {
	start, end int64
	onlyShort  bool
	mayKeep    func(record []byte, e *entry) bool // may be nil
	keep       func(*Variant) bool
}

var everything = filter{start: math.MinInt64, end: math.MaxInt64, keep: func(*Variant) bool { return true }}

// touching selects the variants that touch an interval.
func touching(start, end int64) filter {
	return filter{start: start, end: end, keep: func(v *Variant) bool { return v.touches(start, end) }}
}

// withName selects the variants that have a name or synonym, ignoring case.
func withName(name string) filter {
	f := everything
	f.keep = func(v *Variant) bool { return lists.ContainsFold(v.Names, name) }

	// A name from ID or RS has its digits in the record, whatever the case of its letters.
	var digits []byte
	for run := range strings.FieldsFuncSeq(name, func(c rune) bool { return c < '0' || c > '9' }) {
		if len(run) > len(digits) {
			digits = []byte(run)
		}
	}

	// A made name, such as 7_43810_C_A, has the position.
	mayBeMade := strings.Contains(name, "_")
	rs := rsNumber([]byte(strings.ToLower(name)))

	f.mayKeep = func(record []byte, e *entry) bool {
		if e.rs != 0 { // that is the record's only name
			return e.rs == rs
		}
		return bytes.Contains(record, digits) ||
			(mayBeMade && strings.Contains(name, "_"+strconv.FormatInt(e.position, 10)+"_"))
	}
	return f
}

// variants returns the variants that f selects, ordered by ID.
func (c *chunk) variants(f filter) (found []*Variant, err error) {
	for i := c.skip(0, &f); i < len(c.entries); i = c.skip(i+1, &f) {
		e := &c.entries[i]
		if e.first > f.end || e.last < f.start || (e.structural && f.onlyShort) {
			continue
		}
		if f.mayKeep != nil && !f.mayKeep(c.text[e.from:e.to], e) {
			continue
		}

		variants, _, err := c.parse(e)
		if err != nil {
			return nil, err
		}
		v := &variants[e.nth]
		v.ID, v.File = c.id*chunkVariants+int64(i), c.file
		if f.keep(v) {
			found = append(found, v)
		}
	}
	return found, nil
}

// skip returns the first entry from the i-th on whose block touches the interval of f. It may be beyond the last.
func (c *chunk) skip(i int, f *filter) int {
	for i%blockEntries == 0 && i < len(c.entries) {
		b := c.blocks[i/blockEntries]
		if b.first <= f.end && b.last >= f.start {
			break
		}
		i += blockEntries
	}
	return i
}
