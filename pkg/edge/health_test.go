package edge_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/status"
)

// board holds statements in place of gossip.
type board struct {
	mu         sync.Mutex
	statements map[string]edge.Statement // by topic and subject
}

func (b *board) Share(topic, subject string, value []byte) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.statements == nil {
		b.statements = map[string]edge.Statement{}
	}
	b.statements[topic+" "+subject] = edge.Statement{Topic: topic, Subject: subject, Writer: subject, Value: value}
	return nil
}

func (b *board) Statements(topic string) (list []edge.Statement) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, s := range b.statements {
		if s.Topic == topic {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(a, b edge.Statement) int { return strings.Compare(a.Subject, b.Subject) })
	return list
}

// fiveRegions returns europe's node in a network of five regions.
func fiveRegions(t *testing.T, change ...func(*edge.Config)) (*setup, *board) {
	t.Helper()
	var regions []region.Region
	var members []edge.Member
	for i, name := range []region.Name{"europe", "asia", "useast", "africa", "oceania"} {
		p, err := geo.At(10, float64(20*i))
		if err != nil {
			t.Fatal(err)
		}
		regions = append(regions, region.Region{Name: name, Title: string(name), URL: "http://" + string(name) + ".test",
			Host:     string(name) + ".test",
			Location: p, State: region.Serving})
		members = append(members, edge.Member{Node: string(name) + "-1", Region: name, State: "alive",
			Advertise: fmt.Sprintf("http://127.0.0.1:%d", i+1), Self: i == 0})
	}
	m, err := region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: "europe",
		Navigation: "redirect", API: "serve"}, regions...)
	if err != nil {
		t.Fatal(err)
	}
	b := &board{}
	s := newEdge(t, append([]func(*edge.Config){func(c *edge.Config) { c.Statements = b }}, change...)...)
	s.world.m, s.world.members = m, members
	for _, n := range members[1:] {
		s.world.states[topology.NodeID(n.Node)] = health.TargetStatus{State: health.Serving,
			LastOK: time.Now().Add(time.Hour)}
	}
	s.edge.Refresh()
	return s, b
}

func (s *setup) setHealth(id string, t health.TargetStatus) {
	s.world.mu.Lock()
	defer s.world.mu.Unlock()
	s.world.states[id] = t
}

func (b *board) vote(t *testing.T, node, text string) {
	t.Helper()
	if !json.Valid([]byte(text)) {
		t.Fatalf("%s is not JSON", text)
	}
	if err := b.Share(topology.HealthTopic, node, []byte(text)); err != nil {
		t.Fatal(err)
	}
}

func (s *setup) regionStatus(name region.Name) route.Status {
	s.edge.Refresh()
	return s.edge.World().Status[name]
}

