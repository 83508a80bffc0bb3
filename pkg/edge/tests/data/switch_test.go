package data_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

var switchSeeds = flag.Int("switch-seeds", 12, "number of random histories in TestNoOldDataAfterNew")

// farLeader lists a leading origin in europe, and a replica beside the nodes.
var farLeader = []string{"europe-a", "asia-b"}

func TestRegionSwitchesAsOne(t *testing.T) {
	for name, script := range map[string][]event{
		"a miss reveals a release": {serves("europe-a", 2), dies("asia-b"), gives("asia-1", 2, "y"),
			gives("asia-1", 2, "x"), gives("asia-2", 2, "x")},
		"a miss reveals a correction": {serves("europe-a", 1), dies("asia-b"), gives("asia-1", 1, "y"),
			gives("asia-2", 1, "x"), gives("asia-1", 1, "x")},
		"no stale copy": {serves("europe-a", 2), dies("asia-b"), gives("asia-1", 2, "y"), dies("europe-a"),
			refuses("asia-2", "x"), wait(10 * time.Second), refuses("asia-2", "x")},
		"replica ahead": {serves("asia-b", 2), gives("asia-1", 0, "y"), gives("asia-2", 0, "z"),
			wait(10 * time.Second), gives("asia-1", 0, "x")},
		"replica takes over": {serves("asia-b", 2), dies("europe-a"), gives("asia-1", 2, "y"),
			gives("asia-2", 2, "x"), serves("europe-a", 0), wait(10 * time.Second), gives("asia-2", 2, "z")},
		"correction takes over": {serves("asia-b", 1), dies("europe-a"), gives("asia-1", 1, "y"),
			gives("asia-2", 1, "x"), serves("europe-a", 0), wait(10 * time.Second), gives("asia-2", 1, "z")},
		"leader hangs": {serves("asia-b", 2), hangs("europe-a"), gives("asia-1", 2, "y"),
			gives("asia-2", 2, "x")},
		"replica behind": {serves("europe-a", 2), wait(10 * time.Second), dies("europe-a"),
			wait(5 * time.Second), refuses("asia-1", "y"), serves("asia-b", 2), gives("asia-1", 2, "y")},
		"correction behind": {serves("europe-a", 1), wait(10 * time.Second), dies("europe-a"),
			wait(5 * time.Second), refuses("asia-1", "y"), serves("asia-b", 1), gives("asia-1", 1, "y")},
		"earlier serial returns": {serves("asia-b", 3), dies("europe-a"), gives("asia-1", 3, "y"),
			serves("europe-a", 2), wait(10 * time.Second), gives("asia-1", 3, "z")},
		"node was down": {dies("asia-2"), serves("europe-a", 2), wait(10 * time.Second), dies("europe-a"),
			starts("asia-2"), refuses("asia-2", "x")},
		"new node": {dies("asia-2"), losesFiles("asia-2"), serves("asia-b", 2), dies("europe-a"),
			wait(5 * time.Second), serves("europe-a", 0), starts("asia-2"), gives("asia-2", 2, "x")},
		"rollback": {serves("europe-a", 2), wait(10 * time.Second), gives("asia-1", 2, "x"),
			serves("europe-a", 0), wait(10 * time.Second), gives("asia-1", 0, "x"), gives("asia-2", 0, "x")},
	} {
		t.Run(name, func(t *testing.T) { playScript(t, farLeader, script) })
	}
}

