package edge_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/testlength"
	"mirrornet/pkg/region"
)

var switchSeeds = flag.Int("switch-seeds", testlength.Choose(3, 12),
	"number of random histories in TestNoOldDataAfterNew")

// Each script has the words ORIGIN=GENERATION, ORIGIN=down, ORIGIN=hung, a duration to wait, kill:NODE, start:NODE,
// restart:NODE, forget:NODE, freeze:NODE, late:ORIGIN for a delayed catalogue, and NODE/ID?GENERATION or NODE/ID?503
// for a request with its expected result. ID,ID is a batch.
func TestRegionSwitchesAsOne(t *testing.T) {
	for name, script := range map[string]string{
		"a miss reveals a release":    "europe-a=2 asia-b=down asia-1/y?2 asia-1/x?2 asia-2/x?2",
		"a miss reveals a correction": "europe-a=1 asia-b=down asia-1/y?1 asia-2/x?1 asia-1/x?1",
		"no stale copy":               "europe-a=2 asia-b=down asia-1/y?2 europe-a=down asia-2/x?503 10s asia-2/x?503",
		"replica ahead":               "asia-b=2 asia-1/y?0 asia-2/z?0 10s asia-1/x?0",
		"replica takes over":          "asia-b=2 europe-a=down asia-1/y?2 asia-2/x?2 europe-a=0 10s asia-2/z?2",
		"correction takes over":       "asia-b=1 europe-a=down asia-1/y?1 asia-2/x?1 europe-a=0 10s asia-2/z?1",
		"leader hangs":                "asia-b=2 europe-a=hung asia-1/y?2 asia-2/x?2",
		"replica behind":              "europe-a=2 10s europe-a=down 5s asia-1/y?503 asia-b=2 asia-1/y?2",
		"correction behind":           "europe-a=1 10s europe-a=down 5s asia-1/y?503 asia-b=1 asia-1/y?1",
		"earlier serial returns":      "asia-b=3 europe-a=down asia-1/y?3 europe-a=2 10s asia-1/z?3",
		"node was down":               "kill:asia-2 europe-a=2 10s europe-a=down start:asia-2 asia-2/x?503",
		"new node":                    "kill:asia-2 forget:asia-2 asia-b=2 europe-a=down 5s europe-a=0 start:asia-2 asia-2/x?2",
		"rollback":                    "europe-a=2 10s asia-1/x?2 europe-a=0 10s asia-1/x?0 asia-2/x?0",
	} {
		t.Run(name, func(t *testing.T) { playScript(t, "europe-a asia-b", script) })
	}
}

// A node starts with the old data in its state folder, and the leading origin cannot tell it of the new.
func TestNodeStartsWhileTheLeaderHangs(t *testing.T) {
	const missedSwitch = "kill:asia-2 europe-a=2 10s asia-1/x?2 "

	for name, script := range map[string]string{
		"replica has the new data": "asia-b=2 europe-a=hung 5s start:asia-2 asia-2/x?2 asia-2/y?2",
		"hang begins at the start": "asia-b=2 europe-a=hung start:asia-2 asia-2/x?2 asia-2/y?2",
		"replica is behind":        "europe-a=hung 5s start:asia-2 asia-2/y?503",
		"replica hangs too":        "europe-a=hung asia-b=hung 5s start:asia-2 asia-2/y?503",
	} {
		t.Run(name, func(t *testing.T) { playScript(t, "europe-a asia-b", missedSwitch+script) })
	}
}

// After a freeze, a node serves clients while its sibling's requests still wait behind dead connections.
func TestNodeFollowsASwitchAfterAFreeze(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

	for name, wait := range map[string]string{"at once": "0s", "soon": "5s", "late": "15s"} {
		for _, next := range []string{"1", "2"} {
			script := fmt.Sprintf("freeze:asia-2 %s asia-2/x?0 asia-2/x?0 europe-a=%[2]s asia-b=down "+
				"asia-1/y?%[2]s asia-2/x?%[2]s", wait, next)

			t.Run(name+" to "+next, func(t *testing.T) { playScript(t, "europe-a asia-b", script) })
		}
	}
}

