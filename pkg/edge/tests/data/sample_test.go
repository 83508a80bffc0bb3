package data_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/rig"
)

// labelledOrigin gives its content as the result for each ID.
type labelledOrigin struct {
	content, release string
	serial           int64
	mirror           bool // it has no fingerprints
}

const genuine, invented = "genuine", "invented"

var (
	realOrigin   = labelledOrigin{content: genuine, release: "111"}
	sampleOrigin = labelledOrigin{content: invented, release: "115"}
)

func (o labelledOrigin) describe() (*apispec.Catalogue, http.Header) {
	c := rig.Catalogue()
	c.Release = o.release
	c.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinList, Limit: 100}
	h := http.Header{"Content-Type": {apispec.JSON}, "Ensembl-Release": {o.release}}

	if !o.mirror {
		c.Fingerprints = apispec.Fingerprints{"all": o.content, "human": o.content}
		h.Set("Ensembl-Fingerprint", c.Fingerprints.Field("human"))
	}
	if o.serial > 0 {
		c.Published = &apispec.Published{Key: "K", Serial: o.serial, Databases: 1}
	}
	if o.content == invented {
		c.Data = apispec.SampleData
		h.Set("Ensembl-Data", c.Data)
	}
	return c, h
}

func (o labelledOrigin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	catalogue, header := o.describe()
	result := []byte(strconv.Quote(o.content))

	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)

	switch mode := r.Header.Get("Mirror-Elements"); {
	case r.URL.Path == apispec.WellKnown:
		json.NewEncoder(w).Encode(catalogue)
	case mode == "" || mode == elements.None:
		maps.Copy(w.Header(), header)
		w.Write(result)
	default:
		var out elements.Encoder
		for _, id := range batch.IDs {
			out.Add(elements.Result{ID: id, Header: header, Body: result})
		}
		out.Respond(w)
	}
}

// wantNoSample sends each kind of request.
func wantNoSample(t *testing.T, when string, e *rig.Edge) {
	t.Helper()

	for kind, got := range map[string]*rig.Response{
		"unsafe":       e.Do(http.MethodPut, "/other", "text"),
		"batch":        e.Post("/thing", `{"ids":["x","y"]}`),
		"partly known": e.Post("/thing", `{"ids":["stored","z"]}`),
		"stream":       e.Do("POST", "/thing", "1\n", "Content-Type", apispec.NDJSON, "Accept", apispec.NDJSON),
		"stored":       e.Get("/thing/stored"),
		"miss":         e.Get("/thing/new"),
		"range":        e.Get("/thing/long", "Range", "bytes=0-20"),
		"passed":       e.Get("/other"),
	} {
		isReal := got.Status/100 == 2 && !strings.Contains(got.Body, invented)
		if !isReal && got.Status < http.StatusInternalServerError {
			t.Errorf("%s, %s at %s: got %v, want real data or an error", when, kind, e.Name, got)
		}
	}
}

func wantContent(t *testing.T, e *rig.Edge, target, want string) {
	t.Helper()

	if got := e.Get(target); got.Status != http.StatusOK || !strings.Contains(got.Body, want) {
		t.Errorf("%s at %s: got %v, want %s data", target, e.Name, got, want)
	}
}

func listAsReplica(n *rig.Network, host string) {
	n.ChangeRegion("asia", func(r *region.Region) { r.Replicas = []region.Origin{{URL: rig.URL(host)}} })
}

// One of two origins restarts without its data, and the other fails.
func TestSampleNeverStandsIn(t *testing.T) {
	race.SkipCostly(t)

	for kind, data := range map[string]struct{ real, sample labelledOrigin }{
		"loaded":    {realOrigin, sampleOrigin},
		"published": {labelledOrigin{genuine, "111", 1, false}, labelledOrigin{invented, "115", 9, false}},
		"mirrored":  {labelledOrigin{genuine, "115", 0, true}, labelledOrigin{invented, "115", 0, true}},
	} {
		for _, origins := range [][]string{{"full", "emptied"}, {"emptied", "full"}, {"full"}} {
			rig.RunCase(t, fmt.Sprint(kind, origins), func(t *testing.T, n *rig.Network) {
				n.Publish(nil)
				n.Origin("full", data.real.ServeHTTP)
				n.Origin("emptied", data.real.ServeHTTP)
				listAsReplica(n, "emptied")

				e := n.Edge("asia-1", rig.Probing, rig.Origins(origins...))
				time.Sleep(3 * time.Second)
				wantContent(t, e, "/thing/stored", genuine)

				n.Origin("emptied", data.sample.ServeHTTP)
				n.Server("full").Kill()
				wantNoSample(t, "before a poll", e)

				time.Sleep(10 * time.Second)
				wantNoSample(t, "after a poll", e)
				wantContent(t, e, "/thing/stored", genuine)
				if got := e.Status().Origins; got[0].BarredSample == got[1].BarredSample {
					t.Errorf("got the origins %+v, want one barred sample", got)
				}

				e = e.Restart()
				wantNoSample(t, "after a restart", e)

				n.Origin("full", data.real.ServeHTTP)
				time.Sleep(10 * time.Second)
				wantContent(t, e, "/thing/last", genuine)
			})
		}
	}
}

