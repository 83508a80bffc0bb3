package routing_test

import (
	"cmp"
	"net/netip"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/geo"
)

// visitFrom sends requests from a peer, with a header line.
func visitFrom(e *rig.Edge, peer, target string, requests int, line ...string) {
	var fields []string
	if name, value, ok := strings.Cut(strings.Join(line, ""), ": "); ok {
		fields = []string{name, value}
	}

	r := e.From(peer).NewRequest("GET", target, nil, fields...)
	for range requests {
		e.Send(r)
	}
}

func wantCause(t *testing.T, e *rig.Edge, when, want string) {
	t.Helper()
	share, cause := e.Unlocated()
	if !strings.Contains(cause.Text+cause.Advice, want) || (share > 0) != (want != "") {
		t.Errorf("%s: share %v and cause %q, want %q", when, share, cause, want)
	}
}

func TestUnlocatedNamesTheCause(t *testing.T) {
	const trusted, untrusted, fromJapan = "127.0.0.1", "10.0.0.5", "X-Forwarded-For: 133.39.1.1"

	for _, test := range []struct{ peer, target, line, want string }{
		{untrusted, "", fromJapan, `trusted_proxies: ["10.0.0.5/32"]`},
		{"fd00::5", "", fromJapan, `trusted_proxies: ["fd00::5/128"]`},
		{untrusted, "", "X-Real-IP: 133.39.1.1", "10.0.0.5 sends X-Real-IP, which an edge does not read, and is not"},
		{untrusted, "", "", "private addresses such as 10.0.0.5, with no header"},
		{trusted, "", "X-Real-IP: 133.39.1.1", "trusted proxy at 127.0.0.1 sends X-Real-IP"},
		{trusted, "", "Forwarded: for=133.39.1.1", "sends Forwarded"},
		{trusted, "", "CF-Connecting-IP: 133.39.1.1", "sends CF-Connecting-IP"},
		{trusted, "", "", "127.0.0.1 sends no header"},
		{trusted, "", "X-Forwarded-For: unknown", "ends in no address"},
		{trusted, "", fromJapan + ", 10.0.0.7", "names private addresses such as 10.0.0.7"},
		{trusted, "", "X-Forwarded-For: 8.8.8.8", "database lacks public addresses such as 8.8.8.8"},
		{"8.8.8.8", "/thing/a", "", "database lacks public addresses such as 8.8.8.8"},

		{trusted, "", fromJapan, ""},
		{untrusted, "/-/healthz", "", ""},
		{untrusted, "/network?part=live", "", ""},
		{untrusted, "", "User-Agent: mirrornet-check", ""},
		{untrusted, "", "User-Agent: kube-probe/1.30", ""},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Peer("asia-1", nil)
			e := n.Edge("europe-1")
			visitFrom(e, test.peer, cmp.Or(test.target, "/"), 200, test.line)
			wantCause(t, e, test.peer+" "+test.target+" "+test.line, test.want)
		})
	}
}

func TestUnlocatedBeginsAndEnds(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		visitFrom(e, "8.8.8.8", "/", 199)
		wantCause(t, e, "199 requests", "")

		visitFrom(e, "8.8.8.8", "/", 71)
		visitFrom(e, rig.Japan.String(), "/", 29)
		wantCause(t, e, "270 of 299", "8.8.8.8")

		visitFrom(e, rig.Japan.String(), "/", 1)
		wantCause(t, e, "270 of 300", "")

		visitFrom(e, "8.8.8.8", "/", 400)
		wantCause(t, e, "400 more", "8.8.8.8")

		n.Skip(time.Hour)
		wantCause(t, e, "an hour later", "")

		visitFrom(e, "8.8.8.8", "/", 200)
		n.Place("8.8.8.8", geo.Place{Country: "US"})
		wantCause(t, e, "with a better database", "")
	})
}

func TestUnlocatedSparesLabs(t *testing.T) {
	const proxied = "X-Forwarded-For: 10.1.2.3"
	usual := rig.New(t).Map()
	asia, europe := usual.Regions()[0], usual.Regions()[1]

	campus := asia
	campus.Serves.Networks = []netip.Prefix{netip.MustParsePrefix("10.1.0.0/16")}

	for _, test := range []struct {
		name, canonical, line, want string
		regions                     []region.Region
	}{
		{"one region", "http://rest.test", proxied, "", []region.Region{europe}},
		{"own ranges", "http://rest.test", proxied, "", []region.Region{europe, campus}},
		{"a user on localhost", "http://rest.localhost:8080", "", "", []region.Region{europe, asia}},
		{"a proxy on localhost", "http://rest.localhost:8080", proxied, "10.1.2.3", []region.Region{europe, asia}},
	} {
		rig.RunCase(t, test.name, func(t *testing.T, n *rig.Network) {
			network := usual.Network()
			network.Canonical = []string{test.canonical}
			n.SetMap(network, test.regions...)

			e := n.Edge("europe-1")
			visitFrom(e, "127.0.0.1", "/", 200, test.line)
			wantCause(t, e, test.name, test.want)
		})
	}
}

func TestUnlocatedCountsTheFastPath(t *testing.T) {
	for _, test := range []struct{ line, want string }{
		{"x-real-ip: 133.39.1.1", "trusted proxy at 127.0.0.1 sends X-Real-IP"},
		{"X-Forwarded-For: 10.0.0.7", "names private addresses such as 10.0.0.7"},
		{"X-Forwarded-For: 133.39.1.1", ""},
		{"User-Agent: ELB-HealthChecker/2.0", ""},
	} {
		n := rig.New(t)
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", rig.FastPath)
		c := e.DialFastPath("127.0.0.1")
		c.Warm("GET", "/thing/a", test.line)

		for range 200 {
			c.Do("GET", "/thing/a", test.line)
		}
		wantCause(t, e, test.line, test.want)
	}
}