// During a handover, the old process still answers on its open connections.
func TestProcessesOfAHandoverSwitchTogether(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

	for name, script := range map[string]string{
		"old process first":   "asia-2-old/y?N asia-2/x?N asia-1/x?N",
		"new process first":   "asia-2/y?N asia-2-old/x?N asia-1/x?N",
		"other node first":    "asia-1/y?N asia-2-old/x?N asia-2/x?N",
		"old, then the other": "asia-2-old/y?N asia-1/x?N",
		"only node, old":      "kill:asia-1 asia-2-old/y?N asia-2/x?N",
		"only node, new":      "kill:asia-1 asia-2/y?N asia-2-old/x?N",
	} {
		for _, next := range []string{"1", "2"} {
			const handover = "restart:asia-2 1s asia-2/x?0 asia-2-old/x?0 europe-a=N asia-b=down "
			script := strings.ReplaceAll(handover+script, "N", next)

			t.Run(name+" to "+next, func(t *testing.T) { playScript(t, "europe-a asia-b", script) })
		}
	}
}

// A process of a handover that hangs does not keep the other from switching with the region's nodes.
func TestHungRelativeDoesNotHoldBackSiblings(t *testing.T) {
	for cause, change := range map[string]string{
		"new data at the leader": "europe-a=2 asia-b=down",
		"new data at a standby":  "asia-b=2 europe-a=down",
	} {
		for name, requests := range map[string]string{
			"this node first":  "asia-2/y?2 asia-1/x?2",
			"other node first": "asia-1/y?2 asia-2/x?2",
		} {
			const handover = "restart:asia-2 4s asia-1/x?0 asia-2/x?0 asia-2-old=hung " // x has just been stored
			script := handover + change + " " + requests

			t.Run(cause+", "+name, func(t *testing.T) { playScript(t, "europe-a asia-b", script) })
		}
	}
}

// A node that was down learns from its sibling that the data of a preferred origin was rolled back.
func TestNodeFollowsAMissedRollback(t *testing.T) {
	playScript(t, "europe-a europe-b asia-c", "kill:asia-2 europe-a=down europe-b=down asia-c=4 10s asia-1/x?4 "+
		"asia-c=2 10s europe-b=4 10s asia-1/x?2 start:asia-2 asia-2/y?2 1s asia-2/z?2 10s asia-2/x?2 asia-1/y?2")
}

// A preferred origin returns with old data, and finishes its pull while its response travels. It then leads again.
func TestOldResponseOfANewLeaderIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newSwitchNetwork(t, "asia-1", "europe-a asia-b")
		for word := range strings.FieldsSeq("asia-b=3 europe-a=down asia-1/y?3 asia-b=down europe-a=2") {
			n.play(word)
		}

		time.AfterFunc(100*time.Millisecond, func() { n.serve("europe-a", 3) })
		n.play("asia-1/z?503") // no origin had the data when the request began
		n.play("asia-1/z?3")
	})
}

// A miss makes a replica lead while batches are in flight. One element of each batch is stored with the old data.
func TestBatchDoesNotMixDataDuringASwitch(t *testing.T) {
	for name, script := range map[string]string{
		"release":       "europe-b=2",
		"correction":    "europe-b=1",
		"stale element": "4s europe-b=2",
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newSwitchNetwork(t, "asia-1", "europe-a europe-b")
				for word := range strings.FieldsSeq("asia-1/x?0 " + script + " europe-a=down") {
					n.play(word)
				}

				var clients sync.WaitGroup
				clients.Go(func() { n.get("asia-1", "y") })

				for i := range 20 {
					clients.Go(func() {
						status, _, detail := n.get("asia-1", fmt.Sprint("x,new", i)) // get reports a mix
						if status != http.StatusOK {
							t.Errorf("batch %d: status %d: %s", i, status, detail)
						}
					})
					time.Sleep(25 * time.Millisecond)
				}
				clients.Wait()
			})
		})
	}
}

