package data_test

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/test/sim/simnet"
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
func (s *replicaScene) miss(node string, q replicaRequest) *rig.Response {
	s.keys++
	number := strings.NewReplacer("#", fmt.Sprint(s.keys))

	method := http.MethodGet
	if q.body != "" {
		method = http.MethodPost
	}

	client := s.Node(node).From(edgetest.Outsider)
	r := client.NewRequest(method, number.Replace(q.target), strings.NewReader(number.Replace(q.body)), q.fields...)
	r.Header.Set("Content-Type", apispec.JSON)
	if q.chunked {
		r.ContentLength = -1
	}
	return client.Send(r)
}

// expect checks that a miss gets the leading origin's data in time. Unless asked is empty, it lists the fetches.
func (s *replicaScene) expect(node string, q replicaRequest, within time.Duration, asked string) {
	s.t.Helper()
	s.asked()

	w := s.miss(node, q)
	got := s.asked()

	rightData := w.Status == http.StatusOK && strings.Contains(w.Body, leadingOrigin.result(q.target+q.body))
	if !rightData || w.Took > within || got != cmp.Or(asked, got) {
		s.t.Errorf("%s, %v: %d %s after %s, by %q; want it within %s, by %q", node, q, w.Status, w.Body, w.Took, got, within,
			asked)
	}
}

func TestPartialReplicaServesWhatItHolds(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startReplicas(t, n, partialReplica)
		for _, q := range humanRequests {
			s.expect("asia-1", q, inRegion, fromReplica)
		}

		const oneTrip = 210 * time.Millisecond
		s.expect("asia-1", fishGene, oneTrip, throughShield)
		s.expect("asia-1", fishID, oneTrip, fromReplica+":421 "+throughShield)
		s.expect("asia-1", mixedBatch, oneTrip, fromReplica+" "+throughShield)
		s.expect("asia-1", fishStream, oneTrip, fromLeader)
		s.expect("asia-1", replicaRequest{target: "/data/human.#"}, oneTrip, throughShield)

		// The replica is farther from these than the leading origin is.
		s.expect("useast-1", humanGene, oneTrip, throughShield)
		s.expect("europe-1", humanGene, inRegion, throughShield)

		report := s.Node("asia-1").Status()
		if replica := report.Origins[1]; replica.State != "serving" || replica.Without != nil || report.Shield != "europe" {
			t.Errorf("the replica is %+v, and the shield is %s", replica, report.Shield)
		}
	})
}

func TestWhichOriginIsAskedFirst(t *testing.T) {
	listed := func(hosts ...string) func(*replicaScene) {
		return func(s *replicaScene) {
			s.change = func(c *rig.Config) {
				if c.Region == "asia" {
					rig.Origins(hosts...)(c)
				}
			}
		}
	}
	secondReplica := func(s *replicaScene) {
		s.setOrigin("useast-replica", leadingOrigin)
		s.origins = []string{"europe-origin", "useast-replica", "asia-replica"}
	}
	noShield := func(s *replicaScene) { s.change = func(c *rig.Config) { c.ShieldDetour = 0 } }

	type fetches struct {
		request replicaRequest
		want    string
	}
	for name, c := range map[string]struct {
		replica speciesOrigin
		change  func(*replicaScene)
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
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := startReplicas(t, n, c.replica, func(s *replicaScene) {
				if c.change != nil {
					c.change(s)
				}
			})
			for _, step := range c.steps {
				s.expect("asia-1", step.request, 500*time.Millisecond, step.want)
			}
		})
	}
}

func TestSiblingsAskTheReplicaOnce(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startReplicas(t, n, partialReplica, func(s *replicaScene) {
			s.members = []string{"europe-1", "asia-1", "asia-2"}
		})

		for i := range 8 {
			for _, node := range []string{"asia-1", "asia-2"} {
				s.Node(node).Get(fmt.Sprint("/id/human.s", i))
			}
			if got := s.asked(); got != fromReplica && got != "asia-2>asia-replica" {
				t.Errorf("key %d was fetched by %q", i, got)
			}

			s.expect("asia-1", humanBatch, inRegion, "")
			s.expect("asia-1", mixedBatch, 220*time.Millisecond, "")
			s.asked()
		}
	})
}

