package spreadsheet

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// The cases of testdata/numbers.json run on whole workbooks, in pkg/origin/command/annotate.

var usualNumber = regexp.MustCompile(`^-?(?:0|[1-9]\d{0,14})(?:\.\d{1,99})?(?:[eE][-+]\d\d?)?$`)

func FuzzParseNumber(f *testing.F) {
	for text := range strings.FieldsSeq("17 -0.250 +.5 3.2e-09 1E5 00017 1e-400 0e+999 1234567890123456.5 1e") {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		number, isNumber := ParseNumber(text)
		if !isNumber && usualNumber.MatchString(text) {
			t.Errorf("%q stays text", text)
		}
		if !isNumber {
			return
		}

		want, err := strconv.ParseFloat(text, 64)
		if number.IsBound && err == nil && want >= 0 && want < number.Value {
			return
		}
		if err != nil || math.Abs(number.Value-want) > 1e-14*math.Abs(want) {
			t.Errorf("%q becomes %v, want %v, %v", text, number.Value, want, err)
		}
		if number.Format == "" && number.Value != float64(int64(number.Value)) {
			t.Errorf("%q has decimals, but no format", text)
		}
	})
}
