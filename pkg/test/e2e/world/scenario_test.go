//go:build linux

package world

import (
	"fmt"
	"slices"
	"sync"
	"syscall"
	"time"
)

// A scenario injects a fault and repairs it, once per round.
type scenario struct {
	name   string
	rounds int
	run    func(*round)
	setup  setup
}

// A round is one run of a scenario under client traffic.
type round struct {
	*World
	t *traffic
	f *figures
	n int // from 0
	// begin is the round's start time. Earlier requests overlap the reset between rounds and are ignored.
	begin time.Time
}

const (
	failover = 3 * time.Second // limit for a failed region to leave all decisions
	hold     = 6 * time.Second // duration of a fault
	patience = 3               // factor on limits and on pauses between requests, without -strict
	heal     = 2 * time.Minute // allows for flap damping, which lasts a minute after a fault
)

// allTiers makes the samples of some nodes come from memcached.
var allTiers = setup{stamped: true, noMemory: []string{"asia-2", "africa-2", "useast-2"}}

var scenarios = []scenario{
	{"node killed", 20, nodeKilled, setup{}},
	{"region killed", 20, regionKilled, setup{}},
	{"nginx stops", 3, frontStops, setup{fronts: true}},
	{"certificate expires", 3, certificateExpires, setup{fronts: true}},
	{"regional name", 2, regionalName, setup{}},
	{"region isolated", 3, regionIsolated, setup{}},
	{"half-partition", 3, halfPartition, setup{}},
	{"one link cut", 3, oneLinkCut, setup{}},
	{"one-way loss", 3, oneWayLoss, setup{}},
	{"slow region", 3, slowRegion, setup{}},
	{"flapping link", 3, flappingLink, setup{}},
	{"origins unreachable", 3, originsUnreachable, setup{}},
	{"origin hangs", 3, originHangs, setup{}},
	{"origin is slow", 1, originIsSlow, setup{stamped: true}},
	{"standby has other data", 1, standbyHasOtherData, setup{sameOrder: true}},
	{"name taken", 3, nameTaken, setup{}},
	{"rolling restart", 3, rollingRestart, setup{}},
	{"region added", 20, regionAdded, setup{}},
	{"region drained", 3, regionDrained, setup{}},
	{"revision applied", 10, revisionApplied, setup{}},
	{"revisions in a partition", 2, revisionsInPartition, setup{oneSeed: true}},
	{"revisions, power cut", 2, revisionsWithPowerCut, setup{oneSeed: true}},
	{"GeoIP swapped", 3, geoSwapped, setup{}},
	{"keys rotated", 3, keysRotated, setup{}},
	{"rotation", 1, keysRotate, allTiers},
	{"rotation, node stopped", 1, keysRotateWithNodeStopped, allTiers},
	{"rotation, command killed", 1, keysRotateWithCommandKilled, allTiers},
	{"purge in a partition", 2, purgeInPartition, allTiers},
	{"purge, node killed", 1, purgeWithNodeKilled, allTiers},
	{"purge, issuer killed", 1, purgeWithIssuerKilled, allTiers},
	{"purge, memcached stopped", 1, purgeWithMemcachedStopped, allTiers},
	{"purge, clocks apart", 1, purgeWithSkewedClocks, setup{stamped: true, noMemory: allTiers.noMemory, skews: skews}},
	{"purge, 5% loss", 1, purgeWithLoss, allTiers},
	{"purge speed", 1, purgeSpeed, allTiers},
	{"ask once, one origin", 1, askOnce, setup{stamped: true, oneOrigin: true}},
	{"ask once, two origins", 1, askOnce, setup{stamped: true}},
	{"ask once, two shields", 1, askOnce, setup{stamped: true, detour: "50ms"}},
	{"batch", 1, batchMostlyCached, setup{stamped: true}},
	{"replica in asia", 1, replicaInAsia, humanInAsia},
	{"release spreads", 1, releaseSpreads, leaderFirst},
	{"release spreads, replicas first", 1, releaseSpreads, replicasFirst},
	{"dataset loses its origin", 2, datasetLosesOrigin, threeDatasets},
}

// in returns the nodes of the given regions.
func (r *round) in(regions ...string) (nodes []*host) {
	for _, h := range r.nodes {
		if slices.Contains(regions, h.region) {
			nodes = append(nodes, h)
		}
	}
	return nodes
}

// except returns the nodes of all other regions.
func (r *round) except(regions ...string) (nodes []*host) {
	for _, h := range r.nodes {
		if !slices.Contains(regions, h.region) {
			nodes = append(nodes, h)
		}
	}
	return nodes
}

func ends(lists ...[]*host) (s set) {
	s = set{}
	for _, l := range lists {
		for _, h := range l {
			s[h.endpoint] = true
		}
	}
	return s
}

// clientsOf returns the clients whose nearest region is one of regions.
func (r *round) clientsOf(regions ...string) (hosts []*host, of []home) {
	for i, h := range homes {
		if slices.Contains(regions, nearest(h, sites)[0]) {
			hosts, of = append(hosts, r.clients[i]), append(of, h)
		}
	}
	return hosts, of
}

// without expects each client's nearest region that is not in gone.
func without(gone ...string) func(home) []string {
	return func(h home) []string {
		for _, name := range nearest(h, sites) {
			if !slices.Contains(gone, name) {
				return []string{name}
			}
		}
		return nil
	}
}

// either is like without, but also accepts the client's usual region.
func either(gone ...string) func(home) []string {
	return func(h home) []string { return append(without(gone...)(h), nearest(h, sites)[0]) }
}

