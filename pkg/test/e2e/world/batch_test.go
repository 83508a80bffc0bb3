//go:build linux

package world

import (
	"bytes"
	"context"
	"encoding/json"
	"math/rand/v2"
	"net"
	"net/http"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/stableids"
)

const (
	batchRepeats = 9
	batchGoal    = 1.2
)

// batchMostlyCached looks up 1,000 IDs of which 950 are cached, and the other 50 alone. It enforces the goal inside
// the regions that are away from the origin. The other figures are only reported.
func batchMostlyCached(r *round) {
	t := r.World.t
	g := fixture.OpenSample(t)
	ids := stableids.First(t, g, 1000)
	r.awaitShields(1)
	for _, s := range sites {
		nodes := r.in(s.region)
		if alone, mixed := r.timeBatches("in "+s.region, nodes[1], nodes[0], ids); s.region != origins[0].beside {
			r.f.add(s.region, time.Duration(batchGoal*float64(alone)), mixed)
		}
	}
	for i, h := range homes {
		r.timeBatches("from "+h.city, r.clients[i], r.in(nearest(h, sites)[0])[0], ids)
	}
}

// timeBatches returns the median times for 50 new IDs alone and among all ids, which it shuffles.
func (r *round) timeBatches(name string, from, node *host, ids []string) (alone, mixed time.Duration) {
	c := batchClient{r, node, connect(from, node.addr.String()+":80"), connect(r.origins[0], origins[0].addr+originPort)}
	defer c.edge.CloseIdleConnections()
	defer c.origin.CloseIdleConnections()
	var few, all []time.Duration
	random := rand.New(rand.NewPCG(1, 1))
	for range batchRepeats {
		random.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
		c.emptyCaches()
		few = append(few, c.lookUp(ids[:50], 50))
		c.emptyCaches()
		c.lookUp(ids[50:], 950)
		all = append(all, c.lookUp(ids, 50))
	}
	alone, mixed = percentile(few, 0.5), percentile(all, 0.5)
	r.logf("%s: 1,000 IDs %s, the 50 alone %s, ratio %.2f", name, short(mixed), short(alone),
		float64(mixed)/float64(alone))
	return alone, mixed
}

// connect returns a client that sends every request from a host to one address. It accepts gzip, as most clients do.
func connect(from *host, address string) *http.Client {
	return &http.Client{Timeout: time.Minute, Transport: &http.Transport{
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return from.ns.dial(ctx, network, address)
		}}}
}

// batchClient keeps a connection to one node, and one to the origin for comparison.
type batchClient struct {
	*round
	node         *host
	edge, origin *http.Client
}

func (c batchClient) emptyCaches() {
	receipt, err := c.sendPurge(c.nodes[0], purge.Request{URLs: []string{"/lookup/id"}})
	if err != nil {
		c.failf("%v", err)
	}
	c.wantMissing(receipt)
}

// lookUp returns the duration of a batch. It checks the body and the number of IDs that reach the origins.
func (c batchClient) lookUp(ids []string, fetched int64) time.Duration {
	text, _ := json.Marshal(map[string][]string{"ids": ids})
	url, header := siteOf(c.node.region).url()+"/lookup/id", http.Header{"Content-Type": {"application/json"}}
	want, _, originErr := localRequest(c.origin, c.node, url, header, text)
	begin := time.Now()
	got, _, err := localRequest(c.edge, c.node, url, header, text)
	took := time.Since(begin)
	if seen := c.stamper.batchIDs.Swap(0); err != nil || seen != fetched || !bytes.Equal(got, want) {
		c.failf("%s, %d IDs: the origins saw %d, want %d; body %.100s (%v), want %.100s (%v)",
			c.node.name, len(ids), seen, fetched, got, err, want, originErr)
	}
	return took
}
