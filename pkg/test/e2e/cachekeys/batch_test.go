package cachekeys

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/stableids"
	"mirrornet/pkg/test/kit/storetest"
	"mirrornet/pkg/test/sim/rig"
)

const lookupID = "/lookup/id"

// Each case gets a network with an origin, and 1,000 of its IDs.
func TestBatch(t *testing.T) {
	g := fixture.OpenSample(t)
	h := newBatchOrigin(t, origin.Config{Genome: g, Limits: ensembl.Limits{PostSequence: 30}})
	ids := stableids.First(t, g, 1000)

	for name, check := range map[string]func(*testing.T, *rig.Network, []string){
		"950 of 1000": batchMostlyKnown, "GET": batchSharesWithGET, "whole": batchStaysWhole, "expiry": batchExpires,
		"old origin": batchOfOldOrigin, "failures": batchFailures, "concurrent": batchCollapses,
		"neighbours": batchUsesNeighbours, "upstream": batchOfUpstream, "release": batchDuringRelease,
		"long": batchOfLongResults, "purge": batchPurged, "purge with a sibling": batchPurgedBesideASibling,
		"overlap": batchesOverlap, "failed overlap": batchAfterFailedOverlap,
		"unrelated purge": batchAfterUnrelatedPurge, "compression": batchIsCompressed, "missing": batchNamesMissingSpecies,
	} {
		t.Run(name, func(t *testing.T) {
			rig.Run(t, func(t *testing.T, n *rig.Network) {
				addOrigin(t, n, h)
				check(t, n, ids)
			})
		})
	}

	t.Run("memcached", func(t *testing.T) {
		n := rig.New(t)
		addOrigin(t, n, h)
		batchInMemcached(t, n, ids)
	})
}

func batchMostlyKnown(t *testing.T, n *rig.Network, ids []string) {
	e := n.Edge("europe-1")
	expect(t, e, lookupID, idList(ids[50:]...), "0 store + 0 peer + 950 origin", 950)
	expect(t, e, lookupID, idList(ids...), "950 store + 0 peer + 50 origin", 50)
	expect(t, e, lookupID, idList(ids...), "; hit")
	metrics := e.MetricsPage()
	for _, want := range []string{`source="store"} 950`, `source="origin"} 1000`} { // the repeated batch adds nothing
		if !strings.Contains(metrics, want) {
			t.Errorf("the metrics lack %s", want)
		}
	}
}

func batchNamesMissingSpecies(t *testing.T, n *rig.Network, ids []string) {
	const pig, cow = "ENSSSCG00000000001", "ENSBTAG00000000005"
	e := n.Edge("europe-1")

	for _, c := range []struct {
		body   string
		status int
	}{
		{idList(ids[0], pig), http.StatusBadRequest},
		{idList(ids[0], ids[1]), http.StatusOK},
		{idList(pig, ids[1], cow), http.StatusBadRequest}, // although one of its results is stored
	} {
		for range 2 {
			if got := call(e.Caller, lookupID, c.body); got.Status != c.status {
				t.Errorf("%s gives %d, want %d", c.body, got.Status, c.status)
			}
		}
	}
}

func batchIsCompressed(t *testing.T, n *rig.Network, ids []string) {
	e := n.Edge("europe-1")
	text := idList(ids[:100]...)
	results := call(e.Origin.Caller, lookupID, text, header.Elements, elements.Part)
	if got, plain := len(results.Body), len(e.Origin.Post(lookupID, text).Body); got > plain/2 {
		t.Errorf("the results take %d bytes, and the ordinary response %d", got, plain)
	}

	// The first client decides in which form the edge holds the joined response. Each client still gets its own coding.
	for _, codings := range [][]string{{"gzip", "identity"}, {"identity", "gzip"}} {
		ids = ids[100:]
		for _, coding := range codings {
			compare(t, e, lookupID, idList(ids[:100]...), "Accept-Encoding", coding)
		}
	}
}

