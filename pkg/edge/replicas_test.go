package edge_test

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
)

const (
	fromReplica   = "asia-1>asia-replica"
	throughShield = "europe-1>europe-origin"
	fromLeader    = "asia-1>europe-origin"

	// inRegion is more than a miss takes within a region, and less than the way to any other.
	inRegion = 10 * time.Millisecond
)

// replicaRequest is a request of one kind. Each use asks for a new key.
type replicaRequest struct {
	target, body string // # stands for a number
	fields       []string
	chunked      bool
}

var (
	humanGene    = replicaRequest{target: "/gene/human/#"}
	humanByAlias = replicaRequest{target: "/gene/Man/#"}
	humanID      = replicaRequest{target: "/id/human.#"}
	humanBatch   = replicaRequest{target: "/id", body: `{"ids":["human.a#","human.b#"]}`}
	humanPost    = replicaRequest{target: "/gene/human", body: `{"ids":["#"]}`}
	humanNoCache = replicaRequest{target: "/gene/human/#", fields: []string{"Cache-Control", "no-cache"}}
	humanPrivate = replicaRequest{target: "/gene/human/#", fields: []string{"Authorization", "Bearer x"}}
	humanChunked = replicaRequest{target: "/gene/human", body: `{"ids":["#"]}`, chunked: true}
	humanStream  = replicaRequest{target: "/gene/human", body: "#\n", chunked: true,
		fields: []string{"Accept", apispec.NDJSON}}

	fishGene   = replicaRequest{target: "/gene/fish/#"}
	fishID     = replicaRequest{target: "/id/fish.#"}
	mixedBatch = replicaRequest{target: "/id", body: `{"ids":["human.#","fish.#"]}`}
	fishStream = replicaRequest{target: "/gene/fish", body: "#\n", chunked: true,
		fields: []string{"Accept", apispec.NDJSON}}

	humanRequests = []replicaRequest{humanGene, humanByAlias, humanID, humanBatch, humanPost, humanNoCache, humanPrivate,
		humanChunked, humanStream}
	fishRequests = []replicaRequest{fishGene, fishID, mixedBatch, fishStream}
)

// miss sends a request with a new key.
func (n *replicaNetwork) miss(node string, q replicaRequest) (w *httptest.ResponseRecorder, took time.Duration) {
	n.keys++
	number := strings.NewReplacer("#", fmt.Sprint(n.keys))

	method, body := http.MethodGet, io.Reader(nil)
	if q.body != "" {
		method, body = http.MethodPost, strings.NewReader(number.Replace(q.body))
	}

	r := httptest.NewRequest(method, number.Replace(q.target), body)
	r.RemoteAddr, r.Host = "203.0.113.4:5", string(regionOf(node))+".test"
	r.Header.Set("Content-Type", apispec.JSON)
	for i := 0; i < len(q.fields); i += 2 {
		r.Header.Set(q.fields[i], q.fields[i+1])
	}
	if q.chunked {
		r.ContentLength = -1
	}

	w, began := httptest.NewRecorder(), time.Now()
	n.nodes[node].edge.ServeHTTP(final{w}, r)
	return w, time.Since(began)
}

// expect checks that a miss gets the leading origin's data in time. Unless asked is empty, it lists the fetches.
func (n *replicaNetwork) expect(node string, q replicaRequest, within time.Duration, asked string) {
	n.t.Helper()
	n.asked()

	w, took := n.miss(node, q)
	got := n.asked()

	rightData := w.Code == http.StatusOK && strings.Contains(w.Body.String(), leadingOrigin.result(q.target+q.body))
	if !rightData || took > within || got != cmp.Or(asked, got) {
		n.t.Errorf("%s, %v: %d %s after %s, by %q; want it within %s, by %q", node, q, w.Code, w.Body, took, got, within,
			asked)
	}
}

func TestPartialReplicaServesWhatItHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newReplicaNetwork(t, partialReplica)
		for _, q := range humanRequests {
			n.expect("asia-1", q, inRegion, fromReplica)
		}

		const oneTrip = 210 * time.Millisecond
		n.expect("asia-1", fishGene, oneTrip, throughShield)
		n.expect("asia-1", fishID, oneTrip, fromReplica+":421 "+throughShield)
		n.expect("asia-1", mixedBatch, oneTrip, fromReplica+" "+throughShield)
		n.expect("asia-1", fishStream, oneTrip, fromLeader)
		n.expect("asia-1", replicaRequest{target: "/data/human.#"}, oneTrip, throughShield)

		// The replica is farther from these than the leading origin is.
		n.expect("useast-1", humanGene, oneTrip, throughShield)
		n.expect("europe-1", humanGene, inRegion, throughShield)

		report := n.nodes["asia-1"].edge.Status()
		if replica := report.Origins[1]; replica.State != "serving" || replica.Without != nil || report.Shield != "europe" {
			t.Errorf("the replica is %+v, and the shield is %s", replica, report.Shield)
		}
	})
}