// A node starts with the old data in its state folder, and the leading origin cannot tell it of the new.
func TestNodeStartsWhileTheLeaderHangs(t *testing.T) {
	missedSwitch := []event{dies("asia-2"), serves("europe-a", 2), wait(10 * time.Second), gives("asia-1", 2, "x")}
	busySibling := func(r *changeover) {
		sibling := r.Server("asia-1")
		sibling.Handle(rig.After(600*time.Millisecond, sibling.Handler()))
	}

	for name, script := range map[string][]event{
		"replica has the new data": {serves("asia-b", 2), hangs("europe-a"), wait(5 * time.Second), starts("asia-2"),
			gives("asia-2", 2, "x"), gives("asia-2", 2, "y")},
		"hang begins at the start": {serves("asia-b", 2), hangs("europe-a"), starts("asia-2"), gives("asia-2", 2, "x"),
			gives("asia-2", 2, "y")},
		"sibling is busy":   {hangs("europe-a"), busySibling, starts("asia-2"), gives("asia-2", 2, "x")},
		"replica is behind": {hangs("europe-a"), wait(5 * time.Second), starts("asia-2"), refuses("asia-2", "y")},
		"replica hangs too": {hangs("europe-a"), hangs("asia-b"), wait(5 * time.Second), starts("asia-2"),
			refuses("asia-2", "y")},
	} {
		t.Run(name, func(t *testing.T) { playScript(t, farLeader, missedSwitch, script) })
	}
}

// After a freeze, a node serves clients while its sibling's requests still wait behind dead connections.
func TestNodeFollowsASwitchAfterAFreeze(t *testing.T) {
	race.SkipCostly(t)

	for name, later := range map[string]time.Duration{"at once": 0, "soon": 5 * time.Second, "late": 15 * time.Second} {
		for _, next := range []generation{1, 2} {
			script := []event{freezes("asia-2"), wait(later), gives("asia-2", 0, "x"), gives("asia-2", 0, "x"),
				serves("europe-a", next), dies("asia-b"), gives("asia-1", next, "y"), gives("asia-2", next, "x")}

			t.Run(fmt.Sprint(name, " to ", next), func(t *testing.T) { playScript(t, farLeader, script) })
		}
	}
}

// During a handover, the old process still answers on its open connections.
func TestProcessesOfAHandoverSwitchTogether(t *testing.T) {
	race.SkipCostly(t)

	for _, next := range []generation{1, 2} {
		handover := []event{handsOver("asia-2"), wait(time.Second), gives("asia-2", 0, "x"), gives("asia-2-old", 0, "x"),
			serves("europe-a", next), dies("asia-b")}

		for name, script := range map[string][]event{
			"old process first":   {gives("asia-2-old", next, "y"), gives("asia-2", next, "x"), gives("asia-1", next, "x")},
			"new process first":   {gives("asia-2", next, "y"), gives("asia-2-old", next, "x"), gives("asia-1", next, "x")},
			"other node first":    {gives("asia-1", next, "y"), gives("asia-2-old", next, "x"), gives("asia-2", next, "x")},
			"old, then the other": {gives("asia-2-old", next, "y"), gives("asia-1", next, "x")},
			"only node, old":      {dies("asia-1"), gives("asia-2-old", next, "y"), gives("asia-2", next, "x")},
			"only node, new":      {dies("asia-1"), gives("asia-2", next, "y"), gives("asia-2-old", next, "x")},
		} {
			t.Run(fmt.Sprint(name, " to ", next), func(t *testing.T) { playScript(t, farLeader, handover, script) })
		}
	}
}

// A process of a handover that hangs does not keep the other from switching with the region's nodes.
func TestHungRelativeDoesNotHoldBackSiblings(t *testing.T) {
	for cause, change := range map[string][]event{
		"new data at the leader": {serves("europe-a", 2), dies("asia-b")},
		"new data at a standby":  {serves("asia-b", 2), dies("europe-a")},
	} {
		for name, requests := range map[string][]event{
			"this node first":  {gives("asia-2", 2, "y"), gives("asia-1", 2, "x")},
			"other node first": {gives("asia-1", 2, "y"), gives("asia-2", 2, "x")},
		} {
			// Both nodes have just stored x.
			handover := []event{handsOver("asia-2"), wait(4 * time.Second), gives("asia-1", 0, "x"), gives("asia-2", 0, "x"),
				hangs("asia-2-old")}

			t.Run(cause+", "+name, func(t *testing.T) { playScript(t, farLeader, handover, change, requests) })
		}
	}
}

