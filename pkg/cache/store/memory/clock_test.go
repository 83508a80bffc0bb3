package memory_test

import (
	"math"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/test/kit/storetest"
)

// A clock adjustment changes neither the age nor the expiry of a response in memory.
func TestClockAdjustment(t *testing.T) {
	for name, set := range map[string]time.Duration{"back": -10 * time.Minute, "forward": 10 * time.Minute, "not": 0} {
		t.Run(name, func(t *testing.T) {
			clock, by := storetest.NewClock(), time.Duration(0)
			m := memory.New(memory.Config{Now: clock.Now, ClockSet: func() time.Duration { return by }})
			r := storetest.Sample("k", 100)
			r.RequestTime, r.ResponseTime = clock.Now(), clock.Now()
			r.Header.Set("Date", clock.Now().UTC().Format("Mon, 02 Jan 2006 15:04:05 GMT"))
			m.Put(t.Context(), r, 5*time.Minute)
			clock.Add(2*time.Minute + set)
			by = set
			got, _, ok := m.Get(t.Context(), "k")
			if !ok {
				t.Fatal("the entry is missing after 2 of its 5 minutes")
			}
			age := rfc9111.CurrentAge(rfc9111.Response{Status: got.Status, Header: got.Header, RequestTime: got.RequestTime,
				ResponseTime: got.ResponseTime, ClockSet: got.ClockSet}, clock.Now())
			if age.Truncate(2*time.Second) != 2*time.Minute {
				t.Errorf("age %v, want 2 minutes", age)
			}
			m.Put(t.Context(), got, 5*time.Minute) // as it came from the store
			if again, _, _ := m.Get(t.Context(), "k"); again.ClockSet != got.ClockSet {
				t.Errorf("stored again, the clock was set by %v, want %v", again.ClockSet, got.ClockSet)
			}
			clock.Add(5 * time.Minute)
			storetest.Absent(t, m, "k")
		})
	}
}

func TestMemoryCountsOnlyLaterClockAdjustments(t *testing.T) {
	now, set := time.Now(), time.Hour
	m := memory.New(memory.Config{Now: func() time.Time { return now.Add(set) },
		ClockSet: func() time.Duration { return set }})

	m.Put(t.Context(), &store.Response{Key: "key", Status: 200, ClockSet: time.Second}, math.MaxInt64)
	set += time.Minute

	if r, _, ok := m.Get(t.Context(), "key"); !ok || r.ClockSet != time.Minute+time.Second {
		t.Errorf("got %+v", r)
	}
}
