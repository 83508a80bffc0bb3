//go:build linux

package world

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/protocol/status"
)

// purgeInPartition cuts a region off from the other nodes, and purges one document on each side.
func purgeInPartition(r *round) {
	victim := []string{"asia", "europe", "samerica"}[r.n%3]
	sides := [][]*host{r.in(victim), r.except(victim)}
	audits := []*audit{r.startAudit(), r.startAudit()}
	mend := r.fw.apply(effect{from: ends(sides[0]), to: ends(sides[1]), both: true, block: true})
	onAll(audits, func(i int, a *audit) { r.wantMissing(a.purge(sides[i][0], a.document.byTag()), sides[1-i]...) })
	for i, side := range sides {
		for _, h := range side {
			r.within(heal, "the partition is noticed", func() error { return r.reaches(h, sides[1-i], false) })
			r.wantStored(h, audits[1-i].document) // this also shows that the samples detect an old response
		}
	}
	mended := time.Now()
	mend()
	onAll(audits, func(i int, a *audit) {
		missed := sides[1-i]
		reconnected := make([]time.Time, len(missed))
		onAll(missed, func(j int, h *host) {
			// Flap damping can keep a node out of the status, so the link counts as restored after the limit.
			until(allowed(catchUp), func() error { return r.reaches(h, sides[i], true) })
			reconnected[j] = time.Now()
		})
		for j, h := range missed {
			a.require(h, reconnected[j], "reconnected")
		}
		r.f.add("last old response after mending", catchUp, a.converged(missed, mended))
	})
	for _, a := range audits {
		a.finish()
	}
}

// wantStored checks that a node that is cut off still serves the first version of a document. A slow memcached read
// counts as a miss, which replaces that key. A node without memory therefore gets four keys to try.
func (r *round) wantStored(h *host, d *document) {
	keys := d.keys[1:2]
	if slices.Contains(r.setup.noMemory, h.name) {
		keys = d.keys[1:5]
	}

	var s sample
	for _, k := range keys {
		s = r.sample(h, k, false)
		if s.version == 1 {
			return
		}
	}
	r.failf("a node that is cut off does not serve its stored response: %+v", s)
}

// reaches checks whether a node reports one of others as serving.
func (w *World) reaches(h *host, others []*host, want bool) error {
	report, err := w.report(h)
	if err == nil && want != slices.ContainsFunc(report.Nodes, func(n status.Node) bool {
		return n.State == "serving" && slices.Contains(names(others), n.Name)
	}) {
		return fmt.Errorf("%s reaches %v: %v", h.name, names(others), !want)
	}
	return err
}

// purgeWithNodeKilled kills one node while a purge is on the way to it, and a region after it has confirmed. All
// restart with their old memcached. The region can then reach no other node, so it depends on its saved log.
func purgeWithNodeKilled(r *round) {
	a := r.startAudit()
	issuer, early, late := r.in("europe")[0], r.in("asia")[r.n%2], r.in("africa")
	mend := r.fw.apply(effect{to: set{early.endpoint: true}, later: time.Second})
	var purging sync.WaitGroup
	purging.Go(func() { r.wantMissing(a.purge(issuer, a.document.byTag()), early) })
	wait(100 * time.Millisecond)
	restartEarly := r.kill([]*host{early}, false)
	mend()
	purging.Wait()
	restartLate := r.kill(late, false)
	defer r.fw.apply(effect{from: ends(late), to: ends(r.except("africa")), both: true, block: true})()
	restarted := time.Now()
	a.require(early, restarted, "restarted")
	restartEarly()
	restartLate()
	r.f.add("last old response after the restart", 0, a.converged(r.nodes, restarted))
	a.finish()
}

// purgeWithIssuerKilled kills the issuer before it has a receipt. Its purge has reached only one distant node, which
// must pass it on.
func purgeWithIssuerKilled(r *round) {
	a := r.startAudit()
	issuer, witness := r.in("useast")[r.n%2], r.in("asia")[0]
	others := slices.DeleteFunc(slices.Clone(r.nodes), func(h *host) bool { return h == issuer || h == witness })
	applied := r.metric(witness, "mirrornet_purges_applied_total")
	mend := r.fw.apply(effect{from: set{issuer.endpoint: true}, to: ends(others), block: true})
	a.document.version.Add(1)
	var purging sync.WaitGroup
	purging.Go(func() {
		if receipt, err := r.sendPurge(issuer, a.document.byTag()); err == nil {
			r.failf("the issuer finished before it was killed: %+v", receipt)
		}
	})
	r.within(hold, "the purge reaches "+witness.name, func() error {
		if r.metric(witness, "mirrornet_purges_applied_total") == applied {
			return errors.New("no purge was applied")
		}
		return nil
	})
	restart := r.kill([]*host{issuer}, false)
	killed := time.Now()
	purging.Wait()
	mend()
	r.f.add("last old response after the kill", catchUp, a.converged(others, killed))
	a.require(issuer, time.Now(), "restarted")
	restart()
	a.finish()
}

