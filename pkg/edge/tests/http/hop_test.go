package http_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fetch"
)

// echoClient responds with the client headers that it received.
func echoClient(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	fmt.Fprintf(w, "for=%s proto=%s hop=%q loop=%d", r.Header.Get("X-Forwarded-For"),
		r.Header.Get("X-Forwarded-Proto"), r.Header[header.Hop], fetch.Hops(r.Header))
}

// Forged hop headers do not change the client's address. They can only prevent forwarding.
func TestHopSpoofed(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		keys := edgetest.GossipKeys(t, "k", "old")
		n.Origin("origin", echoClient)
		n.Configure(withHopKeys(keys), edgetest.TrustingNoProxy)
		n.Edges("europe-1", "asia-1")
		client := n.Node("europe-1").From("203.0.113.4")

		now := time.Now()
		asked := fetch.Asked{Method: "POST", Target: edgetest.Unkeyed, Authority: "europe.test"}
		hop := fetch.Hop{Node: "asia-1", Client: rig.Japan, Proto: "https", At: now}
		good := keys.Sign(hop, asked)
		const itself = "for=203.0.113.4 proto=http hop=[]"
		for _, tt := range []struct {
			name   string
			fields []string
			want   string
		}{
			{"nothing", nil, itself + " loop=1"},
			{"X-Forwarded-For", []string{"X-Forwarded-For", rig.Japan.String(), "X-Forwarded-Proto", "https", "Forwarded",
				"for=" + rig.Japan.String()}, itself + " loop=1"},
			{"CDN-Loop", []string{"CDN-Loop", "mirrornet"}, itself + " loop=2"},
			{"unsigned", []string{header.Hop, edgetest.GossipKeys(t).Sign(hop, asked)}, itself + " loop=1"},
			{"by a key of its own", []string{header.Hop, edgetest.GossipKeys(t, "x").Sign(hop, asked)}, itself + " loop=1"},
			{"for another target", []string{header.Hop, keys.Sign(hop, fetch.Asked{Method: "POST", Target: "/elsewhere",
				Authority: "europe.test"})}, itself + " loop=1"},
			{"for another method", []string{header.Hop,
				keys.Sign(hop, fetch.Asked{Method: "GET", Target: edgetest.Unkeyed,
					Authority: "europe.test"})}, itself + " loop=1"},
			{"for another host", []string{header.Hop,
				keys.Sign(hop, fetch.Asked{Method: "POST", Target: edgetest.Unkeyed, Authority: "asia.test"})}, itself + " loop=1"},
			{"client changed", []string{header.Hop, strings.Replace(good, rig.Japan.String(), "192.0.2.7", 1)},
				itself + " loop=1"},
			{"of yesterday", []string{header.Hop,
				keys.Sign(fetch.Hop{Node: "asia-1", Client: rig.Japan, At: now.Add(-24 * time.Hour)}, asked)}, itself + " loop=1"},
			{"two fields", []string{header.Hop, good, header.Hop, good}, itself + " loop=1"},
			{"garbage", []string{header.Hop, "v=1"}, itself + " loop=1"},
			{"as an edge would", []string{header.Hop, good, "CDN-Loop", "mirrornet"},
				"for=" + rig.Japan.String() + " proto=https hop=[] loop=2"},
			{"as an edge would, by the second key", []string{header.Hop, edgetest.GossipKeys(t, "old").Sign(hop, asked),
				"CDN-Loop", "mirrornet"}, "for=" + rig.Japan.String() + " proto=https hop=[] loop=2"},
		} {
			if w := client.Do("POST", edgetest.Unkeyed, "", tt.fields...); w.Status != 200 || w.Body != tt.want {
				t.Errorf("%s: %d %s, want %s", tt.name, w.Status, w.Body, tt.want)
			}
		}
		for _, forged := range [][]string{{"X-Forwarded-For", rig.Japan.String()},
			{header.Hop, edgetest.GossipKeys(t).Sign(hop, asked)}} {
			if w := client.From("127.0.0.1").Do("POST", edgetest.Unkeyed, "",
				forged...); w.Body != "for=127.0.0.1 proto=http hop=[] loop=1" {
				t.Errorf("%q from loopback, which nobody trusts here: got %v", forged, w)
			}
		}
		// A browser is routed by its real address, not by the one that it claims.
		navigation := []string{"Host", "rest.test", "Sec-Fetch-Mode", "navigate", "Accept", "text/html"}
		for _, forged := range [][]string{{"X-Forwarded-For", rig.Japan.String()},
			{header.Hop, edgetest.GossipKeys(t).Sign(hop,
				fetch.Asked{Method: "GET", Target: "/", Authority: "rest.test"})}} {
			if w := client.Get("/thing/a", append(navigation, forged...)...); w.Status != 200 ||
				w.Header.Get("Mirror-Nearest") == "asia" {
				t.Errorf("%v: %d, nearest %s", forged, w.Status, w.Header.Get("Mirror-Nearest"))
			}
		}
		// The loop guard needs no signature.
		if w := client.Get("/thing/a", "CDN-Loop", "mirrornet, mirrornet", "CDN-Loop",
			"mirrornet"); w.Status != http.StatusLoopDetected {
			t.Errorf("after three hops: %d", w.Status)
		}
	})
}

