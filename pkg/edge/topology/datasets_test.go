package topology_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/geo"
	"mirrornet/pkg/util/observe"
)

// network runs Trackers with real health checks in a synctest bubble. Every node has the default dataset, whose origin
// is in europe. The origin of grch37 is in asia.
type network struct {
	*simnet.Network
	regions *region.Map
	members []topology.Member
	nodes   map[string]*datasetNode

	mu         sync.Mutex // guards the fields below
	statements map[string]topology.Statement
	faults     map[string]fault // by "NODE HOST", "HOST" or "HOST/PATH"
}

// fault is what happens to a probe.
type fault int

const (
	works fault = iota
	refuses
	hangs
	crawls
)

const (
	defaultOrigin = "europe-origin"
	grch37Origin  = "asia-origin"
)

type datasetNode struct {
	*topology.Tracker
	network *network
	name    string
	metrics *observe.Metrics
	grch37  *topology.View // nil if the node lacks the dataset
}

func regionOf(host string) region.Name {
	name, _, _ := strings.Cut(host, "-")
	return region.Name(name)
}

// startNetwork starts the nodes and waits until they know each other. A name that ends in "-old" lacks grch37.
func startNetwork(t *testing.T, change func(*topology.Config), names ...string) *network {
	n := &network{Network: simnet.New(t), nodes: map[string]*datasetNode{},
		statements: map[string]topology.Statement{}, faults: map[string]fault{}}

	var regions []region.Region
	for i, name := range []string{"europe", "asia", "useast"} {
		at, _ := geo.At(10, float64(40*i))
		regions = append(regions, region.Region{Name: region.Name(name), Title: name, URL: "http://" + name + ".test",
			Host: name + ".test", Location: at, State: region.Serving})
	}

	var err error
	n.regions, err = region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: "europe",
		Navigation: "redirect", API: "serve"}, regions...)
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range names {
		n.members = append(n.members, topology.Member{Node: name, Region: regionOf(name), State: "alive",
			Advertise: "http://" + name})
		n.nodes[name] = &datasetNode{network: n, name: name, metrics: observe.NewMetrics(name, "r")}
	}

	var tasks []func(context.Context)
	for i, name := range names {
		tasks = append(tasks, n.nodes[name].build(netip.AddrFrom4([4]byte{192, 0, 2, byte(i + 1)}), change)...)
	}

	for _, host := range append([]string{defaultOrigin, grch37Origin}, names...) {
		n.Host(host).Serve(n)
	}

	var running sync.WaitGroup
	for _, task := range tasks {
		running.Go(func() { task(t.Context()) })
	}
	t.Cleanup(running.Wait)

	time.Sleep(3 * time.Second)
	return n
}

// build returns the node's background tasks.
func (n *datasetNode) build(address netip.Addr, change func(*topology.Config)) []func(context.Context) {
	probes := health.New(health.Config{Client: n.network.Host(n.name).Client(),
		Targets: func() []health.Target { return n.Targets() }})

	settings := topology.Settings{Origins: []*url.URL{{Scheme: "http", Host: defaultOrigin}}, Timeout: 30 * time.Second}
	config := topology.Config{Node: n.name, Region: regionOf(n.name), Addresses: []netip.Addr{address},
		ShieldDetour: 50 * time.Millisecond, Maps: n, Members: n, Statements: n, Health: probes, Metrics: n.metrics,
		Logger: slog.New(slog.DiscardHandler), Now: time.Now, Settings: func() topology.Settings { return settings },
		Canaries: twoCanaries, OriginWorks: func(string) bool { return false }, Updated: func(*topology.Snapshot, bool) {}}
	if change != nil {
		change(&config)
	}

	n.Tracker = topology.New(config)
	n.Refresh()

	if !strings.HasSuffix(n.name, "-old") {
		n.grch37 = n.addDataset("grch37", grch37Origin)
	}
	return []func(context.Context){n.Run, func(ctx context.Context) { probes.Run(ctx) }}
}

func twoCanaries() []apispec.Canary {
	return []apispec.Canary{{Class: "lookup", Target: "/lookup"}, {Class: "vep", Target: "/vep"}}
}

func (n *datasetNode) addDataset(name region.DatasetName, host string) *topology.View {
	return n.Add(name, topology.ViewConfig{Canaries: twoCanaries, Updated: func(*topology.Snapshot, bool) {},
		Origins: func() []region.Origin { return []region.Origin{{URL: &url.URL{Scheme: "http", Host: host}}} }})
}

func (n *datasetNode) Map() *region.Map { return n.network.regions }

func (n *datasetNode) Members() []topology.Member {
	members := slices.Clone(n.network.members)
	for i := range members {
		members[i].Self = members[i].Node == n.name
	}
	return members
}

