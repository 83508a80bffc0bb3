package routing_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/geo"
)

// announceDatasets makes e see another node that serves the datasets besides the default one.
func announceDatasets(e *rig.Edge, node string, names ...region.DatasetName) {
	status := health.TargetStatus{State: health.Serving,
		Datasets: map[region.DatasetName]health.OriginReport{}}
	for _, name := range names {
		status.Datasets[name] = health.OriginReport{}
	}

	e.SeeStatus(node, status)
}

func TestRoutingAmongRegionsOfADataset(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1")
		announceDatasets(e, "asia-1", "grch37")

		for _, c := range []struct{ host, target, location, link string }{
			{"rest.test", "/datasets/grch37/thing/x?a=1", "http://asia.test/datasets/grch37/thing/x?a=1", ""},
			{"rest.test", "/datasets/default/thing/x", "http://asia.test/thing/x", ""},
			{"rest.test", "/datasets/e115/thing/x", "", ""}, // asia lacks it
			{"grch37.rest.test", "/thing/x", "", `<http://asia.test/datasets/grch37/thing/x>; rel="alternate"`},
			{"grch37.rest.test", "/thing/x?redirect=force", "http://asia.test/datasets/grch37/thing/x", ""},
			{"grch37.rest.test", "/?mirror-region=asia", "http://asia.test/datasets/grch37/?mirror-chosen=asia", ""},
			{"europe.test", "/datasets/e115/?mirror-region=", "http://rest.test/datasets/e115/?mirror-region=", ""},
			{"europe.test", "/datasets/e115/?mirror-chosen=europe", "/datasets/e115/", ""},
		} {
			h := e.Get(c.target, "Host", c.host, "Accept", "text/html", "X-Forwarded-For", rig.Japan.String()).Header
			if h.Get("Location") != c.location || h.Get("Link") != c.link {
				t.Errorf("%s%s: Location %q, Link %q", c.host, c.target, h.Get("Location"), h.Get("Link"))
			}
		}
	})
}

// Each node is asked for keys that it owns and for keys that its sibling owns.
func TestSiblingsKeepTheDataset(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, http.Header{"Content-Location": {"/there"}})
		n.Configure(func(c *rig.Config) { c.Statements = nil }) // only the probes tell of datasets
		n.Edges("europe-1", "europe-2")
		announceDatasets(n.Node("europe-1"), "europe-2", "grch37")

		for _, c := range []struct {
			dataset, host, prefix string
			bySibling             bool
		}{
			{"default", "europe.test", "/datasets/default", true},
			{"grch37", "grch37.rest.test", "", true},
			{"grch37", "europe.test", "/datasets/grch37", true},
			{"e115", "europe.test", "/datasets/e115", false}, // the sibling does not announce it
		} {
			bySibling := false
			for i := range 16 {
				target := fmt.Sprintf("/thing/%d-%d", len(c.prefix), i)
				w := n.Node("europe-1").Get(c.prefix+target, "Host", c.host)

				location := w.Header.Get("Content-Location")
				if echoed(w.Body) != c.dataset+" "+target || location != c.prefix+"/there" {
					t.Fatalf("%s%s%s: %s at %s", c.host, c.prefix, target, w.Body, location)
				}
				bySibling = bySibling || strings.Contains(w.Header.Get("Via"), "europe-2")
			}

			if bySibling != c.bySibling {
				t.Errorf("%s%s: the sibling has answered: %t", c.host, c.prefix, bySibling)
			}
		}
	})
}

// The other node announces the dataset, but answers everything with one name. It is tried as a sibling and as the
// target of a proxy.
func TestResponseOfAnotherDatasetIsRefused(t *testing.T) {
	for _, c := range []struct {
		dataset string
		named   []string
		refused bool
	}{
		{"grch37", []string{"grch37"}, false},
		{"grch37", nil, true},
		{"grch37", []string{"e115"}, true},
		{"grch37", []string{"grch37", "e115"}, true},
		{"default", nil, false},
		{"default", []string{"grch37"}, true},
	} {
		for _, other := range []string{"europe-2", "asia-1"} {
			rig.Run(t, func(t *testing.T, n *rig.Network) {
				peer := n.Peer(other, func(w http.ResponseWriter, _ *http.Request) {
					w.Header()["Mirror-Dataset"] = c.named
					io.WriteString(w, "peer")
				})
				edgetest.DeclareDatasets(n, nil)
				e := n.Edge("europe-1")
				announceDatasets(e, other, "grch37")

				fromPeer := 0
				for i := range 16 {
					target := fmt.Sprintf("/thing/%d", i)
					w := e.Get("/datasets/"+c.dataset+target, "Host", string(rig.RegionOf(other))+".test")

					switch body := echoed(w.Body); {
					case body == "peer":
						fromPeer++
					case body != c.dataset+" "+target:
						t.Fatalf("%+v, %s: %d %s", c, other, w.Status, body)
					}
				}

				isOther := func(r rig.Request) bool { return !strings.Contains(r.Target, "/thing/") }
				asked := len(slices.DeleteFunc(peer.Requests(), isOther))

				want := asked
				if c.refused {
					want = 0
				}
				if asked == 0 || fromPeer != want || len(e.Failures()) > 0 {
					t.Errorf("%+v, %s: %d of %d answers used; failures of %q", c, other, fromPeer, asked, e.Failures())
				}
			})
		}
	}
}

