package duration

import (
	"strings"
	"testing"
	"time"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"0": 0, "90m": 90 * time.Minute, "-1s": -time.Second,
		"1d": day, "7d": 7 * day, "1.5d": 36 * time.Hour, ".5d": 12 * time.Hour, "1d12h30m": 36*time.Hour + 30*time.Minute,
	} {
		got, err := Parse(text)
		if got != want || err != nil {
			t.Errorf("Parse(%q) = %s, %v; want %s", text, got, err, want)
		}
	}

	for _, text := range []string{"", "d", "7", "1w", "1 day", "1d2", "1d1d", "1d-1h", "-1d", "106752d", "106751d24h"} {
		_, err := Parse(text)
		if err == nil || !strings.Contains(err.Error(), "write one like") {
			t.Errorf("Parse(%q) gives no advice: %v", text, err)
		}
	}
}

// A flag reads what it prints, and every duration of the standard library keeps its meaning.
func FuzzParse(f *testing.F) {
	for _, text := range []string{"0", "1d12h", "48h", "1.5µs", "106751d23h"} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		d, err := Parse(text)
		standard, standardErr := time.ParseDuration(text)
		if standardErr == nil && (err != nil || d != standard) {
			t.Fatalf("Parse(%q) = %s, %v; want %s", text, d, err, standard)
		}

		printed := (*value)(&d).String()
		again, err := Parse(printed)
		if again != d || err != nil {
			t.Fatalf("%s is printed as %s, which is read as %s, %v", d, printed, again, err)
		}
	})
}
