package keys

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/mirrortest/stableids"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
	"mirrornet/pkg/store/storetest"
)

const lookupID = "/lookup/id"

func TestBatch(t *testing.T) {
	g := sampleGenome(t)
	h, ids := newBatchOrigin(t, origin.Config{Genome: g, Limits: ensembl.Limits{PostSequence: 30}}), stableids.First(t, g, 1000)
	for name, check := range map[string]func(*batchNetwork, []string){
		"950 of 1000": batchMostlyKnown, "GET": batchSharesWithGET, "whole": batchStaysWhole, "expiry": batchExpires,
		"old origin": batchOfOldOrigin, "failures": batchFailures, "concurrent": batchCollapses,
		"neighbours": batchUsesNeighbours, "memcached": batchInMemcached, "upstream": batchOfUpstream,
		"release": batchDuringRelease, "long": batchOfLongResults, "purge": batchPurged, "overlap": batchesOverlap,
		"failed overlap": batchAfterFailedOverlap, "unrelated purge": batchAfterUnrelatedPurge,
		"compression": batchIsCompressed,
	} {
		t.Run(name, func(t *testing.T) { check(newBatchNetwork(t, h).start(nil, "europe"), ids) })
	}
}

func batchMostlyKnown(n *batchNetwork, ids []string) {
	n.expect(lookupID, idList(ids[50:]...), "0 store + 0 peer + 950 origin", 950)
	n.expect(lookupID, idList(ids...), "950 store + 0 peer + 50 origin", 50)
	n.expect(lookupID, idList(ids...), "; hit")
	metrics := call(n.edges[0].Metrics.Handler(), "/metrics", "").body.String()
	for _, want := range []string{`source="store"} 950`, `source="origin"} 1000`} { // the repeated batch adds nothing
		if !strings.Contains(metrics, want) {
			n.t.Errorf("the metrics lack %s", want)
		}
	}
}

func batchIsCompressed(n *batchNetwork, ids []string) {
	text := idList(ids[:100]...)
	results := call(n.origin, lookupID, text, elements.Field, elements.Part)
	if got, plain := results.body.Len(), call(n.origin, lookupID, text).body.Len(); got > plain/2 {
		n.t.Errorf("the results take %d bytes, and the ordinary response %d", got, plain)
	}
}

func batchSharesWithGET(n *batchNetwork, _ []string) {
	for _, c := range []struct{ path, list, a, b string }{
		{lookupID, "ids", "ENSG00000157764", "ENST00000288602"},
		{"/lookup/symbol/human", "symbols", "BRAF", "brca2"},
		{"/archive/id", "id", "ENST00000288602", "ENSG00000157764.13"},
		{"/sequence/id", "ids", "ENSP00000288602", "ENST00000288602"},
		{"/sequence/region/human", "regions", "7:100-200", "X:1000..1100:-1"},
		{"/variation/human", "ids", "rs56116432", "COSM476"},
		{"/vep/human/id", "ids", "rs56116432", "COSM476"},
	} {
		n.expect(c.path+"/"+c.a, "", "stored", 0)
		n.expect(c.path, fmt.Sprintf(`{%q:[%q,"unknown",%q,%[2]q]}`, c.list, c.b, c.a), "fwd=partial", 2)
		n.expect(c.path+"/"+c.b, "", "; hit")
		n.expect(c.path, fmt.Sprintf(`{%q:["unknown",%q]}`, c.list, c.b), "; hit")
		n.expect(c.path+"/unknown", "", "uri-miss", 0)
	}
	n.expect(lookupID, `{"ids":["ENSG00000157764"],"expand":true}`, "1 origin", 1)
	n.expect(lookupID+"/ENSG00000157764?expand=1", "", "; hit")
}

func batchStaysWhole(n *batchNetwork, ids []string) {
	const target = "/sequence/id?end=10"
	n.expect(target, idList(ids[:30]...), "30 origin", 30)
	n.expect(target, idList(slices.Repeat(ids[:1], 31)...), "fwd-status=400", 31)
	n.expect(target, idList("unknown"), "fwd-status=404", 1)
	n.expect(target, idList(ids[0], ""), "uri-miss", 2)
	n.expect(target, `{"ids":[`, "fwd=method", 0)
	n.expect(target, `{"ids":"x"}`, "fwd-status=400", 0)
	for _, fields := range [][]string{{"Accept", "text/x-fasta"}, {"Accept", "text/xml"}, {"Cache-Control", "no-cache"}} {
		n.compare(0, target, idList(ids[:2]...), fields...)
		if seen := n.seen(); !slices.Equal(seen, []int{2}) {
			n.t.Errorf("%v: origin requests %v, want one for both elements", fields, seen)
		}
	}
}