// A node that was down learns from its sibling that the data of a preferred origin was rolled back.
func TestNodeFollowsAMissedRollback(t *testing.T) {
	playScript(t, []string{"europe-a", "europe-b", "asia-c"}, []event{
		dies("asia-2"), dies("europe-a"), dies("europe-b"),
		serves("asia-c", 4), wait(10 * time.Second), gives("asia-1", 4, "x"),
		serves("asia-c", 2), wait(10 * time.Second),
		serves("europe-b", 4), wait(10 * time.Second), gives("asia-1", 2, "x"),
		starts("asia-2"), gives("asia-2", 2, "y"), wait(time.Second), gives("asia-2", 2, "z"),
		wait(10 * time.Second), gives("asia-2", 2, "x"), gives("asia-1", 2, "y"),
	})
}

// A preferred origin returns with old data, and finishes its pull while its response travels. It then leads again.
func TestOldResponseOfANewLeaderIsRefused(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		r := startChangeover(t, n, []string{"asia-1"}, farLeader)
		r.play(serves("asia-b", 3), dies("europe-a"), gives("asia-1", 3, "y"), dies("asia-b"), serves("europe-a", 2))

		time.AfterFunc(100*time.Millisecond, func() { r.play(serves("europe-a", 3)) })
		r.play(refuses("asia-1", "z")) // no origin had the data when the request began
		r.play(gives("asia-1", 3, "z"))
	})
}

// A miss makes a replica lead while batches are in flight. One element of each batch is stored with the old data.
func TestBatchDoesNotMixDataDuringASwitch(t *testing.T) {
	for name, script := range map[string][]event{
		"release":       {serves("europe-b", 2)},
		"correction":    {serves("europe-b", 1)},
		"stale element": {wait(4 * time.Second), serves("europe-b", 2)},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			r := startChangeover(t, n, []string{"asia-1"}, []string{"europe-a", "europe-b"})
			r.play(gives("asia-1", 0, "x"))
			r.play(script...)
			r.play(dies("europe-a"))

			var clients sync.WaitGroup
			clients.Go(func() { r.get("asia-1", "y") })

			for i := range 20 {
				clients.Go(func() {
					if w, _ := r.get("asia-1", "x", fmt.Sprint("new", i)); w.Status != http.StatusOK { // get reports a mix
						t.Errorf("batch %d: got %v, want 200", i, w)
					}
				})
				time.Sleep(25 * time.Millisecond)
			}
			clients.Wait()
		})
	}
}

// The leading origin answers misses with new data, while its catalogue is still on the way. It is the nearer origin, so
// it gets each miss first.
func TestNewDataWaitsForALateCatalogue(t *testing.T) {
	race.SkipCostly(t)

	for name, script := range map[string][]event{
		"release": {serves("asia-a", 2), delaysCatalogue("asia-a"), gives("asia-1", 0, "y"), gives("asia-1", 0, "z"),
			wait(10 * time.Second), gives("asia-1", 2, "x"), gives("asia-2", 2, "w")},
		"correction": {serves("asia-a", 1), delaysCatalogue("asia-a"), gives("asia-1", 0, "y"), gives("asia-1", 0, "z"),
			wait(10 * time.Second), gives("asia-1", 1, "x"), gives("asia-2", 1, "w")},
		"no replica": {serves("asia-a", 2), delaysCatalogue("asia-a"), dies("europe-b"), refuses("asia-1", "y"),
			wait(10 * time.Second), gives("asia-1", 2, "y")},
		"same data": {delaysCatalogue("asia-a"), dies("europe-b"), wait(7 * time.Second), gives("asia-1", 0, "y"),
			gives("asia-2", 0, "z")},

		"new batch": {serves("asia-a", 2), delaysCatalogue("asia-a"), gives("asia-1", 0, "y", "z"),
			gives("asia-2", 0, "v", "w"), wait(10 * time.Second), gives("asia-1", 2, "y", "z")},
		"partly cached batch": {serves("asia-a", 2), delaysCatalogue("asia-a"), gives("asia-1", 0, "x", "y"),
			gives("asia-2", 0, "x", "z"), wait(10 * time.Second), gives("asia-1", 2, "x", "y")},
		"batch of a correction": {serves("asia-a", 1), delaysCatalogue("asia-a"), gives("asia-1", 0, "x", "y"),
			gives("asia-2", 0, "x", "z"), wait(10 * time.Second), gives("asia-1", 1, "x", "y")},
		"batch without any replica": {serves("asia-a", 2), delaysCatalogue("asia-a"), dies("europe-b"),
			refuses("asia-1", "x", "y"), wait(10 * time.Second), gives("asia-1", 2, "x", "y")},
	} {
		t.Run(name, func(t *testing.T) { playScript(t, []string{"asia-a", "europe-b"}, script) })
	}
}

