package data_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/test/sim/rig"
)

// publication returns an origin with a release under a serial.
func publication(serial int64, release string) speciesOrigin {
	return speciesOrigin{release: release, fish: "f" + release, published: true, serial: serial}
}

// listAt returns a node's list of problems for operators.
func (s *replicaScene) listAt(node string) problems.List {
	report := s.Node(node).Status()

	var own []problem.Problem
	for _, fault := range originfault.InReport(report) {
		own = append(own, fault.Problem(node))
	}

	isOfOtherRegions := func(e problems.Entry) bool { return e.Topic == problems.OfRegions }
	return slices.DeleteFunc(problems.ForOperators(report, own), isOfOtherRegions)
}

// expectCodes checks the codes in asia-1's list, and returns that list.
func (s *replicaScene) expectCodes(when string, want ...problem.Code) problems.List {
	s.t.Helper()
	list := s.listAt("asia-1")

	if !slices.EqualFunc(list, want, func(e problems.Entry, code problem.Code) bool { return e.Code == code }) {
		s.t.Fatalf("%s, the list is %q, want the codes %q", when, list, want)
	}
	return list
}

// expectNoProblemFor checks asia-1's list each second.
func (s *replicaScene) expectNoProblemFor(d time.Duration, when string) {
	s.t.Helper()
	for range d / time.Second {
		time.Sleep(time.Second)
		s.expectCodes(when)
	}
}

func TestReplicaIsListedOnlyIfItStaysBehind(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startReplicas(t, n, leadingOrigin, withReplica("asia-replica"))

		// Each publication starts the time anew.
		for serial, release := range []string{"2", "3"} {
			s.setOrigin("europe-origin", publication(int64(serial+2), release))
			s.expectNoProblemFor(20*time.Second, "after a publication")
			if got := originfault.Count(s.Node("asia-1").Status(), problem.OriginBehind); got != 1 {
				t.Errorf("the metric counts %d replicas that are behind, want 1", got)
			}

			s.setOrigin("asia-replica", publication(int64(serial+2), release))
			s.expectNoProblemFor(20*time.Second, "after the pull")
		}

		s.setOrigin("europe-origin", publication(4, "4"))
		time.Sleep(45 * time.Second)
		s.expectCodes("without a pull", problem.OriginBehind)
	})
}

func TestReplicaThatCannotPullHasOneEntry(t *testing.T) {
	const cause = "write /srv/replica: no space left on device"
	failing := leadingOrigin
	failing.pull = &apispec.Pull{Failing: true, Error: cause}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startReplicas(t, n, leadingOrigin, withReplica("asia-replica"))
		s.setOrigin("asia-replica", failing)
		s.setOrigin("europe-origin", publication(2, "2"))
		s.expectNoProblemFor(29*time.Second, "at first")

		time.Sleep(15 * time.Second)
		if entry := s.expectCodes("later", problem.PullFails)[0]; !strings.Contains(entry.Advice, cause) {
			t.Errorf("the entry is %q, want it to quote %q", entry, cause)
		}

		for _, path := range []string{"/-/status.json", "/network"} {
			if w := s.miss("asia-1", replicaRequest{target: path}); strings.Contains(w.Body, "/srv/replica") {
				t.Errorf("%s has the error", path)
			}
		}
	})
}

func TestAdviceToPromoteTellsOfAWithdrawnRelease(t *testing.T) {
	correction := publication(2, "1")
	correction.human = "corrected"

	for name, tt := range map[string]struct {
		standby, last speciesOrigin // the leading origin has the standby's data, and then the last
		want          string
	}{
		"a rollback":                 {publication(2, "2"), publication(3, "1"), "holds a withdrawn release"},
		"a rollback of a correction": {correction, publication(3, "1"), "may have withdrawn its data"},
		"a rollback without serials": {speciesOrigin{release: "2", fish: "f2"}, ordinaryStandby, "holds a withdrawn release"},
		"an upgrade without serials": {ordinaryStandby, speciesOrigin{release: "2", fish: "f2"}, ""},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := startReplicas(t, n, tt.standby, func(s *replicaScene) { s.setOrigin("europe-origin", tt.standby) })
			s.setOrigin("europe-origin", tt.last)
			time.Sleep(time.Minute)
			s.Server("europe-origin").Kill()
			time.Sleep(10 * time.Second)

			list := s.listAt("asia-1")
			i := slices.IndexFunc(list, func(e problems.Entry) bool { return e.Code == problem.LeaderAway })
			if i < 0 {
				t.Fatalf("the list is %q, want advice to promote", list)
			}

			_, caveat, _ := strings.Cut(list[i].Advice, "edge promote 2.")
			if !strings.Contains(caveat, tt.want) || (caveat == "") != (tt.want == "") {
				t.Errorf("the advice is %q, want the caveat %q", list[i].Advice, tt.want)
			}
		})
	}
}

func TestReplicaThatGetsAllMissesIsNotCalledUnused(t *testing.T) {
	const replica = "europe-replica" // as far away as the first origin

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startReplicas(t, n, leadingOrigin, withReplica(replica), func(s *replicaScene) {
			s.members = []string{"asia-1"}
			s.setOrigin(replica, leadingOrigin)
		})
		s.expectCodes("beside the leading origin", problem.ReplicaUnused)

		// The replica takes the lead in an outage, and the first origin returns with an earlier correction.
		later := publication(2, "1")
		later.human = "corrected"
		s.setOrigin(replica, later)
		s.Server("europe-origin").Handle(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusServiceUnavailable)
		})
		time.Sleep(time.Minute)
		s.setOrigin("europe-origin", leadingOrigin)
		time.Sleep(time.Minute)

		s.asked()
		s.miss("asia-1", humanGene)
		if asked := s.asked(); asked != "asia-1>"+replica {
			t.Fatalf("a miss went %q, want it to go to the replica", asked)
		}
		s.expectCodes("while the replica leads", problem.OriginBehind)
	})
}
