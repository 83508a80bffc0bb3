package replay

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
)

// Tokyo's limits are 0.5 and 3 requests a second.
func TestLoadAtItsLimits(t *testing.T) {
	c := Config{Before: newMap(t, europe(t)), After: newMap(t, europe(t), tokyo(t)), Locate: locate}

	for perMinute, want := range map[int]string{30: "", 31: "soft", 180: "soft", 181: "hard"} {
		r := Replay(c, slices.Values([]Entry{entry("1.0.0.1", 0, perMinute)}))
		if got := r.Regions[1].Over; got != want {
			t.Errorf("%d requests in a minute: over %q, want %q", perMinute, got, want)
		}
	}
}

func TestEqualMovesAreSortedByName(t *testing.T) {
	one, three := newMap(t, europe(t)), newMap(t, europe(t), asia(t), tokyo(t))
	entries := slices.Values([]Entry{entry("1.0.0.1", 0, 1), entry("3.0.0.1", 0, 1)})

	for want, maps := range map[string][2]*region.Map{
		"europe>asia europe>tokyo ": {one, three},
		"asia>europe tokyo>europe ": {three, one},
	} {
		r := Replay(Config{Before: maps[0], After: maps[1], Locate: locate, Clients: trips{"europe": time.Second}}, entries)

		got := ""
		for _, m := range r.Moves {
			got += fmt.Sprintf("%s>%s ", m.From, m.To)
		}
		if got != want || r.Moved.RTTKnown != 0 {
			t.Errorf("got %q with %d known round trips, want %q with none", got, r.Moved.RTTKnown, want)
		}
	}
}

func TestLocalProxiesAreTrusted(t *testing.T) {
	const rest = ` - - [24/Nov/2026:12:00:00 +0000] "-" 400 0 "-" "curl" "192.0.2.7"`

	for peer, want := range map[string]string{"127.0.0.1": "192.0.2.7", "fe80::1": "192.0.2.7", "192.0.2.1": "192.0.2.1"} {
		got := slices.Collect(ReadLog(strings.NewReader(peer + rest)).Entries())
		if len(got) != 1 || got[0].Client.String() != want {
			t.Errorf("from %s: got %v, want the client %s", peer, got, want)
		}
	}
}

func TestJSONThatIsNoRequest(t *testing.T) {
	for _, line := range []string{`{"msg":"request","client":"192.0.2.1"}`, `{"a":1}`, `{"log":"{\"log\":\"x\"}"}`} {
		log := ReadLog(strings.NewReader(line))
		if got := slices.Collect(log.Entries()); len(got) != 0 || log.Other != 1 || log.Unread.Line != 1 {
			t.Errorf("%s: got %v, %d other lines and %+v", line, got, log.Other, log.Unread)
		}
	}
}
