package cachekeys

import (
	"bytes"
	"fmt"
	"iter"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fastpath"
)

const (
	// pairsPerDatasetCase makes both parts of TestKeys send about the same number of requests.
	pairsPerDatasetCase = 20
	// fastPathRepeats is the number of equal requests of which the last takes the fast path: a miss, two hits and an
	// alias.
	fastPathRepeats = 4
)

// datasetCounts counts the responses of one dataset.
type datasetCounts struct {
	responses int
	marked    int // with the dataset's mark in the body
	hits      int
	fastPath  int
	hops      int // that passed a sibling
	batches   int // that reused stored elements
}

func (c *datasetCounts) add(rec *rig.Response, marked bool) {
	status := rec.CacheStatus()
	count := func(n *int, happened bool) {
		if happened {
			*n++
		}
	}

	c.responses++
	count(&c.marked, marked)
	count(&c.hits, strings.Contains(status, "; hit"))
	count(&c.fastPath, strings.HasSuffix(rec.Header.Get("Server-Timing"), ", lane"))
	count(&c.hops, strings.Count(status, "europe-") > 1)
	count(&c.batches, strings.Count(status, "elements: ") > strings.Count(status, "elements: 0 store"))
}

// checkDatasets sends the requests of each case to three datasets in turn. Every response must be that of the
// dataset's own origin.
func (w *oracle) checkDatasets(t *testing.T, v *values, seed uint64, first, end int) {
	n := rig.New(t) // the fast path needs real sockets
	datasets := addDatasets(n, w.origin)

	conns := map[*rig.Edge]*rig.FastPathConn{}
	for _, name := range []string{"europe-1", "europe-2"} {
		memoryTier := memory.New(memory.Config{Bytes: 512 << 20})
		go memoryTier.Run(t.Context())

		e := n.Edge(name, withTiers(tiered.Tiers{Memory: memoryTier}),
			func(c *rig.Config) { c.Aliases = fastpath.NewTable(64 << 20) })
		conns[e] = e.DialFastPath("127.0.0.1")
	}

	for i := first; i < end && !t.Failed(); i++ {
		p := v.pair(seed, uint64(i), w.index.Catalogue())
		random := rand.New(rand.NewPCG(seed, ^uint64(i)))

		for _, a := range []rawRequest{p.a, p.b} {
			if _, valid := a.request(); !valid || !strings.HasPrefix(a.path, "/") {
				continue
			}

			e := pick(random, n.Nodes())
			for d, addressed := range turns(random, datasets, a) {
				got := addressed.sendTo(e, conns[e])
				if problem := w.judge(datasets, d, a, got); problem != "" {
					t.Errorf("-seed %d -only %d: %s %s:\n%s\n%v", seed, i, d.name, problem, addressed, got)
				}
			}
		}
	}

	for _, d := range datasets {
		c := d.counts
		t.Logf("%s: %d responses, %d with a marked body, %d hits, %d on the fast path, %d through a sibling, "+
			"%d batches with stored elements", d.name, c.responses, c.marked, c.hits, c.fastPath, c.hops, c.batches)

		isDefaultRun := *pairs == 0 && *seeds == 0 && *only < 0
		manyCases := end-first >= round/pairsPerDatasetCase
		if (isDefaultRun || manyCases) && min(c.marked, c.hits, c.fastPath, c.hops, c.batches) == 0 {
			t.Errorf("%s: the cases left out one of these paths", d.name)
		}
	}
}

// turns repeats a request for all datasets. It alternates between them, so that each finds the others' entries and
// aliases in place.
func turns(random *rand.Rand, datasets []*markedDataset, a rawRequest) iter.Seq2[*markedDataset, rawRequest] {
	order := random.Perm(len(datasets))

	addressed := make([]rawRequest, len(datasets))
	for i, d := range datasets {
		addressed[i] = d.address(random, a)
		if chance(random, 0.1) { // only an edge may name a dataset
			addressed[i] = addressed[i].with(datasetField, string(pick(random, datasets).name))
		}
	}

	repeats := 2
	if a.suitsFastPath() {
		repeats = fastPathRepeats
	}

	return func(yield func(*markedDataset, rawRequest) bool) {
		for _, i := range slices.Repeat(order, repeats) {
			if !yield(datasets[i], addressed[i]) {
				return
			}
		}
	}
}

// address returns one of the ways to send a to the dataset.
func (d *markedDataset) address(random *rand.Rand, a rawRequest) rawRequest {
	const prefixOnly, hostnameOnly, both = 0, 1, 2
	way := random.IntN(3)

	if way == prefixOnly || way == both {
		a.path = d.name.Prefix() + a.path
	}
	if d.hostname != "" && (way == hostnameOnly || way == both) {
		a.host = pick(random, []string{d.hostname, strings.ToUpper(d.hostname), d.hostname + ":8080", d.hostname + "."})
	}
	return a
}

// judge compares a dataset's response with the origin's response to a. It returns what is wrong, or "".
func (w *oracle) judge(datasets []*markedDataset, d *markedDataset, a rawRequest, rec *rig.Response) string {
	body := decodedBody(rec, a)
	d.counts.add(rec, bytes.Contains(body, d.mark))

	for _, other := range datasets {
		fromOther := slices.Contains(rec.Header[originField], string(other.name)) || bytes.Contains(body, other.mark)
		if other != d && fromOther {
			return "answered with the data of " + string(other.name)
		}
	}

	// A proxy may resolve ".." to a path outside the prefix, so the edge refuses it.
	if a.hasParentSegment() && rec.Status == http.StatusBadRequest {
		return ""
	}
	if got := rec.Header.Get(datasetField); got != d.field() {
		return fmt.Sprintf("has the %s %q", datasetField, got)
	}

	unmarked := &rig.Response{Status: rec.Status, Header: http.Header{"Content-Type": rec.Header["Content-Type"]}}
	unmarked.Body = string(bytes.ReplaceAll(body, d.mark, assemblyPrefix))

	if d.field() != "" { // edges name the dataset to its origin, for the links in pages
		a = a.with(datasetField, d.field())
	}

	got, want := responseOf(unmarked, a), w.answer(a)
	sameBody := a.method == http.MethodHead || got.sum == want.sum
	if got.status != want.status || !sameBody || rec.Err != nil {
		return fmt.Sprintf("differs from its origin, which answers %d with %d bytes", want.status, want.length)
	}
	return ""
}

func (a rawRequest) hasParentSegment() bool {
	r, _ := a.request()
	return slices.Contains(strings.Split(r.URL.Path, "/"), "..")
}
