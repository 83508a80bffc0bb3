package edge_test

import (
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
)

// announceDatasets makes e see another node that serves the datasets besides the default one.
func announceDatasets(w *testWorld, e *edge.Edge, node string, names ...region.DatasetName) {
	status := health.TargetStatus{State: health.Serving, LastOK: time.Now().Add(time.Hour),
		Datasets: map[region.DatasetName]health.OriginReport{}}
	for _, name := range names {
		status.Datasets[name] = health.OriginReport{}
	}

	w.mu.Lock()
	w.states[topology.NodeID(node)] = status
	w.mu.Unlock()
	e.Refresh()
}

func TestRoutingAmongRegionsOfADataset(t *testing.T) {
	s := newEdge(t, threeDatasets(t, nil))
	announceDatasets(s.world, s.edge, "asia-1", "grch37")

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
		h := s.request("GET", c.target, "", "Host", c.host, "Accept", "text/html",
			"X-Forwarded-For", japan.String()).Header()
		if h.Get("Location") != c.location || h.Get("Link") != c.link {
			t.Errorf("%s%s: Location %q, Link %q", c.host, c.target, h.Get("Location"), h.Get("Link"))
		}
	}
}

// Each node is asked for keys that it owns and for keys that its sibling owns.
func TestSiblingsKeepTheDataset(t *testing.T) {
	declare := threeDatasets(t, http.Header{"Content-Location": {"/there"}})
	f := newFleet(t, testMap(t), []string{"europe-1", "europe-2"}, func(_ string, c *edge.Config) { declare(c) })
	first := f.nodes["europe-1"]
	announceDatasets(first.world, first.edge, "europe-2", "grch37")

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
			w := f.request("europe-1", "GET", c.prefix+target, "", "Host", c.host)

			location := w.Header().Get("Content-Location")
			if echoed(w.Body.String()) != c.dataset+" "+target || location != c.prefix+"/there" {
				t.Fatalf("%s%s%s: %s at %s", c.host, c.prefix, target, w.Body, location)
			}
			bySibling = bySibling || strings.Contains(w.Header().Get("Via"), "europe-2")
		}

		if bySibling != c.bySibling {
			t.Errorf("%s%s: the sibling has answered: %t", c.host, c.prefix, bySibling)
		}
	}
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
			var asked atomic.Int64
			peer := roundTripper(func(r *http.Request) (*http.Response, error) {
				asked.Add(1)
				h := http.Header{"Mirror-Dataset": c.named}
				return &http.Response{StatusCode: 200, Header: h, Body: io.NopCloser(strings.NewReader("peer"))}, nil
			})
			s := newEdge(t, func(c *edge.Config) { c.Transport = peer }, threeDatasets(t, nil))
			s.world.members[1].Node, s.world.members[1].Region = other, regionOf(other)
			announceDatasets(s.world, s.edge, other, "grch37")

			fromPeer := int64(0)
			for i := range 16 {
				target := fmt.Sprintf("/thing/%d", i)
				w := s.request("GET", "/datasets/"+c.dataset+target, "", "Host", string(regionOf(other))+".test")

				switch body := echoed(w.Body.String()); {
				case body == "peer":
					fromPeer++
				case body != c.dataset+" "+target:
					t.Fatalf("%+v, %s: %d %s", c, other, w.Code, body)
				}
			}

			want := asked.Load()
			if c.refused {
				want = 0
			}
			if asked.Load() == 0 || fromPeer != want || len(s.world.failed) > 0 {
				t.Errorf("%+v, %s: %d of %d answers used; failures of %q", c, other, fromPeer, asked.Load(), s.world.failed)
			}
		}
	}
}

func TestLaneKeepsDatasetsApart(t *testing.T) {
	l := newLaneEdge(t, threeDatasets(t, nil))
	c := l.client("127.0.0.1")

	choices := []struct{ dataset, field, host, prefix string }{
		{"e115", "e115", "europe.test", "/datasets/e115"}, {"grch37", "grch37", "grch37.rest.test", ""},
		{"default", "", "europe.test", "/datasets/default"}, {"default", "", "europe.test", ""},
	}
	for range 2 { // the second round meets the aliases of all choices
		for _, choice := range choices {
			_, a := c.warm("GET", choice.prefix+"/thing/x", "Host: "+choice.host)
			if echoed(a.body) != choice.dataset+" /thing/x" || a.header.Get("Mirror-Dataset") != choice.field {
				t.Errorf("%+v: %s %v", choice, a.body, a.header)
			}
		}
	}
}

