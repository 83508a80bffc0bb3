package topology

import (
	"net/netip"
	"slices"
	"testing"

	"mirrornet/pkg/route/health"
)

var asia1V4, asia1V6 = entranceAt("asia-1", "10.0.1.1"), entranceAt("asia-1", "fd00:1::1")

// startWithoutRoute returns a scene with two regions that list both families. This node has no IPv6 route.
func startWithoutRoute(t *testing.T) *scene {
	s := newScene(t, "europe-1")
	s.config.Addresses = []netip.Addr{asia1V4.addr, asia1V6.addr}

	noRoute := refused
	noRoute.NoRoute = true
	together(listing("europe-1", europe1V4, europe1V6), results(passing, europe1V4.ID), results(noRoute, europe1V6.ID))(s)
	return s
}

func hasRoute(p *health.TargetStatus) { p.NoRoute = false }

func TestWitnessWithoutARouteDoesNotVote(t *testing.T) {
	had := func(state findingState) func(*scene) { return reporting("asia-1", state, europe1V6) }

	checkSituations(t, startWithoutRoute, witnessOf(europe1V6), []situation[findingState]{
		{"it got in before", had(works), routeless},
		{"its packets were lost before", had(fails), routeless},
		{"it has never got in", nil, unproven},
		{"0.8.0 has dropped the address", had(dropped), unproven},
		{"0.9.0 has reported that it has no route", had("unrouted"), unproven},
		{"it has no IPv6 address, and never got in", withOwnAddress(asia1V4.addr), unproven},
		{"it has none, but got in", together(withOwnAddress(asia1V4.addr), had(works)), routeless},
		{"an operator has resumed the address", had(resumed), resumed},
		{"the route is back", together(had(routeless), results(passing, europe1V6.ID)), works},
		{"the route is back, and the address fails", together(had(routeless), probing(hasRoute, europe1V6.ID)), fails},
		{"it stops probing", together(had(routeless), probing(unreachable, "node europe-1")), routeless},
	})
}

func TestWhoseIPv6AddressStaysOpen(t *testing.T) {
	start := func(t *testing.T) *scene {
		s := startWithoutRoute(t)
		reporting("asia-1", works, europe1V6)(s)
		return s
	}
	open := func(s *scene) (nodes []string) {
		for _, e := range s.witness().Snapshot().entrances {
			if e.addr.Is4() && e.combined.closes() {
				t.Errorf("%s is closed", e.ID)
			}
			if e.addr.Is6() && !e.combined.closes() {
				nodes = append(nodes, e.node)
			}
		}
		slices.Sort(nodes)
		return nodes
	}
	europeFinds := func(state findingState) func(*scene) { return reporting("europe-1", state, asia1V6) }

	checkSituations(t, start, open, []situation[[]string]{
		{"asia has lost its route", europeFinds(fails), []string{"europe-1"}},
		{"europe has not noticed yet", nil, []string{"europe-1"}},
		{"both have lost theirs", europeFinds(routeless), nil},
		{"packets are lost between them", together(europeFinds(fails), probing(hasRoute, europe1V6.ID)), nil},
		{"asia's address is a proxy's", europeFinds(works), []string{"asia-1", "europe-1"}},
		{"an operator has resumed it", europeFinds(resumed), []string{"asia-1", "europe-1"}},
		{"asia's finding is on a former address", together(reporting("asia-1", routeless, europe1V6),
			listing("europe-1", europe1V4)), nil},
	})
}

func TestDeadIPv6AddressStaysClosedWithoutItsWitness(t *testing.T) {
	isClosed := func(tr *Tracker) bool {
		tr.Refresh()
		tr.Refresh() // the first one may have changed this node's findings
		return slices.ContainsFunc(tr.Snapshot().entrances, func(e entrance) bool {
			return e.addr == asia1V6.addr && e.combined.closes()
		})
	}

	for name, goes := range map[string]func(*scene){
		"hangs":  probing(unreachable, "node europe-1"),
		"dies":   membership("europe-1", "dead"),
		"leaves": membership("europe-1", "left"),
	} {
		for europeFinds, want := range map[findingState]bool{fails: true, dropped: true, works: false, resumed: false} {
			s := startWithoutRoute(t)
			together(results(passing, europe1V6.ID), reporting("europe-1", europeFinds, asia1V6))(s)
			tr := s.witness()

			goes(s)
			if got := isClosed(tr); got != want {
				t.Errorf("the witness has found %s, and %s: closed is %t", europeFinds, name, got)
			}
		}
	}
}

func TestResumeOpensAnAddressWhoseWitnessIsGone(t *testing.T) {
	s := startWithoutRoute(t)
	together(reporting("asia-1", works, europe1V6), reporting("europe-1", fails, asia1V6))(s)
	tr := s.witness()
	membership("europe-1", "dead")(s)
	tr.Refresh()

	if found, err := tr.Reopen("asia"); !found || err != nil {
		t.Fatalf("Reopen returns %t and %v", found, err)
	}
	if tr.Snapshot().Status["asia"].NoV6 {
		t.Error("asia is still closed over IPv6")
	}
}
