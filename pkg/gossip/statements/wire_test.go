package statements_test

import (
	"testing"
	"time"

	"mirrornet/pkg/gossip/statements"
)

// Nodes of different versions exchange these bytes, so they must never change.
func TestWireFormat(t *testing.T) {
	now := time.Unix(0, 0)
	for _, test := range []struct {
		name     string
		ttl      time.Duration
		withdraw bool
		record   string
	}{
		{"no TTL", 0, false, "\x10\x00\x01\x05drain\x04asia\x01nv"},
		{"TTL", time.Second, false, "\x12\x02\x01\xe8\x07\x05drain\x04asia\x01nv"},
		{"tombstone", 0, true, "\x13\x03\x02\x80\xb8\x99\x29\x05drain\x04asia\x01n"},
	} {
		table := statements.NewTable("n")
		if err := table.Share(now, "drain", "asia", []byte("v"), test.ttl); err != nil {
			t.Fatal(err)
		}
		if test.withdraw {
			table.Withdraw(now, "drain", "asia")
		}
		want := "\x01" + test.record
		if got := table.State(now); string(got) != want {
			t.Errorf("%s: State = %q, want %q", test.name, got, want)
		}
		if got := table.Broadcasts(now, 0, 1400); len(got) != 1 || string(got[0]) != want {
			t.Errorf("%s: Broadcasts = %q, want %q", test.name, got, want)
		}
	}
}