func TestRegionWithReplicaIsCutOff(t *testing.T) {
	race.SkipCostly(t)

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startReplicas(t, n, partialReplica)
		s.Node("asia-1").Get("/id/fish.stored")

		servesItsData := func() {
			t.Helper()
			for _, q := range humanRequests {
				s.expect("asia-1", q, inRegion, fromReplica)
			}

			asia := s.Node("asia-1")
			if report, own := asia.Status(), asia.World().Status["asia"]; report.Isolated || !own.Serving || own.Without != nil {
				t.Errorf("isolated: %v, status: %+v", report.Isolated, own)
			}
		}
		refusesTheRest := func() {
			t.Helper()
			for _, q := range fishRequests {
				if w := s.miss("asia-1", q); w.Status != 503 || w.Took > time.Second {
					t.Errorf("%v: %d %s after %s", q, w.Status, w.Body, w.Took)
				}
			}
		}

		eachLinkOfAsia := func(change func(simnet.Link)) {
			for _, outside := range []string{"europe-1", "europe-origin", "useast-1"} {
				change(s.Between("asia-1", outside))
				change(s.Between("asia-replica", outside))
			}
		}

		eachLinkOfAsia(simnet.Link.Cut)
		for range 14 { // before and after the probes notice
			servesItsData()
			time.Sleep(500 * time.Millisecond)
		}
		refusesTheRest()
		s.expect("asia-1", humanChunked, inRegion, fromReplica)

		n.Skip(time.Minute)
		if w := s.Node("asia-1").Get("/id/fish.stored"); w.Status != 200 || w.Took > inRegion {
			t.Errorf("the stale copy: %d after %s", w.Status, w.Took)
		}

		s.Node("asia-1").Restart()
		s.expect("asia-1", humanID, 1100*time.Millisecond, fromReplica) // nothing is known of the origins yet
		for range 14 {
			time.Sleep(500 * time.Millisecond)
			servesItsData()
		}
		refusesTheRest()

		eachLinkOfAsia(simnet.Link.Mend)
		time.Sleep(15 * time.Second)
		servesItsData()
		s.expect("asia-1", fishGene, 210*time.Millisecond, throughShield)
	})
}

func TestPartialReplicaWithoutTheLeadingOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startReplicas(t, n, partialReplica, func(s *replicaScene) {
			s.change = func(c *rig.Config) {
				if c.Region == "europe" {
					c.Origins = c.Origins[:1]
				}
			}
		})
		s.Server("europe-origin").Kill()
		time.Sleep(4 * time.Second)

		for _, node := range s.members {
			s.expect(node, humanID, 500*time.Millisecond, "")

			for _, q := range fishRequests {
				if w := s.miss(node, q); w.Status != 503 || w.Took > 2*time.Second {
					t.Errorf("%s, %v: %d %s after %s", node, q, w.Status, w.Body, w.Took)
				}
			}
			if shield := s.Node(node).Status().Shield; shield != "" {
				t.Errorf("%s has the shield %s", node, shield)
			}
		}
	})
}

func TestFailingReplicaFailsNoRequest(t *testing.T) {
	race.SkipCostly(t)

	failWith := func(status int) func(*replicaScene) {
		o := partialReplica
		o.status = status
		return func(s *replicaScene) { s.setOrigin("asia-replica", o) }
	}
	breaksOff := rig.Respond(200, "", "Content-Length", "100")

	const oneTrip, hedged = 210 * time.Millisecond, 2500 * time.Millisecond
	for name, c := range map[string]struct {
		fail    func(*replicaScene)
		within  time.Duration
		streams bool
	}{
		"dead":               {func(s *replicaScene) { s.Server("asia-replica").Kill() }, oneTrip, true},
		"breaks off":         {func(s *replicaScene) { s.Server("asia-replica").Handle(breaksOff) }, oneTrip, false},
		"hung":               {func(s *replicaScene) { s.Server("asia-replica").Handle(rig.Hang) }, hedged, false},
		"passes only probes": {failWith(102), hedged, false},
		"500":                {failWith(500), oneTrip, false},
		"has dropped human":  {failWith(421), oneTrip, false},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := startReplicas(t, n, partialReplica)
			c.fail(s)
			time.Sleep(time.Millisecond) // the ends of connections arrive

			requests := []replicaRequest{humanBatch, humanGene, humanID, humanPost, humanNoCache}
			if c.streams {
				requests = append([]replicaRequest{humanStream}, requests...)
			}
			for range 3 {
				for _, q := range requests {
					s.expect("asia-1", q, c.within, "")
				}
			}

			s.setOrigin("asia-replica", partialReplica)
			time.Sleep(12 * time.Second)
			s.expect("asia-1", humanGene, inRegion, "")
		})
	}
}

func TestWithoutReplicasA421IsRelayed(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(rig.Respond(http.StatusMisdirectedRequest, ""))

		if w := e.Get("/thing/x"); w.Status != http.StatusMisdirectedRequest {
			t.Errorf("status %d, want 421", w.Status)
		}
	})
}
