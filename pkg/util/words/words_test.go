package words

import (
	"testing"
	"time"
)

func TestCount(t *testing.T) {
	for want, got := range map[string]string{
		"0 genes":     Count(0, "gene"),
		"1 gene":      Count(int64(1), "gene"),
		"21 genes":    Count(uint64(21), "gene"),
		"1 entry is":  Count(1, "entry is", "entries are"),
		"2 entries":   Count(2, "entry", "entries"),
		"two species": "two " + Noun(2, "species", "species"),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDurations(t *testing.T) {
	for _, c := range []struct{ setting, sentence string }{
		{"0s", "0 seconds"},
		{"420µs", "0.42 ms"},
		{"250ms", "250 ms"},
		{"999.9999ms", "1 second"},
		{"1s", "1 second"},
		{"1.5s", "1.5 seconds"},
		{"30s", "30 seconds"},
		{"59.999s", "1 minute"},
		{"1m", "1 minute"},
		{"2m10s", "2 minutes 10 seconds"},
		{"10m", "10 minutes"},
		{"59m59.7s", "1 hour"},
		{"1h0m1s", "1 hour"},
		{"1h30m", "1 hour 30 minutes"},
		{"23h59m45s", "1 day"},
		{"24h", "1 day"},
		{"49h", "2 days 1 hour"},
		{"-5m", "-5 minutes"},
	} {
		d, err := time.ParseDuration(c.setting)
		if err != nil {
			t.Fatal(err)
		}
		if Duration(d) != c.sentence || Setting(d) != c.setting {
			t.Errorf("%v is %q and %q, want %q and %q", d, Duration(d), Setting(d), c.sentence, c.setting)
		}
	}
}
