package livecheck

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/admin"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/geoip/geoupdate"
	"mirrornet/pkg/test/kit/edgefiles"
	"mirrornet/pkg/test/kit/storetest"
	"mirrornet/pkg/transport/reqguard"
)

// cmd/edge tests the checks on running nodes. These tests cover the faults that loopback cannot produce.

var thisMachine = []netip.Addr{netip.MustParseAddr("127.0.0.1")}

func newChecker() *checker {
	c := &checker{Timeout: time.Minute, region: status.Region{Name: "europe", State: "serving"}}
	c.Node.Node, c.Node.Region = "europe-1", "europe"
	c.Node.Nodes = []status.Node{{Name: "europe-1", Region: "europe", State: "serving", Self: true},
		{Name: "asia-1", Region: "asia", State: "serving"}}
	c.peers = func() []peer { return nil }
	return c
}

func expect(t *testing.T, got Result, state State, text string) {
	t.Helper()
	if got.State != state || !strings.Contains(got.Detail+" "+got.Advice, text) {
		t.Errorf("got %+v, want %s with %q", got, state, text)
	}
}

func addresses(texts string) (list []netip.Addr) {
	for text := range strings.FieldsSeq(texts) {
		list = append(list, netip.MustParseAddr(text))
	}
	return list
}

func TestRecords(t *testing.T) {
	for _, test := range []struct {
		records, regionState string
		canonical            bool
		state                State
		text                 string
	}{
		{"192.0.2.1 2001:db8::1", "serving", false, OK, "2001:db8::1"},
		{"192.0.2.1", "serving", false, Warning, "AAAA record"},
		{"2001:db8::1", "serving", false, Warning, "an A record"},
		{"192.0.2.1 2001:db8::9", "serving", false, Warning, "2001:db8::9 is not among"},
		{"192.0.2.1 2001:db8::2", "serving", false, Failed, "address of region asia"},
		{"192.0.2.2 2001:db8::2", "draining", false, OK, ""},
		{"192.0.2.2", "serving", true, OK, ""},
		{"127.0.1.1", "serving", true, Warning, "/etc/hosts"},
	} {
		c := newChecker()
		c.region.State = test.regionState
		c.setup.Addresses = addresses("192.0.2.1 2001:db8::1")
		c.Node.Keys = []adminapi.KeyHolder{
			{Node: "asia-1", Addresses: []string{"192.0.2.2", "2001:db8::2"}},
		}

		s := site{url: &url.URL{Host: "a.example.test"}, canonical: test.canonical, addresses: addresses(test.records)}
		expect(t, c.judgeName(s), test.state, test.text)
	}
}

func TestViewOfOtherNodes(t *testing.T) {
	for _, test := range []struct {
		name string
		seen status.Node // europe-1, as asia-1 reports it
		skew time.Duration
		run  func(*checker, context.Context) []Result
		text string
	}{
		{"gossip", status.Node{Membership: "dead", State: "serving"}, 0, (*checker).checkGossip, "UDP and TCP port 7946"},
		{"advertise", status.Node{Membership: "alive", State: "unreachable"}, 0, (*checker).checkAdvertise, "TCP port 8080"},
		{"clock", status.Node{}, -10 * time.Minute, (*checker).checkClock, "ahead of asia-1"},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.seen.Name = "europe-1"
			asia := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				report := status.Report{Node: "asia-1", Time: time.Now().Add(test.skew), Nodes: []status.Node{test.seen}}
				json.NewEncoder(w).Encode(report)
			}))
			defer asia.Close()

			c := newChecker() // not local, so it does not contact the advertised URL
			c.setup.Advertise = "http://localhost:8080"
			c.Node.Gossip = []gossip.Node{
				{Name: "europe-1", Self: true, Addr: netip.MustParseAddrPort("127.0.0.1:7946")},
				{Name: "asia-1", State: gossip.Alive, Advertise: asia.URL},
			}
			c.peers = func() []peer { return c.askPeers(t.Context()) }

			expect(t, test.run(c, t.Context())[0], Failed, test.text)
		})
	}
}

func TestGossipWithoutUDP(t *testing.T) {
	for _, test := range []struct {
		known, rtt time.Duration
		want       State
	}{{time.Minute, 0, Warning}, {time.Minute, time.Millisecond, OK}, {time.Second, 0, OK}} {
		c := newChecker()
		c.Node.Time = time.Now()
		asia := gossip.Node{Name: "asia-1", State: gossip.Alive, Since: c.Node.Time.Add(-test.known), RTT: test.rtt}
		c.Node.Gossip = []gossip.Node{asia}
		c.peers = func() []peer {
			return []peer{{Node: asia, report: status.Report{Nodes: []status.Node{{Name: "europe-1", Membership: "alive"}}}}}
		}

		expect(t, c.judgeGossip(t.Context()), test.want, "")
	}
}

