package edge

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/protocol/problem"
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

// linkFaults holds the reachable nodes to which no link opens, with the problem of each.
type linkFaults struct {
	mu     sync.Mutex
	byNode map[string]problem.Problem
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

	var plain []string
	wake.Every(ctx, checkLinksEvery, func() {
		plain = e.warnOfPlainOrigins(plain)

		wanted := e.wantedLinks()
		e.linkFaults.keepOnly(wanted)

		for _, spares := range wanted {
			running.Go(func() {
				isNews, err := e.fetcher.KeepLinks(ctx, spares.source, spares.count)
				if isNews && spares.source.Kind.Edge() {
					e.noteLink(spares.source, err)
				}
			})
		}
	})
}

// PlainOrigins returns the URLs of the origins that get plain HTTP, because they accept no link.
func (e *Edge) PlainOrigins() (urls []string) {
	for _, ds := range e.datasets.all() {
		for _, origin := range ds.originsInUse() {
			if e.fetcher.HasDeclinedLink(origin) {
				urls = append(urls, origin.Name)
			}
		}
	}

	slices.Sort(urls)
	return slices.Compact(urls)
}

// warnOfPlainOrigins logs each origin that has begun to get plain HTTP. It returns the list for its next call.
func (e *Edge) warnOfPlainOrigins(before []string) []string {
	plain := e.PlainOrigins()
	for _, origin := range plain {
		if !slices.Contains(before, origin) {
			e.deps.Logger.Warn("an origin accepts no encrypted link, so requests cross the network in plain text; "+
				"give it an https URL, or let this node reach the origin's own port", "origin", origin)
		}
	}
	return plain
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

// noteLink takes the result of opening links to a node. It logs a lasting failure once.
func (e *Edge) noteLink(to fetch.Source, err error) {
	node, address := to.Name, link.Address(to.URL)

	f := &e.linkFaults
	f.mu.Lock()
	defer f.mu.Unlock()

	// Health checks report a node that answers no plain request either.
	if link.Advice(err) == "" {
		delete(f.byNode, node)
		return
	}

	if _, isKnown := f.byNode[node]; !isKnown {
		e.deps.Logger.Warn("cannot open an encrypted link, so this node sends no requests or purges there", "to", node,
			"address", address, "error", err)
	}
	if f.byNode == nil {
		f.byNode = map[string]problem.Problem{}
	}
	f.byNode[node] = problem.New(problem.LinkFails, node, "links: %s at %s gets no requests or purges from this node: %v",
		node, address, link.Refusal(err)).Advise("%s", link.Advice(err)).Naming(link.Command(err))
}

func (f *linkFaults) keepOnly(wanted map[string]spareLinks) {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.byNode, func(node string, _ problem.Problem) bool { return wanted[node].count == 0 })
}

func (f *linkFaults) problems() []problem.Problem {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.SortedFunc(maps.Values(f.byNode), func(a, b problem.Problem) int {
		return cmp.Compare(a.Subject, b.Subject)
	})
}
