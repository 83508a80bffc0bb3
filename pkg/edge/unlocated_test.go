package edge_test

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/region"
)

// visitFrom sends n requests from a peer, with header lines.
func (s *setup) visitFrom(peer, target string, n int, lines ...string) {
	for range n {
		r := httptest.NewRequest("GET", target, nil)
		r.RemoteAddr, r.Host = peer+":5", "europe.test"
		for _, line := range lines {
			if name, value, ok := strings.Cut(line, ": "); ok {
				r.Header.Set(name, value)
			}
		}
		s.edge.ServeHTTP(httptest.NewRecorder(), r)
	}
}

func (s *setup) wantCause(t *testing.T, when, want string) {
	t.Helper()
	share, cause := s.edge.Unlocated()
	if !strings.Contains(cause, want) || (share > 0) != (want != "") {
		t.Errorf("%s: share %v and cause %q, want %q", when, share, cause, want)
	}
}

func TestUnlocatedNamesTheCause(t *testing.T) {
	const trusted, untrusted, fromJapan = "127.0.0.1", "10.0.0.5", "X-Forwarded-For: 133.39.1.1"

	for _, test := range []struct{ peer, target, line, want string }{
		{untrusted, "", fromJapan, `trusted_proxies: ["10.0.0.5/32"]`},
		{"[fd00::5]", "", fromJapan, `trusted_proxies: ["fd00::5/128"]`},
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
		s := newEdge(t)
		s.visitFrom(test.peer, cmp.Or(test.target, "/"), 200, test.line)
		s.wantCause(t, test.peer+" "+test.target+" "+test.line, test.want)
	}
}

func TestUnlocatedBeginsAndEnds(t *testing.T) {
	s := newEdge(t)
	s.visitFrom("8.8.8.8", "/", 199)
	s.wantCause(t, "199 requests", "")

	s.visitFrom("8.8.8.8", "/", 71)
	s.visitFrom(japan.String(), "/", 29)
	s.wantCause(t, "270 of 299", "8.8.8.8")

	s.visitFrom(japan.String(), "/", 1)
	s.wantCause(t, "270 of 300", "")

	s.visitFrom("8.8.8.8", "/", 400)
	s.wantCause(t, "400 more", "8.8.8.8")

	s.clock.Add(int64(time.Hour))
	s.wantCause(t, "an hour later", "")

	s.visitFrom("8.8.8.8", "/", 200)
	s.world.places[netip.MustParseAddr("8.8.8.8")] = geo.Place{Country: "US"}
	s.wantCause(t, "with a better database", "")
}

func TestUnlocatedSparesLabs(t *testing.T) {
	const proxied = "X-Forwarded-For: 10.1.2.3"
	usual := testMap(t)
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
		network := usual.Network()
		network.Canonical = []string{test.canonical}
		m, err := region.NewMap(network, test.regions...)
		if err != nil {
			t.Fatal(err)
		}

		s := newEdge(t, func(c *edge.Config) { c.Maps = &testWorld{m: m} })
		s.visitFrom("127.0.0.1", "/", 200, test.line)
		s.wantCause(t, test.name, test.want)
	}
}

func TestUnlocatedCountsTheFastPath(t *testing.T) {
	for _, test := range []struct{ line, want string }{
		{"x-real-ip: 133.39.1.1", "trusted proxy at 127.0.0.1 sends X-Real-IP"},
		{"X-Forwarded-For: 10.0.0.7", "names private addresses such as 10.0.0.7"},
		{"X-Forwarded-For: 133.39.1.1", ""},
		{"User-Agent: ELB-HealthChecker/2.0", ""},
	} {
		l := newLaneEdge(t)
		c := l.client("127.0.0.1")
		c.warm("GET", "/thing/a", test.line)

		for range 201 { // the last one may be noted after its response
			fmt.Fprintf(c.conn, "GET /thing/a HTTP/1.1\r\nHost: europe.test\r\n%s\r\n\r\n", test.line)
			resp, err := http.ReadResponse(c.in, nil)
			if err != nil {
				t.Fatal(err)
			}
			resp.Body.Close()
		}
		l.wantCause(t, test.line, test.want)
	}
}