// The client's address and scheme reach the origin through two edges.
func TestHopNamesTheClient(t *testing.T) {
	keys := map[string]*atomic.Pointer[fetch.HopKeys]{"europe-1": {}, "asia-1": {}}
	skew := map[string]*atomic.Int64{"europe-1": {}, "asia-1": {}}
	for _, k := range keys {
		k.Store(edgetest.GossipKeys(t, "a"))
	}
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", echoClient)
		n.Configure(func(c *rig.Config) {
			c.HopKeys = func() *fetch.HopKeys { return keys[c.Node].Load() }
			c.Now = func() time.Time { return time.Now().Add(time.Duration(skew[c.Node].Load())) }
		})
		n.Edges("europe-1", "asia-1")

		ask := func() string { // europe's node proxies requests for asia's host
			t.Helper()
			w := n.Node("europe-1").From("198.51.100.7").Do("POST", edgetest.Unkeyed, "", "Host", "asia.test")
			if w.Status != 200 || w.Header.Get("Mirror-Region") != "asia" {
				t.Errorf("%d %s %v", w.Status, w.Body, w.Header)
			}
			return w.Body
		}
		const client = "for=198.51.100.7 proto=http hop=[] loop=2"
		unknown := fmt.Sprintf("for=%s proto=http hop=[] loop=2", n.Node("europe-1").Addr)
		if got := ask(); got != client {
			t.Errorf("one key: %s", got)
		}
		// Key rotation: both nodes know the new key before one signs with it.
		for _, step := range []struct{ node, keys string }{{"asia-1", "an"}, {"europe-1", "an"}, {"europe-1", "na"},
			{"asia-1", "na"}, {"europe-1", "n"}, {"asia-1", "n"}} {
			keys[step.node].Store(edgetest.GossipKeys(t, strings.Split(step.keys, "")...))
			if got := ask(); got != client {
				t.Errorf("%s has %s: %s", step.node, step.keys, got)
			}
		}
		// With a clock that is 5 minutes off, the client's address is lost, but the request succeeds.
		for _, off := range []time.Duration{5 * time.Minute, -5 * time.Minute} {
			skew["europe-1"].Store(int64(off))
			if got := ask(); got != unknown {
				t.Errorf("clock off by %s: %s", off, got)
			}
		}
		log := n.Node("asia-1").Log.String()
		if strings.Count(log, "\n") != 1 || !strings.Contains(log, "node=europe-1") ||
			!strings.Contains(log, "ahead=5m0s") {
			t.Errorf("asia's log, one line a minute: %s", log)
		}
		if m := n.Node("asia-1").MetricsPage(); !strings.Contains(m,
			`mirrornet_hops_total{node="asia-1",region="asia",result="clock"} 2`) {
			t.Errorf("not counted")
		}
		// The same holds for different keys.
		skew["europe-1"].Store(0)
		keys["europe-1"].Store(edgetest.GossipKeys(t, "x"))
		if got := ask(); got != unknown {
			t.Errorf("another key: %s", got)
		}
	})
}

