package topology

import (
	"reflect"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
)

// A situation is a change of a scene, and the result that it must have.
type situation[T any] struct {
	name   string
	change func(*scene) // may be nil
	want   T
}

// checkSituations gives each situation a new scene.
func checkSituations[T any](t *testing.T, start func(*testing.T) *scene, result func(*scene) T, list []situation[T]) {
	t.Helper()

	for _, c := range list {
		s := start(t)
		if c.change != nil {
			c.change(s)
		}
		if got := result(s); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\n got %+v\nwant %+v", c.name, got, c.want)
		}
	}
}

// secondsAgo returns a time before that of a new scene.
func secondsAgo(n int64) time.Time { return time.Unix(1e9-n, 0) }

// results replaces the results of some probe targets.
func results(status health.TargetStatus, ids ...string) func(*scene) {
	return probing(func(p *health.TargetStatus) { *p = status }, ids...)
}

// voting publishes the votes of some nodes. They find every node serving that said does not name.
func voting(said health.Said, voters ...string) func(*scene) {
	return func(s *scene) {
		for _, node := range voters {
			s.say(node, HealthTopic, said)
		}
	}
}

// against returns votes that find one node unreachable.
func against(node string) health.Said {
	return health.Said{Not: map[string]health.State{node: health.Unreachable}}
}

// notProbing leaves a node to the votes of others, as in a large network.
func notProbing(node string) func(*scene) {
	return func(s *scene) {
		s.member(node).Advertise = ""
		delete(s.probes, NodeID(node))
	}
}

func drainingNode(node string) func(*scene) {
	return func(s *scene) { s.drains["node "+node] = "until noon" }
}

// keepOnlyOwnRegion removes the other regions from the map of a scene that has a Tracker.
func (s *scene) keepOnlyOwnRegion() {
	asia, _ := s.regions.Region("asia")
	network := s.regions.Network()
	network.Home = asia.Name

	var err error
	s.regions, err = region.NewMap(network, asia)
	if err != nil {
		s.t.Fatal(err)
	}
}
