package data_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/badday"
	"mirrornet/pkg/test/sim/rig"
)

// This file draws the networks and the faults of TestWhatCanBeAnsweredIsAnswered.

// The first origin has firstGenomes. Another has the same, or differs by a correction, a release or an assembly of
// either species.
var (
	firstGenomes   = genomes{2, 2, ""}
	standbyGenomes = slices.Concat(genomeHistory, []genomes{firstGenomes, {3, 2, ""}, {3, 2, ""}, {2, 3, ""}})
	regionGenomes  = []genomes{firstGenomes, firstGenomes, firstGenomes, {3, 2, ""}, {2, 3, ""}, {2, 4, ""}, {4, 2, ""},
		{4, 4, ""}, {2, 2, human}, {2, 2, maize}, {4, 2, human}}
	replicaGenomes = []genomes{firstGenomes, firstGenomes, firstGenomes, {3, 2, ""}, {2, 0, ""}, {0, 0, ""},
		{2, 2, maize}}
)

// faultyNetwork is a drawn network, and all that the oracle knows of its faults.
type faultyNetwork struct {
	t      *testing.T
	n      *rig.Network
	random *rand.Rand
	story  []string
	counts *tally

	isPublished bool
	work        time.Duration // that each origin needs for a client's request
	nodes       []string
	origins     map[string]*faultyOrigin
	originsOf   map[region.Name][]string // in the order of the nodes' settings, and then the region's replica

	isOut  map[string]bool    // the server answers nothing
	isCut  map[[2]string]bool // in both orders
	drains sync.Map

	settledData map[string]genomes // what each node has in use before the first request
}

