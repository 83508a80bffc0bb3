package statements

import (
	"fmt"
	"testing"
	"time"
)

var drainKey = key{"drain", "x"}

func drainOf(writer string, version uint64, left time.Duration) record {
	return record{key: drainKey, writer: writer, version: version, left: left, value: []byte("why")}
}

func tombstoneOf(writer string, version uint64, left time.Duration) record {
	return record{key: drainKey, writer: writer, version: version, left: left, isTombstone: true}
}

// holding returns the table of node a, with the member b. It has received the records at noon, and has no news.
func holding(records ...record) *Table {
	table := newTables("a", "b")[0]
	for _, rec := range records {
		table.merge(noon, rec)
	}
	table.TakeChanged()
	return table
}

// isSent reports whether the table would send its entry of drainKey in a push/pull.
func isSent(table *Table, now time.Time) bool {
	_, ok := table.entries[drainKey].outgoing(now)
	return ok
}

func TestOnlyARepeatedStatementIsNotPublished(t *testing.T) {
	for _, test := range []struct {
		name          string
		first, second time.Duration
		value         string
		published     bool
	}{
		{"the same", 0, 0, "why", false},
		{"another value", 0, 0, "other", true},
		{"an end", 0, time.Hour, "why", true},
		{"no end", time.Hour, 0, "why", true},
	} {
		table := holding()
		must(t, table.Share(noon, "drain", "x", []byte("why"), test.first))
		must(t, table.Share(noon, "drain", "x", []byte(test.value), test.second))

		if published := table.Clock() == 2; published != test.published {
			t.Errorf("%s: published %v, want %v", test.name, published, test.published)
		}
	}
}

func TestWhenAWithdrawalIsPublished(t *testing.T) {
	later := noon.Add(time.Minute)

	for _, test := range []struct {
		name      string
		table     *Table
		published bool
	}{
		{"nothing", holding(), true},
		{"a statement", holding(drainOf("b", 1, time.Hour)), true},
		{"a tombstone", holding(tombstoneOf("b", 1, time.Hour)), false},
		{"an expired tombstone", holding(tombstoneOf("b", 1, time.Second)), true},
	} {
		test.table.Prune(later)
		before := test.table.Clock()
		test.table.Withdraw(later, "drain", "x")

		if published := test.table.Clock() > before; published != test.published {
			t.Errorf("in place of %s: published %v, want %v", test.name, published, test.published)
		}
	}
}

func TestWhatIsNewsToReaders(t *testing.T) {
	lastingDrain, timedDrain := drainOf("b", 1, 0), drainOf("b", 1, time.Minute)
	tombstone := tombstoneOf("b", 1, time.Minute)
	receive := func(rec record) func(*Table) { return func(table *Table) { table.merge(noon, rec) } }
	setMember := func(name string, is bool) func(*Table) {
		return func(table *Table) { table.SetMember(noon, name, is) }
	}
	prune := func(table *Table) { table.Prune(noon.Add(time.Minute)) }

	for _, test := range []struct {
		name  string
		table *Table
		event func(*Table)
		want  bool
	}{
		{"a statement", holding(), receive(timedDrain), true},
		{"a tombstone for it", holding(timedDrain), receive(tombstoneOf("b", 2, time.Hour)), true},
		{"a tombstone for nothing", holding(), receive(tombstone), false},
		{"a second tombstone", holding(tombstone), receive(tombstoneOf("b", 2, time.Hour)), false},

		{"an expiry", holding(timedDrain), prune, true},
		{"a tombstone's expiry", holding(tombstone), prune, false},
		{"an earlier expiry", holding(timedDrain), func(table *Table) {
			prune(table)
			table.TakeChanged()
			prune(table)
		}, false},

		{"the writer's death", holding(lastingDrain), setMember("b", false), true},
		{"the death of a timed statement's writer", holding(timedDrain), setMember("b", false), false},
		{"a writer that stays", holding(lastingDrain), setMember("b", true), false},
		{"another node's joining", holding(lastingDrain), setMember("c", true), false},
	} {
		test.event(test.table)
		if got := test.table.Changed(); got != test.want {
			t.Errorf("%s: changed %v, want %v", test.name, got, test.want)
		}
	}
}

func TestLeavingNodeKeepsItsStatements(t *testing.T) {
	table := holding()
	must(t, table.Share(noon, "drain", "x", nil, 0))
	table.SetMember(noon, "a", false)

	if got := table.List(noon, "drain"); len(got) != 1 {
		t.Errorf("%v, want one statement", got)
	}
}

func TestOrphanedStatementIsKeptForAWhile(t *testing.T) {
	for absence, want := range map[time.Duration]int{keepOrphaned - time.Second: 1, keepOrphaned: 0} {
		table, later := holding(drainOf("c", 1, 0)), noon.Add(absence)
		table.Prune(later)
		table.SetMember(later, "c", true)

		if got := table.List(later, "drain"); len(got) != want {
			t.Errorf("after %v: %v, want %d statements", absence, got, want)
		}
	}
}

func TestTimedStatementNeedsNoMember(t *testing.T) {
	table := holding(drainOf("c", 1, time.Hour))
	table.Prune(noon.Add(keepOrphaned))

	if got := table.List(noon.Add(keepOrphaned), "drain"); len(got) != 1 {
		t.Errorf("%v, want one statement", got)
	}
}

func TestOnlyAnOlderRecordRevivesAnExpiredEntry(t *testing.T) {
	for version, want := range map[uint64]bool{1: true, 2: false} {
		table, later := holding(drainOf("b", 2, time.Minute)), noon.Add(time.Minute)
		table.Prune(later)
		table.merge(later, drainOf("b", version, time.Hour))

		if got := isSent(table, later); got != want {
			t.Errorf("after version %d: a tombstone is sent %v, want %v", version, got, want)
		}
	}
}