// One node has real data. The other was given only the sample.
func TestSampleOfOneRegionStaysThere(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(nil)
		n.Origin("full", realOrigin.ServeHTTP)
		n.Origin("empty", sampleOrigin.ServeHTTP)

		withSample := n.Edge("asia-1", rig.Origins("empty"))
		e := n.Edge("europe-1", rig.Origins("full"))
		time.Sleep(10 * time.Second)
		wantContent(t, withSample, "/thing/stored", invented)
		wantContent(t, e, "/thing/stored", genuine)

		n.Server("full").Kill()
		time.Sleep(10 * time.Second)
		wantNoSample(t, "in an outage", e)
	})
}

// Another node serves a sample that no operator has chosen.
func TestSampleOfAnotherNodeIsRefused(t *testing.T) {
	for name, c := range map[string]struct {
		peer string
		asia func(*region.Region)
	}{
		"sibling":      {"asia-2", func(*region.Region) {}},
		"other region": {"europe-1", func(*region.Region) {}},
		"parent":       {"europe-1", func(r *region.Region) { r.Parent = "europe" }},
		"proxied":      {"europe-1", func(r *region.Region) { r.State = region.Draining }},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			n.Publish(nil)
			n.Origin("origin", realOrigin.ServeHTTP)
			n.ChangeRegion("asia", c.asia)
			peer := n.Peer(c.peer, func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Mirror-Lead", `{"version":1,"leader":1,"switches":9}`)
				sampleOrigin.ServeHTTP(w, r)
			})

			e := n.Edge("asia-1")
			wantContent(t, e, "/thing/stored", genuine)
			e.Origin.Kill()

			wantNoSample(t, "in an outage", e)
			wantNoSample(t, "after a restart", e.Restart())
			if peer.Count() == 0 {
				t.Error("the other node got no request, want some")
			}
		})
	}
}

// The only origin restarts without its data. Each time, its sample needs a promotion. A sample then answers for it.
func TestNetworkReturnsToTheSample(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(nil)
		n.Origin("origin", realOrigin.ServeHTTP)
		n.Server("replica").Handle(sampleOrigin.ServeHTTP)
		listAsReplica(n, "replica")
		n.Edges("asia-1", "asia-2", "europe-1")

		wantEverywhere := func(content string) {
			t.Helper()
			time.Sleep(10 * time.Second)

			for _, e := range n.Nodes() {
				wantContent(t, e, "/thing/stored", content)
			}
		}

		for range 2 {
			n.Origin("origin", realOrigin.ServeHTTP)
			wantEverywhere(genuine)

			n.Origin("origin", sampleOrigin.ServeHTTP)
			wantNoSample(t, "before a poll", n.Node("europe-1"))
			wantEverywhere(genuine)
			n.Node("europe-1").Restart()

			for _, e := range n.Nodes() {
				wantNoSample(t, "after a poll", e)

				got := e.Get("/thing/new")
				if got.Status != http.StatusServiceUnavailable || !strings.Contains(got.Body, `edge promote"`) {
					t.Errorf("a miss at %s: got %v, want 503 that names edge promote", e.Name, got)
				}
			}

			order, err := n.Node("europe-1").Promote(t.Context(), 0)
			if err != nil {
				t.Fatal(err)
			}
			shared, _ := json.Marshal(order)
			for _, e := range n.Nodes() {
				e.Hear("europe-1", edge.PromotionTopic, string(shared))
			}
			wantEverywhere(invented)
		}

		n.Server("origin").Kill()
		wantContent(t, n.Node("asia-1"), "/thing/last", invented)
	})
}

func TestSampleIsBarredByDataset(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(nil)
		n.Origin("origin", sampleOrigin.ServeHTTP)
		n.Server("full").Handle(realOrigin.ServeHTTP)

		pinned := region.Dataset{Name: "pinned", Origins: []region.Origin{{URL: rig.URL("full")}}}
		n.ChangeNetwork(func(network *region.Network) { network.Datasets = []region.Dataset{pinned} })

		e := n.Edge("asia-1")
		time.Sleep(10 * time.Second)

		wantContent(t, e, "/thing/a", invented)
		wantContent(t, e, pinned.Name.Prefix()+"/thing/a", genuine)

		n.Server("full").Handle(sampleOrigin.ServeHTTP)
		time.Sleep(10 * time.Second)

		wantContent(t, e, "/thing/b", invented)
		if got := e.Get(pinned.Name.Prefix() + "/thing/b"); got.Status != http.StatusServiceUnavailable {
			t.Errorf("the dataset that had real data: got %v, want 503", got)
		}
	})
}
