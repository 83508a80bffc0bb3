package data_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/rig"
)

// withReplica names a host in the replicas of asia's file. The nodes' own origin is the leading one.
func withReplica(host string) func(*replicaScene) {
	return func(s *replicaScene) {
		s.ChangeRegion("asia", func(r *region.Region) { r.Replicas = []region.Origin{{URL: rig.URL(host)}} })
		s.origins = []string{"europe-origin"}
	}
}

// The report gives a reason exactly if a miss passes the replica by.
func TestReportTellsWhyAReplicaIsUnused(t *testing.T) {
	const near, far = "asia-replica", "europe-replica"
	stop := func(s *replicaScene) { s.Server(near).Kill() }
	slowDown := func(s *replicaScene) { s.Server(near).Handle(rig.After(4*time.Second, s.Server(near).Handler())) }

	for name, c := range map[string]struct {
		host    string
		replica speciesOrigin
		fault   func(*replicaScene)
		want    status.Disuse
	}{
		"complete":              {near, leadingOrigin, nil, ""},
		"partial":               {near, partialReplica, nil, ""},
		"behind in one species": {near, speciesOrigin{release: "1", fish: "f0", published: true}, nil, ""},

		"a plain copy":     {near, ordinaryStandby, nil, status.ReplicaUnpublished},
		"distant":          {far, leadingOrigin, nil, status.ReplicaNotNearer},
		"stopped":          {near, leadingOrigin, stop, status.ReplicaUnreachable},
		"slow":             {near, leadingOrigin, slowDown, status.ReplicaSlow},
		"an older release": {near, speciesOrigin{release: "0", fish: "f1", published: true}, nil, status.ReplicaOtherData},
		"a newer release":  {near, speciesOrigin{release: "2", fish: "f1", published: true}, nil, status.ReplicaOtherData},
		"its only species differs": {near, speciesOrigin{release: "1", fish: "f1", human: "0", published: true,
			partial: true}, nil, status.ReplicaOtherData},
		"other endpoints": {near, speciesOrigin{release: "1", fish: "f1", published: true, reformed: true}, nil,
			status.ReplicaOtherEndpoints},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := startReplicas(t, n, c.replica, withReplica(c.host), func(s *replicaScene) {
				s.setOrigin(c.host, c.replica)
			})
			if c.fault != nil {
				c.fault(s)
				time.Sleep(30 * time.Second)
			}

			origins := s.Node("asia-1").Status().Origins
			if origins[0].Replica || origins[0].Unused != "" || !origins[1].Replica || origins[1].Unused != c.want {
				t.Errorf("the origins are %+v; want the second to be a replica with the reason %q", origins, c.want)
			}

			s.asked()
			s.miss("asia-1", humanGene)
			if asked := s.asked(); strings.Contains(asked, c.host) != (c.want == "") {
				t.Errorf("a miss went %q, although the reason is %q", asked, c.want)
			}
		})
	}
}

func TestFirstPullOfAReplica(t *testing.T) {
	const host = "asia-replica"
	pull := apispec.Pull{Serial: 7, Done: 41, Total: 100}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startReplicas(t, n, partialReplica, withReplica(host))
		s.Server(host).Handle(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(header.Pull, pull.Field())
			w.WriteHeader(http.StatusServiceUnavailable)
		})
		time.Sleep(30 * time.Second)

		if o := s.Node("asia-1").Status().Origins[1]; !o.FirstPull || *o.Pull != pull || o.Unused != "" {
			t.Errorf("the replica is %+v, want the first pull %+v and no fault", o, pull)
		}

		s.asked()
		s.miss("asia-1", humanGene)
		if asked := s.asked(); !strings.Contains(asked, "europe-origin") {
			t.Errorf("a miss went %q, want the long way", asked)
		}

		s.setOrigin(host, partialReplica)
		time.Sleep(30 * time.Second)
		if o := s.Node("asia-1").Status().Origins[1]; o.FirstPull || o.Pull != nil || o.State != "serving" {
			t.Errorf("after its pull the replica is %+v, want it to serve", o)
		}
	})
}
