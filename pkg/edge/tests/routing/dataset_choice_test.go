package routing_test

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// echoed returns the text that echoAs has sent, or else the body.
func echoed(body string) string { return strings.Trim(body, `"`) }

// withoutDatasets gives an edge the map of a new network.
func withoutDatasets(t *testing.T) rig.Option { return func(c *rig.Config) { c.Maps = rig.New(t) } }

func TestDatasetChoice(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const known = "/datasets/default/, /datasets/e115/, /datasets/grch37/"
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1")
		e.ChangeMember("europe-1", func(m *topology.Member) { m.Advertise = "http://europe-1.rest.test:8080" })

		for _, c := range []struct {
			host, target string
			status       int
			dataset      string // in Mirror-Dataset
			body         string // the end of it
		}{
			{"europe.test", "/thing/x", 200, "", "default /thing/x"},
			{"europe.test", "/datasets/default/thing/x", 200, "", "default /thing/x"},
			{"europe.test", "/datasets/e115/thing/x?expand=1", 200, "e115", "e115 /thing/x?expand=1"},
			{"rest.test", "/datasets/grch37/thing/x", 200, "grch37", "grch37 /thing/x"},
			{"192.0.2.1:80", "/datasets/e115/other", 200, "e115", "e115 /other"},
			{"grch37.rest.test", "/thing/x", 200, "grch37", "grch37 /thing/x"},
			{"GRCh37.Rest.Test.:8080", "/thing/x", 200, "grch37", "grch37 /thing/x"},
			{"grch37.rest.test", "/datasets/grch37/thing/x", 200, "grch37", "grch37 /thing/x"},
			{"europe.test", "/datasetsx/e115", 200, "", "default /datasetsx/e115"},

			// Escaped and dotted paths.
			{"europe.test", "/%64atasets/e%3115/thing/x", 200, "e115", "e115 /thing/x"},
			{"europe.test", "/datasets/e115/other/a%2Fb", 200, "e115", "e115 /other/a%2Fb"},
			{"europe.test", "/datasets/e115/other/1:5..9/.", 200, "e115", "e115 /other/1:5..9/."},
			{"europe.test", "/datasets/e115%2Fthing/x", 404, "", known},
			{"europe.test", "/datasets%2Fe115/thing/x", 404, "", known},
			{"europe.test", "/datasets//e115/thing/x", 404, "", known},
			{"europe.test", "/datasets/../thing/x", 404, "", known},
			{"europe.test", "/datasets/e115/../grch37/thing/x", 400, "", "the path that it stands for"},
			{"europe.test", "/datasets/e115/%2e%2E%2fthing/x", 400, "", "the path that it stands for"},
			{"grch37.rest.test", "/..;/thing/x", 400, "", "the path that it stands for"},

			// Unknown and contradictory choices.
			{"europe.test", "/datasets/e114/thing/x", 404, "", known},
			{"europe.test", "/datasets/E115/thing/x", 404, "", known},
			{"europe.test", "/datasets", 404, "", known},
			{"europe.test", "/datasets/default/datasets/e115/thing/x", 404, "", known},
			{"grch37.rest.test", "/datasets/default/thing/x", 404, "", known},
			{"e114.rest.test", "/thing/x", 404, "", known},
			{"e114.rest.test", apispec.WellKnown, 404, "", known},
			{"europe-1.rest.test:8080", "/thing/x", 200, "", "default /thing/x"},

			// The node's own paths.
			{"europe.test", "/datasets/e115", 200, "e115", "home of europe"},
			{"grch37.rest.test", "/network", 200, "grch37", "2 regions"},
			{"e114.rest.test", "/-/healthz", 200, "", ""},
		} {
			w := e.Get(c.target, "Host", c.host, "Mirror-Dataset", "grch37")

			body := strings.Trim(w.Body, "\"}\n")
			if w.Status != c.status || w.Header.Get("Mirror-Dataset") != c.dataset || !strings.HasSuffix(body, c.body) {
				t.Errorf("%s%s: %d from %q: %s", c.host, c.target, w.Status, w.Header.Get("Mirror-Dataset"), w.Body)
			}
		}
	})
}

