package livecheck

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/status"
)

// A gossipPair is europe-1's check, and the sockets of its peer asia-1.
type gossipPair struct {
	*checker
	port     net.Listener // for gossip
	server   *httptest.Server
	restarts atomic.Int64
}

func newGossipPair(t *testing.T, own string) *gossipPair {
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	p := &gossipPair{checker: newChecker(), port: port}
	p.server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(status.Report{Node: "asia-1", Started: time.Unix(p.restarts.Load(), 0),
			Nodes: []status.Node{{Name: "europe-1", Membership: "alive"}}})
	}))
	t.Cleanup(func() { port.Close(); p.server.Close() })

	p.Local = true
	p.Node.Gossip = []gossip.Node{
		{Name: "europe-1", Self: true, Addr: netip.MustParseAddrPort(own)},
		{Name: "asia-1", State: gossip.Alive, Advertise: p.server.URL, Addr: netip.MustParseAddrPort(port.Addr().String())},
	}

	peers := p.askPeers(t.Context())
	p.peers = func() []peer { return peers }
	return p
}

func TestGossipPortThatIsClosedForTCP(t *testing.T) {
	const closed = "asia-1 is closed for TCP: connection refused"

	for _, test := range []struct {
		name    string
		arrange func(*gossipPair)
		want    []row
	}{
		{"it is closed", func(*gossipPair) {}, []row{{Warning, closed, ""}}},
		{"a third node is down too", func(p *gossipPair) {
			p.Node.Nodes = append(p.Node.Nodes, status.Node{Name: "africa-1", Absent: true})
		}, []row{{Warning, "no response from africa-1", ""}, {Warning, closed, ""}}},
		{"the check runs on another machine", func(p *gossipPair) { p.Local = false }, []row{{OK, "asia-1", ""}}},
		{"the peer has just stopped", func(p *gossipPair) { p.server.Close() }, []row{{OK, "asia-1", ""}}},
		{"the peer has just restarted", func(p *gossipPair) { p.restarts.Add(1) }, []row{{OK, "asia-1", ""}}},
		{"the peer is down", func(p *gossipPair) { p.peers()[0].err = net.ErrClosed },
			[]row{{Warning, "no response from asia-1", ""}}},
		{"no gossip passes", func(p *gossipPair) { p.peers()[0].State = gossip.Dead }, []row{{Failed, "UDP and TCP", ""}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := newGossipPair(t, "127.0.0.1:7946")
			p.port.Close()
			test.arrange(p)

			results := p.checkGossip(t.Context())
			if len(results) != len(test.want) {
				t.Fatalf("got %+v, want %v", results, test.want)
			}
			for i, want := range test.want {
				expect(t, results[i], want.state, want.text)
			}
		})
	}
}

func TestGossipPortIsTriedFromTheNodesAddress(t *testing.T) {
	for own, want := range map[string]string{"127.0.0.2:7946": "127.0.0.2", "192.0.2.1:7946": "127.0.0.1"} {
		p := newGossipPair(t, own)
		expect(t, worst(p.checkGossip(t.Context())...), OK, "asia-1")

		p.port.(*net.TCPListener).SetDeadline(time.Now().Add(time.Minute))
		conn, err := p.port.Accept()
		if err != nil {
			t.Fatal(err)
		}
		conn.Close()

		if got := hostOf(conn.RemoteAddr().String()); got != want {
			t.Errorf("a node at %s connects from %s, want %s", own, got, want)
		}
	}
}
