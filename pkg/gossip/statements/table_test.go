package statements

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

var noon = time.Date(2026, 11, 25, 12, 0, 0, 0, time.UTC)

func pushState(t *testing.T, now time.Time, from *Table, nowThere time.Time, to *Table) {
	t.Helper()
	if err := to.MergeState(nowThere, from.State(now)); err != nil {
		t.Fatal(err)
	}
}

// A clock skew of five minutes changes no lifetime on either node.
func TestClockSkew(t *testing.T) {
	for _, off := range []time.Duration{-5 * time.Minute, 5 * time.Minute} {
		right, wrong := NewTable("right"), NewTable("wrong")
		for _, name := range []string{"right", "wrong"} {
			right.SetMember(noon, name, true)
			wrong.SetMember(noon, name, true)
		}
		if err := wrong.Share(noon.Add(off), "drain", "node wrong", []byte("x"), time.Minute); err != nil {
			t.Fatal(err)
		}
		if err := right.Share(noon, "drain", "node right", []byte("x"), 2*time.Minute); err != nil {
			t.Fatal(err)
		}
		if err := wrong.Share(noon.Add(off), "health", "wrong", []byte("x"), 0); err != nil {
			t.Fatal(err)
		}
		pushState(t, noon.Add(off), wrong, noon, right)
		pushState(t, noon, right, noon.Add(off), wrong)
		for _, tc := range []struct {
			after time.Duration
			drain int
		}{{0, 2}, {59 * time.Second, 2}, {61 * time.Second, 1}, {119 * time.Second, 1}, {121 * time.Second, 0},
			{30 * time.Minute, 0}} {
			for _, side := range []struct {
				t   *Table
				now time.Time
			}{{right, noon.Add(tc.after)}, {wrong, noon.Add(off + tc.after)}} {
				side.t.Prune(side.now)
				if got := side.t.List(side.now, "drain"); len(got) != tc.drain {
					t.Errorf("off by %v, after %v, %s has %v", off, tc.after, side.t.self, got)
				}
				if got := side.t.List(side.now, "health"); len(got) != 1 {
					t.Errorf("off by %v, after %v, %s has %v", off, tc.after, side.t.self, got)
				}
			}
			pushState(t, noon.Add(off+tc.after), wrong, noon.Add(tc.after), right)
			pushState(t, noon.Add(tc.after), right, noon.Add(off+tc.after), wrong)
		}
	}
}

// The table enforces its limits per writer and in total.
func TestBounds(t *testing.T) {
	own, far := NewTable("a"), NewTable("b")
	far.SetMember(noon, "a", true)
	var n int
	for n = 0; ; n++ {
		if own.Share(noon, "x", fmt.Sprint(n), nil, 0) != nil {
			break
		}
	}
	if n != maxPerWriter {
		t.Errorf("shared %d", n)
	}
	if err := own.Share(noon, "x", "0", []byte("new"), 0); err != nil {
		t.Errorf("replacing an earlier statement: %v", err)
	}
	large := NewTable("c")
	for n = 0; large.Share(noon, "x", fmt.Sprint(n), make([]byte, MaxValue), 0) == nil; n++ {
	}
	if n < 60 || n*MaxValue > maxBytesPerWriter {
		t.Errorf("shared %d large ones", n)
	}

	many := []byte{stateVersion}
	for i := range maxPerWriter + 10 {
		many = appendRecord(many, &record{key: key{"x", fmt.Sprint(i)}, writer: "a", version: 5})
	}
	if err := far.MergeState(noon, many); err != nil || len(far.List(noon, "x")) != maxPerWriter || far.refused != 10 {
		t.Errorf("accepted %d statements of one writer, refused %d, %v", len(far.List(noon, "x")), far.refused, err)
	}
	all := []byte{stateVersion}
	for i := range maxStatements {
		all = appendRecord(all, &record{key: key{"y", fmt.Sprint(i)}, writer: fmt.Sprint("w", i/maxPerWriter), version: 5})
	}
	if err := far.MergeState(noon, all); err != nil || len(far.entries) != maxStatements {
		t.Errorf("took %d in all, %v", len(far.entries), err)
	}
	if len(far.State(noon)) > 16<<20 {
		t.Errorf("a state of %d bytes", len(far.State(noon)))
	}
	// Statements of writers that never became members are deleted.
	far.Prune(noon.Add(keepOrphaned))
	if len(far.entries) != maxPerWriter || len(far.usage) != 1 {
		t.Errorf("%d statements of %d writers", len(far.entries), len(far.usage))
	}
}

