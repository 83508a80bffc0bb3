//go:build linux

package world

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/protocol/status"
)

const (
	vepRepeats = 30
	// missGoal is the factor on a hit's time that a miss may take, beside the origin's own time.
	missGoal = 1.2
)

// humanInAsia gives asia a replica without the mouse.
var humanInAsia = setup{oneOrigin: true, replicas: []replica{{"asia", []string{"--species", "homo_sapiens"}}}}

// tokyo asks asia's nodes over kept connections, and compares their replies with the leading origin's.
type tokyo struct {
	*round
	nodes    []*host
	clients  []*http.Client // by node
	leader   *http.Client
	numbered int // counts the numbers that have made keys
}

// replicaInAsia times new requests from Tokyo. It then cuts asia off, and restarts one of its nodes meanwhile.
func replicaInAsia(r *round) {
	hosts, _ := r.clientsOf("asia")
	c := &tokyo{round: r, nodes: r.in("asia"), leader: r.besideOrigin(r.origins[0])}
	for _, h := range c.nodes {
		client := connect(hosts[0], h.addr.String()+":80")
		defer client.CloseIdleConnections()
		c.clients = append(c.clients, client)
	}

	r.awaitReplicas()
	c.timeVEP()
	r.wantAll("human data equals the leading origin's", c.askAll(humanCalls), c.equalsLeader)
	r.wantAll("mouse data equals the leading origin's", c.askAll(mouseCalls), c.equalsLeader)
	r.noFailures("clients failed", r.collect(), anybody)

	inside := ends(c.nodes, hosts, []*host{r.regional["asia"]})
	mend := r.fw.apply(effect{from: inside, to: r.outside(inside), both: true, block: true})
	r.t.side.Store(&inside)
	defer r.t.side.Store(nil)

	// The first calls start before the nodes can know of the cut.
	var replies []reply
	for begin := time.Now(); time.Since(begin) < 2*hold; {
		replies = append(replies, c.askAll(humanCalls)...)
	}
	r.wantAll("cut off, human data is answered", replies, c.equalsLeader)
	r.wantAll("cut off, mouse data is unavailable", c.askAll(mouseCalls), reply.unavailable)
	r.noFailures("cut off, clients of asia's hostname failed", r.collect(), func(o outcome) bool {
		return o.kind == regional && o.nearest == "asia"
	})

	c.restart(c.nodes[1])
	r.wantAll("cut off and restarted, human data is answered", c.askAll(humanCalls), c.equalsLeader)
	r.recover(mend)
}

// awaitReplicas waits until every node knows that all its origins serve the same data.
func (r *round) awaitReplicas() {
	r.awaitReports("all origins serve", func(s status.Report) bool {
		return !slices.ContainsFunc(s.Origins, func(o status.Origin) bool {
			return o.State != "serving" || o.Role == ""
		})
	})
}

// restart kills a node, and waits until it is ready again.
func (c *tokyo) restart(h *host) {
	h.process().kill(syscall.SIGKILL)
	c.startEdge(h)

	c.f.add("ready after a restart", 0, c.within(time.Minute, h.name+" is ready", func() error {
		_, _, err := localRequest(c.local, h, "http://"+siteOf(h.region).host()+"/-/healthz", http.Header{}, nil)
		return err
	}))
}

func (c *tokyo) newNumber() int {
	c.numbered++
	return c.numbered
}

// newVariant returns a call for a deletion in BRAF. Each n has another.
func newVariant(n int) call {
	return call{target: fmt.Sprintf("/vep/human/region/7:%d-%[1]d/-?hgvs=1", 42000+n)}
}

