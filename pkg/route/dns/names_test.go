package dns

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
)

func TestLimitsOfAHostname(t *testing.T) {
	label := strings.Repeat("x", 63)
	longest := label + "." + label + "." + label + "." + label[:61]

	for host, want := range map[string]bool{longest: true, longest + ".": true, longest + "x": false, label + "x": false,
		"": false, "a..b": false, "192.0.2.1": false} {
		if _, ok := wireName(host); ok != want {
			t.Errorf("%q: %v", host, ok)
		}
	}
}

func TestAnswersAtTheLimitsOfAQuery(t *testing.T) {
	w, _, _ := readWorld(t, world+"network| instead: canonical: [https://az.example.org]\nplace 2001:200::/32 JP\n")
	s := newTestServer(w, "ns.az.example.org")

	for query, want := range map[string]string{
		"AZ.example.org A":                        " IN A 198.51.100.1\n",
		"az.example.org A subnet=133.39.1.1/32":   "subnet 133.39.1.1/32 scope 16\n",
		"az.example.org A subnet=2001:200::1/128": "subnet 2001:200::1/128 scope 32\n",
		"ns.az.example.org NS":                    "IN NS\n  @ az.example.org. 20 IN SOA ",
		"ns.az.example.org SOA":                   "IN SOA\n  @ az.example.org. 20 IN SOA ",
		"az.example.org SOA":                      " 7200 900 1209600 20\n",
	} {
		if got := ask(t, s, query); !strings.HasPrefix(got, "  NOERROR aa\n") || !strings.Contains(got, want) {
			t.Errorf("%s: no %q in\n%s", query, want, got)
		}
	}
}

func TestDefaultNameServersAreSixRegionsWithHomeFirst(t *testing.T) {
	input := "useast| state: retired\nb| url: http://192.0.2.1\nb| location: {lat: 1, lon: 1}\n"
	for _, name := range []string{"c", "d", "v", "w", "x"} {
		input += fmt.Sprintf("%s| url: http://%[1]s.test\n%[1]s| location: {lat: 1, lon: 1}\n", name)
	}
	w, _, _ := readWorld(t, input)

	got := fmt.Sprint(regionalServers(w.world.Map))
	if want := "[europe.example.net asia.example.net c.test d.test v.test w.test]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Each change of a region's status moves its clients at the next refresh.
func TestRefreshFollowsEveryStatus(t *testing.T) {
	w, _, _ := readWorld(t, world)
	healthy := w.world.Status

	for _, test := range []struct {
		qtype  string
		status route.Status
	}{
		{"A", route.Status{}},
		{"A", route.Status{Serving: true, Draining: "until noon"}},
		{"A", route.Status{Serving: true, Overloaded: true}},
		{"A", route.Status{Serving: true, Spill: 100}},
		{"A", route.Status{Serving: true, NoV4: true}},
		{"AAAA", route.Status{Serving: true, NoV6: true}},
	} {
		w.world.Status = healthy
		s, query := newTestServer(w), "rest.example.org "+test.qtype+" from=133.39.1.1"
		before := ask(t, s, query)

		w.world.Status = maps.Clone(healthy)
		w.world.Status["asia"] = test.status
		s.Refresh()
		if ask(t, s, query) == before {
			t.Errorf("%+v changes nothing:\n%s", test.status, before)
		}
	}
}

func TestRefreshFollowsTheNodesOfADataset(t *testing.T) {
	w, _, _ := readWorld(t, world+"network| datasets: {old: {origins: [http://o], hostnames: [old.example.org]}}\n"+
		"dataset old\nup asia\naddr asia 203.0.113.1\n")
	s := newTestServer(w)

	w.datasets["old"].addresses = map[region.Name][]Address{"asia": w.addresses["useast"]}
	s.Refresh()
	if got := ask(t, s, "old.example.org A"); !strings.HasSuffix(got, " IN A 192.0.2.1\n") {
		t.Error(got)
	}
}

func TestDefaults(t *testing.T) {
	w, _, _ := readWorld(t, world)
	s, err := New(Config{Listen: "127.0.0.1:0", Network: w})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	if s.TTL != 20*time.Second || s.Limit != 500 || s.Connections != 1024 || s.Idle != 10*time.Second {
		t.Errorf("%+v", s.Config)
	}
}

func TestServerWaitsOnlyForRegionsThatShouldServe(t *testing.T) {
	for state, want := range map[string]bool{"canary": false, "draining": true, "retired": true} {
		w, _, _ := readWorld(t, "up asia europe\nuseast| share: 5\nuseast| state: "+state)
		if got := newTestServer(w).allServing(); got != want {
			t.Errorf("while a %s region is down: %v", state, got)
		}
	}
}
