package variation

import (
	"encoding/hex"
	"slices"
	"strings"
	"testing"
)

func TestReadCalls(t *testing.T) {
	for packed, want := range map[string][]call{
		"":                         nil,
		"\x01\x02":                 {{1, 2}},
		"\xCC\x38\x11\x9F\x30\x11": {{9784, 17}, {4016, 17}},
		"\x86\x9E\x60\x0D":         {{102240, 13}},
		"1323":                     {{49, 51}, {50, 51}},
	} {
		if got, err := readCalls([]byte(packed)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %v, %v; want %v", packed, got, err, want)
		}
	}
	for _, packed := range []string{"\x01", "\x01\x02\x83", "\x80", strings.Repeat("\xFF", 20)} {
		if got, err := readCalls([]byte(packed)); err == nil {
			t.Errorf("%q is read as %v", packed, got)
		}
	}
}

func FuzzUnpackCalls(f *testing.F) {
	f.Add([]byte("\xCC\x38\x11"))
	f.Add([]byte("CC3811"))
	f.Fuzz(func(t *testing.T, packed []byte) {
		calls, err := readCalls(packed)
		if err != nil {
			return
		}
		again, ok := readHexCalls([]byte(hex.EncodeToString(packed)))
		if !ok || !slices.Equal(again, calls) {
			t.Errorf("%q: %v, as digits %v, %v", packed, calls, again, ok)
		}
	})
}
