// Command warm measures the hit ratio of a node that has just joined, with and without a warm start ("make
// bench-warm"). Its -h explains the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/bench/internal/harness"
)

const description = `This benchmark measures the hit ratio of a node that has just joined, with and without a warm start.

One edge is filled by a Zipf load. Two siblings then join, and all three get the same rate of
requests. A response that a node fetches from a sibling counts as a miss. Everything runs on
loopback.`

var (
	program  = flag.String("edge", "bin/edge", "path of the edge binary")
	keys     = flag.Int("keys", 200_000, "number of different URLs")
	exponent = flag.Float64("exponent", 1, "exponent of the Zipf distribution")
	fill     = flag.Int("fill", 300_000, "requests to the first node before the others join")
	rate     = flag.Int("rate", 300, "requests per second to each node")
	seconds  = flag.Int("seconds", 60, "length of the measurement")
)

func main() {
	harness.Describe(flag.CommandLine, description)
	flag.Parse()
	harness.Main("bench-warm", run)
}

func run(ctx context.Context) error {
	if min(*keys, *fill, *rate, *seconds) < 1 {
		return errors.New("-keys, -fill, -rate and -seconds must be at least 1")
	}

	n, err := newNetwork()
	if err != nil {
		return err
	}
	defer n.close()

	load := newLoad()
	var nodes []node
	for i, c := range [][]string{{"neighbour"}, {"cold", "--cache-warm-time=0"}, {"warm"}} {
		started, err := n.start(ctx, c[0], c[1:]...)
		if err == nil && i == 0 {
			_, err = load.send(ctx, started.url, 0, *fill, 0)
		}
		if err != nil {
			return err
		}
		nodes = append(nodes, started)
	}

	hits, errs := make([][]bool, len(nodes)), make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, node := range nodes {
		wg.Go(func() {
			hits[i], errs[i] = load.send(ctx, node.url, uint64(1+i), *rate**seconds, time.Second/time.Duration(*rate))
		})
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}

	report(nodes, hits)
	fmt.Println("\n" + nodes[2].logLine("cache warmed"))
	return nil
}

func report(nodes []node, hits [][]bool) {
	fmt.Printf("Hit ratios: %d URLs, Zipf exponent %g, %d earlier requests, %d requests a second to each node.\n\n",
		*keys, *exponent, *fill, *rate)
	fmt.Printf("| node | ready after | first second | first %d s | share of the neighbour's |\n|---|---|---|---|---|\n",
		*seconds)
	for i, n := range nodes {
		fmt.Printf("| %s | %.1f s | %.1f%% | %.1f%% | %.0f%% |\n", n.name, n.ready.Seconds(), percent(hits[i][:*rate]),
			percent(hits[i]), 100*percent(hits[i])/percent(hits[0]))
	}
}

func percent(hits []bool) (p float64) {
	for _, hit := range hits {
		if hit {
			p += 100 / float64(len(hits))
		}
	}
	return p
}

const connections = 8 // per node

// load sends requests with Zipf-distributed URLs. rand.Zipf does not allow the usual exponents of 1 and below.
type load struct {
	cumulative []float64
	client     *http.Client
}

func newLoad() load {
	l := load{client: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: connections, DisableCompression: true},
		Timeout: time.Minute}}
	for rank, sum := 1, 0.0; rank <= *keys; rank++ {
		sum += math.Pow(float64(rank), -*exponent)
		l.cumulative = append(l.cumulative, sum)
	}
	return l
}

// send makes count requests at the given interval, and reports for each whether it was a hit.
func (l load) send(ctx context.Context, base string, seed uint64, count int, every time.Duration) ([]bool, error) {
	hits := make([]bool, count)
	errs := make([]error, connections)
	began := time.Now()

	var wg sync.WaitGroup
	for c := range connections {
		random := rand.New(rand.NewPCG(seed, uint64(c)))
		wg.Go(func() {
			for i := c; i < count && errs[c] == nil && ctx.Err() == nil; i += connections {
				time.Sleep(time.Until(began.Add(time.Duration(i) * every)))
				rank, _ := slices.BinarySearch(l.cumulative, random.Float64()*l.cumulative[*keys-1])
				hits[i], errs[c] = l.get(base, fmt.Sprint("/item/", rank))
			}
		})
	}
	wg.Wait()
	return hits, errors.Join(append(errs, ctx.Err())...)
}

func (l load) get(base, path string) (hit bool, err error) {
	r, err := http.NewRequest(http.MethodGet, base+path, nil)
	if err != nil {
		return false, err
	}
	r.Host = regionHost
	resp, err := l.client.Do(r)
	if err != nil {
		return false, err
	}
	defer resp.Body.Close()
	if body, err := io.ReadAll(resp.Body); err != nil || string(body) != bodyOf(path) {
		return false, fmt.Errorf("%s: %s with a wrong or incomplete body", r.URL, resp.Status)
	}
	status := resp.Header["Cache-Status"]
	return len(status) == 1 && strings.Contains(status[0], "; hit"), nil
}
