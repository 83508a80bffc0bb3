package cachekeys

import (
	"encoding/xml"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/sim/rig"
)

const (
	humanMart  = "hsapiens_gene_ensembl"
	brafID     = "ENSG00000157764"
	queryError = "Query ERROR: caught BioMart::Exception::Usage: "
)

// Each case gets europe-1 in a network with europe-2 and asia-1. All three have a disk.
func TestMartQueriesThroughEdges(t *testing.T) {
	h := martOrigin(t, origin.Config{Genome: fixture.OpenSample(t)})

	for name, check := range map[string]func(*testing.T, *rig.Network, *rig.Edge){
		"spellings": martSpellingsShareOneFetch, "tags": martResultDependsOnAllData,
		"errors": martErrorHasTheLifetimeOfA400, "metadata": martMetadataIsSharedBetweenHosts,
		"long query": longMartQueryPassesAProxy, "too long": tooLongMartQueryIsRefused,
		"long result": longMartResultIsStoredOnDisk, "failure": martFailureNeverLooksLikeATable,
	} {
		t.Run(name, func(t *testing.T) {
			rig.Run(t, func(t *testing.T, n *rig.Network) {
				addMart(t, n, h)

				for _, node := range []string{"europe-1", "europe-2", "asia-1"} {
					diskTier, err := disk.Open(disk.Config{Dir: t.TempDir(), Bytes: 256 << 20})
					must(t, err)
					t.Cleanup(func() { diskTier.Close() })

					n.Edge(node, withTiers(tiered.Tiers{Memory: memory.New(memory.Config{}), Disk: diskTier}))
				}
				check(t, n, n.Node("europe-1"))
			})
		})
	}
}

func martSpellingsShareOneFetch(t *testing.T, n *rig.Network, e *rig.Edge) {
	query := geneNames(humanMart, brafID, "a;b")
	respelt := strings.ReplaceAll(geneNames(humanMart, "a;b", brafID), `"`, "'")
	asWget := "?query=" + strings.ReplaceAll(query, " ", "%20")
	e.Origin.Handle(rig.After(time.Millisecond, e.Origin.Handler()))

	var clients sync.WaitGroup
	for _, c := range []rig.Caller{e.Caller, n.Node("europe-2").Caller} {
		for name, ask := range map[string]func() *rig.Response{
			"GET":       func() *rig.Response { return c.Get(martService + asWget) },
			"port":      func() *rig.Response { return c.Get("/mart:80"+martService+"/"+asWget, "Host", "rest.test") },
			"form":      func() *rig.Response { return postForm(c, respelt) },
			"chunks":    func() *rig.Response { return postChunked(c, query) },
			"multipart": func() *rig.Response { return postMultipart(c, query) },
		} {
			clients.Go(func() {
				for range 2 {
					if got := ask(); !isText(got, "") || got.Body != "BRAF\n" {
						t.Errorf("%s: got %v, want BRAF", name, got)
					}
				}
			})
		}
	}
	clients.Wait()

	wantText(t, "HEAD", e.Do(http.MethodHead, martService+asWget, ""), "")
	wantFetches(t, e.Origin, "all spellings", 1)
}

func martResultDependsOnAllData(t *testing.T, _ *rig.Network, e *rig.Edge) {
	got := postForm(e.Caller, geneNames(humanMart, brafID)).Header
	tags := strings.Split(got.Get("Cache-Tag"), ", ")

	hasTags := slices.Contains(tags, "biomart") && slices.Contains(tags, "species:homo_sapiens")
	if !hasTags || !strings.HasPrefix(got.Get(header.Fingerprint), apispec.AllData+"=") {
		t.Errorf("got %v, want the tags of BioMart and the species, and the fingerprint of all data", got)
	}
}

func martErrorHasTheLifetimeOfA400(t *testing.T, n *rig.Network, e *rig.Edge) {
	for _, query := range []string{geneNames("unknown", brafID), "<Query><" + strings.Repeat("x", 50)} {
		for _, c := range []rig.Caller{e.Caller, e.Caller, n.Node("europe-2").Caller, e.Origin.Caller} {
			got := c.Get(martService + "?" + formOf(query))
			wantText(t, query, got, queryError)

			if control := got.Header.Get("Cache-Control"); control != "public, max-age=300" {
				t.Errorf("%s: Cache-Control is %q, want 300 seconds", query, control)
			}
		}
		wantFetches(t, e.Origin, query, 1)
	}
}

