package cachekeys

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/pools"
	"mirrornet/pkg/test/sim/rig"
)

// tinyOrigin serves tiny genomes of one release. A species that ends in "'" has a later version of its genes.
func tinyOrigin(t *testing.T, release int, species ...string) *origin.Handler {
	file := filepath.Join(t.TempDir(), "genome.sqlite")
	for _, name := range species {
		name, corrected := strings.CutSuffix(name, "'")
		config := tinyGenome(t, file, name, release)
		if corrected {
			text, err := os.ReadFile(config.Annotation)
			must(t, err)
			later := strings.ReplaceAll(string(text), "version=1", "version=2")
			must(t, os.WriteFile(config.Annotation, []byte(later), 0o600))
		}
		_, err := load.Genome(t.Context(), config)
		must(t, err)
	}
	return newBatchOrigin(t, origin.Config{Genome: fixture.Open(t, file)}, "info")
}

// addStandby starts a leading origin, a standby and some nodes, which then know both catalogues.
func addStandby(t *testing.T, n *rig.Network, leader, standby *origin.Handler, nodes ...string) {
	t.Cleanup(pools.Empty)

	n.Publish(nil)
	n.Origin("leader", leader.ServeHTTP)
	n.Origin("standby", standby.ServeHTTP)

	for _, name := range nodes {
		e := n.Edge(name)
		n.Await(func() bool {
			origins := e.Status().Origins
			return origins[0].Role == status.Leading && origins[1].Role != ""
		})
	}
}

// ask is a request to every node, and the expected response.
type ask struct {
	target, body string
	status       int
	has          string // a part of the body
}

func askAll(t *testing.T, n *rig.Network, asks []ask, fields ...string) {
	t.Helper()
	for _, a := range asks {
		for _, e := range n.Nodes() {
			got := call(e.Caller, a.target, a.body, fields...)
			if got.Status != a.status || !strings.Contains(got.Body, a.has) {
				t.Errorf("%s: %s %s %v: %v; want %d with %s", e.Name, a.target, a.body, fields, got, a.status, a.has)
			}
		}
	}
}

// The standby has alpha, an uncorrected beta and no gamma.
func TestStandbyWithOtherData(t *testing.T) {
	leader, standby := tinyOrigin(t, 115, "alpha", "beta'", "gamma"), tinyOrigin(t, 115, "alpha", "beta")
	const corrected, uncorrected = `"version":2`, `"version":1`
	stored := []ask{
		{"/lookup/id/beta", "", 200, corrected},
		{"/lookup/id/gamma", "", 200, `"species":"gamma"`},
		{"/info/species", "", 200, `"gamma"`},
		{"/archive/id", `{"id":["beta","gamma"]}`, 200, `"gamma"`},
	}
	misses := []ask{
		{"/lookup/id/alpha", "", 200, `"species":"alpha"`},
		{"/lookup/id/beta?expand=1", "", 200, uncorrected},
		{"/lookup/symbol/alpha/unknown", "", 400, ""},
		{"/info/ping", "", 200, "ping"},
		{lookupID, idList("alpha_t", "beta_t"), 200, `"species":"beta"`},
		{lookupID, idList("alpha", "beta", "gamma"), 200, corrected},
		{lookupID, idList("gamma", "alpha"), 200, `"species":"gamma"`},

		{"/lookup/id/gamma_t", "", 503, "other data than this mirror serves"},
		{"/lookup/symbol/beta/unknown", "", 503, ""},
		{"/info/assembly/gamma", "", 503, ""},
		{lookupID, idList("gamma_t"), 503, ""},
		{lookupID, idList("alpha", "gamma_t"), 503, ""},
	}

	for _, nodes := range [][]string{{"europe-1"}, {"europe-1", "europe-2"}} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			t.Log("nodes:", nodes)
			addStandby(t, n, leader, standby, nodes...)
			askAll(t, n, stored)

			n.Server("leader").Kill()
			for range 2 { // fresh, then stale
				askAll(t, n, stored)
				askAll(t, n, misses)
				n.Skip(72 * time.Hour)
			}

			// These requests bypass the cache, or are not split into elements.
			for _, fields := range [][]string{
				{"Authorization", "Bearer x"}, {"Cache-Control", "no-store"}, {"Accept", "text/xml"},
			} {
				askAll(t, n, []ask{
					{"/lookup/id/alpha_t", "", 200, "alpha_t"},
					{"/lookup/id/gamma_t", "", 503, ""},
					{lookupID, idList("alpha", "gamma_t"), 503, ""},
				}, fields...)
			}

			n.Server("leader").Handle(leader.ServeHTTP)
			askAll(t, n, []ask{
				{"/lookup/id/gamma_t", "", 200, ""},
				{"/lookup/id/beta?expand=1", "", 200, corrected},
				{lookupID, idList("alpha_t", "beta_t"), 200, `"species":"beta"`},
				{lookupID, idList("alpha", "gamma_t"), 200, `"species":"gamma"`},
			})
		})
	}
}