// The leading origin answers misses with new data, while its catalogue is still on the way. It is the nearer origin, so
// it gets each miss first.
func TestNewDataWaitsForALateCatalogue(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

	for name, script := range map[string]string{
		"release":    "asia-a=2 late:asia-a asia-1/y?0 asia-1/z?0 10s asia-1/x?2 asia-2/w?2",
		"correction": "asia-a=1 late:asia-a asia-1/y?0 asia-1/z?0 10s asia-1/x?1 asia-2/w?1",
		"no replica": "asia-a=2 late:asia-a europe-b=down asia-1/y?503 10s asia-1/y?2",
		"same data":  "late:asia-a europe-b=down 7s asia-1/y?0 asia-2/z?0",

		"new batch":                 "asia-a=2 late:asia-a asia-1/y,z?0 asia-2/v,w?0 10s asia-1/y,z?2",
		"partly cached batch":       "asia-a=2 late:asia-a asia-1/x,y?0 asia-2/x,z?0 10s asia-1/x,y?2",
		"batch of a correction":     "asia-a=1 late:asia-a asia-1/x,y?0 asia-2/x,z?0 10s asia-1/x,y?1",
		"batch without any replica": "asia-a=2 late:asia-a europe-b=down asia-1/x,y?503 10s asia-1/x,y?2",
	} {
		t.Run(name, func(t *testing.T) { playScript(t, "asia-a europe-b", script) })
	}
}

// playScript runs a script on the two nodes of asia, after both have served x.
func playScript(t *testing.T, origins, script string) {
	const warm = "asia-1/x?0 asia-2/x?0 "

	synctest.Test(t, func(t *testing.T) {
		n := newSwitchNetwork(t, "asia-1 asia-2", origins)
		for word := range strings.FieldsSeq(warm + script) {
			n.play(word)
		}
	})
}

func (n *switchNetwork) play(word string) {
	origin, state, assigns := strings.Cut(word, "=")
	request, want, asks := strings.Cut(word, "?")
	command, node, _ := strings.Cut(word, ":")
	duration, _ := time.ParseDuration(word)

	switch {
	case state == "down":
		n.kill(origin)
	case state == "hung":
		n.hang(origin)
	case assigns:
		number, _ := strconv.Atoi(state)
		n.serve(origin, generation(number))
	case asks:
		node, id, _ := strings.Cut(request, "/")
		status, g, detail := n.get(node, id)
		if status == http.StatusOK {
			status = int(g)
		}
		if strconv.Itoa(status) != want {
			n.t.Fatalf("%s: got %d: %s", word, status, detail)
		}
	case command == "kill":
		n.kill(node)
	case command == "start":
		n.start(node)
	case command == "restart":
		n.restart(node)
	case command == "forget":
		n.forget(node)
	case command == "freeze":
		n.freeze(node)
	case command == "late":
		n.delayCatalogue(node)
	default:
		time.Sleep(duration)
	}
}

// Data spreads over four origins in any order, while origins and nodes are killed and restarted. Clients check that a
// request never gets older data than its region has delivered before the request began, and that it only fails if no
// origin has the newest data.
func TestNoOldDataAfterNew(t *testing.T) {
	seeds := *switchSeeds
	if testing.Short() {
		seeds = 1
	}

	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newSwitchNetwork(t, "asia-1 asia-2 asia-3 europe-1", "europe-a asia-b europe-c asia-d")
				s := &spread{switchNetwork: n, held: map[string]generation{}, delivered: map[region.Name]generation{}}
				s.run(seed)
			})
		})
	}
}

// spread is one random history of TestNoOldDataAfterNew.
type spread struct {
	*switchNetwork
	held map[string]generation // by origin, also while it is down

	checking  sync.Mutex // guards the fields below
	newest    generation // that any origin has served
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
		status, g, detail := s.get(node, "0")
		if status != 0 && (status != http.StatusOK || g != s.newest) {
			s.t.Errorf("in the end, %s responds with %d %s, want generation %d", node, status, detail, s.newest)
		}
	}
}