func TestHowLongATombstoneIsSent(t *testing.T) {
	for _, test := range []struct {
		name  string
		table *Table
		want  time.Duration
	}{
		{"for a short statement", holding(drainOf("b", 1, time.Minute), tombstoneOf("b", 2, time.Hour)), time.Hour},
		{"for a long statement", holding(drainOf("b", 1, MaxTTL), tombstoneOf("b", 2, time.Hour)), MaxTTL},
		{"for a lasting statement", holding(drainOf("b", 1, 0), tombstoneOf("b", 2, time.Hour)), tombstoneTime},
		{"for a late lasting one", holding(tombstoneOf("b", 2, time.Hour), drainOf("b", 1, 0)), tombstoneTime},
		{"for a long statement that was shortened",
			holding(drainOf("b", 1, MaxTTL), drainOf("b", 2, time.Minute), tombstoneOf("b", 3, time.Hour)), MaxTTL},
	} {
		end := noon.Add(test.want)
		if !isSent(test.table, end.Add(-time.Second)) || isSent(test.table, end) {
			t.Errorf("%s: it ends at %v, want %v", test.name, test.table.entries[drainKey].end, end)
		}
	}
}

func TestStatementsOfThePreviousProcess(t *testing.T) {
	for _, test := range []struct {
		name         string
		inherit      bool
		rec          record
		listed, kept bool
	}{
		{"a lasting one", false, drainOf("a", 1, 0), false, false},
		{"a timed one", false, drainOf("a", 1, time.Hour), true, true},
		{"a lasting one in a handover", true, drainOf("a", 1, 0), false, true},
		{"a timed one in a handover", true, drainOf("a", 1, time.Hour), true, true},
		{"another node's in a handover", true, drainOf("b", 1, 0), true, true},
	} {
		table := holding()
		if test.inherit {
			table.Inherit()
		}
		table.merge(noon, test.rec)

		listed, kept := len(table.List(noon, "drain")) == 1, !table.entries[drainKey].isTombstone
		if listed != test.listed || kept != test.kept {
			t.Errorf("%s: listed %v, kept %v; want %v, %v", test.name, listed, kept, test.listed, test.kept)
		}
	}
}

func TestNodeAtItsLimitWritesNothingNew(t *testing.T) {
	table := holding(drainOf("b", 1, time.Hour))
	for i := range maxPerWriter {
		must(t, table.Share(noon, "filler", fmt.Sprint(i), nil, 0))
	}

	table.Withdraw(noon, "drain", "x")
	table.merge(noon, drainOf("a", 1000, 0))
	if err := table.Share(noon, "drain", "x", nil, 0); err == nil {
		t.Error("the node has replaced another writer's statement")
	}

	if got := table.usage["a"].count; got != maxPerWriter {
		t.Errorf("the node has %d entries, want %d", got, maxPerWriter)
	}
}

func TestTableLimitsItsBytes(t *testing.T) {
	table, value := holding(), make([]byte, MaxValue)
	for i := range maxBytes / MaxValue {
		table.merge(noon, record{key: key{"x", fmt.Sprint(i)}, writer: fmt.Sprint("w", i/50), version: 1, value: value})
	}

	if table.bytes > maxBytes || table.bytes < maxBytes-2*MaxValue {
		t.Errorf("%d bytes, want just below %d", table.bytes, maxBytes)
	}
}

// The older statement lasts for as long as its own writer is a member.
func TestOrphanedStatementStillSuppressesThatOfAnotherWriter(t *testing.T) {
	table, later := holding(drainOf("b", 1, 0), drainOf("c", 2, 0)), noon.Add(keepOrphaned)
	table.Prune(later)
	table.merge(later, drainOf("b", 1, 0))

	if got := table.List(later, "drain"); len(got) != 0 {
		t.Errorf("%v has come back", got)
	}
}

func TestDrainFromBeforeARestartWinsOverAnOlderOne(t *testing.T) {
	table := holding(drainOf("b", 1, time.Minute), drainOf("a", 2, time.Hour))

	if got := table.List(noon, "drain"); len(got) != 1 || got[0].Writer != "a" || got[0].Left != time.Hour {
		t.Errorf("%+v, want a's drain of an hour", got)
	}
}

// The previous process of node a has left records with higher versions on other nodes.
func TestRecordOfThePreviousProcessDoesNotComeBack(t *testing.T) {
	later := noon.Add(2 * time.Hour)

	table := holding()
	must(t, table.Share(noon, "drain", "x", []byte("short"), time.Hour))
	table.merge(noon, drainOf("a", 5, 48*time.Hour))
	table.Prune(later)
	table.merge(later, drainOf("a", 5, 46*time.Hour))
	if got := table.List(later, "drain"); len(got) > 0 {
		t.Errorf("the overruled drain has come back: %v", got)
	}

	table = holding()
	must(t, table.Share(noon, "drain", "x", []byte("short"), time.Hour))
	table.merge(later, drainOf("a", 5, 0))
	if got := table.List(later, "drain"); len(got) > 0 {
		t.Errorf("a statement without a lifetime has replaced one that ended: %v", got)
	}
}

func TestWithdrawalLastsAsLongAsAsked(t *testing.T) {
	for ttl, want := range map[time.Duration]time.Duration{
		time.Minute: tombstoneTime, 100 * time.Hour: 100 * time.Hour, 2 * MaxTTL: MaxTTL,
	} {
		table := holding()
		must(t, table.RestoreWithdrawal(noon, "drain", "x", ttl, 1))
		if !isSent(table, noon.Add(want-time.Second)) || isSent(table, noon.Add(want)) {
			t.Errorf("a withdrawal for %s does not last %s", ttl, want)
		}
	}
}
