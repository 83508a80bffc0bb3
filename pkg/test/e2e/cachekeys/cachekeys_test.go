// Package cachekeys tests edges in front of real origins. TestKeys is a property test of cache keys, with the origin
// as oracle.
package cachekeys

import (
	"flag"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/rig"
)

// A million pairs take minutes:
//
//	go test ./pkg/test/e2e/cachekeys -run TestKeys -pairs 1000000 -timeout 1h -v
var (
	pairs = flag.Int("pairs", 0, "how many pairs to try; 0: 5,000, or 2,000 with -short")
	seeds = flag.Uint64("seed", 0, "seed of the cases; 0: a fixed one, or with -pairs the current time")
	only  = flag.Int("only", -1, "run only the case with this number")
)

const (
	round          = 20_000 // pairs that share an edge
	minSharedRatio = 0.40   // of the pairs share a key
	minOKRatio     = 0.50   // of the requests are answered with 200

	// defaultSeed is for runs without -pairs and -seed. Its default cases in three datasets take every path.
	defaultSeed = 2
)

type counts struct {
	pairs, shared, hits, good, asked int
	byMutation                       map[string][2]int // pairs, shared
	wrong, split, differ, again      int
}

func (c *counts) add(o counts) {
	c.pairs, c.shared, c.hits, c.good, c.asked = c.pairs+o.pairs, c.shared+o.shared, c.hits+o.hits, c.good+o.good,
		c.asked+o.asked
	c.wrong, c.split, c.differ, c.again = c.wrong+o.wrong, c.split+o.split, c.differ+o.differ, c.again+o.again
	for name, n := range o.byMutation {
		m := c.byMutation[name]
		c.byMutation[name] = [2]int{m[0] + n[0], m[1] + n[1]}
	}
}

// TestKeys checks three properties for every endpoint. The edge responds as the origin does. Requests that
// differ only in spelling share a cache entry. Requests with different responses never share one,
// nor do equal requests to different datasets.
func TestKeys(t *testing.T) {
	seed := *seeds
	switch {
	case seed != 0:
	case *pairs == 0:
		seed = defaultSeed
	default:
		seed = uint64(time.Now().UnixNano())
	}
	t.Logf("seed %d", seed)

	w := newOracle(t)
	v := newValues(t, w)

	first := 0
	n, datasetCases := 5000, round/pairsPerDatasetCase
	switch {
	case *only >= 0:
		first = *only
		n, datasetCases = first+1, first+1
	case *pairs > 0:
		n, datasetCases = *pairs, *pairs/pairsPerDatasetCase
	case testing.Short():
		n, datasetCases = 2000, 400
	}

	t.Run("one dataset", func(t *testing.T) { w.checkPairs(t, v, seed, first, n) })
	t.Run("three datasets", func(t *testing.T) { w.checkDatasets(t, v, seed, first, datasetCases) })
}

// checkPairs tries the cases from first to n-1.
func (w *oracle) checkPairs(t *testing.T, v *values, seed uint64, first, n int) {
	c := w.index.Catalogue()
	total := counts{byMutation: map[string][2]int{}}
	start := time.Now()

	for from := first; from < n; from += round {
		w.meant.clear()
		to := min(from+round, n)
		workers := runtime.GOMAXPROCS(0)
		parts := make([]counts, workers)

		rig.Run(t, func(t *testing.T, network *rig.Network) {
			addOrigin(t, network, w.origin)

			// The cache holds a full round, because evictions would look like key mismatches.
			e := network.Edge("europe-1", withTiers(tiered.Tiers{Memory: memory.New(memory.Config{Bytes: 4 << 30})}))

			var wg sync.WaitGroup
			for k := range workers {
				wg.Go(func() {
					parts[k].byMutation = map[string][2]int{}
					for i := from + k; i < to; i += workers {
						w.try(t, e, v.pair(seed, uint64(i), c), fmt.Sprintf("-seed %d -only %d", seed, i), &parts[k])
					}
				})
			}
			wg.Wait()
		})

		for _, part := range parts {
			total.add(part)
		}
		if t.Failed() {
			break
		}
		if to%(5*round) == 0 {
			t.Logf("%d of %d, %.0f s", to, n, time.Since(start).Seconds())
		}
	}
	took := time.Since(start)
	share := func(n, of int) float64 { return float64(n) / float64(max(of, 1)) }
	t.Logf("%d pairs in %.1f s (%.0f/s): %d share a key (%.1f %%), %d cache hits; %d wrong merges, %d missed merges, "+
		"%d responses differ from the origin's; %.1f %% of the responses are 200",
		total.pairs, took.Seconds(), float64(total.pairs)/took.Seconds(), total.shared,
		100*share(total.shared, total.pairs), total.hits,
		total.wrong, total.split, total.differ, 100*share(total.good, total.asked))
	if testing.Verbose() {
		for _, name := range sorted(total.byMutation) {
			m := total.byMutation[name]
			t.Logf("%-32s %7d pairs %7d share", name, m[0], m[1])
		}
	}
	if *only >= 0 || t.Failed() {
		return
	}
	if share(total.shared, total.pairs) < minSharedRatio {
		t.Errorf("%.1f %% of the pairs share a key, want %.0f %%", 100*share(total.shared, total.pairs), 100*minSharedRatio)
	}
	// Another pair's forwarded POST may have invalidated the entry.
	if total.again > total.hits/1000 {
		t.Errorf("%d responses were stored and fetched again, beside %d hits", total.again, total.hits)
	}
	if share(total.good, total.asked) < minOKRatio {
		t.Errorf("%.1f %% of the responses are 200, want %.0f %%: too few valid cases",
			100*share(total.good, total.asked), 100*minOKRatio)
	}
	aliases := slices.ContainsFunc(c.Endpoints, func(e apispec.Endpoint) bool {
		return slices.ContainsFunc(e.Params, func(p apispec.Param) bool { return len(p.Aliases) > 0 })
	})
	for _, k := range equivalentMutations {
		if k.name == "alias of a parameter" && !aliases {
			continue // the catalogue declares no such case
		}
		// The rarest mutation occurs a few hundred times in 20,000 pairs, and may be missing from a shorter run.
		if m := total.byMutation[k.name]; m[1] == 0 && total.pairs >= 20_000 {
			t.Errorf("no pair shared its key over %q", k.name)
		}
	}
}