// playScript runs a script on the two nodes of asia, after both have served x.
func playScript(t *testing.T, origins []string, script ...[]event) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		r := startChangeover(t, n, []string{"asia-1", "asia-2"}, origins)
		r.play(gives("asia-1", 0, "x"), gives("asia-2", 0, "x"))
		r.play(slices.Concat(script...)...)
	})
}

// Data spreads over four origins in any order, while origins and nodes are killed and restarted. Clients check that a
// request never gets older data than its region has delivered before the request began, and that it only fails if no
// origin has the newest data.
func TestNoOldDataAfterNew(t *testing.T) {
	seeds := *switchSeeds
	switch {
	case testing.Short() && race.Enabled:
		seeds = 1
	case testing.Short():
		seeds = 3
	}

	for seed := range uint64(seeds) {
		rig.RunCase(t, fmt.Sprint(seed), func(t *testing.T, n *rig.Network) {
			s := &spread{names: []string{"asia-1", "asia-2", "asia-3", "europe-1"},
				origins: []string{"europe-a", "asia-b", "europe-c", "asia-d"},
				held:    map[string]generation{}, since: map[string]time.Time{}, delivered: map[region.Name]generation{}}
			s.changeover = startChangeover(t, n, s.names, s.origins)
			s.run(seed)
		})
	}
}

// spread is one random history of TestNoOldDataAfterNew.
type spread struct {
	*changeover
	names, origins []string

	checking  sync.Mutex            // guards the fields below
	held      map[string]generation // by origin, also while it is down
	since     map[string]time.Time  // when each origin began to serve that
	newest    generation            // that any origin has served
	delivered map[region.Name]generation
}

func (s *spread) run(seed uint64) {
	ctx, stop := context.WithCancel(s.t.Context())
	var clients sync.WaitGroup
	for i, node := range s.names {
		clients.Go(func() { s.askUntil(ctx, node, rand.New(rand.NewPCG(seed, uint64(i)+1))) })
	}

	random := rand.New(rand.NewPCG(seed, 0))
	for range 25 {
		s.change(random)
		time.Sleep(time.Duration(1<<random.IntN(12)) * time.Millisecond)
	}

	// Without further faults, every region must arrive at the newest data.
	for _, origin := range s.origins {
		s.serve(origin, s.newest)
	}
	stop()
	clients.Wait()
	time.Sleep(6 * time.Second)

	for _, node := range s.names {
		if w, g := s.get(node, "0"); w.Status != 0 && (w.Status != http.StatusOK || g != s.newest) {
			s.t.Errorf("in the end, %s responds with %v, want generation %d", node, w, s.newest)
		}
	}
}