func (n *datasetNode) Share(topic, subject string, value []byte) error {
	n.network.mu.Lock()
	defer n.network.mu.Unlock()

	n.network.statements[topic+" "+subject] = topology.Statement{Topic: topic, Subject: subject, Writer: n.name,
		Value: value}
	return nil
}

func (n *datasetNode) Statements(topic string) []topology.Statement {
	n.network.mu.Lock()
	defer n.network.mu.Unlock()

	return slices.DeleteFunc(slices.Collect(maps.Values(n.network.statements)), func(s topology.Statement) bool {
		return s.Topic != topic
	})
}

// ServeHTTP answers the probes of all hosts. They take 100 ms between regions.
func (n *network) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	address, _, _ := net.SplitHostPort(r.RemoteAddr)
	prober := n.Host(address).Name

	delay := 2 * time.Millisecond
	if regionOf(r.Host) != regionOf(prober) {
		delay = 100 * time.Millisecond
	}

	n.mu.Lock()
	problem := max(n.faults[r.Host], n.faults[prober+" "+r.Host], n.faults[r.Host+r.URL.Path])
	n.mu.Unlock()

	switch problem {
	case refuses:
		panic(http.ErrAbortHandler)
	case hangs:
		delay = time.Hour
	case crawls:
		delay = 3 * time.Second
	}

	select {
	case <-time.After(delay):
	case <-r.Context().Done():
		return
	}

	if other := n.nodes[r.Host]; other != nil {
		json.NewEncoder(w).Encode(other.Snapshot().ProbeAnswer())
	}
}

// set changes what happens to some probes, and waits until all nodes know.
func (n *network) set(probes string, f fault) {
	n.mu.Lock()
	n.faults[probes] = f
	n.mu.Unlock()

	time.Sleep(12 * time.Second)
}

func (n *datasetNode) metricsPage() string {
	w := httptest.NewRecorder()
	n.metrics.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return w.Body.String()
}

// urls returns the sorted URLs of sources, and checks their dataset.
func urls(t *testing.T, dataset string, sources []fetch.Source) string {
	t.Helper()

	var list []string
	for _, s := range sources {
		list = append(list, s.URL.String())
		if s.Dataset != dataset {
			t.Errorf("%s has the dataset %q, want %q", s.Name, s.Dataset, dataset)
		}
	}

	slices.Sort(list)
	return strings.Join(list, " ")
}

func shieldOf(w *topology.Snapshot) string {
	shield, _ := w.Shield("lookup", "key")
	return shield.Name
}

func TestDatasetUsesOnlyNodesThatServeIt(t *testing.T) {
	withoutGossip := func(c *topology.Config) { c.Statements = nil }
	for _, change := range []func(*topology.Config){nil, withoutGossip} {
		synctest.Test(t, func(t *testing.T) {
			n := startNetwork(t, change, "europe-1", "europe-old", "asia-1", "useast-old")
			node := n.nodes["europe-1"]
			standard, grch37 := node.Snapshot(), node.grch37.Snapshot()

			if got := urls(t, "", standard.Peers()); got != "http://asia-1 http://europe-old http://useast-old" {
				t.Errorf("the default dataset uses %s", got)
			}
			if got := urls(t, "grch37", grch37.Peers()); got != "http://asia-1/datasets/grch37" {
				t.Errorf("grch37 uses %s", got)
			}

			if s := grch37.Status["useast"]; s.Serving || s.Why != "none of its nodes serves grch37" {
				t.Errorf("useast has the status %+v", s)
			}
			if !standard.Status["useast"].Serving || !grch37.Status["asia"].Serving {
				t.Errorf("statuses: %+v and %+v", standard.Status, grch37.Status)
			}
			if len(grch37.Addresses["europe"]) != 1 || len(grch37.Addresses["useast"]) != 0 {
				t.Errorf("grch37 has the addresses %v", grch37.Addresses)
			}
		})
	}
}

func TestEachDatasetHasItsOwnShield(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wideDetour := func(c *topology.Config) { c.ShieldDetour = 150 * time.Millisecond }
		n := startNetwork(t, wideDetour, "europe-1", "asia-1", "useast-1")
		node := n.nodes["useast-1"]

		if a, b := shieldOf(node.Snapshot()), shieldOf(node.grch37.Snapshot()); a != "europe-1" || b != "asia-1" {
			t.Errorf("the shields are %q and %q", a, b)
		}

		n.set("asia-1 "+grch37Origin, refuses)
		if a, b := shieldOf(node.Snapshot()), shieldOf(node.grch37.Snapshot()); a != "europe-1" || b != "europe-1" {
			t.Errorf("after asia lost the origin of grch37, the shields are %q and %q", a, b)
		}
	})
}

