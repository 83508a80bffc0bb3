package edge

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/link"
	"mirrornet/pkg/util/wake"
)

// A new link takes two round trips, and probes open none. So a node keeps idle links for its clients' requests.
const (
	// upstreamLinks go to each server that this node's misses usually take. A browser or a download tool asks for up to
	// eight things at once.
	upstreamLinks = 8
	// standbyLinks go to each other node, for the first requests of a failover.
	standbyLinks = 2

	checkLinksEvery = time.Second
)

// linkFaults holds the reachable nodes that refuse a link, with the warning for each.
type linkFaults struct {
	mu     sync.Mutex
	byNode map[string]string
}

// A spareLinks is the number of idle links that a server should have.
type spareLinks struct {
	source fetch.Source
	count  int
}

// keepLinks keeps links open until ctx ends.
func (e *Edge) keepLinks(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()

	wake.Every(ctx, checkLinksEvery, func() {
		wanted := e.wantedLinks()
		e.linkFaults.keepOnly(wanted)

		for _, spares := range wanted {
			running.Go(func() {
				isNews, err := e.fetcher.KeepLinks(ctx, spares.source, spares.count)
				if isNews && spares.source.Kind.Edge() {
					e.noteLink(spares.source.Name, err)
				}
			})
		}
	})
}

// wantedLinks returns the servers that need links, by their names.
func (e *Edge) wantedLinks() map[string]spareLinks {
	wanted := map[string]spareLinks{}
	want := func(sources []fetch.Source, count int) {
		for _, s := range sources {
			if link.IsNeeded(s.URL) && count > wanted[s.Name].count {
				wanted[s.Name] = spareLinks{s, count}
			}
		}
	}

	want(e.topology.Snapshot().Peers(), standbyLinks)
	for _, ds := range e.datasets.all() {
		want(ds.topology.Snapshot().Upstream(), upstreamLinks)
	}
	return wanted
}

// noteLink takes the result of opening links to a node. It logs a refusal once.
func (e *Edge) noteLink(node string, err error) {
	f := &e.linkFaults
	f.mu.Lock()
	defer f.mu.Unlock()

	// Health checks report a node whose connections fail.
	if link.Advice(err) == "" {
		delete(f.byNode, node)
		return
	}

	if _, isKnown := f.byNode[node]; !isKnown {
		e.deps.Logger.Warn("cannot open an encrypted link, so this node sends no requests or purges there", "to", node,
			"error", err)
	}
	if f.byNode == nil {
		f.byNode = map[string]string{}
	}
	f.byNode[node] = fmt.Sprintf("links: %s gets no requests or purges from this node: %v", node, err)
}

func (f *linkFaults) keepOnly(wanted map[string]spareLinks) {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.byNode, func(node, _ string) bool { return wanted[node].count == 0 })
}

func (f *linkFaults) warnings() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Sorted(maps.Values(f.byNode))
}