// kill kills the nodes' processes or, if swallow is set, drops all their packets. mend undoes this.
func (r *round) kill(nodes []*host, swallow bool) (mend func()) {
	if swallow {
		return r.fw.apply(effect{from: ends(nodes), both: true, block: true})
	}
	for _, h := range nodes {
		h.process().kill(syscall.SIGKILL)
	}
	return func() {
		for _, h := range nodes {
			r.startEdge(h)
		}
	}
}

// recover repairs the fault. In the first round of a strict run it also measures the time until all nodes serve.
func (r *round) recover(mend func()) {
	r.collect()
	mend()
	// Any region is acceptable during recovery.
	r.t.expecting(func(h home) []string { return nearest(h, withOceania()) })
	if *strict && *recovery && r.n == 0 {
		r.f.add("all serving again", 0, r.settled(heal))
	}
}

// restartEdges resets all edges between rounds. Otherwise flap damping would exclude a repeatedly failing node for
// minutes.
func (w *World) restartEdges(s setup) {
	w.t.Helper()
	var wg sync.WaitGroup
	for _, h := range w.nodes {
		wg.Go(func() { h.process().kill(syscall.SIGKILL) })
	}
	wg.Wait()

	changesData := w.setup.hasOwnData() || s.hasOwnData()
	w.setup = s
	if changesData {
		w.replaceData()
	}

	for _, h := range w.nodes {
		w.write(h, sites)
		w.startEdge(h)
	}
	w.settled(heal)
}

// wait lets a fault last for d, or longer without -strict.
func (r *round) wait(d time.Duration) {
	if !*strict {
		d = d * 3 / 2
	}
	wait(d)
}

// outlast returns how long a fault must last so that a check of limit can fail.
func outlast(limit time.Duration) time.Duration { return allowed(limit) + limit }

// wait lets the network run for d.
func wait(d time.Duration) { <-time.After(d) }

func nodeKilled(r *round) {
	victim := r.nodes[r.n/2%len(r.nodes)]
	broken := time.Now()
	mend := r.kill([]*host{victim}, r.n%2 == 1)
	wait(outlast(failover))
	outs := r.collect()
	r.noFailures("clients of other regions failed", outs, not(of(victim.region)))
	r.recoveryTime(outs, of(victim.region), broken)
	r.recover(mend)
}

func regionKilled(r *round) {
	victim := sites[r.n/2%len(sites)].region
	swallow := r.n%2 == 0
	_, its := r.clientsOf(victim)
	decisions := r.watch(r.except(victim), its)
	broken := time.Now()
	mend := r.kill(r.in(victim), swallow)
	r.t.expecting(without(victim))
	wait(outlast(failover))
	outs := r.collect()
	named, by := lastNamed(decisions(), victim, broken)
	how := "refused"
	if swallow {
		how = "swallowed"
	}
	r.logf("%s, packets %s: last named after %s, by %s", victim, how, short(named), by)
	r.f.add("last named", failover, named)
	r.noFailures("clients of healthy regions failed", outs, not(of(victim)))
	r.recoveryTime(outs, of(victim), broken)
	r.recover(mend)
}

// of matches the outcomes of clients that are nearest to a region or contacted it first.
func of(region string) func(outcome) bool {
	return func(o outcome) bool { return o.entry == region || o.nearest == region }
}

func and(a, b func(outcome) bool) func(outcome) bool {
	return func(o outcome) bool { return a(o) && b(o) }
}

func not(a func(outcome) bool) func(outcome) bool { return func(o outcome) bool { return !a(o) } }

// recoveryTime records how soon the matching clients succeed again after a fault. The limit applies to clients that
// retry.
func (r *round) recoveryTime(outs []outcome, is func(outcome) bool, broken time.Time) {
	alone, retried := recoveryTime(outs, broken, and(is, failed)), recoveryTime(outs, broken, and(is, lost))
	r.f.add("failed until", 0, alone)
	r.f.add("failed in spite of a retry until", failover, retried)
	if alone > failover {
		r.logf("the last failures:%s",
			examples(outs, func(o outcome) bool { return is(o) && o.err != nil && o.begin.Sub(broken) > failover }, 3))
	}
	if alone == never {
		r.failf("clients still failed %s after the break", outlast(failover))
	}
}

// noFailures checks that no matching request failed.
func (r *round) noFailures(what string, outs []outcome, is func(outcome) bool) {
	if n := count(outs, and(is, failed)); n > 0 {
		r.failf("%s: %d of %d requests:%s", what, n, count(outs, is), examples(outs, and(is, failed), 3))
	}
}

func anybody(outcome) bool { return true }

func (r *round) failf(format string, args ...any) {
	r.f.fail("round %d: %s", r.n+1, fmt.Sprintf(format, args...))
}

// allowed returns a time limit, extended without -strict.
func allowed(limit time.Duration) time.Duration {
	if *strict {
		return limit
	}
	return patience * limit
}

// pause returns the time between two requests of a loop, extended without -strict.
func pause(usual time.Duration) time.Duration {
	if *strict {
		return usual
	}
	return patience * usual
}

func (r *round) logf(format string, args ...any) {
	r.World.t.Logf("%s %d: %s", r.f.name, r.n+1, fmt.Sprintf(format, args...))
}

// collect adds the new outcomes to the figures. It first waits for requests older than a second, so that hanging
// requests are counted.
func (r *round) collect() []outcome {
	r.t.ended(time.Now().Add(-time.Second))
	outs := slices.DeleteFunc(r.t.take(), func(o outcome) bool { return o.begin.Before(r.begin) })
	r.f.outs = append(r.f.outs, outs...)
	return outs
}