// Without keys, only hops from loopback are trusted.
func TestHopsOnLoopback(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", echoClient)
		n.Configure(withHopKeys(edgetest.GossipKeys(t)), edgetest.TrustingNoProxy)
		client, asia := n.Edge("europe-1").From(edgetest.Outsider), n.Edge("asia-1")
		asia.Handle(func(w http.ResponseWriter, r *http.Request) {
			r.RemoteAddr = "127.0.0.1:5" // both nodes are on one machine
			asia.ServeHTTP(w, r)
		})

		if w := client.Do("POST", edgetest.Unkeyed, "", "Host",
			"asia.test"); w.Body != "for=203.0.113.4 proto=http hop=[] loop=2" {
			t.Errorf("proxied: %s", w.Body)
		}
		hop := edgetest.GossipKeys(t).Sign(fetch.Hop{Node: "asia-1", Client: netip.MustParseAddr("192.0.2.7"),
			At: time.Now()},
			fetch.Asked{Method: "POST", Target: edgetest.Unkeyed, Authority: "europe.test"})
		for remote, want := range map[string]string{"127.0.0.1": "192.0.2.7", "::1": "192.0.2.7",
			"203.0.113.4": "203.0.113.4", "10.0.0.1": "10.0.0.1"} {
			if w := client.From(remote).Do("POST", edgetest.Unkeyed, "", header.Hop,
				hop); !strings.HasPrefix(w.Body, "for="+want+" ") {
				t.Errorf("from %s: %s", remote, w.Body)
			}
		}
		alone := n.Edge("europe-1", func(c *rig.Config) { c.HopKeys = nil }) // a standalone node trusts no hop
		if w := alone.From("127.0.0.1").Do("POST", edgetest.Unkeyed, "", header.Hop,
			hop); !strings.HasPrefix(w.Body, "for=127.0.0.1 ") {
			t.Errorf("alone: %s", w.Body)
		}
	})
}

// No header changes the address of an untrusted client.
func FuzzForwarded(f *testing.F) {
	n := rig.New(f)
	origin := n.Origin("origin", rig.Respond(http.StatusNoContent, ""))
	e := n.Edge("europe-1", rig.NoCatalogue)
	f.Add("203.0.113.9, 192.0.2.1", "for=192.0.2.1;proto=https", "mirrornet; node=\"x\"",
		"v=1; t=1764086400; node=asia-1; client=192.0.2.1; sig=AAAA", "192.0.2.1")
	f.Add(", ,::1%eth0", "", "mirrornet,mirrornet,mirrornet", "v=1; t=1; node=%zz", "")
	f.Fuzz(func(t *testing.T, xff, forwarded, loop, hop, realIP string) {
		if strings.ContainsFunc(loop, func(r rune) bool { return r < ' ' || r == 0x7f }) { // no server accepts it
			return
		}

		r := httptest.NewRequest("POST", "/a", nil)
		r.RemoteAddr, r.Host = "203.0.113.4:5", "europe.test"
		r.Header = http.Header{"X-Forwarded-For": {xff, xff}, "Forwarded": {forwarded}, "Cdn-Loop": {loop},
			"Mirror-Hop": {hop}, "X-Real-Ip": {realIP},
			"X-Forwarded-Proto": {"https"}, "X_forwarded_for": {xff}}
		w := e.Send(r)
		if w.Status == http.StatusLoopDetected && fetch.Hops(r.Header) > fetch.MaxHops {
			return
		}
		if w.Status != http.StatusNoContent {
			t.Fatalf("%d %s", w.Status, w.Body)
		}
		for name, values := range origin.Requests()[0].Header {
			if proxyHeader.MatchString(name) &&
				!(name == "X-Forwarded-For" && len(values) == 1 && values[0] == "203.0.113.4") &&
				!(name == "X-Forwarded-Proto" && len(values) == 1 && values[0] == "http") {
				t.Fatalf("the origin received %s: %q", name, values)
			}
		}
	})
}

var proxyHeader = regexp.MustCompile(`(?i)forwarded|^mirror.|^x.real.ip$`)
