package spreadsheet

import (
	"cmp"
	"math"
	"strconv"
	"strings"
)

// These are the limits of Excel.
const (
	mostDigits   = 15 // of a number
	mostPlain    = 11 // digits of an integer that it shows without a format, before it turns to an exponent
	mostDecimals = 30 // of a format

	smallest = 2.2251e-308
	largest  = 9.99999999999999e307
)

// Number is what a workbook stores for the text of a number.
type Number struct {
	Value float64 // rounded to 15 digits
	// Format shows up to 15 of the written digits, so that 11.50 keeps its zero. A short integer needs none.
	Format string

	// IsBound tells that Value is only an upper bound, so the text must be kept elsewhere.
	IsBound bool
}

// belowSmallest stands for a p-value such as 1e-400. As text, it would escape a filter for small values.
var belowSmallest = Number{Value: 2.3e-308, Format: `"<"0.0E+00`, IsBound: true}

// ParseNumber returns false for a text that must stay text, because a number would change its meaning. The dashboard's
// spreadsheet.js has the same rules, and both pass testdata/numbers.json.
func ParseNumber(text string) (Number, bool) {
	s, ok := spellingOf(text)
	if !ok {
		return Number{}, false
	}

	// These are labels and barcodes, such as 00017, of which each digit counts.
	isPadded := len(s.whole) > 1 && s.whole[0] == '0'
	if isPadded || (s.isInteger() && len(s.whole) > mostDigits) {
		return Number{}, false
	}

	// A zero has no sign in a spreadsheet.
	digits := len(strings.TrimLeft(s.whole+s.fraction, "0"))
	if digits == 0 {
		return Number{Format: s.format(len(s.fraction) + 1)}, true
	}

	value, _ := strconv.ParseFloat(text, 64) // the syntax is right, and an overflow gives infinity
	if value < smallest && text[0] != '-' {
		return belowSmallest, true
	}
	if math.Abs(value) < smallest || math.Abs(value) > largest {
		return Number{}, false
	}

	// Excel would cut the further digits off, without rounding.
	if digits > mostDigits {
		value, _ = strconv.ParseFloat(strconv.FormatFloat(value, 'e', mostDigits-1, 64), 64)
	}
	return Number{Value: value, Format: s.format(digits)}, true
}

// spelling holds the parts of a text such as -12.50e-03.
type spelling struct {
	hasPlus                   bool
	whole, fraction, exponent string // only digits
}

// spellingOf cuts a number into its parts. It sees each cell of a workbook, for which a regular expression is too slow.
func spellingOf(text string) (s spelling, ok bool) {
	rest := text
	if beginsWith(rest, "+-") {
		s.hasPlus, rest = rest[0] == '+', rest[1:]
	}

	s.whole, rest = cutDigits(rest)
	if beginsWith(rest, ".") {
		s.fraction, rest = cutDigits(rest[1:])
		if s.fraction == "" {
			return s, false
		}
	}
	if s.whole == "" && s.fraction == "" {
		return s, false
	}
	if rest == "" {
		return s, true
	}

	// An exponent needs its sign, because 9E10 is an antibody and 2310009E13 a gene.
	if !beginsWith(rest, "eE") || !beginsWith(rest[1:], "+-") {
		return s, false
	}
	s.exponent, rest = cutDigits(rest[2:])
	return s, s.exponent != "" && rest == ""
}

func beginsWith(text, oneOf string) bool { return text != "" && strings.IndexByte(oneOf, text[0]) >= 0 }

func cutDigits(text string) (digits, rest string) {
	n := 0
	for n < len(text) && '0' <= text[n] && text[n] <= '9' {
		n++
	}
	return text[:n], text[n:]
}

func (s spelling) isInteger() bool { return s.fraction == "" && s.exponent == "" }

// format returns the format of a number that has some significant digits.
func (s spelling) format(digits int) string {
	if s.isInteger() && len(s.whole) <= mostPlain && !s.hasPlus {
		return ""
	}

	shown := min(digits, mostDigits)
	decimals := len(s.fraction) - (digits - shown)

	var format string
	switch {
	case s.exponent != "" || decimals < 0 || decimals > mostDecimals:
		format = "0" + decimalPlaces(shown-1) + "E+" + strings.Repeat("0", min(cmp.Or(len(s.exponent), 2), 2))
	case s.whole == "": // as in .05
		format = "#" + decimalPlaces(decimals)
	default:
		format = "0" + decimalPlaces(decimals)
	}

	if s.hasPlus {
		return "+" + format + ";-" + format
	}
	return format
}

func decimalPlaces(n int) string {
	if n == 0 {
		return ""
	}
	return "." + strings.Repeat("0", n)
}
