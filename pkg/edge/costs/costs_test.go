package costs

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"runtime"
	"strings"
	"testing"
	"time"
)

var start = time.Unix(6000, 0)

func networksAt(m *Meter, now time.Time) []Row {
	counts := m.Counts(now)
	networks, _, _ := counts.Top(10)
	return networks
}

// Each client asks another node.
func TestNetworksOfSeveralNodes(t *testing.T) {
	for _, tt := range []struct {
		clients, name string
		addresses     int
	}{
		{"192.0.2.9 ::ffff:192.0.2.9 64:ff9b::192.0.2.9", "192.0.2.9", 1},
		{"192.0.2.1 192.0.2.200 192.0.2.1", "192.0.2.0/24", 2},
		{"192.0.2.4 192.0.2.7", "192.0.2.4/30", 2},
		{"2001:db8::1 2001:db8::2", "2001:db8::/64", 1},
		{"2001:db8:0:1::1 2001:db8:0:ff::1", "2001:db8::/56", 2},
		{"2001:db8::1 2001:db8:0:8000::1", "2001:db8::/48", 2},
		{"unknown unknown", "", 1},
	} {
		var sum Counts
		clients := strings.Fields(tt.clients)
		for _, client := range clients {
			var m Meter
			address, _ := netip.ParseAddr(client)
			m.End(start.Add(time.Second), m.Begin(start, address, "lookup", "curl"))

			var received Counts
			text, _ := json.Marshal(m.Counts(start.Add(time.Second)))
			if err := json.Unmarshal(text, &received); err != nil {
				t.Fatal(err)
			}
			sum.Merge(received)
		}

		want := Row{Name: tt.name, Addresses: tt.addresses, Misses: len(clients), Seconds: float64(len(clients)),
			Share: 1, Endpoint: "lookup", Agent: "curl"}
		if got, _, _ := sum.Top(10); len(got) != 1 || got[0] != want {
			t.Errorf("%s: %+v, want %+v", tt.clients, got, want)
		}
	}
}

func TestTimeRanksAndExpires(t *testing.T) {
	var m Meter
	slow := m.Begin(start, netip.MustParseAddr("203.0.113.1"), "", "")
	for range 100 {
		m.End(start.Add(time.Millisecond), m.Begin(start, netip.MustParseAddr("192.0.2.1"), "", ""))
	}

	later := start.Add(50 * time.Second)
	if got := networksAt(&m, later); len(got) != 2 || got[0].Waiting != 1 || got[1].Misses != 100 {
		t.Errorf("%+v, want the request in progress before the 100 fast ones", got)
	}

	m.End(later, slow)
	if got := networksAt(&m, start.Add(time.Minute)); len(got) != 1 || got[0].Waiting != 0 || got[0].Seconds != 50 {
		t.Errorf("after a minute: %+v, want only the slow request", got)
	}
}

func TestReusedWindowStartsEmpty(t *testing.T) {
	var m Meter
	later := start.Add(time.Minute)
	m.End(start, m.Begin(start, netip.MustParseAddr("203.0.113.1"), "", ""))
	m.End(later, m.Begin(later, netip.MustParseAddr("192.0.2.1"), "", ""))

	if got := networksAt(&m, later); len(got) != 1 || got[0].Name != "192.0.2.1" || got[0].Share != 1 {
		t.Errorf("%+v, want only the later client", got)
	}
}

func TestAgentsArePrintable(t *testing.T) {
	long := strings.Repeat("a", 255)
	for agent, want := range map[string]string{"Zoë 1": "Zoë 1", "a\x1b[2J": "a…", "a\tb": "a…", "a\u202eb": "a…",
		"a\x9b": "a…", long + "ë": long + "…", long + "a": long + "a", long + "…": long + "…"} {
		if got := printableStart(agent); got != want {
			t.Errorf("%q gives %q, want %q", agent, got, want)
		}
	}
}

func TestMemoryIsBounded(t *testing.T) {
	clients := 1_000_000
	if testing.Short() {
		clients = 30_000
	}
	heap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}

	var m Meter
	before, now := heap(), start
	for i := range clients {
		now = now.Add(59 * time.Second / time.Duration(clients))
		address := netip.AddrFrom4([4]byte{byte(i >> 16), byte(i >> 8), byte(i), 1})
		m.End(now, m.Begin(now.Add(-time.Second), address, "lookup", fmt.Sprintf("%-1000d", i)))

		if i%100 == 0 {
			m.End(now, m.Begin(now.Add(-time.Second), netip.MustParseAddr("203.0.113.1"), "overlap", "harvest"))
		}
	}

	used := heap() - before
	t.Logf("%d clients take %d bytes", clients, used)
	if used > 5e6 {
		t.Error("want at most 5 MB")
	}
	if got := networksAt(&m, now)[0]; got.Name != "203.0.113.1" || got.Misses != clients/100 {
		t.Errorf("the first row is %+v, want the client with one request in a hundred", got)
	}
}

func FuzzCountsOfAnotherNode(f *testing.F) {
	f.Add(`{"time":1,"networks":{"192.0.2.0":{"cover":"::/64"},"":null},"agents":{"\u001b":{"time":-1}}}`)

	f.Fuzz(func(t *testing.T, text string) {
		var received, sum Counts
		if json.Unmarshal([]byte(text), &received) != nil {
			return
		}

		sum.Merge(received)
		if rows := fmt.Sprint(sum.Top(10)); strings.ContainsAny(rows, "\x1b\n\t") {
			t.Errorf("%q has control characters", rows)
		}
	})
}