func (m *faultyNetwork) note(format string, args ...any) {
	m.story = append(m.story, fmt.Sprintf(format, args...))
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// drawNetwork starts a healthy network of up to three regions.
func drawNetwork(t *testing.T, n *rig.Network, seed uint64, counts *tally) *faultyNetwork {
	m := &faultyNetwork{t: t, n: n, random: rand.New(rand.NewPCG(seed, 0)), counts: counts,
		origins: map[string]*faultyOrigin{}, originsOf: map[region.Name][]string{},
		isOut: map[string]bool{}, isCut: map[[2]string]bool{}}

	n.Publish(nil)
	n.RoundTrip = func(a, b string) time.Duration {
		if rig.RegionOf(a) == rig.RegionOf(b) {
			return 2 * time.Millisecond
		}
		return 100 * time.Millisecond
	}

	m.isPublished = oneOf(m.random, false, false, true)
	m.work = oneOf(m.random, 0, 0, 0, 12*time.Second, 19*time.Second)
	shield := oneOf(m.random, 0, 400*time.Millisecond)
	m.note("published %v, work %s, shield %s", m.isPublished, m.work, shield)

	listed := map[region.Name][]string{"europe": m.drawOrigins("europe", firstGenomes)}
	m.drawRegion("europe", listed["europe"])

	for _, home := range []region.Name{"asia", "useast"}[:m.random.IntN(3)] {
		listed[home] = listed["europe"]
		if m.random.IntN(2) == 0 {
			listed[home] = m.drawOrigins(home, regionGenomes...)
		}
		m.drawRegion(home, listed[home])
	}

	m.note("nodes %v", m.nodes)
	for _, node := range m.nodes {
		n.Edge(node, rig.Probing, rig.Origins(listed[rig.RegionOf(node)]...), func(c *rig.Config) {
			c.ShieldDetour, c.Drains = shield, m.activeDrains
			c.SetStore(watchedStore{c.Tiers.Memory, m, node})
		})
	}
	time.Sleep(8 * time.Second)
	return m
}

// drawOrigins starts an origin in a region, and usually a standby.
func (m *faultyNetwork) drawOrigins(home region.Name, first ...genomes) []string {
	names := []string{m.drawOrigin(string(home)+"-a", first)}
	if m.random.IntN(3) > 0 {
		names = append(names, m.drawOrigin(string(home)+"-b", standbyGenomes))
	}
	return names
}

func (m *faultyNetwork) drawOrigin(name string, choices []genomes) string {
	o := &faultyOrigin{network: m.n, name: name, data: oneOf(m.random, choices...), isPublished: m.isPublished,
		work: m.work, visits: map[string][]visit{}}

	m.origins[name] = o
	m.n.Server(name).Handle(o.handler())
	m.note("%s has %v", name, o.data)
	return name
}

// drawRegion gives a region one or two nodes. Unless it is europe, it may get a parent and a replica.
func (m *faultyNetwork) drawRegion(home region.Name, listed []string) {
	hasParent := home != "europe" && m.random.IntN(3) == 0
	hasReplica := home != "europe" && m.isPublished && m.random.IntN(2) == 0

	m.originsOf[home] = slices.Clone(listed)
	m.n.ChangeRegion(home, func(r *region.Region) {
		if hasParent {
			r.Parent = "europe"
		}
		if hasReplica {
			replica := m.drawOrigin(replicaOf(home), replicaGenomes)
			r.Replicas = []region.Origin{{URL: rig.URL(replica)}}
			m.originsOf[home] = append(m.originsOf[home], replica)
		}
		m.note("%s lists %v, parent %q", home, m.originsOf[home], r.Parent)
	})

	for i := range 1 + m.random.IntN(2) {
		m.nodes = append(m.nodes, fmt.Sprint(home, "-", i+1))
	}
}

func (m *faultyNetwork) activeDrains() map[string]string {
	drains := map[string]string{}
	for subject := range m.drains.Range {
		drains[subject.(string)] = "repairs"
	}
	return drains
}

func (m *faultyNetwork) drawFault() {
	origins := slices.Sorted(maps.Keys(m.origins))
	node := oneOf(m.random, m.nodes...)

	// A fault of a leading origin matters most.
	name := oneOf(m.random, m.originsOf[rig.RegionOf(node)][0], oneOf(m.random, origins...))
	o := m.origins[name]

	switch m.random.IntN(12) {
	case 0, 1, 2:
		m.takeOut(name)
	case 3:
		m.takeOut(node)
	case 4, 5:
		o.change(func() { o.delay = oneOf(m.random, 10*time.Second, 10*time.Second, time.Minute) })
		m.note("%s is slow by %s", name, o.delay)
	case 6:
		o.change(func() { o.probeDelay, o.delay = 3*time.Second, 3*time.Second })
		m.note("%s is slow for probes too", name)
	case 7, 8:
		o.change(func() { o.lostClass = oneOf(m.random, "thing", "thing", "biomart") })
		m.note("%s fails %s", name, o.lostClass)
	case 9:
		m.drain(oneOf(m.random, "node "+node, "region "+string(rig.RegionOf(node))))
	case 10:
		other := oneOf(m.random, name, oneOf(m.random, m.nodes...))
		m.note("%s is cut from %s", node, other)
		m.cut(node, other)
	case 11:
		m.isolate(rig.RegionOf(node), slices.Concat(m.nodes, origins))
	}
}

func (m *faultyNetwork) takeOut(name string) {
	if m.isOut[name] {
		return
	}
	m.isOut[name] = true

	server, how := m.n.Server(name), oneOf(m.random, "dead", "hung", "a page")
	m.note("%s is %s", name, how)

	isNode := m.origins[name] == nil
	switch {
	case how == "a page":
		server.SetDay(badday.Page)
	case how == "hung" && isNode:
		server.Handle(rig.Hang)
	case how == "hung":
		server.Handle(m.origins[name].watch(rig.Hang))
	case isNode:
		m.n.Node(name).Kill()
	default:
		server.Kill()
	}
}

func (m *faultyNetwork) drain(subject string) {
	m.note("%s is drained", subject)
	m.drains.Store(subject, true)
	for _, e := range m.n.Nodes() {
		e.Refresh()
	}
}

func (m *faultyNetwork) isolate(home region.Name, servers []string) {
	m.note("%s is cut from the other regions", home)
	for _, a := range servers {
		for _, b := range servers {
			if rig.RegionOf(a) == home && rig.RegionOf(b) != home {
				m.cut(a, b)
			}
		}
	}
}

func (m *faultyNetwork) cut(a, b string) {
	if a != b {
		m.n.Between(a, b).Cut()
		m.isCut[[2]string{a, b}], m.isCut[[2]string{b, a}] = true, true
	}
}

func (m *faultyNetwork) reaches(from, to string) bool {
	return !m.isOut[to] && !m.isCut[[2]string{from, to}]
}
