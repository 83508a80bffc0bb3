package sources_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

const databaseError = `{"error":"the database has failed this query"}`

var (
	loneNodes   = []string{"europe-1", "useast-1", "asia-1", "oceania-1", "africa-1", "arctic-1"}
	pairedNodes = []string{"europe-1", "europe-2", "useast-1", "useast-2", "asia-1", "asia-2", "oceania-1", "oceania-2"}
)

// requestForms has a request for each way through a miss.
var requestForms = map[string]func(c rig.Caller, id string) *rig.Response{
	"GET":      func(c rig.Caller, id string) *rig.Response { return c.Get("/thing/" + id) },
	"no-cache": func(c rig.Caller, id string) *rig.Response { return c.Get("/thing/"+id, "Cache-Control", "no-cache") },
	"login":    func(c rig.Caller, id string) *rig.Response { return c.Get("/thing/"+id, "Authorization", "Basic eDp5") },
	"batch":    func(c rig.Caller, id string) *rig.Response { return c.Post("/thing", `{"ids":["`+id+`"]}`) },
}

// namedOrigins is a network whose origins say who they are, as real ones do.
type namedOrigins struct {
	*rig.Network
	clients atomic.Int64
}

// startNamed starts the nodes. All of them list the origins, which answer clients with the handler.
func startNamed(n *rig.Network, nodes, origins []string, shield time.Duration, h http.HandlerFunc) *namedOrigins {
	scene := &namedOrigins{Network: n}

	n.Publish(nil)
	for _, name := range origins {
		scene.serve(name, func(*http.Request) string { return name }, h)
	}

	for _, node := range nodes {
		n.ChangeRegion(rig.RegionOf(node), func(*region.Region) {})
	}
	for _, node := range nodes {
		n.Edge(node, rig.Probing, rig.Origins(origins...), func(c *rig.Config) { c.ShieldDetour = shield })
	}

	time.Sleep(8 * time.Second)
	return scene
}

func (n *namedOrigins) serve(server string, instanceFor func(*http.Request) string, h http.HandlerFunc) {
	n.Origin(server, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(header.Origin, instanceFor(r))

		switch {
		case r.URL.Path == apispec.WellKnown:
			json.NewEncoder(w).Encode(rig.Catalogue())
		case rig.IsRoutine(r):
			rig.Echo(w, r)
		default:
			rig.After(10*time.Millisecond, h)(w, r)
		}
	})
}

// askEverywhere sends a new request of each form to each node.
func (n *namedOrigins) askEverywhere(check func(request string, got *rig.Response)) {
	for _, e := range n.Nodes() {
		for form, send := range requestForms {
			got := send(e.From(edgetest.Outsider), fmt.Sprint("id", n.clients.Add(1)))
			check(form+" at "+e.Name, got)
		}
	}
}

func TestFailingRequestReachesEachOriginAtMostFourTimes(t *testing.T) {
	race.SkipCostly(t)

	for name, c := range map[string]struct {
		nodes, origins []string
		shield         time.Duration
		status         int
	}{
		"pairs of nodes":                 {pairedNodes, []string{"origin"}, time.Second, 500},
		"pairs without a shield":         {pairedNodes, []string{"origin"}, 0, 503},
		"six regions":                    {loneNodes, []string{"origin"}, time.Second, 503},
		"six regions without a shield":   {loneNodes, []string{"origin"}, 0, 500},
		"two origins":                    {pairedNodes, []string{"origin", "standby"}, time.Second, 503},
		"two origins before six regions": {loneNodes, []string{"origin", "standby"}, time.Second, 500},
	} {
		rig.RunCase(t, name, func(t *testing.T, network *rig.Network) {
			n := startNamed(network, c.nodes, c.origins, c.shield, rig.Respond(c.status, databaseError))

			n.askEverywhere(func(request string, got *rig.Response) {
				if got.Status != c.status || got.Body != databaseError {
					t.Errorf("%s: got %v, want the origin's own error", request, got)
				}
				if got.Header[header.Origin] != nil || got.Header[header.Failed] != nil {
					t.Errorf("%s: the client learns the origins' names: %v", request, got.Header)
				}

				for _, origin := range c.origins {
					if count := len(n.Server(origin).Requests()); count < 2 || count > 4 {
						t.Errorf("%s: %s got %d requests, want 2 to 4: %s", request, origin, count, triesOf(got))
					}
				}
			})
		})
	}
}

