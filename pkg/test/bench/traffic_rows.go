//go:build linux

package main

import "slices"

// realGroup is the value of -rows that selects trafficRows.
const realGroup = "real"

// scenario tells how a row of real traffic brings the caches into a state, and what it measures there.
type scenario struct {
	calls   func(c *corpus, n int) (warmUp, measured []*call) // n is the value of -requests
	passes  int                                               // times that each call is sent beforehand
	restart bool                                              // the edge restarts after the passes, to empty its memory
	want    outcome                                           // of each measured call; empty in a replay
	peer    string                                            // the server that the ratio compares with
}

func trafficRows() []row {
	nginx := []string{"nginx"}
	list := []row{
		{name: "first", title: "first hit in memory", only: nginx, goal: 1.6,
			scenario: scenario{calls: eachOnce, passes: 1, want: hit}},
		{name: "repeated", title: "repeated hit", only: []string{"nginx", "haproxy"}, goal: 1,
			setup: setup{Repeats: true}, scenario: scenario{calls: popular(1000, 10), passes: 4, want: hit}},
		{name: "memcached", title: "hit in memcached, with memcached's time", only: nginx, goal: 1.8,
			setup: setup{Memcached: true}, scenario: scenario{calls: eachOnce, passes: 1, restart: true, want: hit}},
		{name: "disk", title: "hit on disk", only: nginx, goal: 2,
			setup: setup{DiskMB: 1024}, scenario: scenario{calls: eachOnce, passes: 1, restart: true, want: hit}},
		{name: "miss", title: "miss", only: nginx, goal: 2.4, scenario: scenario{calls: eachOnce, want: miss}},
		{name: "mirror", title: "stored answer of a mirror, in place of the edge", only: nginx, goal: 2,
			setup: setup{Mirror: true, DiskMB: 1024}, scenario: scenario{calls: eachOnce, passes: 1, want: hit}},

		// HAProxy serves nothing stale, and nginx ignores the Age that makes the responses stale.
		{name: "stale", title: "stale hit during its validation", only: []string{"varnish"}, goal: 1.3,
			setup:    setup{Stale: true},
			scenario: scenario{calls: popular(len(mixPattern), 5), passes: 2, want: stale, peer: "varnish"}},

		{name: "batch", title: "POST of 200 new IDs, which nginx stores whole", only: nginx,
			scenario: scenario{calls: newBatches, want: miss}},
		{name: "batch-disk", title: "that POST with cache.disk", only: nginx,
			setup: setup{DiskMB: 1024}, scenario: scenario{calls: newBatches, want: miss}},
		{name: "replay", title: "long-tailed replay, cache and origin together", only: nginx,
			setup: setup{Repeats: true}, scenario: scenario{calls: replay}},
	}

	for i := range list {
		r := &list[i]
		r.kind = traffic
		r.conns = 16
		r.setup.Real = true
		r.setup.CacheMB = 256

		if r.peer == "" {
			r.peer = "nginx"
		}
	}
	return list
}

// eachOnce returns different requests of the mix.
func eachOnce(c *corpus, n int) (warmUp, measured []*call) {
	return splitWarmUp(c.mix(n + n/warmUpShare))
}

// warmUpShare is the number of measured requests for each request that warms a new process.
const warmUpShare = 8

func splitWarmUp(calls []*call) (warmUp, measured []*call) {
	n := (len(calls) + warmUpShare) / (warmUpShare + 1)
	return calls[:n], calls[n:]
}

// popular repeats some requests of the mix. Such hits are cheap, so it sends a multiple of the usual number.
func popular(keys, multiple int) func(*corpus, int) (warmUp, measured []*call) {
	return func(c *corpus, n int) (warmUp, measured []*call) {
		calls := c.mix(keys)
		return splitWarmUp(slices.Repeat(calls, 1+multiple*n/len(calls)))
	}
}

// newBatches returns batches that share no ID.
func newBatches(c *corpus, n int) (warmUp, measured []*call) {
	var calls []*call
	for ids := range slices.Chunk(c.ids, c.batchSize()) {
		if len(ids) == c.batchSize() && len(calls) < 10+n/100 {
			calls = append(calls, c.batch(ids))
		}
	}
	return splitWarmUp(calls)
}
