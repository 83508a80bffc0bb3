package purges_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// refetched requests the same target in each dataset, and returns those in which it was not a hit.
func refetched(e *rig.Edge, method, target, body string) string {
	var names []string
	for _, name := range edgetest.DatasetNames {
		w := e.Do(method, "/datasets/"+name+target, body, "Content-Type", apispec.JSON)
		if !w.IsHit() {
			names = append(names, name)
		}
	}
	return strings.Join(names, " ")
}

func TestPurgeSelectsDatasets(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		type list = []string

		n.Peer("asia-1", nil)
		edgetest.DeclareDatasets(n, http.Header{"Cache-Tag": {"id:A"}})
		e := n.Edge("europe-1")
		refetched(e, "GET", "/thing/a", "")

		for _, c := range []struct {
			request     purge.Request
			purged, err string
		}{
			{purge.Request{All: true}, "default e115 grch37", ""},
			{purge.Request{All: true, Dataset: "default"}, "default", ""},
			{purge.Request{All: true, Dataset: "e115", Soft: true}, "e115", ""},
			{purge.Request{Tags: list{"id:A"}}, "default", ""},
			{purge.Request{Tags: list{"id:A"}, Dataset: "grch37"}, "grch37", ""},

			{purge.Request{URLs: list{"/thing/a"}}, "default", ""},
			{purge.Request{URLs: list{"/thing/a"}, Dataset: "e115"}, "e115", ""},
			{purge.Request{URLs: list{"/datasets/default/thing/a"}}, "default", ""},
			{purge.Request{URLs: list{"http://asia.test/datasets/e115/thing/a?expand=0"}}, "e115", ""},
			{purge.Request{URLs: list{"https://GRCh37.rest.test:8443/thing/a"}}, "grch37", ""},
			{purge.Request{URLs: list{"http://grch37.rest.test/datasets/grch37/thing/a"}, Dataset: "grch37"}, "grch37", ""},
			{purge.Request{URLs: list{"/datasets/e115/thing/a", "/datasets/grch37/thing/b", "/thing/a"}}, "default e115", ""},

			{purge.Request{Prefixes: list{"/"}, Dataset: "default"}, "default", ""},
			{purge.Request{Prefixes: list{"/datasets/e115"}}, "e115", ""},
			{purge.Request{Prefixes: list{"/datasets/grch37/thing/"}}, "grch37", ""},

			{purge.Request{All: true, Dataset: "e114"}, "", `dataset: this node has no dataset "e114"; write one of: default`},
			{purge.Request{URLs: list{"/thing/a", "/datasets/e114/thing/a"}}, "", `urls[1]: this node has no dataset "e114"`},
			{purge.Request{URLs: list{"http://e114.rest.test/thing/a"}}, "", "is not a host of this network"},
			{purge.Request{Prefixes: list{"/datasets/"}}, "", `prefixes[0]: this node has no dataset ""`},
			{purge.Request{URLs: list{"/datasets/e115/thing/a"}, Dataset: "grch37"}, "", "both the datasets grch37 and e115"},
			{purge.Request{URLs: list{"http://grch37.rest.test/datasets/default/"}}, "", "both the datasets grch37 and default"},
		} {
			receipt, err := e.Purge(t.Context(), c.request)
			if (err == nil) != (c.err == "") || !strings.Contains(fmt.Sprint(err), c.err) || len(receipt.Warnings) > 0 {
				t.Errorf("%+v: error %v, warnings %q", c.request, err, receipt.Warnings)
			}

			if got := refetched(e, "GET", "/thing/a", ""); got != c.purged {
				t.Errorf("%+v purged %q, want %q", c.request, got, c.purged)
			}
		}
	})
}

func TestReceiptNamesTheAPIsThatAPrefixLeavesOut(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		n.ChangeNetwork(func(network *region.Network) {
			site := edgetest.EchoDataset("e115")
			site.Name, site.Files = "ftp", true
			network.Datasets = append(network.Datasets, site)
		})
		e := n.Edge("europe-1")
		refetched(e, "GET", "/thing/a", "")

		for _, c := range []struct{ prefixes, purged, leftOut string }{
			{"/", "default", "e115, grch37"},
			{"/thing/a /thing/b", "default", "e115, grch37"},
			{"/thing/ /datasets/e115/thing/", "default e115", "grch37"},
			{"/thing/ /datasets/e115/thing/ /datasets/grch37/thing/", "default e115 grch37", ""},
			{"/datasets/default/thing/", "default", ""},
			{"/datasets/ftp/thing/", "", ""},
		} {
			receipt, err := e.Purge(t.Context(), purge.Request{Prefixes: strings.Fields(c.prefixes)})
			_, leftOut, _ := strings.Cut(strings.Join(receipt.Warnings, "\n"), "datasets: ")
			if err != nil || leftOut != c.leftOut {
				t.Errorf("%s: error %v, warnings %q; want one for %q", c.prefixes, err, receipt.Warnings, c.leftOut)
			}

			if got := refetched(e, "GET", "/thing/a", ""); got != c.purged {
				t.Errorf("%s purged %q, want %q", c.prefixes, got, c.purged)
			}
		}
	})
}

func TestPurgeOfADatasetCoversItsBatches(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1")
		const batch = `{"ids":["a","b"]}`
		refetched(e, "GET", "/thing/a", "")
		refetched(e, "GET", "/thing/b", "")

		if got := refetched(e, "POST", "/thing", batch); got != "" {
			t.Fatalf("the elements are not stored in %s", got)
		}

		if _, err := e.Purge(t.Context(), purge.Request{Tags: []string{"id:a"}, Dataset: "e115"}); err != nil {
			t.Fatal(err)
		}
		if got := refetched(e, "POST", "/thing", batch); got != "e115" {
			t.Errorf("the batch was fetched in %q", got)
		}
	})
}

func TestPurgeMethodStaysInItsDataset(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, http.Header{"Cache-Tag": {"red"}})
		e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) {
			c.PurgeFrom = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		})
		refetched(e, "GET", "/page", "")

		for _, c := range []struct {
			target, purged string
			fields         []string
		}{
			{"/page", "default", nil},
			{"/datasets/e115/page", "e115", nil},
			{"/page", "grch37", []string{"Host", "grch37.rest.test"}},
			{"/datasets/e115/", "e115", []string{"Cache-Tag", "red"}},
		} {
			w := e.Do("PURGE", c.target, "", c.fields...)
			if got := refetched(e, "GET", "/page", ""); w.Status != http.StatusOK || got != c.purged {
				t.Errorf("PURGE %s %q: %d %s; purged %q", c.target, c.fields, w.Status, w.Body, got)
			}
		}
	})
}