func TestFastPathKeepsDatasetsApart(t *testing.T) {
	n := rig.New(t)
	edgetest.DeclareDatasets(n, nil)
	e := n.Edge("europe-1", rig.FastPath)
	c := e.DialFastPath("127.0.0.1")

	choices := []struct{ dataset, field, host, prefix string }{
		{"e115", "e115", "europe.test", "/datasets/e115"}, {"grch37", "grch37", "grch37.rest.test", ""},
		{"default", "", "europe.test", "/datasets/default"}, {"default", "", "europe.test", ""},
	}
	for range 2 { // the second round meets the aliases of all choices
		for _, choice := range choices {
			_, a := c.Warm("GET", choice.prefix+"/thing/x", "Host: "+choice.host)
			if echoed(a.Body) != choice.dataset+" /thing/x" || a.Header.Get("Mirror-Dataset") != choice.field {
				t.Errorf("%+v: %s %v", choice, a.Body, a.Header)
			}
		}
	}
}

// Both clients are nearest to europe for e115, which asia lacks. Their ways differ for grch37 and the default dataset.
func TestFastPathFollowsTheRoutingOfEachDataset(t *testing.T) {
	n := rig.New(t)
	n.Peer("asia-1", nil)
	edgetest.DeclareDatasets(n, nil)
	e := n.Edge("europe-1", rig.FastPath)
	n.Place("192.0.2.1", geo.Place{Country: "GB", Continent: "EU"})
	announceDatasets(e, "asia-1", "grch37")
	c := e.DialFastPath("127.0.0.1")

	for _, q := range []struct{ client, dataset, nearest string }{
		{rig.Japan.String(), "e115", "europe"}, {"192.0.2.1", "e115", "europe"},
		{rig.Japan.String(), "grch37", "asia"}, {"192.0.2.1", "grch37", "europe"},
	} {
		_, a := c.Warm("GET", "/datasets/"+q.dataset+"/thing/x", "X-Forwarded-For: "+q.client)
		if got := a.Header.Get("Mirror-Nearest"); got != q.nearest {
			t.Errorf("%+v: the nearest region is %s", q, got)
		}
	}
}

// One alias repeats the redirect for all targets of a host. It must neither come from nor apply to a dataset's prefix.
func TestFastPathRedirectLeavesDatasetsAlone(t *testing.T) {
	n := rig.New(t)
	n.Peer("asia-1", nil)
	homeInAsia(n)
	edgetest.DeclareDatasets(n, nil)
	e := n.Edge("europe-1", rig.FastPath)
	announceDatasets(e, "asia-1", "grch37")
	c := e.DialFastPath("127.0.0.1")

	for range 3 {
		for _, q := range []struct{ target, location string }{
			{"/datasets/grch37/thing/x", "http://asia.test/datasets/grch37/thing/x"},
			{"/thing/x", "http://asia.test/thing/x"},
			{"/datasets/e115/thing/x", ""},
			{"/datasets/e114/thing/x", ""},
		} {
			for range 3 {
				if got := loadPage(c, q.target).Header.Get("Location"); got != q.location {
					t.Fatalf("%s: Location %q", q.target, got)
				}
			}
		}
	}
}

func TestDatasetsFollowTheMap(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		// The fingerprint shows that the origin which has moved has the same data.
		catalogue, label := rig.Catalogue(), http.Header{header.Fingerprint: {apispec.AllData + "=1"}}
		catalogue.Fingerprints = apispec.Fingerprints{apispec.AllData: "1"}

		var polls atomic.Int64 // of the dataset's catalogue
		for _, name := range []string{"grch37", "e115", "moved", "replica"} {
			n.Server(name + ".origin").Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path != apispec.WellKnown {
					edgetest.EchoAs(name, label)(w, r)
					return
				}
				polls.Add(1)
				json.NewEncoder(w).Encode(catalogue)
			})
		}

		maps, state := rig.New(t), t.TempDir() // a change of that network's map does not call the edge's Refresh
		e := n.Edge("europe-1", edgetest.WithoutSavedFiles, func(c *rig.Config) { c.Maps, c.State = maps, state })

		declare := func(datasets ...region.Dataset) {
			maps.ChangeNetwork(func(network *region.Network) { network.Datasets = datasets })
			synctest.Sleep(time.Second)
		}
		expect := func(step, target, want string) {
			t.Helper()
			w := e.Get(target, "Host", "old.example")
			got := fmt.Sprint(w.Status, " ", echoed(w.Body), " ", w.CacheStatus())
			if !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s", step, got, want)
			}
		}

		declared := edgetest.EchoDataset("grch37", "old.example")
		declare(declared)
		expect("declared", "/thing/a", "200 grch37 /thing/a")
		if _, err := os.Stat(filepath.Join(state, "datasets", "grch37", "catalogue.json")); err != nil {
			t.Error(err)
		}

		declared.Origins = edgetest.EchoDataset("moved").Origins
		declare(edgetest.EchoDataset("e115"), declared)
		expect("stored before the move", "/thing/a", "grch37 /thing/a europe-1; hit")
		expect("moved", "/thing/b", "200 moved /thing/b")

		own := map[region.DatasetName][]region.Origin{"grch37": edgetest.EchoDataset("replica").Origins}
		if err := e.Reconfigure(edge.Settings{Origins: e.Origins, DatasetOrigins: own}); err != nil {
			t.Fatal(err)
		}
		expect("with this node's own origin", "/thing/c", "200 replica /thing/c")

		declare()
		expect("removed", "/thing/a", `404 {"error":"\"old.example\" is not the hostname of a dataset`)

		before := polls.Load()
		time.Sleep(time.Minute)
		if count := polls.Load() - before; count > 0 {
			t.Errorf("%d polls for removed datasets", count)
		}
	})
}