// Gossip's list lacks the nodes that were away at the node's start, and keeps a forgotten one for some minutes.
func TestGossipCheckFollowsTheListOfMembers(t *testing.T) {
	self := gossip.Node{Name: "europe-1", Self: true, Addr: netip.MustParseAddrPort("127.0.0.1:7946")}

	c := newChecker()
	c.peers = func() []peer { return c.askPeers(t.Context()) }
	c.Node.Gossip, c.Node.Nodes[1].Absent, c.Node.Alone = []gossip.Node{self}, true, true
	expect(t, c.judgeGossip(t.Context()), Failed, "it reaches none of asia-1")

	forgotten := gossip.Node{Name: "asia-1", State: gossip.Dead, Advertise: "none://asia-1"}
	c.Node.Gossip, c.Node.Nodes, c.Node.Alone = []gossip.Node{self, forgotten}, c.Node.Nodes[:1], false
	expect(t, c.judgeGossip(t.Context()), Skipped, "no other node")

	c.Node.Nodes = append(c.Node.Nodes, status.Node{Name: "asia-1", Absent: true})
	c.peers = func() []peer {
		report := status.Report{Nodes: []status.Node{{Name: "europe-1", Membership: "alive"}}}
		return []peer{{Name: "africa-1", State: gossip.Alive, report: report}}
	}
	expect(t, c.judgeGossip(t.Context()), Warning, "no response from asia-1")
}

