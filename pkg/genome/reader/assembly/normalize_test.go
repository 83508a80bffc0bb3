package assembly_test

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
)

// TestTypedLocations: a location means the same however people type or paste it.
func TestTypedLocations(t *testing.T) {
	a := open(t)
	for _, text := range []string{"1:15-35", "chr1:15-35", "chr1:15\u201335", "chr1:15\u201135", "chr1:15\u221235",
		"chr1:15\u201435", "1:1\u00a05-3\u00a05",
		"1:1\u20095-3\u202f5", " chr1:15-35 ", "chr1:15-35\u00a0", "\u200b1:15-35", "\ufeff1:15-35", "\"1:15-35\"",
		"1\uff1a15-35", "1:15..35", "1:15-35:+", "1:15-35(+)",
		"1:g.15_35", "1:1,5-3,5", "chromosome:T1:1:15:35:1", "1:15-35\r\n"} {
		if s, err := a.Slice(t.Context(), text, assembly.System{}); err != nil || s.Name() != "chromosome:T1:1:15:35:1" {
			t.Errorf("%q is %s, %v", text, name(s), err)
		}
	}
	for _, text := range []string{"1:15-35:-1", "1:15-35:-", "1:15-35(-)", "1:15\u201335:\u22121",
		"chromosome:T1:1:15:35:-1"} {
		if s, err := a.Slice(t.Context(), text, assembly.System{}); err != nil || s.Name() != "chromosome:T1:1:15:35:-1" {
			t.Errorf("%q is %s, %v", text, name(s), err)
		}
	}
	for _, text := range []string{"chromosome:T2:1:15:35:1", "chromosome:T1:N:15:35:1", "1:15\u201335\u20136",
		"1:1.5-3.5", strings.Repeat("1:", 1<<19)} {
		if s, err := a.Slice(t.Context(), text, assembly.System{}); err == nil {
			t.Errorf("%.40q is %s, want an error", text, name(s))
		}
	}
}

// TestGroupedDigits: dots, apostrophes and underscores group digits, unless the Perl server gives them another meaning.
func TestGroupedDigits(t *testing.T) {
	for text, want := range map[string]string{
		"6:1.080.164-1.080.184":   "6 from 1080164 to 1080184",
		"6:1'080'164-1'080'184:1": "6 from 1080164 to 1080184",
		"6:999-1_000":             "6 from 999 to 1000",
		"6:1_080":                 "6 from 1 to 80",
		"6:100_200":               "6 from 100 to 200",
		"6:1-100":                 "6 from 1 to 100",
		"KI270742.1:1-100":        "KI270742.1 from 1 to 100",
		"6:1.5-2":                 "no location",
	} {
		l, ok, err := assembly.ReadLocation(text)

		got := "no location"
		if ok {
			got = fmt.Sprintf("%s from %d to %d", l.Name, l.Start.Value, l.End.Value)
		}
		if got != want || err != nil {
			t.Errorf("%q is read as %q, want %q: %v", text, got, want, err)
		}
	}
}

func name(s assembly.Slice) string {
	if s.On == nil {
		return "nothing"
	}
	return s.Name()
}
