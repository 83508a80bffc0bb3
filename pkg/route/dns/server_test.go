package dns

import (
	"encoding/json"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
)

// An oversized UDP response is truncated to its question. The TCP response is complete.
func TestTruncation(t *testing.T) {
	long := strings.Repeat("a123456789b123456789c123456789d123456789e123456789f123456789.", 3) + "example.org"
	server := "\nserver " + strings.Repeat("s123456789t123456789u123456789v123456789w123456789x123456789.", 3)
	w, servers, _ := readWorld(t, "up europe\naddr europe 198.51.100.1\nnetwork| instead: canonical: [\"https://"+long+
		"\"]"+
		server+"example.net"+server+"example.com"+server+"example.edu")
	s := newTestServer(w, servers...)
	for _, tt := range []struct {
		options string
		cut     bool
	}{{"", true}, {"bufsize=512", true}, {"bufsize=1232", false}, {"bufsize=4096", false}, {"tcp", false},
		{"bufsize=512 cookie nsid", true}} {
		got := ask(t, s, long+" NS "+tt.options)
		if cut := strings.Contains(got, "aa tc"); cut != tt.cut || strings.Contains(got, "3600 IN NS") == tt.cut {
			t.Errorf("%s:\n%s", tt.options, got)
		}
	}
	if n := s.counts[0].truncated.Load(); n != 3 {
		t.Errorf("%d counted, want 3", n)
	}
}

// All addresses within a response's scope get the same response.
func TestScopeHolds(t *testing.T) {
	w, _, _ := readWorld(t, strings.Join([]string{"up europe asia useast", "addr europe 198.51.100.1",
		"addr asia 203.0.113.1", "addr useast 192.0.2.1",
		"place 133.39.0.0/16 JP", "place 130.14.0.0/16 US", "place 193.62.0.0/16 GB",
		`europe| serves: {networks: ["133.39.7.0/24", "130.14.64.0/18"]}`,
		`asia| avoid: {networks: ["133.39.7.128/25", "133.0.0.0/8"]}`, `useast| avoid: {networks: ["130.14.64.32/27"]}`},
		"\n"))
	s := newTestServer(w)
	snap := s.current.Load()
	answer := func(a netip.Addr) string {
		return snap.ipv4.choose(a, w.Locate(a))[0].String()
	}
	rapid.Check(t, func(t *rapid.T) {
		b := [4]byte{rapid.SampledFrom([]byte{130, 133, 193, 8}).Draw(t, "a"),
			rapid.SampledFrom([]byte{14, 39, 62, 0}).Draw(t, "b"),
			rapid.SampledFrom([]byte{0, 7, 64, 65, 255}).Draw(t, "c"), rapid.Byte().Draw(t, "d")}
		a := netip.AddrFrom4(b)
		bits := snap.scopes.of(a, w.Network(a))
		p, err := a.Prefix(bits)
		if err != nil {
			t.Fatal(err)
		}
		for i := bits; i < 32; i++ {
			b[i/8] = b[i/8]&^(0x80>>(i%8)) | rapid.SampledFrom([]byte{0, 0x80 >> (i % 8)}).Draw(t, "bit")
		}
		if other := netip.AddrFrom4(b); !p.Contains(other) || answer(a) != answer(other) {
			t.Fatalf("%v has scope %d, but %v gets a different response", a, bits, other)
		}
	})
}

// The snapshot is rebuilt only when responses may differ.
func TestRefresh(t *testing.T) {
	w, _, _ := readWorld(t, "up europe asia\naddr europe 198.51.100.1\naddr asia 203.0.113.1\n")
	s := newTestServer(w)
	before := s.current.Load()
	st := w.world.Status["asia"]
	same := route.World{Map: w.world.Map, Self: "asia", Status: map[region.Name]route.Status{
		"europe": w.world.Status["europe"], "asia": st,
	}}
	st.Why, st.Nodes, st.Without = "another word", 7, []string{"sequence"}
	same.Status["asia"] = st
	w.world = same
	if s.Refresh(); s.current.Load() != before {
		t.Error("the snapshot was rebuilt without need")
	}
	for what, change := range map[string]func(*testWorld){
		"health":    func(w *testWorld) { w.world.Status["asia"] = route.Status{} },
		"isolation": func(w *testWorld) { w.world.Isolated = true },
		"stranding": func(w *testWorld) { w.world.Stranded = true },
		"fitness":   func(w *testWorld) { w.world.Unfit = map[string][]netip.Addr{"rest.example.org": nil} },
		"address":   func(w *testWorld) { w.addresses["asia"] = []Address{{netip.MustParseAddr("203.0.113.1"), false}} },
		"spill":     func(w *testWorld) { st := st; st.Spill = 5; w.world.Status["asia"] = st },
	} {
		fresh, _, _ := readWorld(t, "up europe asia\naddr europe 198.51.100.1\naddr asia 203.0.113.1\n")
		fresh.world.Map = w.world.Map
		s := newTestServer(fresh)
		before := s.current.Load()
		next := *fresh
		next.world.Status = map[region.Name]route.Status{
			"europe": fresh.world.Status["europe"], "asia": fresh.world.Status["asia"],
		}
		next.addresses = map[region.Name][]Address{"europe": fresh.addresses["europe"], "asia": fresh.addresses["asia"]}
		change(&next)
		*fresh = next
		if s.Refresh(); s.current.Load() == before {
			t.Errorf("%s changed, the answers did not", what)
		}
	}
}