// A queued statement is sent a fixed number of times, newest first, with its current remaining lifetime.
func TestBroadcasts(t *testing.T) {
	tb := NewTable("a")
	for i := range 20 {
		tb.SetMember(noon, fmt.Sprint("n", i), true)
	}
	for i := range 30 {
		if err := tb.Share(noon, "x", fmt.Sprint(i), make([]byte, 100), time.Hour); err != nil {
			t.Fatal(err)
		}
	}
	// Load has low priority, although it is the newest.
	if err := tb.Share(noon, "load", "a", []byte("1"), time.Hour); err != nil {
		t.Fatal(err)
	}
	times := map[string]int{}
	first := ""
	for range 1000 {
		msgs := tb.Broadcasts(noon.Add(time.Minute), 3, 500)
		size := 0
		for _, msg := range msgs {
			size += 3 + len(msg)
			decodeRecords(msg[1:], func(s record) {
				if first == "" {
					first = s.subject
				}
				times[s.subject]++
				if s.left != 59*time.Minute {
					t.Errorf("left: %v", s.left)
				}
			})
		}
		if size > 500 {
			t.Fatalf("%d bytes", size)
		}
	}
	if first != "29" || len(times) != 31 || len(tb.pending) != 0 {
		t.Errorf("first %s, %d sent, %d pending", first, len(times), len(tb.pending))
	}
	for k, n := range times {
		if n != transmissions(21) {
			t.Errorf("%s sent %d times", k, n)
		}
	}
}

// The queue of a node without peers stays bounded.
func TestQueueWithoutPeers(t *testing.T) {
	tb := NewTable("a")
	for i := range 10000 {
		if err := tb.Share(noon, "load", "a", fmt.Append(nil, i), 0); err != nil {
			t.Fatal(err)
		}
	}
	if len(tb.sends[lowPriority]) > 100 || len(tb.entries) != 1 {
		t.Errorf("%d wait, %d statements", len(tb.sends[lowPriority]), len(tb.entries))
	}
}

func TestValidNode(t *testing.T) {
	for name, want := range map[string]bool{
		"asia-1": true, "a": true, "Asia_1.b": true, "1": true, strings.Repeat("a", 64): true,
		"": false, "-a": false, ".a": false, "a b": false, "a/b": false, "é": false, "a\n": false,
		strings.Repeat("a", 65): false,
	} {
		if ValidNode(name) != want {
			t.Errorf("%q: want %v", name, want)
		}
	}
}

// The other nodes see no gap in a statement that the new process of a handover repeats.
func TestInheritance(t *testing.T) {
	before, after, other := NewTable("a"), NewTable("a"), NewTable("b")
	other.SetMember(noon, "a", true)
	after.Inherit()

	share := func(table *Table, topic, value string) {
		if err := table.Share(noon, topic, "a", []byte(value), 0); err != nil {
			t.Fatal(err)
		}
	}
	want := func(when, values string) {
		pushState(t, noon, other, noon, after)
		pushState(t, noon, after, noon, other)

		var got []string
		for _, s := range append(other.List(noon, "node"), other.List(noon, "region")...) {
			got = append(got, string(s.Value))
		}
		if strings.Join(got, " ") != values {
			t.Errorf("%s, the other node has %q, want %q", when, got, values)
		}
	}

	share(before, "node", "address")
	share(before, "region", "announced")
	pushState(t, noon, before, noon, other)

	want("after the join", "address announced")
	if own := after.List(noon, "node"); len(own) > 0 {
		t.Errorf("the new process lists %v, and may not repeat it", own)
	}

	share(after, "node", "address")
	want("after the repetition", "address announced")

	after.EndInheritance(noon)
	want("in the end", "address")
}