func batchSharesWithGET(t *testing.T, n *rig.Network, _ []string) {
	e := n.Edge("europe-1")
	for _, c := range []struct{ path, list, a, b string }{
		{lookupID, "ids", "ENSG00000157764", "ENST00000288602"},
		{"/lookup/symbol/human", "symbols", "BRAF", "brca2"},
		{"/archive/id", "id", "ENST00000288602", "ENSG00000157764.13"},
		{"/sequence/id", "ids", "ENSP00000288602", "ENST00000288602"},
		{"/sequence/region/human", "regions", "7:100-200", "X:1000..1100:-1"},
		{"/variation/human", "ids", "rs56116432", "COSM476"},
		{"/vep/human/id", "ids", "rs56116432", "COSM476"},
	} {
		expect(t, e, c.path+"/"+c.a, "", "stored", 0)
		expect(t, e, c.path, fmt.Sprintf(`{%q:[%q,"unknown",%q,%[2]q]}`, c.list, c.b, c.a), "fwd=partial", 2)
		expect(t, e, c.path+"/"+c.b, "", "; hit")
		expect(t, e, c.path, fmt.Sprintf(`{%q:["unknown",%q]}`, c.list, c.b), "; hit")
		expect(t, e, c.path+"/unknown", "", "uri-miss", 0)
	}
	expect(t, e, lookupID, `{"ids":["ENSG00000157764"],"expand":true}`, "1 origin", 1)
	expect(t, e, lookupID+"/ENSG00000157764?expand=1", "", "; hit")
}

func batchStaysWhole(t *testing.T, n *rig.Network, ids []string) {
	e := n.Edge("europe-1")
	const target = "/sequence/id?end=10"
	expect(t, e, target, idList(ids[:30]...), "30 origin", 30)
	expect(t, e, target, idList(slices.Repeat(ids[:1], 31)...), "fwd-status=400", 31)
	expect(t, e, target, idList("unknown"), "fwd-status=404", 1)
	expect(t, e, target, idList(ids[0], ""), "uri-miss", 2)
	expect(t, e, target, `{"ids":[`, "fwd=method", 0)
	expect(t, e, target, `{"ids":"x"}`, "fwd-status=400", 0)
	for _, fields := range [][]string{{"Accept", "text/x-fasta"}, {"Accept", "text/xml"}, {"Cache-Control", "no-cache"}} {
		compare(t, e, target, idList(ids[:2]...), fields...)
		if seen := batchSizes(e.Origin); !slices.Equal(seen, []int{2}) {
			t.Errorf("%v: origin requests %v, want one for both elements", fields, seen)
		}
	}
}

func batchOfLongResults(t *testing.T, n *rig.Network, _ []string) {
	e := n.Edge("europe-1")
	const target = "/sequence/region/human"
	list := `{"regions":["X:1-100"`
	expect(t, e, target, list+"]}", "1 origin", 1)
	for i := range 10 {
		list += fmt.Sprintf(`,"X:%d-900000"`, i+1)
	}
	expect(t, e, target, list+"]}", "1 store + 0 peer + 10 origin", 10, 1) // the first list is cut
	expect(t, e, target, `{"regions":["X:1-900000"`+strings.Repeat(`,"X:1-900000"`, 10)+"]}",
		"1 store + 0 peer + 0 origin")
}

func batchExpires(t *testing.T, n *rig.Network, ids []string) {
	e := n.Edge("europe-1")
	e.StopBackground() // it would renew the stale batch

	expect(t, e, lookupID, idList(ids[0], "unknown"), "2 origin", 2)
	n.Skip(20 * time.Hour)
	expect(t, e, lookupID, idList(ids[0], "unknown"), "; hit")
	expect(t, e, lookupID, idList(ids[0], ids[1], "unknown"), "1 store + 0 peer + 2 origin", 2)
	n.Skip(5 * time.Hour)
	expect(t, e, lookupID, idList(ids[0], ids[1], "unknown"), "ttl=-") // it expired with its oldest element
	expect(t, e, lookupID, idList(ids[:2]...), "1 store + 0 peer + 1 origin", 1)
}

func batchOfOldOrigin(t *testing.T, n *rig.Network, ids []string) {
	e := n.Edge("europe-1")
	h := e.Origin.Handler()

	e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del(header.Elements)
		h.ServeHTTP(w, r)
	})
	expect(t, e, lookupID, idList(ids[:2]...), "stored", 2)
	expect(t, e, lookupID+"/"+ids[0], "", "stored", 0)
	expect(t, e, lookupID, idList(ids[:3]...), "stored", 2, 3)
}

