package data_test

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/edge/eventstream"
	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/rig"
)

// This file checks part 5 of TestWhatCanBeAnsweredIsAnswered.

const (
	reportedBefore = "reports: a request failed, and the list had a problem before it"
	reportedAfter  = "reports: a request failed for a cause that no probe sees, and the list has a problem after it"
	reportedSound  = "reports: a node of a sound network has no problem"
)

// listProblems returns the list of problems of each node that is in service, as edge regions would print it there.
func (m *faultyNetwork) listProblems() map[string]problems.List {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()

	hubs := map[string]*eventstream.Hub{}
	for _, node := range m.nodes {
		if !m.isOut[node] {
			hubs[node] = m.newHub(node, hubs)
		}
	}

	// A hub takes its node's figures as it starts.
	for _, hub := range hubs {
		running.Go(func() { hub.Run(ctx) })
	}
	time.Sleep(time.Nanosecond)

	lists := map[string]problems.List{}
	for node, hub := range hubs {
		hub.FetchAll(ctx)
		lists[node] = problems.ForOperators(hub.Complete(m.report(node)), m.n.Node(node).Problems())
	}
	return lists
}

// report returns a node's report. The rig's map may have a region that was not drawn, and so is down in every case.
func (m *faultyNetwork) report(node string) status.Report {
	r := m.n.Node(node).Status()
	r.Regions = slices.DeleteFunc(r.Regions, func(g status.Region) bool { return m.originsOf[g.Name] == nil })
	return r
}

// newHub returns the part of a node that collects all nodes' figures. It gets those of the nodes that it reaches.
func (m *faultyNetwork) newHub(node string, hubs map[string]*eventstream.Hub) *eventstream.Hub {
	e := m.n.Node(node)

	figures := func(context.Context) status.Figures {
		return status.Figures{Failures: eventstream.FailuresIn(e.Metrics.Sample(time.Now()))}
	}
	ask := func(_ context.Context, other string) (*status.Figures, error) {
		if !m.reaches(node, other) {
			return nil, errors.New("no response")
		}

		nodes := hubs[other].Complete(m.n.Node(other).Status()).Nodes
		return nodes[slices.IndexFunc(nodes, func(n status.Node) bool { return n.Self })].Figures, nil
	}
	return eventstream.New(eventstream.Config{Report: e.Status, Figures: figures, Ask: ask})
}

// checkSoundReports must be called before the first fault.
func (m *faultyNetwork) checkSoundReports() {
	if !m.isSound() {
		return
	}

	for node, list := range m.listProblems() {
		m.counts.add(reportedSound)
		if len(list) > 0 {
			m.t.Errorf("%s lists %v in a sound network", node, list)
		}
	}
}

// isSound reports whether all origins have the same data, and each replica is of use.
func (m *faultyNetwork) isSound() bool {
	for _, o := range m.origins {
		if o.data != firstGenomes {
			return false
		}
	}

	for home, origins := range m.originsOf {
		if slices.Contains(origins, replicaOf(home)) && rig.RegionOf(origins[0]) == home {
			return false
		}
	}
	return true
}

func replicaOf(home region.Name) string { return string(home) + "-replica" }

// checkReported takes the node's lists from before the first request, and after the last one.
func (q *trial) checkReported(before, after problems.List) {
	switch {
	case q.isAnswered():
	case len(after) == 0:
		q.t.Errorf("%s: got %v, and the node lists no problem; %s", q, q.got, q.itinerary())
	case len(before) > 0:
		q.counts.add(reportedBefore)
	case q.hasHiddenFault():
		q.counts.add(reportedAfter)
	default:
		q.t.Errorf("%s: got %v, but the node listed no problem before; %s", q, q.got, q.itinerary())
	}
}

// hasHiddenFault reports whether an origin passes its probes and fails this request. Only clients' requests show that.
func (q *trial) hasHiddenFault() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(q.origins)), func(o *faultyOrigin) bool {
		isSlowOnlyForClients := o.delay > 0 && o.probeDelay == 0
		hasLostUnprobedClass := o.lostClass == "biomart" && q.kind.form == martQuery
		return isSlowOnlyForClients || hasLostUnprobedClass
	})
}

func TestStandbyWithAnotherAssemblyIsReported(t *testing.T) {
	for name, tt := range map[string]struct {
		standby genomes
		want    bool
	}{
		"the same data":    {firstGenomes, false},
		"a correction":     {genomes{3, 2, ""}, false},
		"another assembly": {genomes{2, 2, maize}, true},
		"a later release":  {genomes{4, 2, human}, false},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			m := &faultyNetwork{t: t, n: n, random: rand.New(rand.NewPCG(0, 0)), origins: map[string]*faultyOrigin{}}
			leading := m.drawOrigin("europe-a", []genomes{firstGenomes})
			standby := m.drawOrigin("europe-b", []genomes{tt.standby})

			n.Publish(nil)
			e := n.Edge("europe-1", rig.Probing, rig.Origins(leading, standby))
			time.Sleep(faultsSettle)

			if got := e.Status().Origins[1]; got.OtherAssembly != tt.want {
				t.Errorf("got %+v, want another assembly: %t", got, tt.want)
			}
		})
	}
}
