package gossip

import (
	"context"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/internal/wake"
)

// This file keeps a node in the network, by rounds of join attempts. seed.go decides which addresses of a seed a round
// tries.

// extraPushPulls is the number of push/pulls in the seconds after joining. When many nodes start at once, the first
// push/pull is incomplete, and the next regular one may be a minute away.
const extraPushPulls = 2

// standing is this node's place in the network at one moment.
type standing struct {
	living    map[netip.AddrPort]bool // the gossip addresses of the other live members
	contested bool                    // a node at another address has claimed this node's name during the last round
}

func (s standing) alone() bool { return len(s.living) == 0 }

// A joiner holds what one round of join attempts passes on to the next.
type joiner struct {
	gossip        *Gossip
	seeds         []*seed
	contested     bool          // as in standing
	pushPullsLeft int           // of extraPushPulls
	backoff       time.Duration // the pause after the next round that needs a retry
}

func (g *Gossip) newJoiner() *joiner {
	j := &joiner{gossip: g, pushPullsLeft: extraPushPulls, backoff: g.conf.joinMin}
	for _, text := range g.conf.Join {
		j.seeds = append(j.seeds, newSeed(text))
	}
	return j
}

// join keeps this node in the network until ctx ends.
func (g *Gossip) join(ctx context.Context) {
	j := g.newJoiner()

	for {
		result := j.runRound(ctx)
		pause := j.nextPause(result)

		// The random part keeps nodes that started together from all joining at the same moments.
		running := wake.After(ctx, pause/2+rand.N(pause/2+1))
		if !running {
			return
		}
	}
}

// roundResult is the situation after a round.
type roundResult struct {
	standing
	seedFailed bool
}

// runRound makes one round of attempts, all at once, and waits for them.
func (j *joiner) runRound(ctx context.Context) roundResult {
	g := j.gossip
	living, dead := g.members.peers()
	before := standing{living: living, contested: j.contested}

	var attempts sync.WaitGroup
	var seedFailed atomic.Bool
	for _, s := range j.seeds {
		attempts.Go(func() {
			works := g.joinSeed(ctx, s, before)
			if !works {
				seedFailed.Store(true)
			}
		})
	}

	// A dead member may only be cut off. Trying one heals a partition even if no seed lies in the other half.
	if len(dead) > 0 {
		attempts.Go(func() { g.joinAny(dead) })
	}

	if before.alone() {
		// The node must catch up again once it has found the network.
		j.pushPullsLeft = extraPushPulls
	} else if j.pushPullsLeft > 0 {
		j.pushPullsLeft--
		attempts.Go(func() { g.joinAny(slices.Collect(maps.Keys(living))) })
	}

	attempts.Wait()
	g.joinFails.Store(seedFailed.Load())

	j.contested = g.members.takeContested()
	livingAfter, _ := g.members.peers()
	after := standing{living: livingAfter, contested: j.contested}
	return roundResult{standing: after, seedFailed: seedFailed.Load()}
}

// joinAny joins through one of the addresses, chosen at random. It ignores a failure, which is usual at a dead member.
func (g *Gossip) joinAny(addrs []netip.AddrPort) {
	_ = g.joinAddr(addrs[rand.N(len(addrs))])
}

// nextPause returns the longest pause before the next round, and updates the backoff.
func (j *joiner) nextPause(result roundResult) time.Duration {
	conf := &j.gossip.conf

	// The first retries come quickly, because the other node may just be starting.
	if j.needsRetry(result) {
		pause := j.backoff
		j.backoff = min(2*j.backoff, conf.joinMax)
		return pause
	}
	j.backoff = conf.joinMin

	// The node has just joined, and may still lack members and statements.
	if j.pushPullsLeft > 0 && !result.alone() {
		return conf.joinMax / 5
	}
	return conf.joinMax / 2
}

// needsRetry reports whether a round has left this node outside the network, or outside a part of it.
func (j *joiner) needsRetry(result roundResult) bool {
	// The seed may lead to nodes that this one does not know.
	if result.seedFailed {
		return true
	}

	// If this node has moved, the others accept it as soon as they find its old address dead.
	if result.contested {
		return true
	}

	// A node without seeds is meant to be alone until others join it.
	return result.alone() && len(j.seeds) > 0
}