// Both clients are nearest to europe for e115, which asia lacks. Their ways differ for grch37 and the default dataset.
func TestLaneFollowsTheRoutingOfEachDataset(t *testing.T) {
	l := newLaneEdge(t, threeDatasets(t, nil))
	l.world.places[netip.MustParseAddr("192.0.2.1")] = geo.Place{Country: "GB", Continent: "EU"}
	announceDatasets(l.world, l.edge, "asia-1", "grch37")
	c := l.client("127.0.0.1")

	for _, q := range []struct{ client, dataset, nearest string }{
		{japan.String(), "e115", "europe"}, {"192.0.2.1", "e115", "europe"},
		{japan.String(), "grch37", "asia"}, {"192.0.2.1", "grch37", "europe"},
	} {
		_, a := c.warm("GET", "/datasets/"+q.dataset+"/thing/x", "X-Forwarded-For: "+q.client)
		if got := a.header.Get("Mirror-Nearest"); got != q.nearest {
			t.Errorf("%+v: the nearest region is %s", q, got)
		}
	}
}

// One alias repeats the redirect for all targets of a host. It must neither come from nor apply to a dataset's prefix.
func TestLaneRedirectLeavesDatasetsAlone(t *testing.T) {
	l := newLaneEdge(t, homeInAsia(t), threeDatasets(t, nil))
	announceDatasets(l.world, l.edge, "asia-1", "grch37")
	c := l.client("127.0.0.1")

	for range 3 {
		for _, q := range []struct{ target, location string }{
			{"/datasets/grch37/thing/x", "http://asia.test/datasets/grch37/thing/x"},
			{"/thing/x", "http://asia.test/thing/x"},
			{"/datasets/e115/thing/x", ""},
			{"/datasets/e114/thing/x", ""},
		} {
			for range 3 {
				if got := c.page(q.target).header.Get("Location"); got != q.location {
					t.Fatalf("%s: Location %q", q.target, got)
				}
			}
		}
	}
}

// changingMap is a region map that a test replaces while the edge runs.
type changingMap struct{ atomic.Pointer[region.Map] }

func (m *changingMap) Map() *region.Map { return m.Load() }

func TestDatasetsFollowTheMap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var polls atomic.Int64 // of the dataset's catalogue
		transport := roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.URL.Path != apispec.WellKnown {
				return echoOrigins{}.RoundTrip(r)
			}
			if r.URL.Host != "default.origin" {
				polls.Add(1)
			}
			text := io.NopCloser(strings.NewReader(string(catalogueText(t))))
			return &http.Response{StatusCode: 200, Header: http.Header{}, Body: text}, nil
		})

		maps, state := &changingMap{}, t.TempDir()
		maps.Store(testMap(t))
		s := newSyncEdge(t, nil, withOrigins(t, "http://default.origin"), func(c *edge.Config) {
			c.Maps, c.Transport, c.State, c.Copies = maps, transport, state, nil
		})

		declare := func(datasets ...region.Dataset) {
			maps.Store(declaring(t, testMap(t), datasets...))
			<-time.After(time.Second) // without a call of Refresh
			synctest.Wait()
		}
		expect := func(step, target, want string) {
			t.Helper()
			w := s.request("GET", target, "", "Host", "old.example")
			got := fmt.Sprint(w.Code, " ", echoed(w.Body.String()), " ", w.Header().Get("Cache-Status"))
			if !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s", step, got, want)
			}
		}

		declared := echoDataset("grch37", "old.example")
		declare(declared)
		expect("declared", "/thing/a", "200 grch37 /thing/a")
		if _, err := os.Stat(filepath.Join(state, "datasets", "grch37", "catalogue.json")); err != nil {
			t.Error(err)
		}

		declared.Origins = echoDataset("moved").Origins
		declare(echoDataset("e115"), declared)
		expect("stored before the move", "/thing/a", "grch37 /thing/a europe-1; hit")
		expect("moved", "/thing/b", "200 moved /thing/b")

		own := map[region.DatasetName][]region.Origin{"grch37": echoDataset("replica").Origins}
		if err := s.edge.Reconfigure(edge.Settings{Origins: s.edge.Origins, DatasetOrigins: own}); err != nil {
			t.Fatal(err)
		}
		expect("with this node's own origin", "/thing/c", "200 replica /thing/c")

		declare()
		expect("removed", "/thing/a", `404 {"error":"\"old.example\" is not the hostname of a dataset`)

		before := polls.Load()
		<-time.After(time.Minute)
		if n := polls.Load() - before; n > 0 {
			t.Errorf("%d polls for removed datasets", n)
		}
	})
}
