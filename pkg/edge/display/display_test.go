package display_test

import (
	"testing"
	"time"

	"mirrornet/pkg/edge/display"
)

var noon = time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)

func TestAgo(t *testing.T) {
	for d, want := range map[time.Duration]string{-time.Second: "just now", 0: "just now", 2 * time.Second: "2 s",
		119 * time.Second: "119 s",
		2 * time.Minute:   "2 min", 119 * time.Minute: "119 min", 2 * time.Hour: "2 h", 47 * time.Hour: "47 h",
		48 * time.Hour: "2 days", 400 * 24 * time.Hour: "400 days"} {
		if got := display.Ago(noon, noon.Add(-d)); got != want {
			t.Errorf("%v: %q, want %q", d, got, want)
		}
	}
	if got := display.Ago(noon, time.Time{}); got != "" {
		t.Errorf("never: %q", got)
	}
}

func TestThousands(t *testing.T) {
	for n, want := range map[int]string{0: "0", 999: "999", 1000: "1,000", 20015: "20,015", 1234567: "1,234,567"} {
		if got := display.Thousands(n); got != want {
			t.Errorf("%d: %s, want %s", n, got, want)
		}
	}
}