func batchOfLongResults(n *batchNetwork, _ []string) {
	if testing.Short() {
		n.t.Skip("long: transfers 40 MB")
	}
	const target = "/sequence/region/human"
	list := `{"regions":["X:1-100"`
	n.expect(target, list+"]}", "1 origin", 1)
	for i := range 10 {
		list += fmt.Sprintf(`,"X:%d-900000"`, i+1)
	}
	n.expect(target, list+"]}", "1 store + 0 peer + 10 origin", 10, 1) // the first list is cut
	n.expect(target, `{"regions":["X:1-900000"`+strings.Repeat(`,"X:1-900000"`, 10)+"]}", "1 store + 0 peer + 0 origin")
}

func batchExpires(n *batchNetwork, ids []string) {
	n.expect(lookupID, idList(ids[0], "unknown"), "2 origin", 2)
	n.ahead.Add(int64(20 * time.Hour))
	n.expect(lookupID, idList(ids[0], "unknown"), "; hit")
	n.expect(lookupID, idList(ids[0], ids[1], "unknown"), "1 store + 0 peer + 2 origin", 2)
	n.ahead.Add(int64(5 * time.Hour))
	n.expect(lookupID, idList(ids[0], ids[1], "unknown"), "ttl=-") // it expired with its oldest element
	n.expect(lookupID, idList(ids[:2]...), "1 store + 0 peer + 1 origin", 1)
}

func batchOfOldOrigin(n *batchNetwork, ids []string) {
	n.replaceOrigin(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del(elements.Field)
		n.origin.ServeHTTP(w, r)
	})
	n.expect(lookupID, idList(ids[:2]...), "stored", 2)
	n.expect(lookupID+"/"+ids[0], "", "stored", 0)
	n.expect(lookupID, idList(ids[:3]...), "stored", 2, 3)
}

func batchOfUpstream(n *batchNetwork, ids []string) {
	n = newBatchNetwork(n.t, newBatchOrigin(n.t, origin.Config{Upstream: n.origin})).start(nil, "europe")
	n.expect(lookupID+"/"+ids[0], "", "stored", 0)
	n.expect(lookupID, idList(ids[:3]...), "stored", 3)
}

func batchDuringRelease(n *batchNetwork, ids []string) {
	n.expect(lookupID, idList(ids[0]), "1 origin", 1)
	defer n.origin.SetRelease(n.origin.Catalogue().Release)
	must(n.t, n.origin.SetRelease("999"))
	n.expect(lookupID, idList(ids[:3]...), "another release", 2, 3)
	n.expect(lookupID+"/"+ids[1], "", "another release", 0)
}

func batchFailures(n *batchNetwork, ids []string) {
	n.expect(lookupID, idList(ids[:3]...), "3 origin", 3)
	n.ahead.Add(int64(72 * time.Hour))
	for _, c := range []struct{ sent, want int }{{503, 503}, {429, 429}, {200, 502}} {
		n.replaceOrigin(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", elements.MediaType)
			w.WriteHeader(c.sent)
			fmt.Fprint(w, "truncated")
		})
		n.expect(lookupID, idList(ids[:2]...), "+ 2 stale", 2)
		if got := call(n.edges[0], lookupID, idList(ids[:4]...)); got.status != c.want {
			n.t.Errorf("origin status %d and a missing element: status %d, want %d", c.sent, got.status, c.want)
		}
	}
	n.replaceOrigin(nil)
	n.expect(lookupID, idList(ids[:2]...), "2 origin", 2)
}

func batchCollapses(n *batchNetwork, ids []string) {
	n.start(nil, "europe", "europe", "europe")
	var wg sync.WaitGroup
	for i := range 12 {
		wg.Go(func() { n.compare(i%3, lookupID, idList(ids[:40]...)) })
	}
	wg.Wait()
	if seen := n.seen(); !slices.Equal(seen, []int{40}) {
		n.t.Errorf("origin requests %v, want one", seen)
	}
}

