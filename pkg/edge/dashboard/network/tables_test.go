package network

import (
	"strings"
	"testing"
	"time"
)

var noon = time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)

// An event from another day shows its date.
func TestClock(t *testing.T) {
	v := View{Now: noon}
	for at, want := range map[time.Time]string{noon.Add(-time.Minute): "11:59:00",
		noon.Add(-13 * time.Hour): noon.Add(-13*time.Hour).Format("2 Jan") + " 23:00:00"} {
		if got := v.Clock(at); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestListed(t *testing.T) {
	for want, names := range map[string]string{"": "", "a": "a", "a and b": "a b", "a, b and c": "a b c",
		"a, b and 2 others": "a b c d"} {
		if got := listed(strings.Fields(names)); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
