package dns

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/util/geo"
)

// eastAndHome returns a network as home sees it. The region east serves Japan, and has the given state and status.
func eastAndHome(t *testing.T, state region.State, status route.Status) route.World {
	at, _ := geo.At(1, 1)
	m, err := region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: "home"},
		region.Region{Name: "home", URL: "http://home.test", Location: at},
		region.Region{Name: "east", URL: "http://east.test", Location: at, State: state,
			Serves: region.Rules{Countries: []string{"JP"}}})
	if err != nil {
		t.Fatal(err)
	}

	return route.World{Map: m, Self: "home",
		Status: map[region.Name]route.Status{"home": {Serving: true}, "east": status}}
}

// A resolver in Japan asks over IPv6 for the A records of the canonical hostname and of east's.
func TestRegionThatTakesNoClientsIsInNoResponse(t *testing.T) {
	const east, home = "[192.0.2.1]", "[192.0.2.2]"
	addresses := map[region.Name][]Address{"east": {{netip.MustParseAddr("192.0.2.1"), true}},
		"home": {{netip.MustParseAddr("192.0.2.2"), true}}}
	resolver, japan := netip.MustParseAddr("2001:db8::1"), geo.Place{Country: "JP"}

	for _, test := range []struct {
		state    region.State
		status   route.Status
		isolated bool
		want     string
	}{
		{region.Serving, route.Status{Serving: true}, false, east},
		{region.Serving, route.Status{Serving: true, NoV6: true}, false, east},
		{region.Serving, route.Status{Serving: true, ObstacleV6: "no address"}, false, east},
		{region.Serving, route.Status{Serving: true, NoV4: true}, false, home},
		{region.Serving, route.Status{Serving: true, Draining: "until noon"}, false, home},
		{region.Draining, route.Status{Serving: true}, false, home},
		{region.Retired, route.Status{Serving: true}, false, home},
		{region.Serving, route.Status{}, true, home},
		{region.Serving, route.Status{Draining: "until noon"}, true, home},
	} {
		w := eastAndHome(t, test.state, test.status)
		w.Isolated = test.isolated

		f := compileFamily(route.Compile(w), w, addresses, nil, route.IPv4)
		canonical := f.choose(resolver, japan)
		regional, _ := f.forRegionalName("east", &family{}, resolver, japan)
		if fmt.Sprint(canonical) != test.want || fmt.Sprint(regional) != test.want {
			t.Errorf("%+v: canonical %v, regional %v", test, canonical, regional)
		}
	}
}

func TestOnlyRegionsWithClientsNeedAnAddress(t *testing.T) {
	for state, want := range map[region.State]string{region.Serving: noAddress, region.Canary: noAddress,
		region.Draining: "", region.Retired: ""} {
		if got := advise(eastAndHome(t, state, route.Status{Serving: true}), nil, nil)["east"]; got != want {
			t.Errorf("%s: %q", state, got)
		}
	}
}

type fixedRoundTrip time.Duration

func (d fixedRoundTrip) RoundTrip(netip.Addr, region.Name) time.Duration { return time.Duration(d) }

func TestMeasuredRoundTripsAffectResponses(t *testing.T) {
	w := eastAndHome(t, region.Serving, route.Status{Serving: true})
	old := &pool{world: w}

	w.Clients = fixedRoundTrip(time.Millisecond)
	s := compileScopes(w)
	if scope := s.of(netip.MustParseAddr("192.0.2.1"), netip.Prefix{}); scope != 24 || old.same(w, nil) {
		t.Errorf("the scope is %d; the old pool stays: %v", scope, old.same(w, nil))
	}
}

// RFC 9018 §4.3.
func TestCookieHoldsFromFiveMinutesAheadToAnHourOld(t *testing.T) {
	c, from := newCookies([16]byte{1}), netip.MustParseAddr("192.0.2.1")
	cookie := c.append(nil, []byte("12345678"), from, noon)

	for age, want := range map[time.Duration]bool{-301: false, -300: true, 3600: true, 3601: false} {
		if c.good(cookie, from, noon.Add(age*time.Second)) != want {
			t.Errorf("after %d s: want %v", age, want)
		}
	}
}

func TestUDPResponseFitsTheBufferAnd1232Bytes(t *testing.T) {
	const overhead = headerLen + 11 // of a message with one record for the root

	for buffer, limit := range map[int]int{512: 512, 1000: 1000, 4096: 1232} {
		for _, size := range []int{limit, limit + 1} {
			r := &response{q: &query{size: buffer}, name: "."}
			r.add(&dns.NULL{Hdr: r.header(dns.TypeNULL, 0), Data: strings.Repeat("x", size-overhead)})

			if _, err := new(Server).worker(new(counts)).pack(r, false); err != nil || r.Truncated != (size > limit) {
				t.Errorf("%d bytes for a buffer of %d: truncated %v, %v", size, buffer, r.Truncated, err)
			}
		}
	}
}