func batchOfUpstream(t *testing.T, n *rig.Network, ids []string) {
	addOrigin(t, n, newBatchOrigin(t, origin.Config{Upstream: n.Server("origin").Handler()}))
	e := n.Edge("europe-1")

	expect(t, e, lookupID+"/"+ids[0], "", "stored", 0)
	expect(t, e, lookupID, idList(ids[:3]...), "stored", 3)
}

func batchDuringRelease(t *testing.T, n *rig.Network, ids []string) {
	h := newBatchOrigin(t, origin.Config{Genome: fixture.OpenSample(t)})
	addOrigin(t, n, h) // the edge keeps this catalogue
	e := n.Edge("europe-1")

	expect(t, e, lookupID, idList(ids[0]), "1 origin", 1)
	must(t, h.SetRelease("999"))
	expect(t, e, lookupID, idList(ids[:3]...), "another release", 2, 3)
	expect(t, e, lookupID+"/"+ids[1], "", "another release", 0)
}

func batchFailures(t *testing.T, n *rig.Network, ids []string) {
	e := n.Edge("europe-1")
	h := e.Origin.Handler()

	expect(t, e, lookupID, idList(ids[:3]...), "3 origin", 3)
	n.Skip(72 * time.Hour)
	for _, c := range []struct{ sent, want int }{{503, 503}, {429, 429}, {200, 502}} {
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			w.Header().Set("Content-Type", elements.MediaType)
			w.WriteHeader(c.sent)
			fmt.Fprint(w, "truncated")
		})
		expect(t, e, lookupID, idList(ids[:2]...), "+ 2 stale", 2)
		if got := call(e.Caller, lookupID, idList(ids[:4]...)); got.Status != c.want {
			t.Errorf("origin status %d and a missing element: status %d, want %d", c.sent, got.Status, c.want)
		}
	}
	e.Origin.Handle(h)
	expect(t, e, lookupID, idList(ids[:2]...), "2 origin", 2)
}

func batchCollapses(t *testing.T, n *rig.Network, ids []string) {
	e := n.Edge("europe-1")
	n.Edges("europe-2", "europe-3")
	e.Origin.Handle(rig.After(time.Millisecond, e.Origin.Handler()))

	var wg sync.WaitGroup
	for i := range 12 {
		wg.Go(func() { compare(t, n.Nodes()[i%3], lookupID, idList(ids[:40]...)) })
	}
	wg.Wait()
	if seen := batchSizes(e.Origin); !slices.Equal(seen, []int{40}) {
		t.Errorf("origin requests %v, want one", seen)
	}
}

func batchesOverlap(t *testing.T, n *rig.Network, ids []string) {
	e := n.Edge("europe-1")
	e.Origin.Handle(rig.After(time.Millisecond, e.Origin.Handler()))

	var wg sync.WaitGroup
	for i := range 16 {
		wg.Go(func() { compare(t, e, lookupID, idList(ids[4*i:][:40]...)) })
	}
	wg.Wait()
	seen, sum := batchSizes(e.Origin), 0
	for _, size := range seen {
		sum += size
	}
	if sum != 100 || len(seen) > 16 {
		t.Errorf("origin requests %v, want each of 100 elements once", seen)
	}
}

// The first batch fails while the second one relies on it for five elements.
func batchAfterFailedOverlap(t *testing.T, n *rig.Network, ids []string) {
	e := n.Edge("europe-1")
	h := e.Origin.Handler()

	e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		e.Origin.Handle(h)

		rig.Pause(r, time.Millisecond)
		w.WriteHeader(http.StatusTooManyRequests)
	})

	first := make(chan *rig.Response, 1)
	go func() { first <- e.Post(lookupID, idList(ids[:10]...)) }()
	synctest.Wait()

	compare(t, e, lookupID, idList(ids[5:13]...))
	if got, seen := <-first, batchSizes(e.Origin); got.Status != 429 || !slices.Equal(seen, []int{10, 3, 5}) {
		t.Errorf("the first batch got %v, and the origin %v; want 429 and [10 3 5]", got, seen)
	}
}