// timeVEP compares the median times of a new variant, of the same one again, and of a new one at the replica itself.
func (c *tokyo) timeVEP() {
	replica := c.regional["asia"]
	direct := c.besideOrigin(replica)
	before := c.requestsAt(direct, replica)

	var misses, hits, own []reply
	for i := range vepRepeats {
		client, node := c.clients[i%len(c.nodes)], c.nodes[i%len(c.nodes)]
		variant := newVariant(c.newNumber())

		misses = append(misses, send(client, node, variant))
		hits = append(hits, send(client, node, variant))
		own = append(own, send(direct, replica, newVariant(c.newNumber())))
	}

	if asked := c.requestsAt(direct, replica) - before; asked < len(misses)+len(own) {
		c.failf("the replica got %d requests, want at least %d", asked, len(misses)+len(own))
	}

	c.wantAll("a new variant stays in asia", misses, func(got reply) bool {
		status := got.cacheStatus()
		return got.succeeded() && !strings.Contains(status, "; hit") && !strings.Contains(status, "europe")
	})
	c.wantAll("a repeated variant is a hit", hits, func(got reply) bool {
		return got.succeeded() && strings.Contains(got.cacheStatus(), "; hit")
	})
	c.wantAll("the replica answers", own, reply.succeeded)

	miss, hit, origin := medianTime(misses), medianTime(hits), medianTime(own)
	limit := time.Duration(missGoal*float64(hit)) + origin

	c.f.add("new VEP request from Tokyo", limit, miss)
	c.logf("from Tokyo: a new variant %v, a hit %v; at the replica %v; limit %v", miss, hit, origin, limit)
}

func (r *round) requestsAt(client *http.Client, origin *host) int {
	s, err := statusOf(client, origin)
	if err != nil {
		r.World.t.Fatal(err)
	}
	return s.Requests
}

func medianTime(replies []reply) time.Duration {
	var times []time.Duration
	for _, r := range replies {
		times = append(times, r.took())
	}
	return percentile(times, 0.5)
}

// humanCalls returns calls that read only human data, with and without a species in the URL. Each n has other keys.
func humanCalls(n int) []call {
	return []call{
		newVariant(n),
		genesOf("", n),
		{target: fmt.Sprintf("/sequence/id/%s?expand_5prime=%d", humanGene, n)},
		{target: fmt.Sprintf("/lookup/symbol/homo_sapiens/MISSING%d", n)},
		{target: fmt.Sprintf("/vep/human/id/rs56116432?distance=%d", n)},
		{"/vep/human/region", fmt.Sprintf(`{"variants": ["7 %d . A G . . .", "7 %[1]d . A T . . ."]}`, 45000+n)},
		{fmt.Sprintf("/sequence/id?expand_3prime=%d", n), batchOf(humanGene, "ENSG00000157764")},
	}
}

// mouseCalls is like humanCalls for data that asia's replica lacks.
func mouseCalls(n int) []call {
	return []call{
		{target: fmt.Sprintf("/sequence/id/%s?expand_5prime=%d", mouseGene, n)},
		{target: fmt.Sprintf("/lookup/symbol/mouse/MISSING%d", n)},
		{fmt.Sprintf("/sequence/id?expand_3prime=%d", n), batchOf(humanGene, mouseGene)},
	}
}

// askAll sends new calls to both nodes at once.
func (c *tokyo) askAll(calls func(n int) []call) []reply {
	var replies []reply
	for _, node := range c.nodes {
		for _, one := range calls(c.newNumber()) {
			replies = append(replies, reply{call: one, host: node})
		}
	}

	onAll(replies, func(i int, planned reply) {
		replies[i] = send(c.clients[slices.Index(c.nodes, planned.host)], planned.host, planned.call)
	})
	return replies
}

// equalsLeader reports whether the leading origin gives the same answer. Only a missing symbol may be an error.
func (c *tokyo) equalsLeader(got reply) bool {
	want := send(c.leader, c.origins[0], got.call)
	if !want.succeeded() && !want.has("MISSING") {
		c.failf("the leading origin cannot answer: %v", want)
	}

	sameTag := got.body != "" || entityTag(got) == entityTag(want)
	return got.err == nil && got.status == want.status && bytes.Equal(got.text, want.text) && sameTag
}

// entityTag returns the part of an ETag that does not depend on the content coding.
func entityTag(r reply) string {
	tag, _, _ := strings.Cut(strings.Trim(strings.TrimPrefix(r.header.Get("ETag"), "W/"), `"`), "-")
	return tag
}