func martMetadataIsSharedBetweenHosts(t *testing.T, _ *rig.Network, e *rig.Edge) {
	for _, host := range []string{"rest.test", "europe.test"} {
		wantText(t, host, e.Get(martService+"?type=datasets&mart=ensembl&requestid="+host, "Host", host), "")
	}
	wantFetches(t, e.Origin, "two hosts", 1)
}

func longMartQueryPassesAProxy(t *testing.T, n *rig.Network, _ *rig.Edge) {
	ids := []string{brafID}
	for i := range 100_000 {
		ids = append(ids, fmt.Sprintf("ENSG9%010d", i))
	}

	got := postForm(n.Node("asia-1").Caller, geneNames(humanMart, ids...), "Host", "europe.test")
	if from := got.Header.Get("Mirror-Region"); !isText(got, "BRAF\n") || from != "europe" {
		t.Errorf("%d IDs: got %v from %s, want BRAF from europe", len(ids), got, from)
	}
}

func tooLongMartQueryIsRefused(t *testing.T, _ *rig.Network, e *rig.Edge) {
	for _, size := range []int{martquery.MaxBytes, martquery.MaxRequestBytes} {
		got := postForm(e.Caller, geneNames(humanMart, strings.Repeat("a", size)))
		wantText(t, fmt.Sprint(size, " bytes"), got, queryError, fmt.Sprint(size))
	}
}

func longMartResultIsStoredOnDisk(t *testing.T, n *rig.Network, _ *rig.Edge) {
	for _, tier := range []string{"", "disk"} {
		got := postForm(n.Node("asia-1").Caller, geneNames("long"))
		synctest.Wait()

		timing := got.Header.Get("Server-Timing")
		if !isText(got, "") || got.Body != string(longResult()) || !strings.HasSuffix(timing, tier) {
			t.Errorf("got %v from %q, want %d bytes from %q", got, timing, len(longResult()), tier)
		}
	}
}

func martFailureNeverLooksLikeATable(t *testing.T, _ *rig.Network, e *rig.Edge) {
	for _, c := range []rig.Caller{e.Origin.Caller, e.Caller, e.Caller} {
		if got := postForm(c, geneNames("broken")); isWhole(got) {
			t.Errorf("a broken result: got %v, want an error", got)
		}

		got := postForm(c, geneNames("unreachable"))
		if got.Status != http.StatusServiceUnavailable || got.Header.Get("Content-Type") != plainText {
			t.Errorf("without the database: got %v, want 503 as text", got)
		}
	}
}

func TestFastPathChangesNoMartResponse(t *testing.T) {
	n := rig.New(t)
	addMart(t, n, martOrigin(t, origin.Config{Genome: fixture.OpenSample(t)}))
	e := n.Edge("europe-1", rig.FastPath)
	conn := e.DialFastPath("127.0.0.1")

	for _, query := range []string{geneNames(humanMart, brafID, "a;b"), geneNames("unknown", brafID), "<Query><x"} {
		want := postForm(e.Origin.Caller, query)

		for path, host := range map[string]string{martService: "europe.test", "/mart:80" + martService + "/": "rest.test"} {
			for range fastPathRepeats {
				got := conn.Do(http.MethodGet, path+"?query="+strings.ReplaceAll(query, " ", "%20"), "Host: "+host)

				sameLifetime := got.Header.Get("Cache-Control") == want.Header.Get("Cache-Control")
				if !isText(got, "") || got.Body != want.Body || !sameLifetime {
					t.Errorf("%s %s: got %v %v, want %v %v", path, query, got, got.Header, want, want.Header)
				}
			}
		}
		wantFetches(t, e.Origin, query, 1)
	}
}

// martLocation returns the host, port and path of a registry's first mart.
func martLocation(got *rig.Response) string {
	var registry struct {
		MartURLLocation []struct {
			Host string `xml:"host,attr"`
			Port string `xml:"port,attr"`
			Path string `xml:"path,attr"`
		}
	}

	err := xml.Unmarshal([]byte(got.Body), &registry)
	if err != nil || !isText(got, "\n<MartRegistry>\n") || len(registry.MartURLLocation) == 0 {
		return got.String()
	}

	first := registry.MartURLLocation[0]
	return first.Host + " " + first.Port + " " + first.Path
}