// A standby that has all the data and more knows what does not exist.
func TestStandbyWithMoreData(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		addStandby(t, n, tinyOrigin(t, 115, "alpha"), tinyOrigin(t, 115, "alpha", "beta"), "europe-1")
		n.Server("leader").Kill()
		askAll(t, n, []ask{{"/lookup/id/unknown", "", 400, ""}, {lookupID, idList("alpha", "unknown"), 200, "null"}})
	})
}

func TestStandbyWithOlderRelease(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		addStandby(t, n, tinyOrigin(t, 116, "alpha'"), tinyOrigin(t, 115, "alpha"), "europe-1")
		stored := []ask{{"/lookup/id/alpha", "", 200, `"version":2`}, {lookupID, idList("alpha"), 200, `"version":2`}}
		askAll(t, n, stored)

		n.Server("leader").Kill()
		for range 2 { // fresh, then stale
			askAll(t, n, stored)
			askAll(t, n, []ask{{"/lookup/id/alpha_t", "", 503, ""}, {lookupID, idList("alpha_t"), 503, ""}})
			n.Skip(72 * time.Hour)
		}

		_, err := n.Node("europe-1").Promote(t.Context(), 2)
		must(t, err)
		askAll(t, n, []ask{{"/lookup/id/alpha", "", 200, `"version":1`}, {"/lookup/id/alpha_t", "", 200, ""}})
	})
}

// A mart's answer names no species. So its release does not show that it is older, if another species has that release.
func TestStandbyGivesBioMartNoOlderRelease(t *testing.T) {
	withRelease := func(release int) *origin.Handler {
		file := filepath.Join(t.TempDir(), "genome.sqlite")
		addGenome(t, file, "alpha", 116)
		addGenome(t, file, "beta", 116)
		addGenome(t, file, "gamma", 115)
		return newBatchOrigin(t, origin.Config{Genome: addGenome(t, file, "my_species", release)}, "info", "biomart")
	}
	leader, standby := withRelease(116), withRelease(115)
	query := `<Query><Dataset name="mspecies_gene_ensembl"><Attribute name="start_position"/></Dataset></Query>`

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		addStandby(t, n, leader, standby, "europe-1")
		older := postForm(n.Server("standby").Caller, query)
		if !isText(older, "") || isText(older, queryError) {
			t.Fatalf("the standby itself: got %v, want a table", older)
		}

		n.Server("leader").Kill()
		time.Sleep(15 * time.Second)
		askAll(t, n, []ask{{"/lookup/id/alpha", "", 200, "alpha"}, {"/lookup/id/my_species", "", 503, ""}})

		if got := postForm(n.Node("europe-1").Caller, query); got.Status != 503 {
			t.Errorf("got %v, want 503", got)
		}
	})
}

func TestCatalogueNamesSpeciesReleases(t *testing.T) {
	file := filepath.Join(t.TempDir(), "genome.sqlite")
	addGenome(t, file, "alpha", 115)
	h := newBatchOrigin(t, origin.Config{Genome: addGenome(t, file, "beta", 0)})

	var c apispec.Catalogue
	must(t, json.Unmarshal([]byte(clientOf(t, h).Get(apispec.WellKnown).Body), &c))
	if len(c.SpeciesReleases) != 1 || c.SpeciesReleases["beta"] != apispec.NoRelease {
		t.Errorf("got %v, want only beta with none", c.SpeciesReleases)
	}
}
