package keys

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/internal/testlength"
)

const (
	// pairsPerDatasetCase makes both parts of TestKeys send about the same number of requests.
	pairsPerDatasetCase = 20
	// laneRepeats is the number of equal requests of which the last takes the fast path: a miss, two hits and an alias.
	laneRepeats = 4
)

// defaultDatasetCases returns the number of cases in three datasets for runs without -pairs.
func defaultDatasetCases() int { return testlength.Choose(400, round/pairsPerDatasetCase) }

// datasetCounts counts the responses of one dataset.
type datasetCounts struct {
	responses int
	marked    int // with the dataset's mark in the body
	hits      int
	lane      int
	hops      int // that passed a sibling
	batches   int // that reused stored elements
}

func (c *datasetCounts) add(rec *recorder, marked bool) {
	status := strings.Join(rec.header["Cache-Status"], ", ")
	count := func(n *int, happened bool) {
		if happened {
			*n++
		}
	}

	c.responses++
	count(&c.marked, marked)
	count(&c.hits, strings.Contains(status, "; hit"))
	count(&c.lane, strings.HasSuffix(rec.header.Get("Server-Timing"), ", lane"))
	count(&c.hops, strings.Count(status, "europe-") > 1)
	count(&c.batches, strings.Count(status, "elements: ") > strings.Count(status, "elements: 0 store"))
}

// checkDatasets sends the requests of each case to three datasets in turn. Every response must be that of the
// dataset's own origin.
func (w *testbed) checkDatasets(t *testing.T, v *values, seed uint64, first, end int) {
	n := newDatasetNetwork(t, w)

	for i := first; i < end && !t.Failed(); i++ {
		p := v.pair(seed, uint64(i), w.index.Catalogue())
		random := rand.New(rand.NewPCG(seed, ^uint64(i)))
		name := fmt.Sprintf("-seed %d -only %d", seed, i)

		n.try(random, p.a, name)
		n.try(random, p.b, name)
	}

	for _, d := range n.datasets {
		c := d.counts
		t.Logf("%s: %d responses, %d with a marked body, %d hits, %d on the fast path, %d through a sibling, "+
			"%d batches with stored elements", d.name, c.responses, c.marked, c.hits, c.lane, c.hops, c.batches)

		isDefaultRun := *pairs == 0 && *seeds == 0 && end-first == defaultDatasetCases()
		manyCases := end-first >= round/pairsPerDatasetCase
		if (isDefaultRun || manyCases) && min(c.marked, c.hits, c.lane, c.hops, c.batches) == 0 {
			t.Errorf("%s: the cases left out one of these paths", d.name)
		}
	}
}

// try sends a request to all datasets of one node. It alternates between them, so that each finds the others' entries
// and aliases in place.
func (n *datasetNetwork) try(random *rand.Rand, a rawRequest, name string) {
	if _, valid := a.request(); !valid || !strings.HasPrefix(a.path, "/") {
		return
	}

	node := pick(random, n.nodes)
	order := random.Perm(len(n.datasets))

	addressed := make([]rawRequest, len(n.datasets))
	for i, d := range n.datasets {
		addressed[i] = d.address(random, a)
		if chance(random, 0.1) { // only an edge may name a dataset
			addressed[i] = addressed[i].with(datasetField, string(pick(random, n.datasets).name))
		}
	}

	repeats := 2
	if a.suitsLane() {
		repeats = laneRepeats
	}
	for range repeats {
		for _, i := range order {
			rec := node.send(n.t, addressed[i])
			if problem := n.judge(n.datasets[i], a, rec); problem != "" {
				n.t.Errorf("%s: %s %s:\n%s\n%d %q %.300q", name, n.datasets[i].name, problem, addressed[i], rec.status,
					rec.header["Cache-Status"], rec.body.Bytes())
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
func (n *datasetNetwork) judge(d *markedDataset, a rawRequest, rec *recorder) string {
	body := decodedBody(rec, a)
	d.counts.add(rec, bytes.Contains(body, d.mark))

	for _, other := range n.datasets {
		fromOther := slices.Contains(rec.header[originField], string(other.name)) || bytes.Contains(body, other.mark)
		if other != d && fromOther {
			return "answered with the data of " + string(other.name)
		}
	}

	// A proxy may resolve ".." to a path outside the prefix, so the edge refuses it.
	if a.hasParentSegment() && rec.status == http.StatusBadRequest {
		return ""
	}
	if got := rec.header.Get(datasetField); got != d.field() {
		return fmt.Sprintf("has the %s %q", datasetField, got)
	}

	unmarked := &recorder{status: rec.status, header: http.Header{"Content-Type": rec.header["Content-Type"]}}
	unmarked.body.Write(bytes.ReplaceAll(body, d.mark, assemblyPrefix))

	if d.field() != "" { // edges name the dataset to its origin, for the links in pages
		a = a.with(datasetField, d.field())
	}

	got, want := responseOf(unmarked, a), n.oracle(a)
	sameBody := a.method == http.MethodHead || got.sum == want.sum
	if got.status != want.status || !sameBody {
		return fmt.Sprintf("differs from its origin, which answers %d with %d bytes", want.status, want.length)
	}
	return ""
}

func (a rawRequest) hasParentSegment() bool {
	r, _ := a.request()
	return slices.Contains(strings.Split(r.URL.Path, "/"), "..")
}
