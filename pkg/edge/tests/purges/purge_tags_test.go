package purges_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/rig"
)

// newTaggingEdge returns an edge whose origin tags responses as the real one does. The alias "busy" gets status 503.
func newTaggingEdge(n *rig.Network) *rig.Edge {
	catalogue := rig.Catalogue()
	catalogue.Endpoints[0].Tags = []string{"lookup", "id:{id}"}
	catalogue.Fingerprints = apispec.Fingerprints{apispec.AllData: "1", "homo_sapiens": "2"}

	n.Publish(catalogue)

	e := n.Edge("europe-1")
	e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(header.Fingerprint, "homo_sapiens=2")
		w.Header().Set("Cache-Control", "max-age=60")

		switch name := path.Base(r.URL.Path); name {
		case "ENSG1":
			w.Header().Set("Cache-Tag", "species:homo_sapiens, release:1, lookup, id:ENSG1")
		case "Human", "9606", "homo sapiens":
			w.Header().Set("Cache-Tag", "info, species:"+name+", species:homo_sapiens")
		case "busy":
			w.WriteHeader(http.StatusServiceUnavailable)
		default:
			w.Header().Set("Cache-Tag", "info, species:"+name)
			w.WriteHeader(http.StatusBadRequest)
		}
	})
	return e
}

func TestPurgeItemsAreResolvedOrWarnedAbout(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := newTaggingEdge(n)

		for _, test := range []struct {
			list, item string
			purged     bool
			warning    string
		}{
			{"prefixes", "/data/", false, ""},
			{"urls", "/data/published/x.zst", false, ""},
			{"tags", "species:homo_sapiens", true, ""},
			{"tags", "Species:Homo_sapiens", true, ""},
			{"tags", "species:Human", true, ""},
			{"tags", "species:9606", true, ""},
			{"tags", "species:homo%20sapiens", true, ""},
			{"tags", "species:yeti", false, "names no species"},
			{"tags", "species:all", false, "names no species"},
			{"tags", "species:busy", false, "could not be asked"},
			{"tags", "id:ENSG1.14", true, ""},
			{"tags", "ID:ensg1", true, ""},
			{"tags", "id:ENSG2", false, ""},
			{"tags", "ENSG1.14", true, "write id:ENSG1"},
			{"tags", "id:ENSG*", false, "no wildcard"},
			{"tags", "id:", false, "not a tag"},
			{"tags", "gene:ENSG1", false, "not a tag"},
			{"tags", "homo_sapiens", false, "not a tag"},
			{"tags", "Lookup", true, ""},
			{"tags", "release:1", true, ""},
			{"tags", "release:2", false, "write release:1"},
			{"urls", "/thing/ENSG1", true, ""},
			{"urls", "/thing", false, ""},
			{"urls", "/thing/", false, "as a prefix"},
			{"urls", "/thing/*", false, "no wildcard"},
			{"urls", "/things/ENSG1", false, "no endpoint"},
			{"prefixes", "/", true, ""},
			{"prefixes", "/th", true, ""},
			{"prefixes", "/thing/EN", true, ""},
			{"prefixes", "/*/ENSG1", false, "no wildcard"},
			{"prefixes", "/th/", false, "no endpoint"},
			{"prefixes", "/thing/ENSG1/", false, "no endpoint"},
		} {
			var request purge.Request
			if err := json.Unmarshal(fmt.Appendf(nil, `{%q: [%q]}`, test.list, test.item), &request); err != nil {
				t.Fatal(err)
			}

			e.Get("/thing/ENSG1")
			receipt, err := e.Purge(t.Context(), request)

			before := e.Origin.Count()
			e.Get("/thing/ENSG1")
			if purged := e.Origin.Count() > before; err != nil || purged != test.purged {
				t.Errorf("%s: purged %t, error %v", test.item, purged, err)
			}

			got := strings.Join(receipt.Warnings, "\n")
			warned := strings.HasPrefix(got, test.list+"[0]: ")
			if warned != (test.warning != "") || !strings.Contains(got, test.warning) {
				t.Errorf("%s: warning %q, want %q", test.item, got, test.warning)
			}
		}
	})
}

func TestPurgeWarningsAndAliasRequestsAreLimited(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := newTaggingEdge(n)

		receipt, err := e.Purge(t.Context(), purge.Request{Tags: slices.Repeat([]string{"species:yeti"}, 1000)})
		if err != nil || len(receipt.Warnings) != 21 || !strings.HasPrefix(receipt.Warnings[20], "980 more") {
			t.Errorf("%v, %q", err, receipt.Warnings)
		}
		if e.Origin.Count() > 100 {
			t.Errorf("%d requests to the origin", e.Origin.Count())
		}
	})
}

func TestAnyTagIsValidWithoutACatalogue(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		request := purge.Request{Tags: []string{"product7", "species:human"}, URLs: []string{"/a", "/a/*"}}

		receipt, err := e.Purge(t.Context(), request)
		if err != nil || len(receipt.Warnings) != 1 || !strings.HasPrefix(receipt.Warnings[0], "urls[1]: ") {
			t.Errorf("%v, %q", err, receipt.Warnings)
		}
	})
}