func TestMartRegistryNamesTheClientsAddress(t *testing.T) {
	n := rig.New(t) // the fast path needs real sockets
	addMart(t, n, martOrigin(t, origin.Config{Genome: fixture.OpenSample(t)}))

	var conns []*rig.FastPathConn
	for _, name := range []string{"europe-1", "europe-2", "asia-1"} {
		conns = append(conns, n.Edge(name, rig.FastPath).DialFastPath("127.0.0.1"))
	}

	e := n.Node("europe-1")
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
		for _, conn := range conns {
			for range fastPathRepeats {
				got := conn.Do(http.MethodGet, test.before+registry, "Host: "+test.host)
				isE1 := strings.Contains(test.host+test.before, "e1")

				if martLocation(got) != test.want+martService || isE1 != (got.Header.Get(datasetField) == "e1") {
					t.Errorf("%s%s: %s, want %s", test.host, test.before, martLocation(got), test.want)
				}
			}
		}
	}

	if got := martLocation(e.Origin.Get(registry, "Host", "lab:8001")); got != "lab 8001 "+martService {
		t.Errorf("at the origin: %s", got)
	}
	wantText(t, "an invalid Host", e.Get(registry, "Host", "a'b&c"), "Problem retrieving registry")

	// An edge that does not translate reveals no inner address.
	for dataset, response := range map[string]*rig.Response{
		"":   e.Origin.Get(registry, "Cdn-Loop", "mirrornet"),
		"e1": e.Get("/datasets/e1"+registry, "Host", e.Name, "Cdn-Loop", "mirrornet", datasetField, "e1"),
	} {
		got := martLocation(response)
		if !strings.Contains(got, ".invalid 80 ") || !strings.HasSuffix(got, dataset+martService) {
			t.Errorf("the dataset %q through such an edge: got %s, want an invalid host", dataset, got)
		}
	}

	// Nothing is redirected.
	script, browser := []string{"Host: rest.test"}, []string{"Accept: text/html", "Sec-Fetch-Mode: navigate"}
	for _, lines := range [][]string{script, slices.Concat(script, browser)} {
		for _, target := range []string{martService, "/mart:80" + martService + "/", registry + "&redirect=force"} {
			for range fastPathRepeats { // the fast path learns to redirect any target
				if got := conns[0].Do(http.MethodGet, "/info/ping", lines...); got.Status != 307 {
					t.Fatalf("/info/ping %q: got %v, want 307", lines, got)
				}
			}
			wantText(t, target, conns[0].Do(http.MethodGet, target, lines...), "")
		}
	}
}

func TestEdgePassesMartRequestsToAnOriginWithoutTheModule(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		addMart(t, n, newOrigin(t, origin.Config{Genome: fixture.OpenSample(t)}, "info"))
		e := n.Edge("europe-1")

		got, seen := postForm(e.Caller, geneNames(humanMart, brafID)), e.Origin.Requests()
		if got.Status != http.StatusNotFound || len(seen) != 1 || seen[0].Target != martService {
			t.Errorf("got %v after the requests %v, want the origin's 404 for %s", got, seen, martService)
		}
	})
}

func TestMartRequestsAreNeverForwarded(t *testing.T) {
	upstream := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "biomart") {
			t.Errorf("the upstream server got %s", r.URL)
		}
		http.NotFound(w, r)
	})

	// The origin has no local data.
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		addMart(t, n, martOrigin(t, origin.Config{Upstream: upstream}))
		e := n.Edge("europe-1")

		for name, c := range map[string]rig.Caller{"origin": e.Origin.Caller, "edge": e.Caller} {
			for prefix, got := range map[string]*rig.Response{
				queryError:                    postForm(c, geneNames(humanMart, brafID)),
				"Problem retrieving datasets": c.Get(martService + "?type=datasets&mart=ensembl"),
				"This server has no mart":     c.Get(martService),
			} {
				wantText(t, name, got, prefix, advice.AddMartToMirror())
			}

			got := c.Get(martService+"?type=registry", "Host", "europe.test")
			if martLocation(got) != "europe.test 80 "+martService || !strings.Contains(got.Body, "origin load") {
				t.Errorf("%s: got %v, want a registry of europe.test with advice", name, got)
			}
		}
	})

	// The origin has local data.
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		genome := fixture.OpenSample(t)
		h := martOrigin(t, origin.Config{Genome: genome, Upstream: upstream})
		h.SetFallbackRelease(genome.ReleaseName(), genome.Data(), nil)
		addMart(t, n, h)
		e := n.Edge("europe-1")

		got := postForm(e.Caller, geneNames(humanMart, brafID, "unknown"))
		if source := got.Header.Get(header.Source); !isText(got, "BRAF\n") || source != "local" {
			t.Errorf("human: got %v from %q, want BRAF from local data", got, source)
		}
		wantText(t, "chicken", postForm(e.Caller, geneNames("ggallus_gene_ensembl", brafID)), queryError, "origin load")

		h.SetFallbackRelease("999", genome.Data(), nil)
		wantText(t, "after the server's next release", postForm(e.Origin.Caller, geneNames(humanMart, brafID)), "BRAF\n")
	})
}