// A drained region passes its clients on to all nodes of another one, and then serves them itself.
func TestFailingRequestOfADrainedRegion(t *testing.T) {
	race.SkipCostly(t)

	rig.Run(t, func(t *testing.T, network *rig.Network) {
		network.Configure(func(c *rig.Config) {
			c.Drains = func() map[string]string { return map[string]string{"region asia": "repairs"} }
		})
		nodes := []string{"europe-1", "europe-2", "europe-3", "europe-4", "europe-5", "asia-1", "asia-2"}
		n := startNamed(network, nodes, []string{"origin"}, time.Second, rig.Respond(503, databaseError))

		got := requestForms["batch"](n.Node("asia-1").From(edgetest.Outsider), "x")
		if !strings.Contains(triesOf(got), "asia-1 asked europe-") {
			t.Fatalf("got %v, want a request that is passed on: %s", got, triesOf(got))
		}
		if count := len(n.Server("origin").Requests()); count > 4 {
			t.Errorf("the origin got %d requests, want at most 4: %s", count, triesOf(got))
		}
	})
}

// A client that has shared another's attempts knows what these have met.
func TestIdenticalFailingRequestsShareTheLimit(t *testing.T) {
	race.SkipCostly(t)

	rig.Run(t, func(t *testing.T, network *rig.Network) {
		n := startNamed(network, pairedNodes, []string{"origin"}, time.Second, rig.Respond(500, databaseError))

		var clients sync.WaitGroup
		for range 10 {
			clients.Go(func() { n.Node("asia-1").From(edgetest.Outsider).Get("/thing/x") })
		}
		clients.Wait()

		if count := len(n.Server("origin").Requests()); count > 4 {
			t.Errorf("the origin got %d requests, want at most 4", count)
		}
	})
}

func TestSingleFailureReachesNoClient(t *testing.T) {
	race.SkipCostly(t)

	for _, shield := range []time.Duration{0, time.Second} {
		rig.RunCase(t, fmt.Sprint("shield ", shield), func(t *testing.T, network *rig.Network) {
			var hasFailed atomic.Bool
			n := startNamed(network, loneNodes[:3], []string{"origin"}, shield, func(w http.ResponseWriter, r *http.Request) {
				if hasFailed.Swap(true) {
					rig.Echo(w, r)
				} else {
					rig.Respond(503, databaseError)(w, r)
				}
			})

			n.askEverywhere(func(request string, got *rig.Response) {
				if got.Status != http.StatusOK || got.Header[header.Origin] != nil {
					t.Errorf("%s: got %v with %v, want 200 without the origin's name: %s", request, got, got.Header, triesOf(got))
				}
				hasFailed.Store(false)
			})
		})
	}
}

// All nodes list the same URL, but only those of useast get an answer there.
func TestFailuresOfOthersSpareNoOrigin(t *testing.T) {
	race.SkipCostly(t)

	for name, fail := range map[string]http.HandlerFunc{
		"each region has its own server": rig.Respond(500, databaseError),
		"a proxy fails": func(w http.ResponseWriter, r *http.Request) {
			w.Header().Del(header.Origin)
			rig.Respond(502, `{"error":"bad gateway"}`)(w, r)
		},
		"the connection breaks": rig.Abort,
	} {
		rig.RunCase(t, name, func(t *testing.T, network *rig.Network) {
			n := startNamed(network, pairedNodes, []string{"origin"}, time.Second, rig.Echo)
			regionOf := func(r *http.Request) string { return string(rig.RegionOf(n.Sender(r))) }

			instanceFor := func(*http.Request) string { return "origin" }
			if strings.HasPrefix(name, "each region") {
				instanceFor = regionOf
			}
			n.serve("origin", instanceFor, func(w http.ResponseWriter, r *http.Request) {
				if regionOf(r) == "useast" {
					rig.Echo(w, r)
				} else {
					fail(w, r)
				}
			})
			time.Sleep(6 * time.Second) // each node polls the catalogue

			n.askEverywhere(func(request string, got *rig.Response) {
				if got.Status != http.StatusOK {
					t.Errorf("%s: got %v, want the answer through useast: %s", request, got, triesOf(got))
				}
			})
		})
	}
}

func TestRegionWithTheFailedOriginSendsItsCopy(t *testing.T) {
	race.SkipCostly(t)

	for name, age := range map[string]time.Duration{"fresh": 0, "stale": 2 * time.Minute} {
		rig.RunCase(t, name, func(t *testing.T, network *rig.Network) {
			nodes := slices.Concat(pairedNodes[:2], loneNodes[1:4])
			n := startNamed(network, nodes, []string{"origin"}, 0, rig.Echo)

			want := n.Node("oceania-1").Get("/thing/x").Body
			time.Sleep(age)
			n.serve("origin", func(*http.Request) string { return "origin" }, rig.Respond(500, databaseError))

			for _, node := range nodes[:2] {
				if got := n.Node(node).From(edgetest.Outsider).Get("/thing/x"); got.Body != want {
					t.Errorf("%s: got %v, want the copy of oceania: %s", node, got, triesOf(got))
				}
			}
		})
	}
}
