//go:build linux

package world

import (
	"fmt"
	"slices"
	"time"
)

// regionIsolated cuts off a region together with its clients.
func regionIsolated(r *round) {
	victim := []string{"asia", "africa", "europe"}[r.n%3]
	nodes := r.in(victim)
	hosts, its := r.clientsOf(victim)
	inside := ends(nodes, hosts)
	r.t.hits.Store(true) // an isolated region can serve only cached responses
	wait(time.Second)
	r.collect()
	foreign := homes
	outer, inner := r.watch(r.except(victim), its), r.watchIsolated(nodes, foreign)
	broken := time.Now()
	mend := r.fw.apply(effect{from: inside, to: r.outside(inside), both: true, block: true})
	r.t.side.Store(&inside)
	r.t.expecting(func(h home) []string { return nearest(h, sites)[:1] })
	isolated, err := until(hold, func() error {
		for _, h := range nodes {
			if s, err := r.report(h); err != nil || !s.Isolated {
				return fmt.Errorf("%s does not know that it is isolated (%v)", h.name, err)
			}
		}
		return nil
	})
	if err != nil {
		r.failf("%v", err)
	}
	r.f.add("isolation known", 0, isolated)
	wait(outlast(failover) - time.Since(broken))
	named, by := lastNamed(outer(), victim, broken)
	r.logf("%s: last named after %s, by %s", victim, short(named), by)
	r.f.add("last named", failover, named)
	for _, d := range inner() {
		if d.isolated && d.action != "serve" {
			r.failf("%s was isolated, and would %s a client of %s to %s", d.node, d.action, d.client, d.region)
		}
	}
	r.recoveryTime(r.collect(), anybody, broken)
	r.wantStrandedAnswers(hosts[0], victim)
	r.t.side.Store(nil)
	r.recover(mend)
	r.t.hits.Store(false)
}

// wantStrandedAnswers asks the name servers of an isolated region for every hostname. They may be the last ones, so
// they must name their own region. They may only be cut off, so they must answer late and with a short TTL.
func (r *round) wantStrandedAnswers(client *host, isolated string) {
	const delay, ttl = 600 * time.Millisecond, 2 * time.Second

	asker := &resolver{w: r.World, at: client}
	for _, h := range r.in(isolated) {
		onAll(hostnames(), func(_ int, name string) {
			begin := time.Now()
			got, err := asker.ask(r.World.t.Context(), h, name)
			took, lasts := time.Since(begin), time.Until(got.until)

			switch {
			case err != nil:
				r.failf("%s: %v", name, err)
			case r.regionOf(got.addrs[0]) != isolated:
				r.failf("%s is isolated, and resolves %s to %v", h.name, name, got.addrs)
			case took < delay || lasts > ttl:
				r.failf("%s is isolated, and resolves %s after %s, for %s", h.name, name, short(took), short(lasts))
			}
		})
	}
}

// outside returns the endpoints that are not in inside.
func (r *round) outside(inside set) set {
	all := set{}
	for _, e := range r.fw.ends {
		if !inside[e] {
			all[e] = true
		}
	}
	return all
}

// halfPartition splits the network into two halves, each with an origin.
func halfPartition(r *round) {
	east := []string{"europe", "africa"}
	west := []string{"asia", "useast", "samerica"}
	easterners, eastern := r.clientsOf(east...)
	_, western := r.clientsOf(west...)
	half := ends(r.in(east...), easterners, r.origins[:1])
	inEast, inWest := r.watch(r.in(east...), western), r.watch(r.in(west...), eastern)
	broken := time.Now()
	mend := r.fw.apply(effect{from: half, to: r.outside(half), both: true, block: true})
	r.t.side.Store(&half)
	wait(outlast(failover))
	var last time.Duration
	for _, side := range []struct {
		decisions []decision
		gone      []string
	}{{inEast(), west}, {inWest(), east}} {
		for _, region := range side.gone {
			named, _ := lastNamed(side.decisions, region, broken)
			last = max(last, named)
		}
	}
	r.f.add("last named across", failover, last)
	r.recoveryTime(r.collect(), anybody, broken)
	r.t.side.Store(nil)
	r.recover(mend)
}

// oneLinkCut cuts the link between two regions. All other regions still reach both, so clients must notice nothing.
func oneLinkCut(r *round) {
	pairs := [][2]string{{"europe", "asia"}, {"useast", "samerica"}, {"africa", "asia"}}
	p := pairs[r.n%len(pairs)]
	a, b := r.in(p[0]), r.in(p[1])
	mend := r.fw.apply(effect{from: ends(a), to: ends(b), both: true, block: true})
	r.undisturbed(2 * hold)
	r.recover(mend)
}