func (s *spread) change(random *rand.Rand) {
	origin := s.origins[max(0, random.IntN(len(s.origins)+1)-1)] // the leading one changes most often
	node := s.names[random.IntN(2)]                              // asia-3 remembers the region's data

	switch choice := random.IntN(10); {
	case choice < 2:
		s.checking.Lock()
		s.newest += generation(1 + random.IntN(2))
		s.checking.Unlock()
		fallthrough
	case choice < 5:
		s.serve(origin, s.newest)
	case choice < 8 && s.Server(origin).Handler() != nil:
		s.note(origin+" dies", dies(origin))
	case choice < 8:
		s.serve(origin, s.held[origin])
	case s.Node(node).IsAlive():
		s.note(node+" dies", dies(node))
	case choice == 8:
		s.note(node+" starts", starts(node))
	default:
		s.note(node+" starts without files", losesFiles(node), starts(node))
	}
}

func (s *spread) serve(origin string, g generation) {
	s.checking.Lock()
	defer s.checking.Unlock()

	s.held[origin], s.since[origin] = g, time.Now()
	s.note(fmt.Sprint(origin, " serves ", g), serves(origin, g))
}

// note logs and plays events.
func (s *spread) note(what string, events ...event) {
	s.t.Log(time.Now().Format("05.000"), what)
	s.play(events...)
}

func (s *spread) askUntil(ctx context.Context, node string, random *rand.Rand) {
	for ctx.Err() == nil && !s.t.Failed() {
		ids := []string{strconv.Itoa(random.IntN(3))}
		if random.IntN(3) == 0 {
			ids[0] = strconv.Itoa(random.Int()) // a miss
		}
		if random.IntN(4) == 0 {
			ids = append(ids, fmt.Sprint("batched", random.IntN(3)))
		}

		s.check(node, ids)
		time.Sleep(time.Duration(random.IntN(100)) * time.Millisecond)
	}
}

func (s *spread) check(node string, ids []string) {
	began, home := time.Now(), rig.RegionOf(node)

	s.checking.Lock()
	floor := s.delivered[home]
	s.checking.Unlock()

	w, g := s.get(node, ids...)

	s.checking.Lock()
	defer s.checking.Unlock()

	request := fmt.Sprintf("%s to %s, %s/%s", began.Format("05.000"), time.Now().Format("05.000"), node, ids)
	switch {
	case w.Status == 0:
	case w.Status == http.StatusOK && g < floor:
		s.t.Errorf("%s: generation %d after %d: %s", request, g, floor, w)
	case w.Status == http.StatusOK:
		s.delivered[home] = max(s.delivered[home], g)
	case s.hasLivedSince(began):
		s.t.Errorf("%s: got %v, although an origin has the newest data", request, w)
	}
}

// hasLivedSince reports whether an origin has served the newest data all the time. The caller holds s.checking.
func (s *spread) hasLivedSince(began time.Time) bool {
	return slices.ContainsFunc(s.origins, func(origin string) bool {
		return s.Server(origin).Handler() != nil && s.held[origin] == s.newest && s.since[origin].Before(began)
	})
}

// The fast path stops replaying the old data before a miss delivers the new data.
func TestFastPathFollowsASwitch(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		publish := func(g generation) {
			c := g.catalogue()
			c.Endpoints = rig.Catalogue().Endpoints // they stay fresh for a minute
			n.Publish(c)
			n.Origin("origin", g.ServeHTTP)
		}

		publish(0)
		b := edgetest.NewBothPaths(t, n, edgetest.WithoutSavedFiles)
		const head = "GET /thing/x HTTP/1.1\r\nHost: europe.test\r\n\r\n"

		for g := range generation(2) {
			n.Await(func() bool {
				b.AccessLog.Take()
				b.Normal(t, edgetest.Peers[0], head)
				_, replayed := b.Fast(t, edgetest.Peers[0], head)
				return replayed
			})
			publish(g + 1)

			for _, id := range []string{fmt.Sprint("miss", g), "x"} {
				got := b.Get("/thing/" + id)
				b.AccessLog.Take()

				if _, replayed := b.Fast(t, edgetest.Peers[0], head); replayed || got.Body != fmt.Sprint(g+1) {
					t.Fatalf("%s: got %v, want generation %d; the old data is replayed: %t", id, got, g+1, replayed)
				}
			}
		}
	})
}