func TestWhichOriginIsAskedFirst(t *testing.T) {
	listed := func(hosts ...string) func(*replicaNetwork) {
		return func(n *replicaNetwork) {
			n.change = func(c *edge.Config) {
				if c.Region == "asia" {
					c.Origins = nil
					for _, host := range hosts {
						c.Origins = append(c.Origins, mustURL("http://"+host))
					}
				}
			}
		}
	}
	secondReplica := func(n *replicaNetwork) {
		n.setOrigin("useast-replica", leadingOrigin)
		n.origins = []string{"europe-origin", "useast-replica", "asia-replica"}
	}
	noShield := func(n *replicaNetwork) { n.change = func(c *edge.Config) { c.ShieldDetour = 0 } }

	type fetches struct {
		request replicaRequest
		want    string
	}
	for name, c := range map[string]struct {
		replica speciesOrigin
		change  func(*replicaNetwork)
		steps   []fetches
	}{
		"complete": {leadingOrigin, nil,
			[]fetches{{fishID, fromReplica}, {fishStream, fromReplica}, {humanChunked, fromReplica}}},
		"not published": {ordinaryStandby, nil, []fetches{{humanGene, throughShield}, {humanStream, fromLeader}}},
		"an older release": {speciesOrigin{release: "0", fish: "f1", published: true}, nil,
			[]fetches{{humanGene, throughShield}, {humanStream, fromLeader}}},
		"a newer release": {speciesOrigin{release: "2", fish: "f1", published: true}, nil,
			[]fetches{{humanGene, throughShield}, {humanStream, fromLeader}}},
		"behind in one species": {speciesOrigin{release: "1", fish: "f0", published: true}, nil,
			[]fetches{{humanGene, fromReplica}, {humanID, fromReplica}, {humanStream, fromReplica},
				{fishGene, throughShield}, {fishStream, fromLeader}, {fishID, fromReplica + " " + throughShield},
				{mixedBatch, ""}}},
		"without a kind": {
			speciesOrigin{release: "1", fish: "f1", published: true, partial: true, lacks: []string{"variation"}}, nil,
			[]fetches{{humanGene, fromReplica}, {humanPost, fromReplica + " " + throughShield}, {humanStream, fromLeader}}},
		"two replicas": {partialReplica, secondReplica,
			[]fetches{{humanGene, fromReplica}, {fishGene, "asia-1>useast-replica"},
				{fishID, fromReplica + ":421 asia-1>useast-replica"}}},
		"no shield": {partialReplica, noShield,
			[]fetches{{humanGene, fromReplica}, {fishGene, fromLeader}, {fishID, fromReplica + ":421 " + fromLeader}}},
		"complete and listed first": {leadingOrigin, listed("asia-replica", "europe-origin"),
			[]fetches{{fishGene, fromReplica}}},
		"partial and listed first": {partialReplica, listed("asia-replica", "europe-origin"),
			[]fetches{{humanID, fromReplica}, {fishGene, throughShield}, {fishStream, fromLeader}}},
		"partial and alone": {partialReplica, listed("asia-replica"),
			[]fetches{{humanID, fromReplica}, {fishID, fromReplica + ":421 " + throughShield}}},
	} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && !c.replica.partial {
				t.Skip("long: runs many networks")
			}

			synctest.Test(t, func(t *testing.T) {
				n := newReplicaNetwork(t, c.replica, func(n *replicaNetwork) {
					if c.change != nil {
						c.change(n)
					}
				})
				for _, step := range c.steps {
					n.expect("asia-1", step.request, 500*time.Millisecond, step.want)
				}
			})
		})
	}
}

func TestSiblingsAskTheReplicaOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newReplicaNetwork(t, partialReplica, func(n *replicaNetwork) {
			n.members = []string{"europe-1", "asia-1", "asia-2"}
		})

		for i := range 8 {
			for _, node := range []string{"asia-1", "asia-2"} {
				n.request(node, "GET", fmt.Sprint("/id/human.s", i), "")
			}
			if got := n.asked(); got != fromReplica && got != "asia-2>asia-replica" {
				t.Errorf("key %d was fetched by %q", i, got)
			}

			n.expect("asia-1", humanBatch, inRegion, "")
			n.expect("asia-1", mixedBatch, 220*time.Millisecond, "")
			n.asked()
		}
	})
}

