package topology

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/observe"
)

const ms = time.Millisecond

// The probe targets of a scene's origin.
const lookupProbe, vepProbe = "origin http://origin", "origin http://origin vep"

var sceneMetrics = observe.NewMetrics("asia-1", "asia")

// A scene is all that the node asia-1 knows at one moment. At first every node serves, and the origin is 200 ms away.
type scene struct {
	t          *testing.T
	config     Config
	settings   Settings
	now        time.Time
	files      map[region.Name]string // further lines of region files
	regions    *region.Map
	members    []Member
	probes     map[string]health.TargetStatus
	statements []Statement
	drains     map[string]string
}

// newScene adds the other nodes at distances of 10 ms, 20 ms and so on.
func newScene(t *testing.T, others ...string) *scene {
	s := &scene{t: t, now: time.Unix(1e9, 0), files: map[region.Name]string{}, drains: map[string]string{},
		probes: map[string]health.TargetStatus{}}
	s.settings = Settings{Origins: []*url.URL{{Scheme: "http", Host: "origin"}}, Timeout: 30 * time.Second}
	s.config = Config{Node: "asia-1", Region: "asia",
		Maps: s, Members: s, Health: s, Statements: s, Drains: func() map[string]string { return s.drains },
		Metrics: sceneMetrics, Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return s.now },
		ShieldDetour: 50 * ms}

	for i, node := range append([]string{"asia-1"}, others...) {
		name, _, _ := strings.Cut(node, "-")
		rtt := time.Duration(i) * 10 * ms
		s.members = append(s.members, Member{Node: node, Region: region.Name(name), Advertise: "http://" + node,
			State: "alive", RTT: rtt, Self: i == 0})
		s.probes[NodeID(node)] = health.TargetStatus{State: health.Serving, LastOK: s.now, RTT: rtt}
	}
	for _, id := range []string{lookupProbe, vepProbe} {
		s.probes[id] = health.TargetStatus{State: health.Serving, LastOK: s.now, RTT: 200 * ms}
	}
	return s
}

func (s *scene) Map() *region.Map            { return s.regions }
func (s *scene) Members() []Member           { return s.members }
func (s *scene) View() *health.View          { return &health.View{Status: maps.Clone(s.probes)} }
func (s *scene) ReportFailure(string, error) {}
func (s *scene) ReportSuccess(string)        {}
func (s *scene) EndHold(string)              {}

func (s *scene) Share(topic, subject string, value []byte) error {
	s.statements = slices.DeleteFunc(s.statements, func(o Statement) bool {
		return o.Topic == topic && o.Subject == subject
	})
	s.statements = append(s.statements, Statement{Topic: topic, Subject: subject, Writer: subject, Value: value})
	return nil
}

func (s *scene) Statements(topic string) []Statement {
	return slices.DeleteFunc(slices.Clone(s.statements), func(o Statement) bool { return o.Topic != topic })
}

// say publishes a node's statement about itself.
func (s *scene) say(node, topic string, value any) {
	text, _ := json.Marshal(value)
	s.Share(topic, node, text)
}

func (s *scene) member(node string) *Member {
	return &s.members[slices.IndexFunc(s.members, func(n Member) bool { return n.Node == node })]
}

// probe changes the results for some targets.
func (s *scene) probe(change func(*health.TargetStatus), ids ...string) {
	for _, id := range ids {
		status := s.probes[id]
		change(&status)
		s.probes[id] = status
	}
}

func unreachable(p *health.TargetStatus)   { p.State = health.Unreachable }
func draining(p *health.TargetStatus)      { p.State = health.Draining }
func slowly(p *health.TargetStatus)        { p.State, p.Slow = health.Unreachable, true }
func hasSlowOrigin(p *health.TargetStatus) { p.SlowOrigin = true }
func hasNoOrigin(p *health.TargetStatus)   { p.NoOrigin = true }
func lacksVEP(p *health.TargetStatus)      { p.Without = []string{"vep"} }

// tracker returns a Tracker that has its first snapshot. From asia, the nearest region is africa, then europe.
func (s *scene) tracker() *Tracker {
	var regions []region.Region
	for i, name := range []region.Name{"asia", "africa", "europe", "useast"} {
		text := fmt.Sprintf("location: {lat: 0, lon: %d}\n%s\n", 100-50*i, s.files[name])
		if !strings.Contains(text, "url:") {
			text += "url: https://" + string(name) + ".test"
		}

		r, err := region.ParseRegion(name, "file", []byte(text))
		if err != nil {
			s.t.Fatal(err)
		}
		regions = append(regions, r)
	}

	var err error
	s.regions, err = region.NewMap(region.Network{Canonical: []string{"https://rest.test"}, Home: "europe",
		Navigation: "redirect", API: "serve"}, regions...)
	if err != nil {
		s.t.Fatal(err)
	}

	c := s.config
	c.Settings = func() Settings { return s.settings }
	c.Updated = func(*Snapshot, bool) {}
	c.OriginWorks = func(string) bool { return false }
	c.Canaries = func() []apispec.Canary {
		return []apispec.Canary{{Class: "lookup", Target: "/lookup"}, {Class: "vep", Target: "/vep"}}
	}

	tr := New(c)
	tr.Refresh()
	return tr
}

func (s *scene) snapshot() *Snapshot { return s.tracker().Snapshot() }

func namesOf(sources []fetch.Source) string {
	var names []string
	for _, s := range sources {
		names = append(names, s.Name)
	}
	return strings.Join(names, " ")
}

// A variation changes a scene, and names the result.
type variation struct {
	name   string
	change func(*scene)
	want   string
}

func checkVariations(t *testing.T, start func() *scene, result func(*scene) string, variations []variation) {
	t.Helper()

	for _, v := range variations {
		s := start()
		if v.change != nil {
			v.change(s)
		}
		if got := result(s); got != v.want {
			t.Errorf("%s:\n got %s\nwant %s", v.name, got, v.want)
		}
	}
}

func probing(change func(*health.TargetStatus), ids ...string) func(*scene) {
	return func(s *scene) { s.probe(change, ids...) }
}

func writing(name region.Name, lines string) func(*scene) {
	return func(s *scene) { s.files[name] = lines }
}

func membership(node, state string) func(*scene) {
	return func(s *scene) { s.member(node).State = state }
}

func together(changes ...func(*scene)) func(*scene) {
	return func(s *scene) {
		for _, change := range changes {
			change(s)
		}
	}
}
