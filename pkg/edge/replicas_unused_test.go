package edge_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/region"
	"mirrornet/pkg/status"
)

// withReplica names a host in the replicas of asia's file. The nodes' own origin is the leading one.
func withReplica(host string) func(*replicaNetwork) {
	return func(n *replicaNetwork) {
		m := lineMap(n.t)
		regions := slices.Clone(m.Regions())
		asia := slices.IndexFunc(regions, func(r region.Region) bool { return r.Name == "asia" })
		regions[asia].Replicas = []region.Origin{{URL: mustURL("http://" + host)}}

		m, err := region.NewMap(m.Network(), regions...)
		if err != nil {
			n.t.Fatal(err)
		}

		n.origins = []string{"europe-origin"}
		n.change = func(c *edge.Config) { c.Maps = &testWorld{m: m} }
	}
}

// The report gives a reason exactly if a miss passes the replica by.
func TestReportTellsWhyAReplicaIsUnused(t *testing.T) {
	const near, far = "asia-replica", "europe-replica"
	stop := func(n *replicaNetwork) { n.handlers.Delete(near) }
	slowDown := func(n *replicaNetwork) {
		prompt, _ := n.handlers.Load(near)
		n.handlers.Store(near, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			select {
			case <-time.After(4 * time.Second):
				prompt.(http.Handler).ServeHTTP(w, r)
			case <-r.Context().Done():
			}
		}))
	}

	for name, c := range map[string]struct {
		host    string
		replica speciesOrigin
		fault   func(*replicaNetwork)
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
		"other endpoints": {near, speciesOrigin{release: "1", fish: "f1", published: true, reformed: true}, nil,
			status.ReplicaOtherEndpoints},
	} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && c.want != status.ReplicaUnpublished {
				t.Skip("long: runs many networks")
			}

			synctest.Test(t, func(t *testing.T) {
				n := newReplicaNetwork(t, c.replica, withReplica(c.host), func(n *replicaNetwork) {
					n.setOrigin(c.host, c.replica)
				})
				if c.fault != nil {
					c.fault(n)
					n.wait(30 * time.Second)
				}

				origins := n.nodes["asia-1"].edge.Status().Origins
				if origins[0].Replica || origins[0].Unused != "" || !origins[1].Replica || origins[1].Unused != c.want {
					t.Errorf("the origins are %+v; want the second to be a replica with the reason %q", origins, c.want)
				}

				n.asked()
				n.miss("asia-1", humanGene)
				if asked := n.asked(); strings.Contains(asked, c.host) != (c.want == "") {
					t.Errorf("a miss went %q, although the reason is %q", asked, c.want)
				}
			})
		})
	}
}
