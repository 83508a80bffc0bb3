//go:build linux

package world

import (
	"fmt"
	"time"
)

const (
	// slowDelay exceeds the timeout of every probe, and leaves a client half of answerTime for the network.
	slowDelay = 2500 * time.Millisecond
	// slowNoticed is the limit for all nodes to find that an origin is slow, or fast again.
	slowNoticed = 10 * time.Second
	// slowAnnounced is the time for a node's finding to reach the other nodes' probes.
	slowAnnounced = 2 * time.Second
)

// originIsSlow delays every response of one origin, and then of both. Misses must go to the faster origin while there
// is one, and then be slow. All regions must stay in service.
func originIsSlow(r *round) {
	defer r.delayOrigins(0, 0)
	begin := time.Now()

	r.collect()
	r.delayOrigins(slowDelay, 0)
	r.awaitSlowOrigins("one is known as slow", 1)
	for _, k := range r.missEverywhere("miss with a faster origin", 0, slowDelay) {
		if k.fetches[1].Load() == 0 {
			r.failf("%s did not come from the faster origin", k.target)
		}
	}
	r.noFailures("clients failed although one origin was fast", r.collect(), anybody)

	// A slow origin looks hung until its first response, so misses may fail before that.
	r.delayOrigins(slowDelay, slowDelay)
	known := r.awaitSlowOrigins("both are known as slow", 2)
	r.missEverywhere("miss with slow origins", slowDelay, answerTime)
	wait(hold)

	r.delayOrigins(0, 0)
	r.awaitSlowOrigins("both are known as fast", 0)
	r.missEverywhere("miss after the recovery", 0, slowDelay)

	outs := r.collect()
	r.noFailures("clients failed although the origins responded", outs,
		func(o outcome) bool { return o.begin.After(known) })
	if n := count(outs, wrong); n > 0 {
		r.failf("%d of %d requests to another region:%s", n, len(outs), examples(outs, wrong, 3))
	}
	if n, c := mostPerMinute(r.changes(r.nodes, begin), "edge"); n > 0 {
		r.failf("%s found %s %s", c.node, c.target, c.state)
	}
}

func (w *World) delayOrigins(first, second time.Duration) {
	w.stamper.delays[0].Store(int64(first))
	w.stamper.delays[1].Store(int64(second))
}

// awaitSlowOrigins waits until every node reports both origins as serving, and want of them as slow. It returns the
// time from which all nodes act on that.
func (r *round) awaitSlowOrigins(what string, want int) time.Time {
	took, err := until(outlast(slowNoticed), func() error {
		for _, h := range r.nodes {
			report, err := r.report(h)
			if err != nil {
				return err
			}

			slow := 0
			for _, o := range report.Origins {
				if o.State != "serving" {
					return fmt.Errorf("origin %d of %s is %s", o.Order, h.name, o.State)
				}
				if o.Slow {
					slow++
				}
			}
			if slow != want {
				return fmt.Errorf("%s has %d slow origins, want %d", h.name, slow, want)
			}
		}
		return nil
	})
	if err != nil {
		r.failf("%s: %v", what, err)
	}
	r.f.add(what, slowNoticed, took)

	wait(slowAnnounced)
	return time.Now()
}

// missEverywhere requests a new key on each node, and returns the keys. Each response must take between least and
// limit.
func (r *round) missEverywhere(what string, least, limit time.Duration) []*key {
	keys := r.stamper.newDocument(len(r.nodes), 0).keys

	onAll(r.nodes, func(i int, h *host) {
		s := r.sample(h, keys[i], false)
		took := time.Since(s.begin)

		r.f.add(what, limit, took)
		if s.err != nil || took < least {
			r.failf("%s, after %s: %v", what, short(took), s)
		}
	})
	return keys
}
