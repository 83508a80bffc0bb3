package ratelimit

import (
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
	l := limiter(t, Config{Windows: Ensembl(1, 0), CurrentSecret: func() []byte { return []byte(secret) },
		Now: func() time.Time { return time.Unix(1e9, 0) }})

	first, second := l.Take(t.Context(), one), l.Take(t.Context(), one)
	secret = "new"
	if third := l.Take(t.Context(), one); !first.Allowed || second.Allowed || !third.Allowed {
		t.Errorf("%+v, %+v, %+v", first, second, third)
	}
}