func TestOriginFaultStaysInItsDataset(t *testing.T) {
	healthy := func(w *topology.Snapshot) bool {
		return !w.Down && !w.Busy && !w.Slow && !w.Isolated && len(w.LostClasses) == 0 && !w.RegionsFirst("vep") &&
			w.OtherRegionHasOrigin("vep") && w.Status["asia"].Serving && w.Status["europe"].Serving
	}
	down := func(w *topology.Snapshot) bool { return w.Down && !w.OtherRegionHasOrigin("") }

	for _, c := range []struct {
		name, path string
		fault      fault
		noticed    func(*topology.Snapshot) bool
	}{
		{"dead", "", refuses, down},
		{"hung", "", hangs, down},
		{"slow", "", crawls, func(w *topology.Snapshot) bool { return w.Slow && !w.RegionsFirst("") }},
		{"one class", "/vep", refuses, func(w *topology.Snapshot) bool {
			return slices.Equal(w.LostClasses, []string{"vep"}) && slices.Equal(w.Status["asia"].Without, w.LostClasses)
		}},
	} {
		for _, host := range []string{defaultOrigin, grch37Origin} {
			synctest.Test(t, func(t *testing.T) {
				n := startNetwork(t, nil, "europe-1", "asia-1")
				n.set(host+c.path, c.fault)
				if c.path != "" {
					time.Sleep(30 * time.Second) // without clients, one class waits for its idle probe
				}

				node := n.nodes["europe-1"]
				failing, other := node.Snapshot(), node.grch37.Snapshot()
				if host == grch37Origin {
					failing, other = other, failing
				}

				if !c.noticed(failing) || !healthy(other) {
					t.Errorf("%s %s: its dataset noticed: %t; the other is healthy: %t", c.name, host, c.noticed(failing),
						healthy(other))
				}
			})
		}
	}
}

func TestDatasetsThatShareAServerAreProbedSeparately(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := startNetwork(t, nil, "europe-1").nodes["europe-1"]
		pinned := node.addDataset("e115", defaultOrigin)

		if got := pinned.Sources()[0].Name; got != "http://europe-origin#dataset=e115" {
			t.Errorf("the origin's name is %s", got)
		}

		ids := map[string]bool{}
		for _, target := range node.Targets() {
			ids[target.ID] = true
		}
		if len(ids) != 3*len(twoCanaries()) {
			t.Errorf("the targets are %v", ids)
		}
	})
}

// A node that this one cannot probe is known by its statements alone, as most nodes of a large network are.
func TestDatasetAnnouncements(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNetwork(t, nil, "europe-1", "europe-2", "asia-1", "useast-1")
		europe, asia := n.nodes["europe-1"], n.nodes["asia-1"]
		n.set("europe-1 asia-1", refuses)

		expect := func(when string, view *topology.View, want bool) {
			t.Helper()
			time.Sleep(2 * time.Second)
			if s := view.Snapshot().Status["asia"]; s.Serving != want {
				t.Errorf("%s: asia has the status %+v", when, s)
			}
		}

		e115 := europe.addDataset("e115", defaultOrigin)
		expect("at first", europe.grch37, true)

		europe.Share(topology.DatasetTopic, "asia-1/e115", []byte(`{"served":true}`))
		expect("after another node's statement", e115, false)

		added := asia.addDataset("e115", defaultOrigin)
		expect("after Add", e115, true)

		asia.Remove(added)
		expect("after Remove", e115, false)
		expect("after the removal of another dataset", europe.grch37, true)

		asia.Share(topology.NodeTopic, "asia-1", []byte(`{"addresses":null}`))
		expect("after a restart without it", europe.grch37, false)
	})
}

func TestDatasetMetrics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNetwork(t, nil, "europe-1", "useast-old")
		node := n.nodes["europe-1"]
		n.set(grch37Origin, refuses)

		page := node.metricsPage()
		for _, want := range []string{
			`mirrornet_dataset_origins_down{dataset="grch37",node="europe-1",region="r"} 1`,
			`mirrornet_dataset_origins_down{dataset="default",node="europe-1",region="r"} 0`,
			`mirrornet_dataset_region_serving{dataset="grch37",node="europe-1",of="useast",region="r"} 0`,
			`mirrornet_region_serving{node="europe-1",of="useast",region="r"} 1`,
		} {
			if !strings.Contains(page, want) {
				t.Errorf("the metrics lack %s", want)
			}
		}

		node.Remove(node.grch37)
		if strings.Contains(node.metricsPage(), "grch37") || len(node.Snapshot().ProbeAnswer().Datasets) > 0 {
			t.Error("a removed dataset is still reported")
		}
	})
}
