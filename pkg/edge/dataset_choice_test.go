package edge_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"strings"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/region"
)

// echoOrigins answers for every host NAME.origin with a JSON string: the name, the target and the request's body.
// Other hosts are reached through next.
type echoOrigins struct {
	header http.Header // added to each response
	next   http.RoundTripper
}

func (o echoOrigins) RoundTrip(r *http.Request) (*http.Response, error) {
	name, isOrigin := strings.CutSuffix(r.URL.Host, ".origin")
	if !isOrigin {
		return o.next.RoundTrip(r)
	}

	var body []byte
	if r.Body != nil {
		body, _ = io.ReadAll(r.Body)
	}

	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", apispec.JSON)
	w.Header().Set("Cache-Control", "max-age=60")
	for field, values := range o.header {
		w.Header()[field] = values
	}

	text := fmt.Sprintf("%q", strings.TrimSpace(fmt.Sprintf("%s %s %s", name, r.URL.RequestURI(), body)))
	w.Header().Set("Content-Length", fmt.Sprint(len(text)))
	w.WriteString(text)
	return w.Result(), nil
}

// echoed returns the text that an origin of echoOrigins has sent, or else the body.
func echoed(body string) string { return strings.Trim(body, `"`) }

// echoDataset declares a dataset whose origin is NAME.origin.
func echoDataset(name region.DatasetName, hostnames ...string) region.Dataset {
	origin := region.Origin{URL: &url.URL{Scheme: "http", Host: string(name) + ".origin"}}
	return region.Dataset{Name: name, Hostnames: hostnames, Origins: []region.Origin{origin}}
}

// declaring returns m with other datasets.
func declaring(t testing.TB, m *region.Map, datasets ...region.Dataset) *region.Map {
	t.Helper()
	network := m.Network()
	network.Datasets = datasets

	next, err := region.NewMap(network, m.Regions()...)
	if err != nil {
		t.Fatal(err)
	}
	return next
}

// catalogueForAll gives every dataset the same catalogue at startup, so that only the namespace separates their keys.
type catalogueForAll []byte

func (c catalogueForAll) GetBlob(_ context.Context, name string) ([]byte, bool) {
	return c, path.Base(name) == "catalogue.json"
}

func (catalogueForAll) PutBlob(context.Context, string, []byte) {}

// threeDatasets gives an edge the default dataset, e115, and grch37 with the hostname grch37.rest.test.
func threeDatasets(t testing.TB, originHeader http.Header) func(*edge.Config) {
	spec := testCatalogue()
	spec.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinList, Limit: 10}
	text, err := json.Marshal(spec)
	if err != nil {
		t.Fatal(err)
	}

	return func(c *edge.Config) {
		c.Maps = m1{declaring(t, c.Maps.Map(), echoDataset("e115"), echoDataset("grch37", "grch37.rest.test"))}
		c.Origins = []*url.URL{mustURL("http://default.origin")}
		c.Transport = echoOrigins{originHeader, c.Transport}
		c.Copies = catalogueForAll(text)
	}
}

func TestDatasetChoice(t *testing.T) {
	const known = "/datasets/default/, /datasets/e115/, /datasets/grch37/"
	s := newEdge(t, threeDatasets(t, nil))
	s.world.members[0].Advertise = "http://europe-1.rest.test:8080"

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
		w := s.request("GET", c.target, "", "Host", c.host, "Mirror-Dataset", "grch37")

		body := strings.Trim(w.Body.String(), "\"}\n")
		if w.Code != c.status || w.Header().Get("Mirror-Dataset") != c.dataset || !strings.HasSuffix(body, c.body) {
			t.Errorf("%s%s: %d from %q: %s", c.host, c.target, w.Code, w.Header().Get("Mirror-Dataset"), w.Body)
		}
	}
}

func TestPrefixIsFreeWithoutDatasets(t *testing.T) {
	s := newEdge(t)

	for _, target := range []string{"/datasets/e115/thing/x", "/datasets/default/thing/x"} {
		if w := s.request("GET", target, "", "Host", "e115.rest.test"); !strings.Contains(w.Body.String(), target) {
			t.Errorf("%s: %d %s", target, w.Code, w.Body)
		}
	}
}

// A script can read the list of datasets only if its preflight passes.
func TestPreflightForUnknownDataset(t *testing.T) {
	s := newEdge(t, threeDatasets(t, nil))

	w := s.request("OPTIONS", "/datasets/e114/thing/x", "", "Origin", "http://a.test",
		"Access-Control-Request-Method", "GET")
	if w.Code != http.StatusNoContent {
		t.Errorf("status %d", w.Code)
	}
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
		s := newEdge(t, threeDatasets(t, nil), func(c *edge.Config) { c.Catalogue = mode })
		random, hits, joined := rand.New(rand.NewPCG(3, 2)), 0, 0

		for _, target := range []string{"/thing/a", "/datasets/e115/thing/a"} { // elements of the first batches
			s.request("GET", target, "", "Accept", apispec.JSON)
		}

		for range 300 {
			c, r := choices[random.IntN(len(choices))], requests[random.IntN(len(requests))]
			w := s.request(r.method, c.prefix+r.target, r.body, "Host", c.host, "Accept", r.accept,
				"Content-Type", apispec.JSON)

			body := w.Body.String()
			if own := strings.Count(body, `"`+c.dataset+" /"); own == 0 || own != strings.Count(body, " /") {
				t.Fatalf("%s: %s %s%s%s: %d %s", mode, r.method, c.host, c.prefix, r.target, w.Code, body)
			}
			if strings.Contains(w.Header().Get("Cache-Status"), "; hit") {
				hits++
			}
			if strings.HasPrefix(body, "[") {
				joined++
			}
		}

		if hits < 50 || (mode == edge.Auto && joined == 0) {
			t.Errorf("%s: only %d hits and %d batches from stored elements", mode, hits, joined)
		}
	}
}