func TestPrefixIsFreeWithoutDatasets(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")

		for _, target := range []string{"/datasets/e115/thing/x", "/datasets/default/thing/x"} {
			if w := e.Get(target, "Host", "rest.test"); !strings.Contains(w.Body, target) {
				t.Errorf("%s: %d %s", target, w.Status, w.Body)
			}
		}
	})
}

// A script can read the list of datasets only if its preflight passes.
func TestPreflightForUnknownDataset(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1")

		w := e.Do("OPTIONS", "/datasets/e114/thing/x", "", "Origin", "http://a.test", "Access-Control-Request-Method", "GET")
		if w.Status != http.StatusNoContent {
			t.Errorf("status %d", w.Status)
		}
	})
}

// The datasets have equal catalogues and get equal requests: single ones, batches, streams and uncatalogued ones.
func TestDatasetsShareNoResponse(t *testing.T) {
	choices := []struct{ dataset, host, prefix string }{
		{"default", "europe.test", ""}, {"default", "europe.test", "/datasets/default"},
		{"e115", "europe.test", "/datasets/e115"},
		{"grch37", "europe.test", "/datasets/grch37"}, {"grch37", "grch37.rest.test", ""},
	}
	requests := []struct{ method, target, body, accept string }{
		{"GET", "/thing/a", "", apispec.JSON}, {"GET", "/thing/b", "", apispec.JSON}, {"GET", "/other", "", "*/*"},
		{"POST", "/thing", `{"ids":["a"]}`, apispec.JSON}, {"POST", "/thing", `{"ids":["a","b"]}`, apispec.JSON},
		{"POST", "/thing", `{"ids":["a"]}`, apispec.NDJSON}, {"PUT", "/other", "", "*/*"},
	}

	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			edgetest.DeclareDatasets(n, nil)
			e := n.Edge("europe-1", edgetest.WithMode(mode))
			random, hits, joined := rand.New(rand.NewPCG(3, 2)), 0, 0

			for _, target := range []string{"/thing/a", "/datasets/e115/thing/a"} { // elements of the first batches
				e.Get(target, "Accept", apispec.JSON)
			}

			for range 300 {
				c, r := choices[random.IntN(len(choices))], requests[random.IntN(len(requests))]
				w := e.Do(r.method, c.prefix+r.target, r.body, "Host", c.host, "Accept", r.accept, "Content-Type", apispec.JSON)

				body := w.Body
				if own := strings.Count(body, `"`+c.dataset+" /"); own == 0 || own != strings.Count(body, " /") {
					t.Fatalf("%s: %s %s%s%s: %d %s", mode, r.method, c.host, c.prefix, r.target, w.Status, body)
				}
				if w.IsHit() {
					hits++
				}
				if strings.HasPrefix(body, "[") {
					joined++
				}
			}

			if hits < 50 || (mode == edge.Auto && joined == 0) {
				t.Errorf("%s: only %d hits and %d batches from stored elements", mode, hits, joined)
			}
		})
	}
}

func TestEachChoiceOfADatasetSharesItsResponses(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1")
		e.Get("/thing/x")
		e.Get("/thing/x", "Host", "grch37.rest.test")

		for _, target := range []string{"/datasets/default/thing/x", "/datasets/grch37/thing/x"} {
			if status := e.Get(target).CacheStatus(); !strings.Contains(status, "; hit") {
				t.Errorf("%s: %s", target, status)
			}
		}
	})
}