// purgeWithMemcachedStopped suspends every memcached during a purge. They continue with their old content. One region
// also loses its memory by a restart, before it can write to memcached again.
func purgeWithMemcachedStopped(r *round) {
	a := r.startAudit()
	signal := func(s syscall.Signal) {
		for _, h := range r.nodes {
			if err := h.memcached.cmd.Process.Signal(s); err != nil {
				r.failf("memcached of %s: %v", h.name, err)
			}
		}
	}
	signal(syscall.SIGSTOP)
	begin := time.Now()
	r.wantMissing(a.purge(r.nodes[r.n%len(r.nodes)], a.document.byTag()))
	r.f.add("last old response", 0, a.converged(r.nodes, begin))
	restart := r.kill(r.in("asia"), false)
	signal(syscall.SIGCONT)
	restart()
	a.converged(r.nodes, begin)
	r.fill(a.document.keys[:2]) // waits until the nodes without memory use memcached again
	a.finish()
}

// purgeFromEveryNode purges in all ways. Every second purge follows at once, and so meets the fetches of the first.
func (a *audit) purgeFromEveryNode(check func(rollout.Receipt)) {
	var urls []string
	for _, k := range a.document.keys {
		urls = append(urls, "http://"+canonical+k.target)
	}
	requests := []purge.Request{a.document.byTag(), {URLs: urls}, {Prefixes: []string{keyPath}},
		{Tags: []string{a.document.tag}, Soft: true}, {All: true}}
	for i := 0; i < len(a.nodes); i += 2 {
		begin := time.Now()
		for j := i; j < i+2; j++ {
			check(a.purge(a.nodes[j], requests[(j+a.n)%len(requests)]))
		}
		a.converged(a.nodes, begin)
		a.f.add("last old response", 0, a.lastOld(a.nodes, a.document.version.Load()-1, begin))
		a.fill(a.document.keys[:2]) // a purge from a fast clock must not invalidate later responses
	}
}

// purgeWithSkewedClocks purges from nodes whose clocks are right, five minutes fast and five minutes slow.
func purgeWithSkewedClocks(r *round) {
	r.checkClocks()
	a := r.startAudit()
	a.purgeFromEveryNode(func(receipt rollout.Receipt) { r.wantMissing(receipt) })
	a.finish()
	r.noFailures("clients failed", r.collect(), anybody)
}

// purgeWithLoss drops 5% of all packets. Repeated losses can delay a confirmation past the receipt.
func purgeWithLoss(r *round) {
	a := r.startAudit()
	defer r.fw.apply(effect{loss: 0.05})()
	var missing []string
	a.purgeFromEveryNode(func(receipt rollout.Receipt) { missing = append(missing, receipt.Missing()...) })
	lines := len(r.nodes) * len(r.nodes)
	r.logf("%d of %d confirmations are missing", len(missing), lines)
	if len(missing) > lines/20 {
		r.failf("more than 5%% of the confirmations are missing: %v", missing)
	}
	a.finish()
}

// manyTagsLimit covers the range in docs/performance.md. All nodes apply the tags at once, on the same cores.
const manyTagsLimit = 2 * time.Second

// purgeSpeed times 100 purges of one tag and 10 purges of 10,000 tags. The clients and an audit supply the load.
func purgeSpeed(r *round) {
	var longest time.Duration
	for _, a := range r.nodes {
		for _, b := range r.nodes {
			longest = max(longest, oneWay(a.endpoint, b.endpoint))
		}
	}
	limit := longest*12/10 + 20*time.Millisecond
	r.logf("the longest one-way delay is %s, so the limit is %s", short(longest), short(limit))
	load := r.startAudit()
	for series := range 11 {
		var keys []*key
		for range r.nodes {
			keys = append(keys, r.stamper.newDocument(1, 0).keys...)
		}
		r.fill(keys)
		for i, issuer := range r.nodes {
			if series < 10 {
				r.timePurge("one tag", limit, issuer, keys[i], 1)
			} else {
				r.timePurge("10,000 tags", manyTagsLimit, issuer, keys[i], 10_000)
			}
		}
	}
	load.finish()
	r.noFailures("clients failed", r.collect(), anybody)
}

// timePurge records the time from sending a purge until the last node's first request that gets the new version.
func (r *round) timePurge(what string, limit time.Duration, issuer *host, k *key, tags int) {
	request := k.document.byTag()
	for len(request.Tags) < tags {
		request.Tags = append(request.Tags, fmt.Sprintf("id:ENSG%011d", rand.IntN(300_000)))
	}
	r.fw.lateness.Store(0)
	version, begin := k.document.version.Add(1), time.Now()
	var purging sync.WaitGroup
	purging.Go(func() {
		receipt, err := r.sendPurge(issuer, request)
		if err != nil {
			r.failf("%v", err)
		}
		r.f.add(what+": receipt", 0, time.Since(begin))
		r.wantMissing(receipt)
	})
	effective := make([]time.Duration, len(r.nodes))
	onAll(r.nodes, func(i int, h *host) {
		effective[i] = never
		for wait(oneWay(issuer.endpoint, h.endpoint)); time.Since(begin) < hold; wait(3 * time.Millisecond) {
			if s := r.sample(h, k, true); s.version == version {
				effective[i] = s.begin.Sub(begin)
				return
			}
		}
	})
	purging.Wait()
	last := slices.Max(effective)
	r.f.add(what+": effective", limit, last)
	if last > limit {
		r.logf("%s from %s: effective on %s after %s; the forwarder was up to %s late", what, issuer.name,
			r.nodes[slices.Index(effective, last)].name, short(last), short(time.Duration(r.fw.lateness.Load())))
	}
}
