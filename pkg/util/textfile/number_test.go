package textfile

import (
	"strings"
	"testing"
)

func TestUngrouped(t *testing.T) {
	for text, want := range map[string]string{
		"2,000": "2000", "2.000": "2000", "2 000": "2000", "2\u202f000": "2000", "2'000": "2000", "2_000": "2000",
		"1.000.000": "1000000", "1,00,000": "100000", "2,000.5": "2000.5", "1,024 MiB": "1024 MiB", "1,500ms": "1500ms",
		"2000": "", "2,5": "", "0,001": "", "2000,000": "", "1.500GiB": "", "": "",
	} {
		if got := Ungrouped(text); got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}

func FuzzUngrouped(f *testing.F) {
	f.Add("1,024.5 MiB")

	f.Fuzz(func(t *testing.T, text string) {
		got := Ungrouped(text)
		keepsDigits := noDigit.ReplaceAllString(got, "") == noDigit.ReplaceAllString(text, "")
		if got != "" && (!keepsDigits || strings.Contains(got, ",")) {
			t.Errorf("%q gives %q, want the same digits without separators", text, got)
		}
	})
}