func batchUsesNeighbours(t *testing.T, n *rig.Network, ids []string) {
	distances := map[string]time.Duration{"near-1": time.Millisecond, "far-1": time.Second}
	n.RoundTrip = func(a, b string) time.Duration { return max(distances[a], distances[b]) }

	e := n.Edge("europe-1")
	n.Edges("europe-2", "europe-3", "near-1", "far-1")
	for _, node := range n.Nodes() {
		node.SeeStatus("origin", health.TargetStatus{State: health.Serving, RTT: 8 * time.Second})
	}

	for i, id := range ids[:12] {
		compare(t, n.Nodes()[i%3], lookupID+"/"+id, "")
	}
	compare(t, n.Node("near-1"), lookupID, idList(ids[12:20]...))
	compare(t, n.Node("far-1"), lookupID, idList(ids[20:23]...)) // too far away to be queried
	expect(t, e, lookupID, idList(ids[:25]...), "+ 5 origin", 5)
}

func batchInMemcached(t *testing.T, n *rig.Network, ids []string) {
	daemon := storetest.Memcached(t)
	m, err := memcached.New(memcached.Config{Servers: []string{daemon.Socket}, Timeout: time.Minute})
	must(t, err)

	n.Configure(withTiers(tiered.Tiers{Memcached: m}))
	batchMostlyKnown(t, n, ids)
	e := n.Node("europe-1")

	before := m.Stats().Gets.Count
	expect(t, e, lookupID, idList(ids[1:]...), "999 store")
	if trips := m.Stats().Gets.Count - before; trips > 10 {
		t.Errorf("a batch of 999 stored IDs took %d reads of memcached, want at most 10", trips)
	}

	daemon.Kill()
	expect(t, e, lookupID, idList(ids...), "1000 origin", 1000)
}

func batchPurged(t *testing.T, n *rig.Network, _ []string) {
	e := n.Edge("europe-1")
	const gene, symbols = "ENSG00000157764", "/lookup/symbol/human"
	ids := idList(gene, "ENST00000288602", "unknown")

	for _, c := range []struct {
		target, text string
		purge        purge.Request
		fetched      int
	}{
		{lookupID, ids, purge.Request{Tags: []string{"id:" + gene}}, 1},
		{lookupID, ids, purge.Request{Tags: []string{"id:" + gene}, Soft: true}, 1},
		{lookupID, ids, purge.Request{URLs: []string{"/lookup/" + gene}}, 1},
		{lookupID, ids, purge.Request{URLs: []string{"/lookup/id/unknown"}}, 1},
		{lookupID, ids, purge.Request{URLs: []string{lookupID}}, 3},
		{lookupID, ids, purge.Request{Tags: []string{"species:homo_sapiens"}}, 3},
		{symbols, `{"symbols":["BRAF","BRCA2"]}`, purge.Request{Tags: []string{"id:" + gene}}, 1},
		{"/variation/human", idList("rs699", "COSM476"), purge.Request{Tags: []string{"id:rs699"}}, 1},
	} {
		for _, node := range n.Nodes() {
			compare(t, node, c.target, c.text)
		}
		_, err := e.Purge(t.Context(), c.purge)
		must(t, err)
		expect(t, e, c.target, c.text, fmt.Sprintf("+ %d origin", c.fetched), c.fetched)
		expect(t, e, c.target, c.text, "; hit")
	}
}

// The sibling misses the purges.
func batchPurgedBesideASibling(t *testing.T, n *rig.Network, ids []string) {
	n.Edge("europe-2", func(c *rig.Config) { c.Statements = nil })
	batchPurged(t, n, ids)
}

func batchAfterUnrelatedPurge(t *testing.T, n *rig.Network, ids []string) {
	memoryTier, text := memory.New(memory.Config{}), idList(ids[:40]...)
	e := n.Edge("europe-1", withTiers(tiered.Tiers{Memory: memoryTier}))

	expect(t, e, lookupID, text, "40 origin", 40)
	purgeTags(t, e, "other")
	before := memoryTier.Stats().Stores
	for range 3 {
		expect(t, e, lookupID, text, "; hit")
	}
	if writes := memoryTier.Stats().Stores - before; writes != 1 {
		t.Errorf("three hits renewed the stamp %d times, want once", writes)
	}
	purgeTags(t, e, "id:"+ids[7])
	expect(t, e, lookupID, text, "39 store", 1)
}

func purgeTags(t testing.TB, e *rig.Edge, tags ...string) {
	_, err := e.Purge(t.Context(), purge.Request{Tags: tags})
	must(t, err)
}