func TestRegionWithReplicaIsCutOff(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates minutes of probes")
	}

	synctest.Test(t, func(t *testing.T) {
		n := newReplicaNetwork(t, partialReplica)
		n.request("asia-1", "GET", "/id/fish.stored", "")

		servesItsData := func() {
			t.Helper()
			for _, q := range humanRequests {
				n.expect("asia-1", q, inRegion, fromReplica)
			}

			asia := n.nodes["asia-1"].edge
			if report, own := asia.Status(), asia.World().Status["asia"]; report.Isolated || !own.Serving || own.Without != nil {
				t.Errorf("isolated: %v, status: %+v", report.Isolated, own)
			}
		}
		refusesTheRest := func() {
			t.Helper()
			for _, q := range fishRequests {
				if w, took := n.miss("asia-1", q); w.Code != 503 || took > time.Second {
					t.Errorf("%v: %d %s after %s", q, w.Code, w.Body, took)
				}
			}
		}

		n.cutOff.Store("asia", true)
		for range 14 { // before and after the probes notice
			servesItsData()
			n.wait(500 * time.Millisecond)
		}
		refusesTheRest()
		n.expect("asia-1", humanChunked, inRegion, fromReplica)

		n.wait(time.Minute)
		began := time.Now()
		if w := n.request("asia-1", "GET", "/id/fish.stored", ""); w.Code != 200 || time.Since(began) > inRegion {
			t.Errorf("the stale copy: %d after %s", w.Code, time.Since(began))
		}

		n.stops["asia-1"]()
		n.start("asia-1")
		n.expect("asia-1", humanID, 1100*time.Millisecond, fromReplica) // nothing is known of the origins yet
		for range 14 {
			n.wait(500 * time.Millisecond)
			servesItsData()
		}
		refusesTheRest()

		n.cutOff.Delete("asia")
		n.wait(15 * time.Second)
		servesItsData()
		n.expect("asia-1", fishGene, 210*time.Millisecond, throughShield)
	})
}

func TestPartialReplicaWithoutTheLeadingOrigin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newReplicaNetwork(t, partialReplica, func(n *replicaNetwork) {
			n.change = func(c *edge.Config) {
				if c.Region == "europe" {
					c.Origins = c.Origins[:1]
				}
			}
		})
		n.handlers.Delete("europe-origin")
		n.wait(4 * time.Second)

		for _, node := range n.members {
			n.expect(node, humanID, 500*time.Millisecond, "")

			for _, q := range fishRequests {
				if w, took := n.miss(node, q); w.Code != 503 || took > 2*time.Second {
					t.Errorf("%s, %v: %d %s after %s", node, q, w.Code, w.Body, took)
				}
			}
			if shield := n.nodes[node].edge.Status().Shield; shield != "" {
				t.Errorf("%s has the shield %s", node, shield)
			}
		}
	})
}

func TestFailingReplicaFailsNoRequest(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs many networks")
	}

	failWith := func(status int) func(*replicaNetwork) {
		o := partialReplica
		o.status = status
		return func(n *replicaNetwork) { n.setOrigin("asia-replica", o) }
	}
	hangs := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	breaksOff := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "100")
		w.(*pipedResponse).WriteHeader(200)
		w.(*pipedResponse).pipe.CloseWithError(io.ErrUnexpectedEOF)
	})

	const oneTrip, hedged = 210 * time.Millisecond, 2500 * time.Millisecond
	for name, c := range map[string]struct {
		fail    func(*replicaNetwork)
		within  time.Duration
		streams bool
	}{
		"dead":               {func(n *replicaNetwork) { n.handlers.Delete("asia-replica") }, oneTrip, true},
		"breaks off":         {func(n *replicaNetwork) { n.handlers.Store("asia-replica", breaksOff) }, oneTrip, false},
		"hung":               {func(n *replicaNetwork) { n.handlers.Store("asia-replica", hangs) }, hedged, false},
		"passes only probes": {failWith(102), hedged, false},
		"500":                {failWith(500), oneTrip, false},
		"has dropped human":  {failWith(421), oneTrip, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newReplicaNetwork(t, partialReplica)
				c.fail(n)

				requests := []replicaRequest{humanBatch, humanGene, humanID, humanPost, humanNoCache}
				if c.streams {
					requests = append([]replicaRequest{humanStream}, requests...)
				}
				for range 3 {
					for _, q := range requests {
						n.expect("asia-1", q, c.within, "")
					}
				}

				n.setOrigin("asia-replica", partialReplica)
				n.wait(12 * time.Second)
				n.expect("asia-1", humanGene, inRegion, "")
			})
		})
	}
}

func TestWithoutReplicasA421IsRelayed(t *testing.T) {
	s := newEdge(t)
	s.origin.set(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusMisdirectedRequest) })

	if w := s.request("GET", "/thing/x", ""); w.Code != http.StatusMisdirectedRequest {
		t.Errorf("status %d, want 421", w.Code)
	}
}
