package ensembl

import (
	"math"
	"strconv"
)

// Number is a float that is encoded as Perl prints it, with 15 significant digits.
type Number float64

// AppendNumber appends v in the format of [Number]. NaN and infinities become null.
func AppendNumber(b []byte, v float64) []byte {
	switch {
	case math.IsNaN(v) || math.IsInf(v, 0):
		return append(b, "null"...)
	case v == math.Trunc(v) && math.Abs(v) < 1e15:
		return strconv.AppendInt(b, int64(v), 10)
	}
	return strconv.AppendFloat(b, v, 'g', 15, 64)
}

// MarshalJSON implements json.Marshaler.
func (n Number) MarshalJSON() ([]byte, error) { return AppendNumber(nil, float64(n)), nil }
