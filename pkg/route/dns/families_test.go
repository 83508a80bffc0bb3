package dns

import (
	"regexp"
	"strings"
	"testing"
)

var addressRecord = regexp.MustCompile(`= .* IN A+ (.*)`)

func TestAddressesWhenFewAnswer(t *testing.T) {
	const (
		europe4, europe6 = "198.51.100.1", "2001:db8:1::1"
		asia4, asia6     = "203.0.113.1", "2001:db8:2::1"
	)
	addresses := func(region, state string, list ...string) (lines string) {
		for _, a := range list {
			lines += "addr " + region + " " + a + " " + state + "\n"
		}
		return lines
	}
	europe, asia := addresses("europe", "", europe4, europe6), addresses("asia", "", asia4, asia6)
	drainedEurope := addresses("europe", "drained", europe4, europe6)
	asiaLacksRest := "unfit rest.example.org " + asia4 + "\nunfit rest.example.org " + asia6 + "\n"

	// The client is in Japan.
	for _, test := range []struct {
		name, world string
		rest, asia  string // the addresses of the canonical hostname, and of asia's
	}{
		{"asia has lost IPv6", europe + asia + "up europe asia\nnov6 asia", asia4 + " " + europe6, asia4},
		{"both have", europe + asia + "up europe asia\nnov6 europe asia", asia4, asia4},
		{"asia is down, and europe has lost IPv6", europe + asia + "up europe\nnov6 europe", europe4, europe4},
		{"asia is down, and europe never had IPv6", addresses("europe", "", europe4) + asia + "up europe", europe4, europe4},
		{"both have lost IPv4", europe + asia + "up europe asia\nnov4 europe asia", asia4 + " " + asia6, asia6},
		{"nothing serves", europe + asia, asia4 + " " + asia6, asia4 + " " + asia6},
		{"there is only IPv6, which fails", addresses("asia", "", asia6) + "up asia\nnov6 asia", asia6, asia6},
		{"the serving IPv4 address lacks the name",
			addresses("europe", "", europe6) + asia + "up asia\n" + asiaLacksRest, europe6, asia4 + " " + asia6},

		{"europe's node is drained", drainedEurope + asia + "up asia", asia4 + " " + asia6, asia4 + " " + asia6},
		{"only the drained node has the name", drainedEurope + asia + "up asia\n" + asiaLacksRest,
			europe4 + " " + europe6, asia4 + " " + asia6},
		{"the same beside a dead sibling",
			drainedEurope + addresses("europe", "down", "198.51.100.2") + asia + "up asia\n" + asiaLacksRest,
			europe4 + " " + europe6, asia4 + " " + asia6},
		{"the same beside a sibling that lacks the name", drainedEurope + addresses("europe", "", "198.51.100.2") + asia +
			"up asia europe\nunfit rest.example.org 198.51.100.2\n" + asiaLacksRest,
			europe4 + " " + europe6, asia4 + " " + asia6},
		{"a drained region serves, and the other node may be shutting down",
			drainedEurope + asia + "up asia\ndraining asia", asia4 + " " + asia6, asia4 + " " + asia6},
		{"only the drained node runs, without IPv6",
			addresses("europe", "drained", europe4) + addresses("europe", "down", europe6) + asia, europe4, europe4},
	} {
		w, _, _ := readWorld(t, "place 133.39.0.0/16 JP\n"+test.world)
		s := newTestServer(w)

		for name, want := range map[string]string{"rest.example.org": test.rest, "asia.example.net": test.asia} {
			responses := ask(t, s, name+" A from=133.39.1.1") + ask(t, s, name+" AAAA from=133.39.1.1")

			var got []string
			for _, match := range addressRecord.FindAllStringSubmatch(responses, -1) {
				got = append(got, match[1])
			}
			if strings.Join(got, " ") != want || strings.Count(responses, "NOERROR aa") != 2 {
				t.Errorf("%s: want %s, got:\n%s", test.name, want, responses)
			}
		}
	}
}

// Probes cannot tell a drained node from one that is shutting down, but a drained region's nodes are there to stay.
func TestHostnameLeavesAStoppingNodeForADrainedRegion(t *testing.T) {
	w, _, _ := readWorld(t, "addr europe 198.51.100.1\naddr asia 203.0.113.1 drained\nup europe\ndraining europe")

	if got := ask(t, newTestServer(w), "asia.example.net A"); !strings.Contains(got, "IN A 198.51.100.1") {
		t.Errorf("want europe's address, got:\n%s", got)
	}
}
