package statements

import (
	"strings"
	"testing"
	"time"
)

func TestSubjectsThatANodeMayWriteAboutItself(t *testing.T) {
	for subject, valid := range map[string]bool{"azAZ": true, "azAZ/0": true, "azAZ/999": true, "azAZ/1000": false,
		"azAZ/": false, "azAZ1": false, "azAZ/x": false, "other": false} {
		if err := NewTable("azAZ").Share(noon, "rtt", subject, nil, 0); (err == nil) != valid {
			t.Errorf("%s: %v", subject, err)
		}
	}
}

func TestReceivedRecordsAtTheLimits(t *testing.T) {
	for _, test := range []struct {
		record record
		valid  bool
	}{
		{record{writer: "a", version: maxVersion, left: MaxTTL}, true},
		{record{writer: "a", version: maxVersion + 1}, false},
		{record{writer: "a"}, false},
		{record{writer: "a b", version: 1}, false},
		{record{writer: "a", version: 1, left: MaxTTL + time.Millisecond}, false},
		{record{writer: "a", version: 1, left: time.Hour, isTombstone: true, value: []byte("x")}, false},
	} {
		test.record.key = key{"drain", "x"}

		merged := false
		decodeRecords(appendRecord(nil, &test.record), func(s record) { merged = NewTable("b").merge(noon, s) })
		if merged != test.valid {
			t.Errorf("%+v: merged %v", test.record, merged)
		}
	}
}

func TestSameValueCanGetALifetime(t *testing.T) {
	table := NewTable("a")
	must(t, table.Share(noon, "drain", "x", []byte("why"), 0))
	must(t, table.Share(noon, "drain", "x", []byte("why"), time.Hour))

	if got := table.List(noon, "drain")[0]; got.Left != time.Hour {
		t.Errorf("%+v", got)
	}
}

// A node hears its statement from before a restart, which has a higher version than the one that it has made since.
func TestNewStatementWinsOverOneFromBeforeARestart(t *testing.T) {
	table, later := NewTable("a"), noon.Add(time.Minute)
	must(t, table.Share(noon, "drain", "x", []byte("new"), time.Hour))
	table.merge(later, record{key: key{"drain", "x"}, writer: "a", version: 7, left: MaxTTL, value: []byte("old")})

	got := table.List(later, "drain")[0]
	if string(got.Value) != "new" || got.Version != 8 || got.Left != 59*time.Minute {
		t.Errorf("%+v", got)
	}

	must(t, table.Restore(later, "drain", "y", nil, time.Hour, 3))
	if table.Clock() != 8 {
		t.Errorf("an old version set the clock to %d", table.Clock())
	}
}

func TestTopicsAndSubjectsThatANodeMayWrite(t *testing.T) {
	for k, valid := range map[key]bool{
		{"health", "b"}: false, {"load", "b"}: false, {"node", "b"}: false, {"region", "b"}: false, {"rtt", "b"}: false,
		{"coordinate", "b"}: false, {"drain", "b"}: true,

		{strings.Repeat("x", 32), strings.Repeat("x", 128)}: true,

		{strings.Repeat("x", 33), "b"}: false, {"drain", strings.Repeat("x", 129)}: false,
	} {
		if err := NewTable("a").Share(noon, k.topic, k.subject, nil, 0); (err == nil) != valid {
			t.Errorf("%v: %v", k, err)
		}
	}
}

// Nodes of different versions must break a tie alike.
func TestHigherWriterBreaksATie(t *testing.T) {
	a, b := &record{writer: "a", version: 1}, &record{writer: "b", version: 1}
	if a.after(b) || !b.after(a) {
		t.Error("a wins over b")
	}
}

func TestPeriodicTopicsAreSentLast(t *testing.T) {
	for _, topic := range []string{"load", "rtt", "coordinate"} {
		table := NewTable("a")
		must(t, table.Share(noon, "health", "a", nil, 0))
		must(t, table.Share(noon, topic, "a", nil, 0))

		if sent := table.Broadcasts(noon, 0, 1000); len(sent) != 2 || !strings.Contains(string(sent[1]), topic) {
			t.Errorf("%s: %q", topic, sent)
		}
	}
}