func TestKnownCauseOfAFailedJoinIsTheAdvice(t *testing.T) {
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()

	for name, peers := range map[string][]peer{
		"it knows no node": nil,
		"HTTP passes":      {{Name: "asia-1", State: gossip.Dead}},
		"nothing passes":   {{Name: "asia-1", err: errNoNode}},
	} {
		c := newChecker()
		c.Local, c.setup.Join = true, []string{other.Listener.Addr().String()}
		c.Node.Alone, c.Node.JoinError = true, "the keys differ"
		c.Node.JoinAdvice = "copy the key"
		c.peers = func() []peer { return peers }

		got := c.judgeGossip(t.Context())
		if got.State != Failed || !strings.HasSuffix(got.Detail, "the keys differ") ||
			!strings.HasPrefix(got.Advice, "copy the key") {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestFailedDownloadGetsAdvice(t *testing.T) {
	c := newChecker()
	c.Node.NodeProblems = geoupdate.Status{Source: "dbip", Failures: 1, Error: "no route"}.Problems("geo.update")
	expect(t, c.checkGeoIP(t.Context())[0], Warning, "check geo.update")
}

func TestFaultsHaveOneRowEach(t *testing.T) {
	c := newChecker()
	c.setup.Origins = []adminapi.Origin{{URL: "http://a.test"}, {URL: "http://b.test"}}
	c.Node.Origins = []status.Origin{
		{Order: 1, State: "serving", Published: &status.Published{Serial: 5}},
		{Order: 2, State: "serving", Published: &status.Published{Serial: 4}},
	}
	c.Node.NodeProblems = []problem.Problem{problem.New(problem.DiskFull, "", "it is full").Advise("free space"),
		originfault.InReport(c.Node.Report)[0].Problem(c.Node.Node)}

	origins := c.checkOrigins(t.Context())
	expect(t, origins[0], OK, "")
	expect(t, origins[1], Warning, "serial 4")
	expect(t, c.checkDisk(t.Context())[0], Warning, "free space")
	expect(t, c.checkProblems(t.Context())[0], OK, "")
}

func TestAddressFamilySeenByOtherNodes(t *testing.T) {
	c := newChecker()
	c.region.URL = "https://europe.example.test"
	c.peers = func() []peer {
		regions := []status.Region{{Name: "europe", NoIPv6: true}}
		return []peer{{Name: "asia-1", report: status.Report{Regions: regions}}}
	}

	s := site{url: &url.URL{Scheme: "https", Host: "europe.example.test"}}
	s.visits = []visit{{from: status.Report{Node: "europe-1", Region: "europe"}}}
	expect(t, c.judgeURL(s), Failed, "Open TCP port 443 for IPv6")
}

// A slow response must not look like a wrong clock.
func TestClockAllowsForTheRoundTrip(t *testing.T) {
	sent := time.Now()
	slow := Read(sent, sent, sent.Add(3*time.Minute))
	expect(t, judgeClock(Reading{}, []referenceClock{{name: "asia-1", clock: slow, signed: true}}), OK, "asia-1")
}

func TestCertificateTrustAndRenewal(t *testing.T) {
	authority, now := edgefiles.NewAuthority(t), time.Now()
	roots := x509.NewCertPool()
	roots.AddCert(authority.Cert)

	shortLived, _ := authority.Sign(&x509.Certificate{DNSNames: []string{"a.example.test"}}, now.Add(50*time.Minute))
	chain := []*x509.Certificate{shortLived}

	c := newChecker()
	c.setup.ACME = true
	c.Roots, c.OwnRoots = x509.NewCertPool(), roots
	expect(t, c.judgeChain("a.example.test", chain, now), Warning, "advertise_ca_file")

	c.Roots = roots
	expect(t, c.judgeChain("a.example.test", chain, now), OK, "valid until")
	expect(t, c.judgeChain("a.example.test", chain, now.Add(40*time.Minute)), Warning, "ACME order")
	expect(t, c.judgeChain("a.example.test", chain, now.Add(-3*time.Hour)), Failed, "valid only from")
}

func TestOpenAdminListener(t *testing.T) {
	for guarded, want := range map[bool]State{false: Failed, true: Warning} {
		token := func() (string, error) { return "a long random text", nil }
		handler := admin.New(reqguard.Guard{Token: token, Reads: guarded})
		handler.Status(func() any { return 1 }, nil)
		server := httptest.NewServer(handler)
		defer server.Close()

		c := newChecker()
		c.setup.Admin = server.Listener.Addr().String()
		expect(t, c.judgeOpenAdmin(t.Context(), thisMachine), want, "admin.guard_reads")
	}
}

func TestOpenMemcached(t *testing.T) {
	daemon, c := storetest.MemcachedTCP(t), newChecker()
	port := portOf(daemon.Socket)

	expect(t, c.judgeOpenMemcached(t.Context(), thisMachine, port), Failed, "-l 127.0.0.1")
	expect(t, c.judgeOpenMemcached(t.Context(), addresses("127.0.0.2"), port), OK, "")
}

func TestSilentNameServer(t *testing.T) {
	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()

	c := newChecker()
	c.Timeout, c.Local, c.region.Host = 50*time.Millisecond, true, "europe.example.test"
	c.setup.DNS, c.Resolver = socket.LocalAddr().String(), socket.LocalAddr().String()
	expect(t, c.judgeNameServer(t.Context()), Failed, "over udp: no response within 50 ms")

	s := site{url: &url.URL{Host: c.region.Host}}
	s.addresses, s.err = c.resolve(t.Context(), c.region.Host)
	expect(t, c.judgeName(s), Failed, "the lookup fails: no response")
}

// No response of another machine makes a check panic, or puts a control character into the report.
func FuzzResponse(f *testing.F) {
	f.Add(`{"node": "asia-1\u001b[2J", "region": "asia"}`, `europe-1; hit`)
	f.Add(`{"endpoints": [{"method": "GET", "freshness": {"max_age": 60}, "canaries": ["/a"]}]}`, "")
	f.Add(`<html>`, `"a,b"; fwd=miss,`)

	f.Fuzz(func(t *testing.T, body, cacheStatus string) {
		c := newChecker()
		c.isHit(cacheStatus)

		v := visit{Response: &http.Response{StatusCode: http.StatusOK}, body: []byte(body)}
		v.from, v.err = v.report()

		r := c.judgeVisit(site{url: &url.URL{Host: "europe.example.test"}}, v)
		if strings.ContainsAny(oneLine(r.Detail), "\x1b\n\t") {
			t.Errorf("%q", r.Detail)
		}

		target, _ := v.canary()
		if target != "" && target[0] != '/' {
			t.Errorf("%q would change the host of the request", target)
		}
	})
}

func TestAdviceForAClosedPortNamesTheProxy(t *testing.T) {
	c := newChecker()
	c.setup.HTTP = "127.0.0.1:8080"

	for _, canonical := range []bool{false, true} {
		s := site{url: &url.URL{Scheme: "http", Host: "127.0.0.1:8443"}, canonical: canonical}
		expect(t, c.judgeVisit(s, visit{address: thisMachine[0], err: net.ErrClosed}), Failed, "proxy")
	}
}
