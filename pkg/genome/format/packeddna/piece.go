package packeddna

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sort"
	"unsafe"

	"mirrornet/pkg/protocol/advice"
)

// maxLength limits the bases of one piece.
const maxLength = 1 << 20

// ErrDamaged is returned for bytes that a Packer has not written.
var ErrDamaged = errors.New("the packed bases are damaged; " + advice.Verify(""))

// Piece is a packed piece, ready for reading. It is safe for concurrent use.
type Piece struct {
	length        int
	others, lower []run
	bits          []byte
}

// Parse checks the piece from the row with the rowid place. The result refers to data.
func Parse(place int64, data []byte) (*Piece, error) {
	switch {
	case len(data) < headerSize || data[0] == 0:
		return nil, ErrDamaged
	case data[0] > version:
		return nil, fmt.Errorf("the bases are packed in format %d, and this program reads format %d: upgrade it", data[0],
			version)
	case binary.LittleEndian.Uint32(data[1:]) != checksum(place, data[headerSize:]):
		return nil, ErrDamaged
	}

	d := decoder{rest: data[headerSize:]}
	p := &Piece{length: d.number(maxLength)}
	p.others = d.runs(p.length, true)
	p.lower = d.runs(p.length, false)
	p.bits = d.rest

	wantBits := (p.length + 3) / 4
	if covered(p.others) == p.length {
		wantBits = 0
	}
	if d.failed || len(p.bits) != wantBits {
		return nil, ErrDamaged
	}
	return p, nil
}

// decoder reads the fields of a piece. After a failure it returns zeros.
type decoder struct {
	rest   []byte
	failed bool
}

func (d *decoder) number(most int) int {
	n, size := binary.Uvarint(d.rest)
	if d.failed || size <= 0 || n > uint64(most) {
		d.failed = true
		return 0
	}

	d.rest = d.rest[size:]
	return int(n)
}

func (d *decoder) letter() byte {
	if len(d.rest) == 0 {
		d.failed = true
		return 0
	}

	letter := d.rest[0]
	d.rest = d.rest[1:]
	return letter
}

// runs reads a list of runs that lie within length.
func (d *decoder) runs(length int, withLetter bool) []run {
	runs := make([]run, d.number(len(d.rest)/2))

	end := 0
	for i := range runs {
		start := end + d.number(length-end)
		end = start + d.number(length-start)

		runs[i] = run{start: int32(start), end: int32(end)}
		if withLetter {
			runs[i].letter = d.letter()
		}
	}
	return runs
}

// Size returns the bytes that the piece takes in memory.
func (p *Piece) Size() int64 {
	const runSize = int(unsafe.Sizeof(run{}))

	// The allocator rounds the bits up by as much as a fifth.
	return int64(int(unsafe.Sizeof(*p)) + len(p.bits)*6/5 + runSize*(len(p.others)+len(p.lower)))
}

// Copy copies the bases from a 0-based offset on, and returns their number. That is less than len(to) if the piece
// ends first.
func (p *Piece) Copy(to []byte, offset int) int {
	n := p.CopyUpper(to, offset)

	for _, r := range overlapping(p.lower, offset, offset+n) {
		part := r.within(to[:n], offset)
		for i := range part {
			part[i] |= caseBit
		}
	}
	return n
}

// CopyUpper is Copy in upper case.
func (p *Piece) CopyUpper(to []byte, offset int) int {
	if offset >= p.length {
		return 0
	}
	to = to[:min(len(to), p.length-offset)]

	if len(p.bits) > 0 {
		p.unpack(to, offset)
	}
	for _, r := range overlapping(p.others, offset, offset+len(to)) {
		part := r.within(to, offset)
		for i := range part {
			part[i] = r.letter
		}
	}
	return len(to)
}

// unpack fills to from the bits.
func (p *Piece) unpack(to []byte, offset int) {
	head := min(-offset&3, len(to)) // the bases before the next whole byte
	for i := range head {
		to[i] = p.base(offset + i)
	}
	to, offset = to[head:], offset+head

	bits := p.bits[offset/4:]
	for len(to) >= 8 && len(bits) >= 2 {
		binary.LittleEndian.PutUint64(to, uint64(letters[bits[0]])|uint64(letters[bits[1]])<<32)
		to = to[8:]
		bits = bits[2:]
		offset += 8
	}

	for i := range to {
		to[i] = p.base(offset + i)
	}
}

func (p *Piece) base(offset int) byte { return alphabet[p.bits[offset/4]>>(offset%4*2)&3] }

// overlapping returns the runs that overlap the offsets start to end, without end.
func overlapping(runs []run, start, end int) []run {
	runs = runs[sort.Search(len(runs), func(i int) bool { return int(runs[i].end) > start }):]
	return runs[:sort.Search(len(runs), func(i int) bool { return int(runs[i].start) >= end })]
}

// within returns the part of bases that r covers. The bases begin at an offset of the piece.
func (r run) within(bases []byte, offset int) []byte {
	return bases[max(int(r.start)-offset, 0):min(int(r.end)-offset, len(bases))]
}
