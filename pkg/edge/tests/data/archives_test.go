package data_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// An edition is human data of one release and assembly. Each answer repeats it.
type edition struct{ release, assembly, correction string }

var (
	of115    = edition{release: "115", assembly: "GRCh38"}
	of116    = edition{release: "116", assembly: "GRCh38"}
	ofGRCh37 = edition{release: "116", assembly: "GRCh37"}
)

func (e edition) String() string { return e.release + e.assembly + e.correction }

// serve returns an origin with this edition, whose catalogue lists some archives.
func (e edition) serve(archives ...string) http.HandlerFunc {
	c := rig.Catalogue()
	c.Release, c.Archives = e.release, archives
	c.Species = []apispec.Species{{Name: apispec.Human, Assembly: e.assembly}}
	c.Fingerprints = apispec.Fingerprints{apispec.AllData: e.String(), apispec.Human: e.String()}

	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", apispec.JSON)
		w.Header().Set("Ensembl-Release", e.release)
		w.Header().Set("Ensembl-Fingerprint", c.Fingerprints.Field(apispec.Human))

		if r.URL.Path == apispec.WellKnown {
			json.NewEncoder(w).Encode(c)
		} else {
			json.NewEncoder(w).Encode(e.String())
		}
	}
}

// withArchivesOf115 is an origin with release 116, and release 115 under each name. It counts the requests for those.
func withArchivesOf115(asked *atomic.Int64, names ...string) http.HandlerFunc {
	mux := http.NewServeMux()
	mux.Handle("/", of116.serve(names...))
	mux.Handle("/datasets/", rig.Respond(http.StatusMisdirectedRequest, "{}"))
	for _, name := range names {
		mux.Handle("/datasets/"+name+"/", http.StripPrefix("/datasets/"+name, of115.serve()))
	}

	return func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/datasets/") {
			asked.Add(1)
		}
		mux.ServeHTTP(w, r)
	}
}

// startWithDatasets starts a node with real health checks. It returns a function that asks a dataset for something new.
func startWithDatasets(n *rig.Network, origins []string, datasets ...region.Dataset) func(string) *rig.Response {
	n.Publish(nil)
	n.ChangeNetwork(func(network *region.Network) { network.Datasets = datasets })

	client := n.Edge("europe-1", rig.Probing, rig.Origins(origins...)).From(edgetest.Outsider)
	time.Sleep(10 * time.Second)

	asked := 0
	return func(dataset string) *rig.Response {
		asked++
		return client.Get(fmt.Sprintf("/datasets/%s/thing/x%d", dataset, asked), "Accept", apispec.JSON)
	}
}

func wantEdition(t *testing.T, got *rig.Response, want edition) {
	t.Helper()
	if got.Status != http.StatusOK || !strings.Contains(got.Body, `"`+want.String()+`"`) {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func withoutCatalogue(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == apispec.WellKnown {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		next(w, r)
	}
}

func TestNameServesNoOtherData(t *testing.T) {
	const misdirected, unavailable = http.StatusMisdirectedRequest, http.StatusServiceUnavailable
	e115, grch37 := edgetest.EchoDataset("e115"), edgetest.EchoDataset("grch37")
	byHost := edgetest.EchoDataset("old", "e115.rest.test")

	for name, c := range map[string]struct {
		dataset region.Dataset
		right   edition
		wrong   http.HandlerFunc
		want    int // in the end
	}{
		"a later release":                   {e115, of115, of116.serve(), misdirected},
		"an earlier release":                {e115, of115, edition{release: "114"}.serve(), misdirected},
		"a hostname":                        {byHost, of115, of116.serve(), misdirected},
		"another assembly":                  {grch37, ofGRCh37, of116.serve(), misdirected},
		"a release without its catalogue":   {e115, of115, withoutCatalogue(of116.serve()), unavailable},
		"an assembly without its catalogue": {grch37, ofGRCh37, withoutCatalogue(of116.serve()), unavailable},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			dataset := string(c.dataset.Name)
			n.Origin("main", of116.serve())
			origin := n.Origin(dataset+".origin", c.right.serve())

			ask := startWithDatasets(n, []string{"main"}, c.dataset)
			wantEdition(t, ask(dataset), c.right)

			origin.Handle(c.wrong)
			for range 50 {
				if got := ask(dataset); got.Status != misdirected && got.Status != unavailable {
					t.Fatalf("got %v", got)
				}
				time.Sleep(200 * time.Millisecond)
			}
			if got := ask(dataset); got.Status != c.want {
				t.Errorf("got %v, want %d", got, c.want)
			}

			origin.Handle(c.right.serve())
			time.Sleep(15 * time.Second)
			wantEdition(t, ask(dataset), c.right)
		})
	}
}