func sorted(m map[string][2]int) []string {
	var names []string
	for n := range m {
		if !strings.Contains(n, " and ") {
			names = append(names, n)
		}
	}
	slices.Sort(names)
	return names
}

// The origin must be deterministic: without the memo, it gives the same response again.
func TestOracle(t *testing.T) {
	w := newOracle(t)
	v := newValues(t, w)

	cases := uint64(500)
	if testing.Short() {
		cases = 200
	}

	for i := range cases {
		p := v.pair(1, i, w.index.Catalogue())
		if _, ok := p.b.request(); !ok {
			continue
		}
		before := w.answer(p.b)
		w.bypassMemo.Store(true)
		r, _ := p.b.request()
		if after := responseOf(w.client.Send(r), p.b); after != before {
			t.Errorf("two responses to %s\n%+v\n%+v", p.b, before, after)
		}
		w.bypassMemo.Store(false)
	}
}

// try sends both requests of a pair and checks the properties.
func (w *oracle) try(t *testing.T, e *rig.Edge, p pair, name string, c *counts) {
	ra, oka := p.a.request()
	rb, okb := p.b.request()
	if !oka || !okb {
		t.Errorf("%s: %s: invalid request:\n%s\n%s", name, p.mutation, p.a, p.b)
		return
	}
	if _, streamed := w.keys.Streams(ra); streamed {
		return // forwarded unchanged and never stored
	}
	c.pairs++
	ca, keyed := w.keys.Canonical(ra, []byte(p.a.body))
	cb, keyedToo := w.keys.Canonical(rb, []byte(p.b.body))
	keyed, keyedToo = keyed && ca.Key != "", keyedToo && cb.Key != ""
	shared := keyed && keyedToo && ca.Key == cb.Key
	m := c.byMutation[p.mutation]
	m[0]++
	if shared {
		c.shared++
		m[1]++
	}
	c.byMutation[p.mutation] = m
	if p.keep && !shared {
		c.split++
		t.Errorf("%s: %s: two keys for one request:\n%s\n%s\n%q\n%q", name, p.mutation, p.a, p.b, ca.Key, cb.Key)
	}
	for _, x := range []struct {
		a     rawRequest
		key   string
		keyed bool
	}{{p.a, ca.Key, keyed}, {p.b, cb.Key, keyedToo}} {
		if x.keyed {
			w.checkKey(t, x.a, x.key, name, c)
		}
	}
	stored := w.send(t, e, p.a, ra, name, c)
	again := w.send(t, e, p.b, rb, name, c)
	if !shared {
		return
	}
	if strings.Contains(again, "; hit") {
		c.hits++
	} else if (strings.Contains(stored, "; stored") || strings.Contains(stored, "; hit")) &&
		p.b.field("Cache-Control") == "" && p.b.field("Authorization") == "" {
		c.again++
		t.Logf("%s: %s: stored, and fetched again: %s then %s:\n%s\n%s", name, p.mutation, stored, again, p.a, p.b)
	}
}

// checkKey checks that the origin responds to a as it does to the other requests with this key.
func (w *oracle) checkKey(t *testing.T, a rawRequest, key, name string, c *counts) {
	v := w.answer(asGET(a))
	if other, ok := w.meant.agrees(key, a, v); !ok {
		c.wrong++
		t.Errorf("%s: one key %q for different responses of the origin:\n%s\n%+v\n%s\n%+v", name, key, other.first,
			other.response, a, v)
	}
}

// asGET turns a HEAD request into a GET.
func asGET(a rawRequest) rawRequest {
	if a.method == http.MethodHead {
		a.method = http.MethodGet
	}
	return a
}

// send compares the edge's response with the origin's, and returns the edge's Cache-Status.
func (w *oracle) send(t *testing.T, e *rig.Edge, a rawRequest, r *http.Request, name string, c *counts) string {
	rec := e.Send(r)
	got, want := responseOf(rec, a), w.answer(a)
	c.asked++
	if want.status == http.StatusOK {
		c.good++
	}

	sameBody := got.sum == want.sum && got.length == want.length && rec.Err == nil
	if got.status != want.status || got.media != want.media || !sameBody {
		c.differ++
		q, _ := a.request()
		t.Errorf("%s: the edge's response differs from the origin's:\n%s\nedge   %d %s %q %.300q\norigin %d %s %.300q",
			name, a, got.status, got.media, rec.CacheStatus(), rec.Body,
			want.status, want.media, w.client.Send(q).Body)
	}
	return rec.CacheStatus()
}
