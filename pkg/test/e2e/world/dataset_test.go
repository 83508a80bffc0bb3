//go:build linux

package world

import (
	"fmt"
	"net/http"
	"syscall"
	"time"

	"mirrornet/pkg/test/kit/editedsample"
)

// waitingMisses is the number of requests for a dead dataset that each of asia's nodes gets at once.
const waitingMisses = 200

var (
	grch37        = dataset{"grch37", "samerica"}
	e114          = dataset{"e114", "africa"}
	threeDatasets = setup{datasets: []dataset{grch37, e114}}
)

// answered reports whether a reply has the dataset's data.
func (d dataset) answered(got reply) bool {
	return got.succeeded() && got.has(editedsample.Description(d.name)) && got.header.Get("Mirror-Dataset") == d.name
}

// datasetLosesOrigin takes away the origin of one dataset while many misses wait for it. Its packets are swallowed in
// the first round, and refused in the second. The other datasets must not notice.
func datasetLosesOrigin(r *round) {
	stored := call{target: grch37.prefix() + "/lookup/id/" + humanGene}
	r.awaitDataset(grch37, stored)
	r.awaitDataset(e114, genesOf(e114.prefix(), 0))
	r.wantHostname(grch37)

	stopStored := r.repeat(r.forFastPath, r.nodes, func(int) call { return stored })
	stopOther := r.repeat(r.patient, r.nodes, func(n int) call { return genesOf(e114.prefix(), n) })
	stopDefault := r.repeat(r.patient, r.nodes, func(n int) call { return genesOf("", n) })

	origin := r.regional[grch37.region]
	mend := func() {}
	if r.n%2 == 0 {
		mend = r.kill([]*host{origin}, true)
	} else {
		origin.process().kill(syscall.SIGKILL) // the next setup starts it again
	}

	waiting := make(chan []reply)
	go func() { waiting <- r.missTogether(grch37, r.in("asia")) }()
	r.undisturbed(2 * hold)

	r.wantAll("grch37 serves what it has stored", stopStored(), grch37.answered)
	r.wantAll("e114 serves misses", stopOther(), e114.answered)
	r.wantAll("the default dataset serves misses", stopDefault(), func(got reply) bool {
		return got.succeeded() && !got.has(editedsample.Description("")) && got.header.Get("Mirror-Dataset") == ""
	})
	r.wantAll("grch37's misses are unavailable", <-waiting, reply.unavailable)
	r.recover(mend)
}

// awaitDataset waits until every node answers a call with the dataset's data.
func (r *round) awaitDataset(d dataset, c call) {
	for _, h := range r.nodes {
		r.within(time.Minute, h.name+" serves "+d.name, func() error {
			got := send(r.patient, h, c)
			if !d.answered(got) {
				return fmt.Errorf("it answers %v", got)
			}
			return nil
		})
	}
}

// wantHostname resolves a dataset's hostname at each client. It must lead to that dataset in the nearest region.
func (r *round) wantHostname(d dataset) {
	onAll(homes, func(i int, h home) {
		names := &resolver{w: r.World, at: r.clients[i], kept: map[string]kept{}}
		c := &client{t: r.t, home: h, host: r.clients[i], kind: api, near: names}
		c.http = &http.Client{Timeout: time.Minute, Transport: &http.Transport{DialContext: c.dial}}
		defer c.http.CloseIdleConnections()

		url := "http://" + d.name + "." + canonical + "/lookup/id/" + humanGene
		resp, err := c.get(r.World.t.Context(), url, []string{"Accept", "application/json"})
		if err != nil {
			r.failf("%s: %v", h.city, err)
			return
		}

		region, name := resp.Header.Get("Mirror-Region"), resp.Header.Get("Mirror-Dataset")
		if resp.StatusCode != http.StatusOK || region != nearest(h, sites)[0] || name != d.name {
			r.failf("%s: %s: %s from the dataset %q in %s", h.city, url, resp.Status, name, region)
		}
	})
}

// missTogether sends waitingMisses new requests to each node at once.
func (r *round) missTogether(d dataset, nodes []*host) []reply {
	client := r.localClient(time.Minute)
	defer client.CloseIdleConnections()

	replies := make([]reply, len(nodes)*waitingMisses)
	onAll(replies, func(n int, _ reply) {
		replies[n] = send(client, nodes[n%len(nodes)], genesOf(d.prefix(), n))
	})
	return replies
}