func TestVotesDecide(t *testing.T) {
	s, b := fiveRegions(t)
	if got := string(b.statements["health europe-1"].Value); got !=
		`{"seen":["africa-1","asia-1","oceania-1","useast-1"]}` {
		t.Errorf("says %s", got)
	}
	for _, n := range []string{"asia-1", "useast-1", "africa-1", "oceania-1"} {
		b.vote(t, n, `{"seen":null}`)
	}
	generation := s.edge.Lane().Generation.Load()

	// Only this node loses asia. It still redirects there but does not proxy.
	s.setHealth(topology.NodeID("asia-1"), health.TargetStatus{State: health.Unreachable})
	if st := s.regionStatus("asia"); !st.Serving {
		t.Errorf("three of four see asia: %+v", st)
	}
	if reaches(s.edge, "asia") {
		t.Error("it would proxy to a node that it does not reach")
	}
	if got := string(b.statements["health europe-1"].Value); got !=
		`{"seen":["africa-1","asia-1","oceania-1","useast-1"],"not":{"asia-1":"unreachable"}}` {
		t.Errorf("says %s", got)
	}
	if s.edge.Lane().Generation.Load() != generation {
		t.Error("decisions are the same, but aliases ended")
	}
	report := s.edge.Status()
	if r := report.Regions[slices.IndexFunc(report.Regions,
		func(r status.Region) bool { return r.Name == "asia" })]; r.State != "serving" || r.Votes != "3 of 4 nodes see it" {
		t.Errorf("%+v", r)
	}

	// Two other nodes agree, so three of four votes are negative.
	b.vote(t, "useast-1", `{"seen":null,"not":{"asia-1":"unreachable"}}`)
	b.vote(t, "africa-1", `{"seen":null,"not":{"asia-1":"unreachable"}}`)
	if st := s.regionStatus("asia"); st.Serving || st.Why != "asia-1 is unreachable, 1 of 4 nodes sees it" {
		t.Errorf("one of four sees asia: %+v", st)
	}
	if s.edge.Lane().Generation.Load() == generation {
		t.Error("asia failed, but aliases were not invalidated")
	}
	if m := metrics(t, s.edge); !strings.Contains(m,
		`mirrornet_region_serving{node="europe-1",of="asia",region="europe"} 0`) ||
		!strings.Contains(m, `mirrornet_region_changes_total{node="europe-1",of="asia",region="europe"} 1`) {
		t.Error("the change is not counted")
	}

	// Votes of isolated or unreachable nodes do not count.
	b.vote(t, "useast-1", `{"isolated":true,"seen":null,"not":{"asia-1":"unreachable","europe-1":"unreachable"}}`)
	if st := s.regionStatus("asia"); st.Serving {
		t.Errorf("one of three sees it: %+v", st)
	}
	b.vote(t, "africa-1", `{"seen":null}`)
	if st := s.regionStatus("asia"); !st.Serving {
		t.Errorf("two of three see it: %+v", st)
	}

	// Invalid JSON and votes written by another node do not count.
	b.statements["health useast-1"] = edge.Statement{Topic: topology.HealthTopic, Subject: "useast-1", Writer: "asia-1",
		Value: []byte(`{"seen":null}`)}
	b.statements["health africa-1"] = edge.Statement{Topic: topology.HealthTopic, Subject: "africa-1", Writer: "africa-1",
		Value: []byte(`}`)}
	if st := s.regionStatus("asia"); st.Serving {
		t.Errorf("one of two sees it, and this node does not: %+v", st)
	}
}

// The directory shows a dead canary region as unreachable, because programs rely on it.
func TestDeadCanary(t *testing.T) {
	s, _ := fiveRegions(t)
	regions := slices.Clone(s.world.m.Regions())
	regions[slices.IndexFunc(regions, func(r region.Region) bool { return r.Name == "asia" })].State = region.Canary
	regions[slices.IndexFunc(regions, func(r region.Region) bool { return r.Name == "asia" })].Share = 5
	var err error
	if s.world.m, err = region.NewMap(s.world.m.Network(), regions...); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"canary", "unreachable"} {
		s.edge.Refresh()
		for _, r := range s.edge.Status().Regions {
			if r.Name == "asia" && r.State != want {
				t.Errorf("asia is %s, want %s", r.State, want)
			}
		}
		s.setHealth(topology.NodeID("asia-1"), health.TargetStatus{State: health.Unreachable})
	}
}

// A region without nodes reports the fate of its last one.
func TestGoneNodes(t *testing.T) {
	s, _ := fiveRegions(t)
	for _, c := range [][2]string{{"dead", "asia-1 is dead"}, {"left", "asia-1 has left"}} {
		s.world.members = slices.Clone(s.world.members)
		s.world.members[1].State = c[0]
		if st := s.regionStatus("asia"); st.Serving || st.Why != c[1] {
			t.Errorf("%s: %+v", c[0], st)
		}
	}
	s.world.members = s.world.members[:1]
	if st := s.regionStatus("asia"); st.Serving || st.Why != "no node of it is known" {
		t.Errorf("%+v", st)
	}
}