// oneWayLoss drops packets of one direction.
func oneWayLoss(r *round) {
	begin := time.Now()
	var mend func()
	fails := failed
	switch r.n % 3 {
	case 0: // one region's packets never reach another
		mend = r.fw.apply(effect{from: ends(r.in("asia")), to: ends(r.in("europe")), block: true})
	case 1: // 10% of one region's packets are lost
		mend = r.fw.apply(effect{from: ends(r.in("africa")), loss: 0.1})
	default: // 5% of all packets are lost and 10% are duplicated, so clients may need their retry
		fails = lost
		mend = r.fw.apply(effect{loss: 0.05, repeat: 0.1})
	}
	r.undisturbedBut(2*hold, fails)
	r.steady(begin)
	r.recover(mend)
}

// slowRegion delays a region's outgoing packets by half a second.
func slowRegion(r *round) {
	begin := time.Now()
	slow := ends(r.in([]string{"asia", "samerica", "europe"}[r.n%3]))
	mend := r.fw.apply(effect{from: slow, to: r.outside(slow), later: 500 * time.Millisecond})
	wait(3 * hold)
	r.noFailures("clients failed", r.collect(), anybody)
	r.steady(begin)
	r.recover(mend)
}

// flappingLink takes all links of a region down and up repeatedly.
func flappingLink(r *round) {
	half := []time.Duration{time.Second, 3 * time.Second, 9 * time.Second}[r.n%3]
	victim := []string{"asia", "africa", "samerica"}[r.n%3]
	r.awaitProbes()

	_, its := r.clientsOf(victim)
	decisions := r.watch(r.except(victim), its)
	begin := time.Now()
	mend := r.fw.apply(effect{from: ends(r.in(victim)), both: true, flap: func(t time.Duration) bool {
		return t/half%2 == 0
	}})
	r.t.expecting(func(h home) []string { return append(without(victim)(h), nearest(h, sites)[0]) })
	wait(75 * time.Second)
	r.steady(begin, r.in(victim)...)
	moved := 0
	last := map[string]string{}
	for _, d := range decisions() {
		key := d.node + d.client
		if last[key] != "" && last[key] != d.nearest {
			moved++
		}
		last[key] = d.nearest
	}
	r.noFailures("clients of healthy regions failed", r.collect(), not(of(victim)))
	r.logf("%s, %s down and %s up: %d changes of decisions at %d nodes", victim, half, half, moved, len(r.except(victim)))
	r.recover(mend)
}

// steady checks that no node saw another node change state more than once a minute. Changes of origins move no client,
// so they are only logged.
//
// A node that was cut off believes the other regions as soon as it returns, so the outages that it excuses do not count.
func (r *round) steady(since time.Time, cutOff ...*host) {
	all := r.changes(r.nodes, since)
	for _, h := range cutOff {
		all = slices.DeleteFunc(all, func(c change) bool { return c.node == h.name && c.isExcused })
	}

	most, c := mostPerMinute(all, "edge")
	ofOrigins, o := mostPerMinute(all, "origin")
	r.logf("changes within a minute: %d at most of one node (%s of %s); %d of one origin (%s of %s)",
		most, c.node, c.target, ofOrigins, o.node, o.target)
	if most > 1 {
		series := slices.DeleteFunc(all, func(d change) bool { return d.node != c.node || d.target != c.target })
		r.failf("%d changes of %s within a minute, in the log of %s: %v", most, c.target, c.node, series)
	}
}

// undisturbed checks that no request fails or goes to a wrong region for the duration d.
func (r *round) undisturbed(d time.Duration) { r.undisturbedBut(d, failed) }

// undisturbedBut is like undisturbed, with fails as the definition of a failure.
func (r *round) undisturbedBut(d time.Duration, fails func(outcome) bool) {
	r.collect()
	wait(d)
	outs := r.collect()
	if n := count(outs, fails); n > 0 {
		r.failf("clients failed: %d of %d requests:%s", n, len(outs), examples(outs, fails, 3))
	}
	if n := count(outs, wrong); n > 0 {
		r.failf("%d of %d requests to another region:%s", n, len(outs), examples(outs, wrong, 3))
	}
}

// originsUnreachable cuts three regions off from all origins. Once they notice, they must fetch misses through the
// other regions.
func originsUnreachable(r *round) {
	r.collect()
	broken := time.Now()
	mend := r.fw.apply(effect{from: ends(r.in("asia", "africa", "samerica")), to: ends(r.origins), both: true,
		block: true})
	r.wait(3 * hold)
	outs := r.collect()
	r.f.add("failed until", failover, recoveryTime(outs, broken, failed))
	if n := count(outs, wrong); n > 0 {
		r.failf("%d of %d requests to another region:%s", n, len(outs), examples(outs, wrong, 3))
	}
	r.recover(mend)
}