// An edge without datasets finds what one with datasets has stored for the default dataset, and nothing else.
func TestDefaultDatasetKeepsItsKeys(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1")
		e.Get("/thing/x")
		e.Get("/datasets/e115/thing/y")

		plain := n.Edge("europe-1", withoutDatasets(t), func(c *rig.Config) { c.Tiers = e.Tiers })
		for target, status := range map[string]int{"/thing/x": 200, "/thing/y": 504} {
			if w := plain.Get(target, "Cache-Control", "only-if-cached"); w.Status != status {
				t.Errorf("%s: %d %s", target, w.Status, w.Body)
			}
		}
	})
}

func TestUnsafeRequestInvalidatesOnlyItsDataset(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1")
		e.Get("/thing/x")
		e.Get("/datasets/e115/thing/x")
		e.Do("PUT", "/datasets/e115/thing/x", "")

		for target, wantHit := range map[string]bool{"/thing/x": true, "/datasets/e115/thing/x": false} {
			status := e.Get(target).CacheStatus()
			if strings.Contains(status, "; hit") != wantHit {
				t.Errorf("%s: %s", target, status)
			}
		}
	})
}

// A miss, a hit and a request that bypasses the cache each get the URLs for the client's own way into the dataset.
func TestOriginURLsStayInTheDataset(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, http.Header{
			"Content-Location": {"http://grch37.origin/thing/y"},
			"Link":             {`</next>; rel="next"`},
			"Mirror-Dataset":   {"e115"},
		})
		e := n.Edge("europe-1")

		for _, method := range []string{"GET", "GET", "PUT"} {
			for host, prefix := range map[string]string{"europe.test": "/datasets/grch37", "grch37.rest.test": ""} {
				h := e.Do(method, prefix+"/thing/x", "", "Host", host).Header

				got := fmt.Sprint(h["Content-Location"], h["Link"], h["Mirror-Dataset"])
				if want := fmt.Sprintf(`[%s/thing/y] [<%[1]s/next>; rel="next"] [grch37]`, prefix); got != want {
					t.Errorf("%s %s: got %s, want %s", method, host, got, want)
				}
			}

			if h := e.Do(method, "/thing/x", "").Header; h["Mirror-Dataset"] != nil {
				t.Errorf("%s: the origin has named the dataset %q", method, h["Mirror-Dataset"])
			}
		}
	})
}

// A target reaches a dataset's origin in the same spelling below the prefix as on the hostname, and no other origin.
func FuzzDatasetPrefix(f *testing.F) {
	for _, target := range []string{"/thing/x", "/a%2Fb/c>d?e=%2F;f", "//a", "/a?", "/%2e./a", "/datasets/e115/a", "/?"} {
		f.Add(target)
	}

	n := rig.New(f)
	edgetest.DeclareDatasets(n, nil)
	edges := []*rig.Edge{n.Edge("europe-1"), n.Edge("europe-1", rig.NoCatalogue)}
	send := func(e *rig.Edge, host, target string) *rig.Response {
		head := fmt.Sprintf("POST %s HTTP/1.1\r\nHost: %s\r\n\r\n", target, host)
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(head)))
		if err != nil {
			return nil
		}

		return e.Send(r)
	}

	f.Fuzz(func(t *testing.T, target string) {
		if !strings.HasPrefix(target, "/") || strings.ContainsAny(target, " \r\n") {
			return
		}

		for _, e := range edges {
			named, prefixed := send(e, "grch37.rest.test", target), send(e, "europe.test", "/datasets/grch37"+target)
			if named == nil || prefixed == nil || prefixed.Status != http.StatusOK {
				continue
			}

			got := echoed(prefixed.Body)
			fromOtherOrigin := strings.HasPrefix(got, "default ") || strings.HasPrefix(got, "e115 ")
			differs := strings.HasPrefix(got, "grch37 ") && got != echoed(named.Body)
			if fromOtherOrigin || differs {
				t.Errorf("%s: below the prefix %s, on the hostname %s", target, got, named.Body)
			}
		}
	})
}