func (s *spread) change(random *rand.Rand) {
	origin := s.origins[max(0, random.IntN(len(s.origins)+1)-1)] // the leading one changes most often
	node := s.names[random.IntN(2)]                              // asia-3 remembers the region's data
	what := ""

	switch choice := random.IntN(10); {
	case choice < 2:
		s.checking.Lock()
		s.newest += generation(1 + random.IntN(2))
		s.checking.Unlock()
		fallthrough
	case choice < 5:
		what, s.held[origin] = fmt.Sprint(origin, "=", s.newest), s.newest
	case choice < 8 && s.host(origin) != nil:
		what = origin + "=down"
	case choice < 8:
		what = fmt.Sprint(origin, "=", s.held[origin])
	case s.host(node) != nil:
		what = "kill:" + node
	case choice == 8:
		what = "start:" + node
	default:
		what = "forget:" + node + " start:" + node
	}

	s.t.Log(time.Now().Format("05.000"), what)
	for word := range strings.FieldsSeq(what) {
		s.play(word)
	}
}

func (s *spread) askUntil(ctx context.Context, node string, random *rand.Rand) {
	for ctx.Err() == nil && !s.t.Failed() {
		id := strconv.Itoa(random.IntN(3))
		if random.IntN(3) == 0 {
			id = strconv.Itoa(random.Int()) // a miss
		}
		if random.IntN(4) == 0 {
			id += ",batched" + strconv.Itoa(random.IntN(3))
		}

		s.check(node, id)
		time.Sleep(time.Duration(random.IntN(100)) * time.Millisecond)
	}
}

func (s *spread) check(node, id string) {
	began, home := time.Now(), regionOf(node)

	s.checking.Lock()
	floor := s.delivered[home]
	s.checking.Unlock()

	status, g, detail := s.get(node, id)

	s.checking.Lock()
	defer s.checking.Unlock()

	request := fmt.Sprintf("%s to %s, %s/%s", began.Format("05.000"), time.Now().Format("05.000"), node, id)
	switch {
	case status == 0:
	case status == http.StatusOK && g < floor:
		s.t.Errorf("%s: generation %d after %d: %s", request, g, floor, detail)
	case status == http.StatusOK:
		s.delivered[home] = max(s.delivered[home], g)
	case s.hasLivedSince(began):
		s.t.Errorf("%s: status %d, although an origin has the newest data: %s", request, status, detail)
	}
}

// hasLivedSince reports whether an origin has served the newest data all the time. The caller holds s.checking.
func (s *spread) hasLivedSince(began time.Time) bool {
	return slices.ContainsFunc(s.origins, func(origin string) bool {
		h := s.host(origin)
		return h != nil && h.data == s.newest && h.since.Before(began)
	})
}

// The fast path stops replaying the old data before a miss delivers the new data.
func TestFastPathFollowsASwitch(t *testing.T) {
	var current atomic.Int64
	l := newLaneEdge(t, func(c *edge.Config) { c.Copies = nil })
	publish := func(g generation) {
		c := g.catalogue()
		c.Endpoints = testCatalogue().Endpoints // they stay fresh for a minute
		text, _ := json.Marshal(c)
		l.origin.catalogue.Store(text)
		current.Store(int64(g))
	}

	publish(0)
	l.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		generation(current.Load()).ServeHTTP(w, r)
	})

	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { l.edge.Run(ctx) })
	defer running.Wait()
	defer stop()

	c := l.client("127.0.0.1")
	for g := range generation(2) {
		until(t, func() bool { return c.request("GET", "/thing/x").lane })
		publish(g + 1)

		for _, id := range []string{fmt.Sprint("miss", g), "x"} {
			if got := c.request("GET", "/thing/"+id); got.body != fmt.Sprint(g+1) {
				t.Fatalf("%s has generation %s, want %d: %v", id, got.body, g+1, got.header)
			}
		}
	}
}
