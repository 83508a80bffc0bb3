package memory_test

import (
	"testing"
	"time"

	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/test/kit/storetest"
)

func TestPopularRecordIsDecodedOnce(t *testing.T) {
	m := memory.New(memory.Config{})
	for size, kept := range map[int]bool{2000: true, 20_000: false} {
		m.Put(t.Context(), storetest.Sequence("key", size), time.Hour)
		n := testing.AllocsPerRun(100, func() {
			r, _, _ := m.Get(t.Context(), "key")
			r.Body.Identity()
		})
		if (n == 0) != kept {
			t.Errorf("%d bytes: %v allocations per read; want it kept decoded: %v", size, n, kept)
		}
	}
}

func TestPopularRecordFollowsChanges(t *testing.T) {
	ctx, now, set := t.Context(), time.Now(), time.Duration(0)
	m := memory.New(memory.Config{Now: func() time.Time { return now },
		ClockSet: func() time.Duration { return set }})
	popular := func(size int) {
		r := storetest.Sequence("key", size)
		m.Put(ctx, r, time.Hour)
		for range 3 {
			storetest.Present(t, m, r)
		}
	}
	popular(2000)
	popular(3000)
	m.Delete(ctx, "key")
	if _, _, ok := m.Get(ctx, "key"); ok {
		t.Error("a deleted record is a hit")
	}
	popular(3000)
	set = time.Minute
	if r, _, _ := m.Get(ctx, "key"); r.ClockSet != set {
		t.Errorf("ClockSet is %v, want %v", r.ClockSet, set)
	}
	now = now.Add(2 * time.Hour)
	if _, _, ok := m.Get(ctx, "key"); ok {
		t.Error("an expired record is a hit")
	}
}