func batchesOverlap(n *batchNetwork, ids []string) {
	var wg sync.WaitGroup
	for i := range 16 {
		wg.Go(func() { n.compare(0, lookupID, idList(ids[4*i:][:40]...)) })
	}
	wg.Wait()
	seen, sum := n.seen(), 0
	for _, size := range seen {
		sum += size
	}
	if sum != 100 || len(seen) > 16 {
		n.t.Errorf("origin requests %v, want each of 100 elements once", seen)
	}
}

// The first batch fails while the second one relies on it for five elements.
func batchAfterFailedOverlap(n *batchNetwork, ids []string) {
	var second sync.WaitGroup
	n.replaceOrigin(func(w http.ResponseWriter, _ *http.Request) {
		arrived := make(chan struct{})
		n.replaceOrigin(func(w http.ResponseWriter, r *http.Request) {
			n.replaceOrigin(nil)
			close(arrived)
			n.origin.ServeHTTP(w, r)
		})
		second.Go(func() { n.compare(0, lookupID, idList(ids[5:13]...)) })
		<-arrived
		w.WriteHeader(http.StatusTooManyRequests)
	})
	first := call(n.edges[0], lookupID, idList(ids[:10]...))
	seen := n.seen() // its lock orders second.Go before Wait
	second.Wait()
	if seen = append(seen, n.seen()...); first.status != 429 || !slices.Equal(seen, []int{10, 3, 5}) {
		n.t.Errorf("first status %d, origin requests %v", first.status, seen)
	}
}

func batchUsesNeighbours(n *batchNetwork, ids []string) {
	n.start(nil, "europe", "europe", "europe", "near", "far")
	for i, id := range ids[:12] {
		n.compare(i%3, lookupID+"/"+id, "")
	}
	n.compare(3, lookupID, idList(ids[12:20]...))
	n.compare(4, lookupID, idList(ids[20:23]...)) // too far away to be queried
	n.expect(lookupID, idList(ids[:25]...), "+ 5 origin", 5)
}

func batchInMemcached(n *batchNetwork, ids []string) {
	if testing.Short() {
		n.t.Skip("long: starts memcached")
	}
	daemon := storetest.Memcached(n.t)
	m, err := store.NewMemcached(store.MemcachedConfig{Servers: []string{daemon.Socket}, Timeout: time.Minute})
	must(n.t, err)
	batchMostlyKnown(n.start(m, "europe"), ids)

	before := m.Stats().Gets.Count
	n.expect(lookupID, idList(ids[1:]...), "999 store")
	if trips := m.Stats().Gets.Count - before; trips > 10 {
		n.t.Errorf("a batch of 999 stored IDs took %d reads of memcached, want at most 10", trips)
	}

	daemon.Kill()
	n.expect(lookupID, idList(ids...), "1000 origin", 1000)
}

func batchPurged(n *batchNetwork, _ []string) {
	const gene, symbols = "ENSG00000157764", "/lookup/symbol/human"
	ids := idList(gene, "ENST00000288602", "unknown")
	for _, regions := range [][]region.Name{{"europe"}, {"europe", "europe"}} {
		n.start(nil, regions...) // without gossip, the sibling misses the purges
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
			for node := range regions {
				n.compare(node, c.target, c.text)
			}
			_, err := n.edges[0].Purge(n.t.Context(), c.purge)
			must(n.t, err)
			n.expect(c.target, c.text, fmt.Sprintf("+ %d origin", c.fetched), c.fetched)
			n.expect(c.target, c.text, "; hit")
		}
	}
}

func batchAfterUnrelatedPurge(n *batchNetwork, ids []string) {
	memory, text := store.NewMemory(store.MemoryConfig{}), idList(ids[:40]...)
	n.start(memory, "europe").expect(lookupID, text, "40 origin", 40)
	n.purgeTags("other")
	before := memory.Stats().Stores
	for range 3 {
		n.expect(lookupID, text, "; hit")
	}
	if writes := memory.Stats().Stores - before; writes != 1 {
		n.t.Errorf("three hits renewed the stamp %d times, want once", writes)
	}
	n.purgeTags("id:" + ids[7])
	n.expect(lookupID, text, "39 store", 1)
}

func (n *batchNetwork) purgeTags(tags ...string) {
	_, err := n.edges[0].Purge(n.t.Context(), purge.Request{Tags: tags})
	must(n.t, err)
}
