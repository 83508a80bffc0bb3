package acme

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mholt/acmez/v3/acme"

	"mirrornet/pkg/util/wake"
)

const lifetime = 3 * time.Minute

// A simulation runs managers in virtual time, to test their coordination. The tests of cmd/edge use a real CA and real
// gossip.
type simulation struct {
	t              *testing.T
	nodes          sync.Map // *testNode by name
	orders, active atomic.Int32
}

func simulate(t *testing.T, f func(*simulation)) {
	synctest.Test(t, func(t *testing.T) { f(&simulation{t: t}) })
}

// A testNode is a manager with its Network and authority.
type testNode struct {
	*simulation
	config     Config
	manager    *Manager
	stop       func()
	statements sync.Map
	keys       [][]byte
	delay      time.Duration // of each order
	err        error         // of each order
	advice     time.Time

	withoutACME bool // the node is only a member of the network

	// transport, if not nil, leads to a [testCA], which then issues in place of the node itself.
	transport http.RoundTripper
	ahead     time.Duration // of the node's clock
}

func (s *simulation) start(name string, change func(*testNode)) *testNode {
	n := &testNode{simulation: s, keys: [][]byte{[]byte("key")}, delay: time.Second}
	n.config = Config{
		Directory: "https://127.0.0.1/unused", Dir: s.t.TempDir(), Logger: slog.New(slog.DiscardHandler),
		Network: n, Challenges: NewChallenges(n, nil), Keys: func() [][]byte { return n.keys },
		Names: func() []string { return []string{"a.test", "b.test"} },
	}
	if change != nil {
		change(n)
	}
	var err error
	if n.manager, err = New(n.config); err != nil {
		s.t.Fatal(err)
	}
	if n.transport != nil {
		n.manager.issuer.(*issuer).transport = n.transport
	} else {
		n.manager.issuer = n
	}
	s.nodes.Store(name, n)
	if n.withoutACME {
		return n
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { n.manager.Run(ctx) })
	n.stop = func() { cancel(); wg.Wait(); s.nodes.Delete(name) }
	s.t.Cleanup(n.stop)
	synctest.Wait()
	return n
}

func (s *simulation) wantOrders(want int32) {
	s.t.Helper()
	if got := s.orders.Load(); got != want {
		s.t.Errorf("%d orders, want %d", got, want)
	}
}

// after advances the time. It then checks the total of orders, and that no node lacks a certificate.
func (s *simulation) after(d time.Duration, orders int32) {
	s.t.Helper()
	time.Sleep(d)
	s.wantOrders(orders)
	for name, n := range s.nodes.Range {
		if status := n.(*testNode).manager.Status(time.Now()); status.Problems != nil || !status.Expiry.After(time.Now()) {
			s.t.Errorf("%s: %+v", name, status)
		}
	}
}

func (n *testNode) Peers() (names []string) {
	for name, peer := range n.nodes.Range {
		if peer != n {
			names = append(names, name.(string))
		}
	}
	return names
}

func (n *testNode) Publish(topic, value string) error {
	n.statements.Store(topic, value)
	return nil
}

func (n *testNode) Statements(topic string) map[string]string {
	values := map[string]string{}
	for name, peer := range n.nodes.Range {
		if value, ok := peer.(*testNode).statements.Load(topic); ok && peer != n {
			values[name.(string)] = value.(string)
		}
	}
	return values
}

func (n *testNode) Query(_ context.Context, name, topic string) ([]byte, error) {
	time.Sleep(50 * time.Millisecond)
	defer time.Sleep(50 * time.Millisecond)
	peer, ok := n.nodes.Load(name)
	if !ok {
		return nil, errors.New("not a member")
	}
	if peer.(*testNode).withoutACME {
		return nil, nil
	}
	if topic == topicChallenge {
		return peer.(*testNode).config.Challenges.Respond(topic), nil
	}
	return n.shiftTimes(topic, peer.(*testNode).manager.Respond(topic), peer.(*testNode).ahead-n.ahead), nil
}

// shiftTimes stands in for different clocks, because a simulation has only one. To a node whose clock is ahead, all
// times from its peers seem early.
func (n *testNode) shiftTimes(topic string, sealed []byte, by time.Duration) []byte {
	data, err := unseal(n.keys, topic, sealed)
	if by == 0 || err != nil {
		return sealed
	}

	if topic == topicIndex {
		var x index
		json.Unmarshal(data, &x)
		x.Clock = x.Clock.Add(by)
		data, _ = json.Marshal(x)
	} else {
		r, _ := decodeRecord(data)
		data, _ = json.Marshal(r.delayed(by))
	}
	return seal(n.keys, topic, data)
}

func (n *testNode) issue(ctx context.Context, name string) (record, error) {
	n.orders.Add(1)
	defer n.active.Add(-1)
	if n.active.Add(1) > 1 {
		n.t.Error("two nodes order at once")
	}
	if !wake.After(ctx, n.delay) || n.err != nil {
		return record{}, cmp.Or(ctx.Err(), n.err)
	}
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{DNSNames: []string{name}, NotAfter: time.Now().Add(lifetime)}
	cert, _ := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, _ := x509.MarshalPKCS8PrivateKey(private)
	return certificateRecord(name, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
}

func (n *testNode) renewalInfo(context.Context, *x509.Certificate) (info acme.RenewalInfo, err error) {
	if n.advice.IsZero() {
		return info, acme.ErrUnsupported
	}

	info.SuggestedWindow.Start, info.SuggestedWindow.End, info.SelectedTime = n.advice, n.advice, n.advice
	return info, nil
}