func TestStalledProberStopsRedirects(t *testing.T) {
	s, _ := fiveRegions(t)
	for id := range s.world.states {
		s.setHealth(id, health.TargetStatus{State: health.Serving,
			LastOK: time.Now().Add(-topology.MaxProbeAge - time.Second)})
	}
	st := s.regionStatus("asia")
	if st.Serving || !strings.Contains(st.Why, "has not answered for 4 seconds") {
		t.Errorf("%+v", st)
	}
}

// An isolated node does not redirect, and publishes its state.
func TestIsolationIsPublished(t *testing.T) {
	s, b := fiveRegions(t)
	for _, n := range []string{"asia-1", "useast-1", "africa-1", "oceania-1"} {
		b.vote(t, n, `{"seen":null}`)
		s.setHealth(topology.NodeID(n), health.TargetStatus{State: health.Unreachable})
	}
	s.regionStatus("asia")
	if w := s.edge.World(); w.Isolated || w.Status["asia"].Serving {
		t.Errorf("its origin is there: isolated %v, asia %+v", w.Isolated, w.Status["asia"])
	}
	for id := range s.world.states {
		if strings.HasPrefix(id, "origin ") {
			s.setHealth(id, health.TargetStatus{State: health.Unreachable})
		}
	}
	s.setHealth(topology.OriginID(s.edge.Origins[0]), health.TargetStatus{State: health.Unreachable})
	st := s.regionStatus("asia")
	w := s.edge.World()
	if !w.Isolated || st.Serving || !w.Status["europe"].Serving {
		t.Errorf("isolated %v, asia %+v, europe %+v", w.Isolated, st, w.Status["europe"])
	}
	if got := string(b.statements["health europe-1"].Value); !strings.HasPrefix(got, `{"isolated":true`) {
		t.Errorf("says %s", got)
	}
	if !s.edge.Status().Isolated {
		t.Error("does not show it")
	}
	// A draining neighbour counts as reachable.
	s.setHealth(topology.NodeID("asia-1"), probedNode(health.Draining))
	s.regionStatus("asia")
	if s.edge.World().Isolated {
		t.Error("isolated, though asia answers")
	}
}

func TestDrainStatements(t *testing.T) {
	drains := map[string]string{}
	s, _ := fiveRegions(t, func(c *edge.Config) { c.Drains = func() map[string]string { return drains } })
	generation := s.edge.Lane().Generation.Load()
	drains = map[string]string{"region asia": "until 14:05 UTC, by europe-1: disks", "node useast-1": "by x"}
	if st := s.regionStatus("asia"); st.Draining != "until 14:05 UTC, by europe-1: disks" || !st.Serving {
		t.Errorf("%+v", st)
	}
	if s.edge.Lane().Generation.Load() == generation {
		t.Error("aliases stayed")
	}
	if st := s.regionStatus("useast"); st.Serving || st.Why != "useast-1 is draining by x" ||
		reaches(s.edge, "useast") {
		t.Errorf("%+v", st)
	}
	for _, r := range s.edge.Status().Regions {
		if want := map[region.Name]string{"asia": "draining", "useast": "draining"}[r.Name]; want != "" && r.State != want {
			t.Errorf("%s is shown as %s, not %s", r.Name, r.State, want)
		}
	}
	code := func() int {
		w := httptest.NewRecorder()
		s.edge.ServeHTTP(w, httptest.NewRequest("GET", edge.HealthPath, nil))
		return w.Code
	}
	if code() != 200 {
		t.Error("reports a drain that is not active")
	}
	drains = map[string]string{"node europe-1": "by x"}
	if st := s.regionStatus("europe"); st.Serving || code() != http.StatusServiceUnavailable ||
		s.edge.Status().State != "draining" {
		t.Errorf("%+v", st)
	}
}

// reaches reports whether the edge can fetch from a region. Only such a region has a round-trip time.
func reaches(e *edge.Edge, name region.Name) bool {
	_, ok := e.World().RTT[name]
	return ok
}
