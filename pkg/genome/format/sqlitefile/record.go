package sqlitefile

import (
	"encoding/binary"
	"math"

	"mirrornet/pkg/genome/format/mysqldump"
)

// AppendRecord appends values in SQLite's record format.
func AppendRecord(to []byte, values []mysqldump.Value) []byte {
	size := 0
	for i := range values {
		size += varintLen(serialType(&values[i]))
	}
	// The header begins with its own length, which counts itself.
	header := size + 1
	if header > 127 {
		header = size + varintLen(uint64(size+2))
	}
	to = appendVarint(to, uint64(header))
	for i := range values {
		to = appendVarint(to, serialType(&values[i]))
	}
	for i := range values {
		to = appendBody(to, &values[i])
	}
	return to
}

// asInteger reports whether f is stored as an integer, which SQLite does if that is exact and shorter.
func asInteger(f float64) (int64, bool) {
	n := int64(f)
	return n, float64(n) == f && n > -1<<47 && n < 1<<47 && !(f == 0 && math.Signbit(f))
}

func serialType(v *mysqldump.Value) uint64 {
	n := v.Int
	switch v.Kind {
	case mysqldump.IsNull:
		return 0
	case mysqldump.IsText:
		return uint64(len(v.Data))*2 + 13
	case mysqldump.IsBlob:
		return uint64(len(v.Data))*2 + 12
	case mysqldump.IsFloat:
		w, ok := asInteger(v.Float)
		if !ok {
			return 7
		}
		n = w
	}

	switch {
	case n == 0:
		return 8
	case n == 1:
		return 9
	}

	if n < 0 {
		n = ^n
	}
	switch {
	case n < 1<<7:
		return 1
	case n < 1<<15:
		return 2
	case n < 1<<23:
		return 3
	case n < 1<<31:
		return 4
	case n < 1<<47:
		return 5
	}
	return 6
}

func appendBody(to []byte, v *mysqldump.Value) []byte {
	n := v.Int
	switch v.Kind {
	case mysqldump.IsNull:
		return to
	case mysqldump.IsText, mysqldump.IsBlob:
		return append(to, v.Data...)
	case mysqldump.IsFloat:
		w, ok := asInteger(v.Float)
		if !ok {
			return binary.BigEndian.AppendUint64(to, math.Float64bits(v.Float))
		}
		n = w
	}
	switch serialType(v) {
	case 1:
		return append(to, byte(n))
	case 2:
		return append(to, byte(n>>8), byte(n))
	case 3:
		return append(to, byte(n>>16), byte(n>>8), byte(n))
	case 4:
		return append(to, byte(n>>24), byte(n>>16), byte(n>>8), byte(n))
	case 5:
		return append(to, byte(n>>40), byte(n>>32), byte(n>>24), byte(n>>16), byte(n>>8), byte(n))
	case 6:
		return binary.BigEndian.AppendUint64(to, uint64(n))
	}
	return to // the serial type encodes 0 and 1
}

func varintLen(v uint64) int {
	n := 1
	for v >>= 7; v != 0 && n < 9; v >>= 7 {
		n++
	}
	return n
}

// appendVarint appends an SQLite varint: big-endian, seven bits per byte, and eight bits in a ninth byte.
func appendVarint(to []byte, v uint64) []byte {
	if v < 0x80 {
		return append(to, byte(v))
	}
	if v > 1<<56-1 {
		for shift := 57; shift >= 8; shift -= 7 {
			to = append(to, byte(v>>shift)|0x80)
		}
		return append(to, byte(v))
	}
	for n := varintLen(v) - 1; n > 0; n-- {
		to = append(to, byte(v>>(7*n))|0x80)
	}
	return append(to, byte(v)&0x7f)
}
