package keys

import (
	"encoding/xml"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/info"
	"mirrornet/pkg/internal/martquery"
	"mirrornet/pkg/internal/testlength"
	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/origin"
)

const (
	humanMart  = "hsapiens_gene_ensembl"
	brafID     = "ENSG00000157764"
	queryError = "Query ERROR: caught BioMart::Exception::Usage: "
)

func TestMartQueriesThroughEdges(t *testing.T) {
	n := newMartNetwork(t, martOrigin(t, origin.Config{Genome: sampleGenome(t)}))
	const host = "europe.test"

	t.Run("all transports, spellings and siblings share one fetch", func(t *testing.T) {
		query := geneNames(humanMart, brafID, "a;b")
		respelt := strings.ReplaceAll(geneNames(humanMart, "a;b", brafID), `"`, "'")
		asWget := strings.ReplaceAll(query, " ", "%20")
		n.fetches.Store(0)

		var clients sync.WaitGroup
		for _, base := range n.edges[:2] {
			for _, ask := range []func() martResponse{
				func() martResponse { return n.get(base+martService+"?query="+asWget, host) },
				func() martResponse { return n.get(base+"/mart:80"+martService+"/?query="+asWget, "rest.test") },
				func() martResponse { return n.postForm(base, host, respelt) },
				func() martResponse { return n.postForm(base, host, query, "Transfer-Encoding", "chunked") },
				func() martResponse { return n.postMultipart(base, host, query) },
			} {
				clients.Go(func() {
					for range 4 { // enough for an alias of the fast path
						if got := ask(); !got.isText("") || got.body != "BRAF\n" {
							t.Error(got)
						}
					}
				})
			}
		}
		clients.Wait()

		head := n.send(http.MethodHead, n.edges[0]+martService+"?query="+asWget, host, "")
		if !head.isText("") || n.fetches.Load() != 1 {
			t.Errorf("%d fetches; HEAD: %v", n.fetches.Load(), head)
		}
	})

	t.Run("a result depends on all data, and has tags", func(t *testing.T) {
		got := n.postForm(n.edges[0], host, geneNames(humanMart, brafID)).header
		tags := strings.Split(got.Get("Cache-Tag"), ", ")

		hasTags := slices.Contains(tags, "biomart") && slices.Contains(tags, "species:homo_sapiens")
		if !hasTags || !strings.HasPrefix(got.Get(apispec.FingerprintField), apispec.AllData+"=") {
			t.Error(got)
		}
	})

	t.Run("an error has status 200 and the lifetime of a 400", func(t *testing.T) {
		for _, query := range []string{geneNames("unknown", brafID), "<Query><" + strings.Repeat("x", 50)} {
			n.fetches.Store(0)

			for _, base := range []string{n.edges[0], n.edges[0], n.edges[0], n.edges[0], n.edges[1], n.origin} {
				got := n.get(base+martService+"?query="+url.QueryEscape(query), host)
				if !got.isText(queryError) || got.header.Get("Cache-Control") != "public, max-age=300" {
					t.Error(got)
				}
			}
			if n.fetches.Load() != 2 {
				t.Errorf("the edges have fetched %d times", n.fetches.Load()-1)
			}
		}
	})

	t.Run("a long query passes a proxy and a sibling", func(t *testing.T) {
		ids := []string{brafID}
		for i := range 100_000 {
			ids = append(ids, fmt.Sprintf("ENSG9%010d", i))
		}

		// On a busy machine, europe may be silent for so long that asia asks the origin itself. At the usual size,
		// further tries are shorter.
		mirrortest.Within(t, 2*time.Minute, "europe answers", func() error {
			got := n.postForm(n.edges[2], host, geneNames(humanMart, ids...))
			if !got.isText("BRAF\n") {
				t.Fatal(got)
			}
			if got.header.Get("Mirror-Region") != "europe" {
				ids = ids[:testlength.Choose(min(len(ids), 10_000), len(ids))-1] // no edge has stored this query
				return fmt.Errorf("%v", got)
			}
			return nil
		})
	})

	t.Run("a query that is too long is refused", func(t *testing.T) {
		for _, size := range []int{martquery.MaxBytes, martquery.MaxRequestBytes} {
			got := n.postForm(n.edges[0], host, geneNames(humanMart, strings.Repeat("a", size)))
			if !got.isText(queryError) || !strings.Contains(got.body, fmt.Sprint(size)) {
				t.Error(got)
			}
		}
	})

	t.Run("a long result is stored on disk", func(t *testing.T) {
		query := geneNames("long")
		mirrortest.Within(t, time.Minute, "the result is a hit", func() error {
			got := n.postForm(n.edges[2], "asia.test", query)
			if !got.isText("") || got.body != string(longResult()) {
				t.Fatalf("%d bytes: %v", len(got.body), got)
			}
			if !strings.HasSuffix(got.header.Get("Server-Timing"), "disk") {
				return fmt.Errorf("%v", got.header)
			}
			return nil
		})
	})

	t.Run("a failure never looks like a table", func(t *testing.T) {
		for _, base := range []string{n.origin, n.edges[0], n.edges[0]} {
			if got := n.postForm(base, host, geneNames("broken")); got.err == nil && got.status == http.StatusOK {
				t.Errorf("%d bytes look whole", len(got.body))
			}

			got := n.postForm(base, host, geneNames("unreachable"))
			if got.status != http.StatusServiceUnavailable || got.header.Get("Content-Type") != plainText {
				t.Error(got)
			}
		}
	})
}

