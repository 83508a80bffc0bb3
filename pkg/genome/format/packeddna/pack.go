// Package packeddna stores a piece of a sequence in two bits a base. Any text is restored exactly: letters other than
// A, C, G and T, and lower case, are listed as runs.
//
// A packed piece has these fields. Numbers after the checksum are unsigned varints.
//
//	version   one byte
//	checksum  CRC-32C of the piece's place and of all later fields; four bytes, little-endian
//	length    the number of bases
//	others    a count, then for each run its distance from the previous run's end, its length, and its letter
//	lower     a count, then for each run in lower case its distance and its length
//	bits      four bases in a byte, the first in the low bits: A is 0, C is 1, T is 2 and G is 3
//
// The bits are left out if the piece has no A, C, G or T.
package packeddna

import (
	"encoding/binary"
	"hash/crc32"
)

// Column is the column of a compact dna table that holds the packed pieces.
const Column = "packed"

const (
	version    = 1
	headerSize = 5 // the version and the checksum

	// caseBit distinguishes a lower-case letter from its upper-case form. caseBits is caseBit for four letters.
	caseBit  = 0x20
	caseBits = 0x20202020

	alphabet = "ACTG" // by code
)

// letters holds the four letters of each packed byte, the first in the low bits.
var letters = func() (table [256]uint32) {
	for packed := range table {
		for i := range 4 {
			table[packed] |= uint32(alphabet[packed>>(2*i)&3]) << (8 * i)
		}
	}
	return table
}()

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checksum also covers the place, so that a piece in the wrong row is noticed.
func checksum(place int64, body []byte) uint32 {
	return crc32.Update(uint32(place)^uint32(place>>32), castagnoli, body)
}

// run is a range of offsets in a piece.
type run struct {
	start, end int32
	letter     byte // in upper case; only in a run of other letters
}

// extend adds the offsets start to end to the last run, or starts a new run.
func extend(runs []run, start, end int, letter byte) []run {
	last := len(runs) - 1
	if last >= 0 && int(runs[last].end) == start && runs[last].letter == letter {
		runs[last].end = int32(end)
		return runs
	}
	return append(runs, run{int32(start), int32(end), letter})
}

// Packer packs pieces. The zero value is ready to use. It is not safe for concurrent use.
type Packer struct {
	others, lower []run
	bits          []byte
}

// Append appends the packed form of a piece. place is the piece's rowid.
func (p *Packer) Append(to []byte, place int64, bases []byte) []byte {
	p.scan(bases)

	start := len(to)
	to = append(to, version, 0, 0, 0, 0)
	to = binary.AppendUvarint(to, uint64(len(bases)))
	to = appendRuns(to, p.others, true)
	to = appendRuns(to, p.lower, false)
	if covered(p.others) < len(bases) {
		to = append(to, p.bits...)
	}

	binary.LittleEndian.PutUint32(to[start+1:], checksum(place, to[start+headerSize:]))
	return to
}

// scan fills the runs and the bits.
func (p *Packer) scan(bases []byte) {
	p.others = p.others[:0]
	p.lower = p.lower[:0]
	p.bits = p.bits[:0]

	at := 0
	for ; at+4 <= len(bases); at += 4 {
		word := binary.LittleEndian.Uint32(bases[at:])

		// Bits 1 and 2 of a letter are its code. The multiplication gathers four codes in the top byte.
		packed := byte((word >> 1 & 0x03030303) * 0x01041040 >> 24)

		switch word ^ letters[packed] {
		case 0:
		case caseBits:
			p.lower = extend(p.lower, at, at+4, 0)
		default:
			packed = p.scanMixed(bases[at:at+4], at)
		}
		p.bits = append(p.bits, packed)
	}

	if at < len(bases) {
		p.bits = append(p.bits, p.scanMixed(bases[at:], at))
	}
}

// scanMixed packs up to four letters of any kind, which begin at an offset.
func (p *Packer) scanMixed(bases []byte, offset int) (packed byte) {
	for i, letter := range bases {
		at := offset + i
		if 'a' <= letter && letter <= 'z' {
			letter &^= caseBit
			p.lower = extend(p.lower, at, at+1, 0)
		}

		code := letter >> 1 & 3
		if alphabet[code] != letter {
			p.others = extend(p.others, at, at+1, letter)
			continue
		}
		packed |= code << (2 * i)
	}
	return packed
}

func appendRuns(to []byte, runs []run, withLetter bool) []byte {
	to = binary.AppendUvarint(to, uint64(len(runs)))

	var previous int32
	for _, r := range runs {
		to = binary.AppendUvarint(to, uint64(r.start-previous))
		to = binary.AppendUvarint(to, uint64(r.end-r.start))
		if withLetter {
			to = append(to, r.letter)
		}
		previous = r.end
	}
	return to
}

// covered returns the total length of runs.
func covered(runs []run) (length int) {
	for _, r := range runs {
		length += int(r.end - r.start)
	}
	return length
}