// The name of a region that left the map keeps resolving only if the region could be announced.
func TestRegionGone(t *testing.T) {
	const regions = "up europe asia useast\naddr europe 198.51.100.1\naddr asia 203.0.113.1\naddr useast 192.0.2.1\n" +
		"network| announced: {urls: [\"https://*.example.com\"]}\n"
	w, _, _ := readWorld(t, regions+"asia| instead: url: https://asia.example.com\n")
	s := newTestServer(w)
	all := w.world.Map
	for _, tt := range []struct {
		asia, useast bool // in the map
		want         [2]string
	}{{true, true, [2]string{"203.0.113.1", "192.0.2.1"}}, {false, false, [2]string{"198.51.100.1", "REFUSED"}},
		{false, false, [2]string{"198.51.100.1", "REFUSED"}}, {true, false, [2]string{"203.0.113.1", "REFUSED"}}} {
		var left []region.Region
		for _, r := range all.Regions() {
			if r.Name == "europe" || r.Name == "asia" && tt.asia || r.Name == "useast" && tt.useast {
				left = append(left, r)
			}
		}
		var err error
		if w.world.Map, err = region.NewMap(all.Network(), left...); err != nil {
			t.Fatal(err)
		}
		s.Refresh()
		for i, name := range []string{"asia.example.com", "useast.example.net"} {
			if got := ask(t, s, name+" A"); !strings.Contains(got, tt.want[i]) {
				t.Errorf("%+v: %s: want %s:\n%s", tt, name, tt.want[i], got)
			}
		}
	}
}

// A serving region that lacks an address causes one warning.
func TestAdvice(t *testing.T) {
	const both = "up europe asia useast\naddr europe 198.51.100.1\naddr europe 2001:db8:1::1\n"
	for _, tt := range []struct {
		what, world string
		want        []string
	}{
		{"both families everywhere", both + "addr asia 203.0.113.1\naddr asia 2001:db8:2::1\naddr useast 2001:db8:3::1\n",
			nil},
		{"IPv4 alone everywhere", "up europe asia\naddr europe 198.51.100.1\naddr asia 203.0.113.1\n", nil},
		{"one without, one with IPv4 alone", both + "addr useast 192.0.2.1\n",
			[]string{"asia: dns: " + noAddress, "useast: dns: " + noIPv6}},
		{"the same while they do not serve", both + "addr useast 192.0.2.1\ndown asia useast\n", nil},
		{"the same retired", both + "addr useast 192.0.2.1\nasia| state: retired\nuseast| state: draining\n", nil},
	} {
		w, _, _ := readWorld(t, tt.world)
		var log strings.Builder
		s := newServer(Config{Network: w, Logger: slog.New(slog.NewJSONHandler(&log, nil))})
		for _, serving := range []bool{false, true} { // asia fails and comes back
			st := maps.Clone(w.world.Status)
			if st["asia"].Serving || serving && len(tt.want) > 0 {
				st["asia"] = route.Status{Serving: serving, Nodes: 1}
			}
			w.world.Status = st
			s.Refresh()
		}
		var got []string
		for line := range strings.Lines(log.String()) {
			var r struct{ Msg, Region string }
			if err := json.Unmarshal([]byte(line), &r); err != nil {
				t.Fatal(err)
			}
			got = append(got, r.Region+": "+r.Msg)
		}
		if slices.Sort(got); !slices.Equal(got, tt.want) {
			t.Errorf("%s: logged %q, want %q", tt.what, got, tt.want)
		}
	}
}