func TestEachChoiceOfADatasetSharesItsResponses(t *testing.T) {
	s := newEdge(t, threeDatasets(t, nil))
	s.request("GET", "/thing/x", "")
	s.request("GET", "/thing/x", "", "Host", "grch37.rest.test")

	for _, target := range []string{"/datasets/default/thing/x", "/datasets/grch37/thing/x"} {
		if status := s.request("GET", target, "").Header().Get("Cache-Status"); !strings.Contains(status, "; hit") {
			t.Errorf("%s: %s", target, status)
		}
	}
}

// An edge without datasets finds what one with datasets has stored for the default dataset, and nothing else.
func TestDefaultDatasetKeepsItsKeys(t *testing.T) {
	s := newEdge(t, threeDatasets(t, nil))
	s.request("GET", "/thing/x", "")
	s.request("GET", "/datasets/e115/thing/y", "")

	plain := newEdge(t, threeDatasets(t, nil), func(c *edge.Config) { c.Maps, c.Store = m1{testMap(t)}, s.edge.Store })
	for target, status := range map[string]int{"/thing/x": 200, "/thing/y": 504} {
		if w := plain.request("GET", target, "", "Cache-Control", "only-if-cached"); w.Code != status {
			t.Errorf("%s: %d %s", target, w.Code, w.Body)
		}
	}
}

func TestUnsafeRequestInvalidatesOnlyItsDataset(t *testing.T) {
	s := newEdge(t, threeDatasets(t, nil))
	s.request("GET", "/thing/x", "")
	s.request("GET", "/datasets/e115/thing/x", "")
	s.request("PUT", "/datasets/e115/thing/x", "")

	for target, wantHit := range map[string]bool{"/thing/x": true, "/datasets/e115/thing/x": false} {
		status := s.request("GET", target, "").Header().Get("Cache-Status")
		if strings.Contains(status, "; hit") != wantHit {
			t.Errorf("%s: %s", target, status)
		}
	}
}

// A miss, a hit and a request that bypasses the cache each get the URLs for the client's own way into the dataset.
func TestOriginURLsStayInTheDataset(t *testing.T) {
	s := newEdge(t, threeDatasets(t, http.Header{
		"Content-Location": {"http://grch37.origin/thing/y"},
		"Link":             {`</next>; rel="next"`},
		"Mirror-Dataset":   {"e115"},
	}))

	for _, method := range []string{"GET", "GET", "PUT"} {
		for host, prefix := range map[string]string{"europe.test": "/datasets/grch37", "grch37.rest.test": ""} {
			h := s.request(method, prefix+"/thing/x", "", "Host", host).Header()

			got := fmt.Sprint(h["Content-Location"], h["Link"], h["Mirror-Dataset"])
			if want := fmt.Sprintf(`[%s/thing/y] [<%[1]s/next>; rel="next"] [grch37]`, prefix); got != want {
				t.Errorf("%s %s: got %s, want %s", method, host, got, want)
			}
		}

		if h := s.request(method, "/thing/x", "").Header(); h["Mirror-Dataset"] != nil {
			t.Errorf("%s: the origin has named the dataset %q", method, h["Mirror-Dataset"])
		}
	}
}

// A target reaches a dataset's origin in the same spelling below the prefix as on the hostname, and no other origin.
func FuzzDatasetPrefix(f *testing.F) {
	for _, target := range []string{"/thing/x", "/a%2Fb/c>d?e=%2F;f", "//a", "/a?", "/%2e./a", "/datasets/e115/a", "/?"} {
		f.Add(target)
	}

	edges := []*setup{newEdge(f, threeDatasets(f, nil)), newEdge(f, threeDatasets(f, nil), plainMode)}
	send := func(s *setup, host, target string) *httptest.ResponseRecorder {
		head := fmt.Sprintf("POST %s HTTP/1.1\r\nHost: %s\r\n\r\n", target, host)
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(head)))
		if err != nil {
			return nil
		}

		w := httptest.NewRecorder()
		s.edge.ServeHTTP(w, r)
		return w
	}

	f.Fuzz(func(t *testing.T, target string) {
		if !strings.HasPrefix(target, "/") || strings.ContainsAny(target, " \r\n") {
			return
		}

		for _, s := range edges {
			named, prefixed := send(s, "grch37.rest.test", target), send(s, "europe.test", "/datasets/grch37"+target)
			if named == nil || prefixed == nil || prefixed.Code != http.StatusOK {
				continue
			}

			got := echoed(prefixed.Body.String())
			fromOtherOrigin := strings.HasPrefix(got, "default ") || strings.HasPrefix(got, "e115 ")
			differs := strings.HasPrefix(got, "grch37 ") && got != echoed(named.Body.String())
			if fromOtherOrigin || differs {
				t.Errorf("%s: below the prefix %s, on the hostname %s", target, got, named.Body)
			}
		}
	})
}
