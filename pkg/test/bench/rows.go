//go:build linux

package main

import (
	"fmt"
	"slices"
)

// kind is what a row measures.
type kind int

const (
	hits      kind = iota // server CPU time for each request, by wrk
	misses                // latency added to the origin's own, by wrk
	paced                 // p99 at a rate below the server's peak
	memory                // bytes for each stored response
	redirects             // server CPU time for each redirect, by wrk
	budget                // server CPU time for each request, with a goal in µs
	missCost              // server CPU time for each miss, by wrk
	diskHits              // server CPU time for each hit on disk, by wrk
	traffic               // server CPU time for each request of real traffic
)

// allMiss reports whether every request must reach the origin.
func (k kind) allMiss() bool { return k == misses || k == missCost }

// row is one line of the comparison.
type row struct {
	name, title string
	kind        kind
	size        int // bytes of a body
	keys        int // number of targets, requested with a Zipf distribution; 0: one
	conns       int
	tagged      bool   // send If-None-Match to get 304
	field       string // extra header of a page load
	setup       setup
	only        []string // peers that support the row; empty: all
	// goal is the target ratio, or 0. The kind determines its meaning, and whether it is a minimum or a maximum.
	goal    float64
	stretch float64 // a second, higher goal, or 0

	scenario // of real traffic

	client      bool     // one of clientRows
	headers     []string // request headers, as "Name: value"
	revalidates bool     // every request may reach the origin
	reconnect   bool     // open a TLS connection for each request
	resume      bool     // resume the TLS session when reconnecting
}

// setup holds the server settings of a row.
type setup struct {
	Real      bool // the origin program answers, and the edge uses its catalogue
	Repeats   bool // real traffic asks for the same responses many times
	Mirror    bool // origin serve --upstream takes the place of the edge
	Large     bool // bodies of 64 kB and more
	Logs      bool // each server writes its access log
	Memcached bool // memcached is a tier, and nginx's only store
	CacheMB   int  // capacity
	DiskMB    int  // capacity on disk; 0 without a disk tier
	Redirects bool // another region is nearer to every client
	TLS       bool // clients use HTTPS
	HTTP2     bool // clients use HTTP/2
	HTTP3     bool // clients use HTTP/3
	Balancer  bool // a trusted proxy names the clients, and the edge locates them
	Limit     bool // each request counts against a rate limit that no client reaches
	Range     bool // clients request a range
	Stale     bool // the stored response is always stale
}

const zipfKeys = 100_000

func rows() []row {
	ordinary := setup{CacheMB: 1024}
	with := func(change func(*setup)) setup {
		s := ordinary
		change(&s)
		return s
	}

	return slices.Concat(trafficRows(), []row{
		{name: "1kB", title: "hits, 1 kB, one key", size: 1000, conns: 32, setup: ordinary, goal: 1.2},
		{name: "10kB", title: "hits, 10 kB, one key", size: 10_000, conns: 32, setup: ordinary, goal: 1.1},
		{name: "100kB", title: "hits, 100 kB, one key", size: 100_000, conns: 32,
			setup: with(func(s *setup) { s.Large = true }), goal: 1.0},
		{name: "zipf", title: fmt.Sprintf("hits, 1 kB, Zipf over %d keys", zipfKeys), size: 1000, keys: zipfKeys,
			conns: 32, setup: ordinary, goal: 1.1},
		{name: "304", title: "If-None-Match, answered 304", size: 1000, conns: 32, tagged: true, setup: ordinary, goal: 1.1},
		{name: "500", title: "hits, 1 kB, 500 connections", size: 1000, conns: 500, setup: ordinary, goal: 1.2},
		{name: "zipf-disk", title: "the row zipf with a disk tier below the memory", size: 1000, keys: zipfKeys,
			conns: 32, setup: with(func(s *setup) { s.DiskMB = 1024 }), only: []string{"nginx"}, goal: 1.1},
		{name: "disk-full", kind: diskHits, size: 1000, conns: 32, only: []string{"nginx"}, goal: 1.5}, // see withEntries
		{name: "logs", title: "hits, 1 kB, access logs on", size: 1000, conns: 32, setup: with(func(s *setup) {
			s.Logs = true
		}), goal: 1.2},
		{name: "miss-1", title: "misses, 1 kB, 1 connection", kind: misses, size: 1000, conns: 1, setup: ordinary,
			only: []string{"nginx"}, goal: 1.2},
		{name: "miss-4", title: "misses, 1 kB, 4 connections", kind: misses, size: 1000, conns: 4, setup: ordinary,
			only: []string{"nginx"}, goal: 1.2},
		{name: "miss-32", title: "misses, 1 kB, 32 connections", kind: missCost, size: 1000, conns: 32, setup: ordinary,
			only: []string{"nginx"}, goal: 1.5},
		{name: "p99", title: "p99 of 1 kB hits at 70 % of the server's own peak", kind: paced, size: 1000, conns: 32,
			setup: ordinary, goal: 1},
		{name: "memory", title: "bytes for each stored 1 kB response", kind: memory, size: 1000, conns: 32,
			setup: with(func(s *setup) { s.CacheMB = 4095 }), goal: 1.5}, // HAProxy's maximum
		{name: "redirect", title: "page loads sent to another region, each for its own target", kind: redirects, conns: 32,
			setup: with(func(s *setup) { s.Redirects = true }), only: []string{constant, bare}, goal: 0.9},
		{name: "redirect-cookie", title: "the same with a cookie", kind: redirects, field: "Cookie: ENSEMBL_WIDTH=1200",
			conns: 32,
			setup: with(func(s *setup) { s.Redirects = true }), only: []string{constant, bare}, goal: 0.9},
		{name: "redirect-reload", title: "the same as a browser's reload, which net/http passes to the edge each time",
			kind: redirects, field: "Cache-Control: max-age=0", conns: 32,
			setup: with(func(s *setup) { s.Redirects = true }), only: []string{constant, bare}, goal: 0.9},
		{name: "redirect-same", title: "page loads sent to another region, all for one target", kind: redirects, keys: 1,
			conns: 32,
			setup: with(func(s *setup) { s.Redirects = true }), only: []string{constant, bare}, goal: 0.9},
	}, clientRows())
}

func rowNames() (names []string) {
	for _, r := range rows() {
		names = append(names, r.name)
	}
	return names
}

// target returns the row's i-th request target.
func (r row) target(i int) string { return fmt.Sprintf("/b/%d/%s/%d", r.size, r.name, i) }