func TestNameTakesCorrections(t *testing.T) {
	for name, data := range map[region.DatasetName]edition{"e115": of115, "grch37": ofGRCh37} {
		rig.RunCase(t, string(name), func(t *testing.T, n *rig.Network) {
			n.Origin("main", of116.serve())
			origin := n.Origin(string(name)+".origin", data.serve())
			ask := startWithDatasets(n, []string{"main"}, edgetest.EchoDataset(name))

			data.correction = "b"
			origin.Handle(data.serve())
			wantEdition(t, ask(string(name)), data)
		})
	}
}

func TestNameTakesNoOtherDataFromAStandby(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		dataset := edgetest.EchoDataset("e115")
		dataset.Origins = append(dataset.Origins, region.Origin{URL: rig.URL("main")})

		n.Origin("main", of116.serve())
		leading := n.Origin("e115.origin", of115.serve())
		ask := startWithDatasets(n, []string{"main"}, dataset)

		leading.Kill()
		for range 50 {
			if got := ask("e115"); got.Status == http.StatusOK {
				t.Fatalf("got %v", got)
			}
			time.Sleep(200 * time.Millisecond)
		}
	})
}

func TestArchiveUsesOnlyTheOriginsThatListIt(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var atPlain, elsewhere atomic.Int64
		publisher := n.Origin("publisher", withArchivesOf115(&elsewhere))
		n.Origin("plain", withArchivesOf115(&atPlain))
		holder := n.Origin("holder", withArchivesOf115(&elsewhere))

		ask := startWithDatasets(n, []string{"publisher", "plain", "holder"}, region.Dataset{Name: "e115", Archive: true})
		time.Sleep(2 * time.Minute)
		if got := ask("e115"); got.Status == http.StatusOK {
			t.Fatalf("before the archive exists, got %v", got)
		}

		publisher.Handle(withArchivesOf115(&elsewhere, "e115"))
		time.Sleep(5 * time.Second)
		wantEdition(t, ask("e115"), of115)

		holder.Handle(withArchivesOf115(&elsewhere, "e115"))
		time.Sleep(15 * time.Second)
		publisher.Kill()
		wantEdition(t, ask("e115"), of115)

		if atPlain.Load() > 0 {
			t.Errorf("the origin without the archive got %d requests for it", atPlain.Load())
		}
	})
}

func TestIdleArchivesCostFewRequests(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var names []string
		var datasets []region.Dataset
		for i := range 20 {
			names = append(names, fmt.Sprintf("a%02d", i))
			datasets = append(datasets, region.Dataset{Name: region.DatasetName(names[i]), Archive: true})
		}

		var asked atomic.Int64
		serve := withArchivesOf115(&asked, names...)
		publisher := n.Origin("publisher", serve)
		startWithDatasets(n, []string{"publisher"}, datasets...)

		const seconds = 330 // with a poll of each
		asked.Store(0)

		// A failure of the current release hurries no archive's probes.
		var hasFailed atomic.Bool
		publisher.Handle(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/thing/a" && !hasFailed.Swap(true) {
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
			serve(w, r)
		})
		time.Sleep(seconds * time.Second)

		if rate := float64(asked.Load()) / seconds; rate > 0.8 {
			t.Errorf("20 archives cost %.2f requests a second", rate)
		}
	})
}
