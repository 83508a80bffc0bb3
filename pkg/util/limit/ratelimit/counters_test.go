package ratelimit

import (
	"net/netip"
	"strings"
	"testing"
	"time"
)

func TestInvalidWindows(t *testing.T) {
	for _, w := range []Window{{Period: time.Second}, {Requests: 1}, {Period: 1500 * time.Millisecond, Requests: 1}} {
		if _, err := New(Config{Windows: []Window{w}}); err == nil {
			t.Errorf("%+v is accepted", w)
		}
	}
}

func TestLocalCounterExpires(t *testing.T) {
	now := time.Unix(1e9, 0)
	l := NewLocal(func() time.Time { return now })

	for i, step := range []struct {
		after time.Duration
		count int
	}{{0, 1}, {time.Minute - 1, 2}, {1, 1}} {
		now = now.Add(step.after)
		had := l.Has("a")
		l.Add(t.Context(), "another", time.Minute) // its shard is the same

		if n, _ := l.Add(t.Context(), "a", time.Minute); n != step.count || had != (n > 1) {
			t.Errorf("step %d: count %d, had it %v", i, n, had)
		}
	}
}

func TestNewSecretStartsTheCountsAgain(t *testing.T) {
	secret := "old"
	l := limiter(t, Config{Windows: Ensembl(1, 0), Secret: func() []byte { return []byte(secret) },
		Now: func() time.Time { return time.Unix(1e9, 0) }})

	first, second := l.Take(t.Context(), one), l.Take(t.Context(), one)
	secret = "new"
	if third := l.Take(t.Context(), one); !first.Allowed || second.Allowed || !third.Allowed {
		t.Errorf("%+v, %+v, %+v", first, second, third)
	}
}

func TestHourlyLimitIsWrittenInGroups(t *testing.T) {
	for limit, want := range map[int]string{999: "999", 1000: "1,000", 550000: "550,000", 1234567: "1,234,567"} {
		if got := Ensembl(limit, 0)[0].Message; !strings.Contains(got, " "+want+" ") {
			t.Errorf("%d: %s", limit, got)
		}
	}
}

// The origins share a counter, and the second request comes at the given time into the hour.
func TestRetryAfterIsTheRestOfTheWindowRoundedUp(t *testing.T) {
	for after, want := range map[time.Duration]time.Duration{0: time.Hour, time.Second - 1: time.Hour,
		59 * time.Minute: time.Minute, time.Hour - 1: time.Second} {
		now := time.Unix(3600, 0)
		clock := func() time.Time { return now }
		config := Config{Windows: Ensembl(1, 0), Shared: NewLocal(clock), Now: clock}
		limiter(t, config).Take(t.Context(), one)

		now = now.Add(after)
		if v := limiter(t, config).Take(t.Context(), one); v.Allowed || v.RetryAfter != want {
			t.Errorf("after %s: %+v, want %s", after, v, want)
		}
	}
}

func TestBurstCostsAnExtraSecond(t *testing.T) {
	l := limiter(t, Config{Windows: Ensembl(9, 1), Now: func() time.Time { return time.Unix(1e9, 5e8) }})

	l.Take(t.Context(), one)
	if v := l.Take(t.Context(), one); v.RetryAfter != 2*time.Second {
		t.Errorf("%+v", v)
	}
}

func TestLimitersShareTheCountsOfEqualWindows(t *testing.T) {
	now := func() time.Time { return time.Unix(0, 0) }
	counts := NewLocal(now)

	for i, step := range []struct{ perHour, perSecond, remaining int }{{5, 0, 4}, {5, 9, 3}, {8, 9, 7}, {5, 0, 2}} {
		l, err := New(Config{Windows: Ensembl(step.perHour, step.perSecond), Local: counts, Now: now})
		if err != nil {
			t.Fatal(err)
		}
		if got := l.Take(t.Context(), netip.MustParseAddr("192.0.2.1")).Remaining; got != step.remaining {
			t.Errorf("limiter %d, %+v: %d requests are left", i+1, step, got)
		}
	}
}
