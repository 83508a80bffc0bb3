package cachekeys

import (
	"bytes"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/stableids"
	"mirrornet/pkg/test/sim/rig"
)

// BenchmarkBatch compares 1,000 IDs, of which the edge has 950, with the other 50 alone. It reports median times for
// each added round-trip time to the origin. The client uses loopback, and the edge a network in memory. "unsplit" is
// the same batch, forwarded and stored whole.
func BenchmarkBatch(b *testing.B) {
	g := fixture.OpenSample(b)
	h, ids := newBatchOrigin(b, origin.Config{Genome: g}), stableids.First(b, g, 1000)
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	for _, rtt := range []time.Duration{0, 20 * time.Millisecond, 80 * time.Millisecond} {
		b.Run("rtt="+rtt.String(), func(b *testing.B) {
			n, times := rig.New(b), map[string][]float64{}
			addOrigin(b, n, h).Handle(rig.After(rtt, h.ServeHTTP))

			measure := func(name, target string, ids []string, sizes ...int) {
				wall, cpu := timed(b, n.Node("europe-1"), target, idList(ids...), sizes)
				times[name] = append(times[name], wall.Seconds()*1000)
				if rtt == 0 {
					times[name+"-cpu"] = append(times[name+"-cpu"], cpu.Seconds()*1000)
				}
			}
			for b.Loop() {
				n.Edge("europe-1", rig.FastPath)
				measure("950-cold", lookupID, ids[50:], 950)
				measure("1000", lookupID, ids, 50)
				measure("repeated", lookupID, ids)
				n.Edge("europe-1", rig.FastPath)
				measure("unsplit", lookupID+"?undeclared=1", ids, 1000)
				measure("50-alone", lookupID, ids[:50], 50)
			}
			for name := range times {
				b.ReportMetric(median(times[name]), "ms/"+name)
			}
			b.ReportMetric(median(times["1000"])/median(times["50-alone"]), "ratio")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// timed returns the duration of a POST to an edge. It checks the body and the sizes of the origin's requests.
func timed(t testing.TB, e *rig.Edge, target, text string, sizes []int) (wall, cpu time.Duration) {
	want := e.Origin.Post(target, text).Body
	r, _ := http.NewRequest(http.MethodPost, "http://"+e.FastPathAddress()+target, strings.NewReader(text))
	r.Header = http.Header{"Content-Type": {apispec.JSON}, "Accept-Encoding": {"identity"}}
	got, began := bytes.NewBuffer(make([]byte, 0, 2*len(want))), time.Now()
	cpu = -processTime(t)
	resp, err := http.DefaultClient.Do(r)
	must(t, err)
	defer resp.Body.Close()
	_, err = io.Copy(got, resp.Body)
	wall, cpu = time.Since(began), cpu+processTime(t)
	must(t, err)
	if seen := batchSizes(e.Origin); got.String() != want || !slices.Equal(seen, sizes) {
		t.Fatalf("origin requests %v, want %v; body %.200s, want %.200s", seen, sizes, got, want)
	}
	return wall, cpu
}

// processTime returns the CPU time of client, edge and origin together.
func processTime(t testing.TB) time.Duration {
	var u syscall.Rusage
	must(t, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkHitAfterPurges compares hits on an edge that has applied 10,000 unrelated purges since it stored the
// response with hits on an edge without purges. The edges take turns. It reports median times without the network.
func BenchmarkHitAfterPurges(b *testing.B) {
	g := fixture.OpenSample(b)
	h, ids := newBatchOrigin(b, origin.Config{Genome: g}), stableids.First(b, g, 1000)
	for _, c := range []struct{ name, target, text string }{
		{"GET", lookupID + "/" + ids[0], ""}, {"POST", lookupID, idList(ids...)},
	} {
		b.Run(c.name, func(b *testing.B) {
			var edges [2]*rig.Edge
			for i := range edges {
				n := rig.New(b)
				addOrigin(b, n, h)
				edges[i] = n.Edge("europe-1")
				compare(b, edges[i], c.target, c.text)
			}
			for i := range 10_000 {
				purgeTags(b, edges[1], "other:"+strconv.Itoa(i))
			}
			var times [2][]float64
			for b.Loop() {
				i, began := rand.N(2), time.Now()
				call(edges[i].Caller, c.target, c.text)
				times[i] = append(times[i], time.Since(began).Seconds()*1e6)
			}
			expect(b, edges[1], c.target, c.text, "; hit")
			b.ReportMetric(median(times[0]), "µs/without")
			b.ReportMetric(median(times[1]), "µs/with")
			b.ReportMetric(median(times[1])/median(times[0]), "ratio")
			b.ReportMetric(0, "ns/op")
		})
	}
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
