package statements

import (
	"bytes"
	"testing"
	"time"
)

func someRecords() []byte {
	var b []byte
	for _, s := range []record{
		{key: key{"health", "a"}, writer: "a", version: 7, value: []byte(`{"isolated":false}`)},
		{key: key{"rtt", "a/3"}, writer: "a", version: 1 << 40, value: bytes.Repeat([]byte{0xff}, 9)},
		{key: key{"drain", "region asia"}, writer: "b", version: 9, left: time.Hour, value: []byte("x")},
		{key: key{"drain", "node é"}, writer: "b", version: 10, isTombstone: true, left: tombstoneTime},
	} {
		b = appendRecord(b, &s)
	}
	return b
}

// Decoded records survive a round trip.
func FuzzRecords(f *testing.F) {
	f.Add(someRecords())
	f.Add([]byte{3, 0xfc, 1, 1})
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1})
	f.Fuzz(func(t *testing.T, b []byte) {
		var got []record
		decodeRecords(b, func(s record) { got = append(got, s) })
		var again []byte
		for _, s := range got {
			again = appendRecord(again, &s)
			if n := len(appendRecord(nil, &s)); n > s.size() {
				t.Errorf("%+v takes %d bytes, but size = %d", s, n, s.size())
			}
		}
		n := 0
		err := decodeRecords(again, func(s record) {
			if s.key != got[n].key || s.writer != got[n].writer || s.version != got[n].version ||
				s.isTombstone != got[n].isTombstone || s.left != got[n].left || !bytes.Equal(s.value, got[n].value) {
				t.Errorf("round trip of %+v = %+v", got[n], s)
			}
			n++
		})
		if err != nil || n != len(got) {
			t.Errorf("decoded %d of %d, %v", n, len(got), err)
		}
	})
}

// After any remote state, the table is within its limits, keeps this node's own statement and sends valid messages.
func FuzzRemoteState(f *testing.F) {
	f.Add(append([]byte{stateVersion}, someRecords()...), someRecords())
	f.Add([]byte{stateVersion}, []byte{})
	f.Add([]byte{}, []byte{0})
	f.Add([]byte{9, 9, 9}, []byte{1, 2})
	f.Fuzz(func(t *testing.T, state, msg []byte) {
		tb := NewTable("a")
		tb.SetMember(noon, "b", true)
		if err := tb.Share(noon, "health", "a", []byte("mine"), 0); err != nil {
			t.Fatal(err)
		}
		tb.MergeState(noon, state)
		tb.Receive(noon, msg)
		tb.SetMember(noon, "b", false)
		tb.SetMember(noon, "b", true)
		tb.Prune(noon.Add(time.Second))
		if got := tb.List(noon, "health"); len(got) == 0 || got[0].Subject != "a" || string(got[0].Value) != "mine" {
			t.Errorf("a's own health is %+v", got)
		}
		count, size := 0, 0
		for _, e := range tb.entries {
			count, size = count+1, size+e.size()
			if e.check() != nil && !e.isTombstone {
				t.Errorf("holds %+v: %v", e, e.check())
			}
		}
		if size != tb.bytes || count > maxStatements || size > maxBytes {
			t.Errorf("%d of %d bytes, counted %d", count, size, tb.bytes)
		}
		other := NewTable("c")
		other.SetMember(noon, "a", true)
		other.SetMember(noon, "b", true)
		if err := other.MergeState(noon, tb.State(noon)); err != nil {
			t.Error(err)
		}
		for _, msg := range tb.Broadcasts(noon, 3, 1300) {
			if err := other.Receive(noon, msg[1:]); err != nil {
				t.Error(err)
			}
		}
		if a, b := plain(tb.List(noon, "drain")), plain(other.List(noon, "drain")); a != b {
			t.Errorf("%s and %s", a, b)
		}
	})
}
