package statements

import (
	"testing"
	"time"
)

// newTables returns tables that list each other as members.
func newTables(names ...string) (all []*Table) {
	for _, name := range names {
		t := NewTable(name)
		for _, other := range names {
			t.SetMember(noon, other, true)
		}
		all = append(all, t)
	}
	return all
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// After a drain is shortened or withdrawn, a partitioned node cannot bring back the original.
func TestPartitionedNodeCannotRestoreStatement(t *testing.T) {
	const k = "region asia"
	for _, first := range []time.Duration{2 * time.Hour, 0} {
		for name, second := range map[string]func(now time.Time, by *Table) error{
			"shortened": func(now time.Time, by *Table) error {
				return by.Share(now, "drain", k, []byte("x"), time.Minute)
			},
			"withdrawn": func(now time.Time, by *Table) error { by.Withdraw(now, "drain", k); return nil },
			"shortened, gone": func(now time.Time, by *Table) error {
				return by.Share(now, "drain", k, []byte("x"), time.Minute)
			},
			"replaced for good": func(now time.Time, by *Table) error { return by.Share(now, "drain", k, []byte("x"), 0) },
		} {
			all := newTables("a", "b", "c")
			a, b, off := all[0], all[1], all[2]
			now := noon
			must(t, a.Share(now, "drain", k, []byte("first"), first))
			pushState(t, now, a, now, b)
			pushState(t, now, a, now, off)
			must(t, second(now, b))
			pushState(t, now, b, now, a)
			if name == "shortened, gone" || name == "replaced for good" {
				a.SetMember(now, "b", false)
			}
			for range 13 * 60 {
				now = now.Add(5 * time.Second)
				a.Prune(now)
				off.Prune(now)
			}
			pushState(t, now, off, now, a)
			if got := a.List(now, "drain"); len(got) != 0 {
				t.Errorf("%v, %s: the old statement returned: %+v", first, name, got)
			}
			pushState(t, now, a, now, off)
			if got := off.List(now, "drain"); len(got) != 0 {
				t.Errorf("%v, %s: the partitioned node still holds %+v", first, name, got)
			}
		}
	}
}

// A node that receives the older statement only after the newer one expired still suppresses it.
func TestStaleStatementAfterExpiry(t *testing.T) {
	const k = "region asia"
	all := newTables("a", "b", "off", "fresh")
	a, b, off, fresh := all[0], all[1], all[2], all[3]
	must(t, a.Share(noon, "drain", k, []byte("long"), 2*time.Hour))
	pushState(t, noon, a, noon, off)
	pushState(t, noon, a, noon, b)
	must(t, b.Share(noon, "drain", k, []byte("short"), time.Minute))
	pushState(t, noon, b, noon, fresh)
	now := noon.Add(2 * time.Minute)
	fresh.Prune(now)
	pushState(t, now, off, now, fresh) // "short" has expired but is still stored
	if len(fresh.Broadcasts(now, 3, 1300)) != 1 {
		t.Error("no tombstone was broadcast")
	}
	for now.Before(noon.Add(time.Hour)) {
		now = now.Add(time.Minute)
		fresh.Prune(now)
	}
	pushState(t, now, off, now, fresh)
	pushState(t, now, fresh, now, off)
	if len(fresh.List(now, "drain")) != 0 || len(off.List(now, "drain")) != 0 {
		t.Error("the old statement returned")
	}
}

// Ended entries are deleted once no older copy can exist.
func TestEndedEntriesAreDeleted(t *testing.T) {
	all := newTables("a", "b")
	a, b := all[0], all[1]
	for range 3 {
		must(t, a.Share(noon, "health", "a", []byte(time.Now().String()), 0))
		must(t, a.Share(noon, "drain", "node a", nil, time.Minute))
		pushState(t, noon, a, noon, b)
	}
	b.SetMember(noon, "a", false)
	now := noon
	for range 20 {
		now = now.Add(time.Minute)
		b.Prune(now)
	}
	if len(b.entries) != 0 || b.bytes != 0 || len(b.usage) != 0 {
		t.Errorf("kept: %d, %d bytes", len(b.entries), b.bytes)
	}
	a.Withdraw(noon, "drain", "node a")
	pushState(t, noon, a, noon, b)
	if b.Prune(noon.Add(tombstoneTime - time.Minute)); len(b.entries) == 0 {
		t.Error("a withdrawal was forgotten early")
	}
	b.Prune(noon.Add(tombstoneTime))
	if b.Prune(noon.Add(tombstoneTime + keepEnded)); len(b.entries) != 0 {
		t.Errorf("a withdrawal is kept: %d", len(b.entries))
	}
}

// Forwarding with a delay does not keep an expired or orphaned statement alive.
func TestForwardingDoesNotExtendLifetime(t *testing.T) {
	all := newTables("a", "b", "c")
	must(t, all[0].Share(noon, "drain", "node a", []byte("x"), 10*time.Minute))
	must(t, all[0].Share(noon, "health", "a", []byte("x"), 0))
	all[0].Withdraw(noon, "drain", "node b")
	states := [][]byte{all[0].State(noon), all[0].State(noon), all[0].State(noon)}
	now := noon
	listed := map[string]time.Duration{}
	for i := 0; now.Before(noon.Add(tombstoneTime + 3*time.Hour)); i++ {
		now = now.Add(30 * time.Second)
		if now.Equal(noon.Add(time.Minute)) {
			for _, tb := range all[1:] {
				tb.SetMember(now, "a", false)
			}
		}
		for j, tb := range all[1:] {
			tb.Prune(now)
			// Merge the other table's state of 30 s ago.
			must(t, tb.MergeState(now, states[2-j]))
			for _, topic := range []string{"drain", "health"} {
				if len(tb.List(now, topic)) > 0 {
					listed[topic] = now.Sub(noon)
				}
			}
		}
		states[1], states[2] = all[1].State(now), all[2].State(now)
	}
	if d := listed["drain"]; d < 10*time.Minute || d > 12*time.Minute {
		t.Errorf("a statement of ten minutes held for %v", d)
	}
	if d := listed["health"]; d != 30*time.Second {
		t.Errorf("a statement whose writer left after a minute held for %v", d)
	}
	for _, tb := range all[1:] {
		if len(tb.entries) != 0 {
			t.Errorf("%s still knows %d", tb.self, len(tb.entries))
		}
	}
}

// A statement that arrives before its writer joins is listed and forwarded once the writer is a member.
func TestEarlyStatement(t *testing.T) {
	a, b := NewTable("a"), NewTable("b")
	must(t, a.Share(noon, "health", "a", []byte("x"), 0))
	for _, msg := range a.Broadcasts(noon, 3, 1300) {
		must(t, b.Receive(noon, msg[1:]))
	}
	if len(b.List(noon, "health")) != 0 || len(b.Broadcasts(noon, 3, 1300)) != 0 || len(b.pending) != 0 {
		t.Error("a non-member's statement was listed or forwarded")
	}
	b.TakeChanged()
	b.SetMember(noon, "a", true)
	if len(b.List(noon, "health")) != 1 || len(b.Broadcasts(noon, 3, 1300)) != 1 || len(b.TakeChanged()) != 1 {
		t.Error("the statement stayed hidden after its writer joined")
	}
}
