package topology_test

import (
	"log/slog"
	"net/netip"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/util/geo"
	"mirrornet/pkg/util/observe"
)

// node is a Tracker in a network of europe-1 and asia-1. A shared list replaces gossip.
type node struct {
	*topology.Tracker
	name       string
	regions    *region.Map
	statements *[]topology.Statement
	rerouted   bool
}

func newNode(t *testing.T, self region.Name, statements *[]topology.Statement) *node {
	point, err := geo.At(10, 10)
	if err != nil {
		t.Fatal(err)
	}
	var regions []region.Region
	for _, name := range []string{"europe", "asia"} {
		regions = append(regions, region.Region{Name: region.Name(name), Title: name, URL: "http://" + name + ".test",
			Host: name + ".test", Location: point, State: region.Serving})
	}
	n := &node{name: string(self) + "-1", statements: statements}
	network := region.Network{Canonical: []string{"http://rest.test"}, Home: self, Navigation: "redirect", API: "serve"}
	if n.regions, err = region.NewMap(network, regions...); err != nil {
		t.Fatal(err)
	}
	n.Tracker = topology.New(topology.Config{
		Node: n.name, Region: self, Maps: n, Members: n, Statements: n,
		Health: health.New(health.Config{}), Metrics: observe.NewMetrics(n.name, string(self)),
		Logger: slog.New(slog.DiscardHandler), Now: time.Now,
		Settings: func() topology.Settings { return topology.Settings{} },
		Canaries: func() []apispec.Canary { return nil },
		Updated:  func(_ *topology.Snapshot, rerouted bool) { n.rerouted = n.rerouted || rerouted },
	})
	n.Refresh()
	n.rerouted = false
	return n
}

func (n *node) Map() *region.Map { return n.regions }

func (n *node) Members() []topology.Member {
	return []topology.Member{{Node: "europe-1", Region: "europe", State: "alive", Self: n.name == "europe-1"},
		{Node: "asia-1", Region: "asia", State: "alive", Self: n.name == "asia-1"}}
}

func (n *node) Share(topic, subject string, value []byte) error {
	*n.statements = append(*n.statements, topology.Statement{Topic: topic, Subject: subject, Writer: n.name, Value: value})
	return nil
}

func (n *node) Statements(topic string) []topology.Statement {
	return slices.DeleteFunc(slices.Clone(*n.statements), func(s topology.Statement) bool { return s.Topic != topic })
}

// Round-trip times measured in one region reach the others and change the routing.
func TestRTTsAreShared(t *testing.T) {
	var statements []topology.Statement
	europe, asia := newNode(t, "europe", &statements), newNode(t, "asia", &statements)
	client, neighbour, now := netip.MustParseAddr("133.39.1.1"), netip.MustParseAddr("133.39.1.200"), time.Now()
	for range 3 {
		europe.ClientRTTs.Observe(client, 250*time.Millisecond, now)
		asia.ClientRTTs.Observe(neighbour, 30*time.Millisecond, now)
	}
	merge := func(n *node) bool {
		now = now.Add(topology.RTTMergeInterval)
		defer n.Refresh()
		return n.UpdateRTTs(now)
	}
	merge(asia)
	for _, n := range []*node{europe, asia} {
		merge(n)
		known := n.Snapshot().Clients
		if known == nil || !n.rerouted {
			t.Fatalf("%s does not route by round-trip times", n.name)
		}
		near := known.RoundTrip(client, "asia").Round(2 * time.Millisecond)
		far := known.RoundTrip(neighbour, "europe").Round(10 * time.Millisecond)
		if near != 30*time.Millisecond || far != 250*time.Millisecond || n.Networks() != 1 {
			t.Errorf("%s: %s to asia, %s to europe, %d networks", n.name, near, far, n.Networks())
		}
	}
	if merge(europe) {
		t.Error("routing changed without new digests")
	}
	asia.Share(topology.RTTTopic, "europe-1/0", []byte{1, 1, 1})
	(&node{name: "stranger", statements: &statements}).Share(topology.RTTTopic, "stranger/0", []byte{1, 1, 1})
	if merge(europe) || europe.Networks() != 1 {
		t.Error("a digest with the wrong writer counts")
	}
}