// martLocation returns the host, port and path of a registry's first mart.
func martLocation(got martResponse) string {
	var registry struct {
		MartURLLocation []struct {
			Host string `xml:"host,attr"`
			Port string `xml:"port,attr"`
			Path string `xml:"path,attr"`
		}
	}

	err := xml.Unmarshal([]byte(got.body), &registry)
	if err != nil || !got.isText("\n<MartRegistry>\n") || len(registry.MartURLLocation) == 0 {
		return got.String()
	}

	first := registry.MartURLLocation[0]
	return first.Host + " " + first.Port + " " + first.Path
}

func TestMartRegistryNamesTheClientsAddress(t *testing.T) {
	n := newMartNetwork(t, martOrigin(t, origin.Config{Genome: sampleGenome(t)}))
	const registry = martService + "?type=registry&requestid=biomaRt"

	for _, test := range []struct{ host, before, want string }{
		{"rest.test", "", "rest.test 80 "},
		{"Europe.test:8000", "", "europe.test 8000 "},
		{"asia.test", "", "asia.test 80 "},
		{"e1.rest.test", "", "e1.rest.test 80 "},
		{"rest.test", "/datasets/e1", "rest.test 80 /datasets/e1"},
		{"rest.test:8000", "/mart:443", "rest.test:8000/mart 443 "},
		{"rest.test:8000", "/datasets/e1/mart:80", "rest.test:8000/datasets/e1/mart 80 "},
		{"rest.test:8000", "/datasets/e1:80", "rest.test:8000/datasets/e1/mart 80 "},
	} {
		for _, base := range n.edges {
			for range 4 { // enough for an alias of the fast path
				got := n.get(base+test.before+registry, test.host)
				isE1 := strings.Contains(test.host+test.before, "e1")

				if martLocation(got) != test.want+martService || isE1 != (got.header.Get(datasetField) == "e1") {
					t.Errorf("%s%s: %s, want %s", test.host, test.before, martLocation(got), test.want)
				}
			}
		}
	}

	if got := martLocation(n.get(n.origin+registry, "lab:8001")); got != "lab 8001 "+martService {
		t.Errorf("at the origin: %s", got)
	}
	if got := n.get(n.edges[0]+registry, "a'b&c"); !got.isText("Problem retrieving registry") {
		t.Errorf("an invalid Host: %v", got)
	}

	t.Run("an edge that does not translate reveals no inner address", func(t *testing.T) {
		for base, dataset := range map[string]string{n.origin: "", n.edges[0] + "/datasets/e1": "e1"} {
			got := martLocation(n.get(base+registry, "", "Cdn-Loop", "mirrornet", datasetField, dataset))
			if !strings.Contains(got, ".invalid 80 ") || !strings.HasSuffix(got, dataset+martService) {
				t.Error(got)
			}
		}
	})

	t.Run("other metadata is shared between hosts", func(t *testing.T) {
		n.fetches.Store(0)
		for _, host := range []string{"rest.test", "europe.test"} {
			if got := n.get(n.edges[0]+martService+"?type=datasets&mart=ensembl&requestid="+host, host); !got.isText("") {
				t.Error(got)
			}
		}
		if n.fetches.Load() != 1 {
			t.Errorf("%d fetches", n.fetches.Load())
		}
	})

	t.Run("nothing is redirected", func(t *testing.T) {
		browser := []string{"Accept", "text/html", "Sec-Fetch-Mode", "navigate"}

		for _, fields := range [][]string{nil, browser} {
			for _, target := range []string{martService, "/mart:80" + martService + "/", registry + "&redirect=force"} {
				for range 4 { // the fast path learns to redirect any target
					if got := n.get(n.edges[0]+"/info/ping", "rest.test", fields...); got.status != 307 {
						t.Fatal(got)
					}
				}
				if got := n.get(n.edges[0]+target, "rest.test", fields...); !got.isText("") {
					t.Errorf("%s: %v", target, got)
				}
			}
		}
	})
}

func TestEdgePassesMartRequestsToAnOriginWithoutTheModule(t *testing.T) {
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{info.Module()}, Genome: sampleGenome(t)})
	must(t, err)

	n := newMartNetwork(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Target", r.RequestURI)
		h.ServeHTTP(w, r)
	}))

	got := n.postForm(n.edges[0], "europe.test", geneNames(humanMart, brafID))
	if got.status != http.StatusNotFound || got.header.Get("X-Target") != martService {
		t.Error(got)
	}
}

func TestMartRequestsAreNeverForwarded(t *testing.T) {
	upstream := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "biomart") {
			t.Errorf("the upstream server got %s", r.URL)
		}
		http.NotFound(w, r)
	})

	t.Run("without local data", func(t *testing.T) {
		n := newMartNetwork(t, martOrigin(t, origin.Config{Upstream: upstream}))

		for _, base := range []string{n.origin, n.edges[0]} {
			for prefix, got := range map[string]martResponse{
				queryError:                    n.postForm(base, "europe.test", geneNames(humanMart, brafID)),
				"Problem retrieving datasets": n.get(base+martService+"?type=datasets&mart=ensembl", "europe.test"),
				"This server has no mart":     n.get(base+martService, "europe.test"),
			} {
				if !got.isText(prefix) || !strings.Contains(got.body, advice.AddMartToMirror()) {
					t.Error(got)
				}
			}

			got := n.get(base+martService+"?type=registry", "europe.test")
			if martLocation(got) != "europe.test 80 "+martService || !strings.Contains(got.body, "origin load") {
				t.Error(got)
			}
		}
	})

	t.Run("with local data", func(t *testing.T) {
		genome := sampleGenome(t)
		h := martOrigin(t, origin.Config{Genome: genome, Fallback: upstream})
		h.SetFallbackRelease(genome.ReleaseName(), genome.Data(), nil)
		n := newMartNetwork(t, h)

		got := n.postForm(n.edges[0], "europe.test", geneNames(humanMart, brafID, "unknown"))
		if !got.isText("BRAF\n") || got.header.Get(origin.SourceField) != "local" {
			t.Error(got)
		}

		got = n.postForm(n.edges[0], "europe.test", geneNames("ggallus_gene_ensembl", brafID))
		if !got.isText(queryError) || !strings.Contains(got.body, "origin load") {
			t.Error(got)
		}

		h.SetFallbackRelease("999", genome.Data(), nil)
		if got := n.postForm(n.origin, "", geneNames(humanMart, brafID)); !got.isText("BRAF\n") {
			t.Errorf("after the server's next release: %v, want BRAF", got)
		}
	})
}
