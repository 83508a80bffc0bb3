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

	"mirrornet/pkg/util/wake"
)

// This file keeps a node in the network, by rounds of join tries. The rounds never stop, even if all is well.
// seed.go decides which addresses of a seed a round tries.

// extraPushPulls is the number of push/pulls in the seconds after joining. When many nodes start at once, the first
// push/pull is incomplete, and the next regular one may be a minute away.
const extraPushPulls = 2

// membership is a snapshot, taken between two rounds, of this node's peers and of whether its name is contested.
type membership struct {
	peerAddrs map[netip.AddrPort]bool // the gossip addresses of the other live members
	contested bool                    // another node used this node's name during the round before the snapshot
}

func (m membership) alone() bool { return len(m.peerAddrs) == 0 }

// A joiner holds what one round of join tries passes on to the next.
type joiner struct {
	gossip             *Gossip
	seeds              []*seed
	lastRoundContested bool          // a node at another address used this node's name during the last round
	pushPullsToDo      int           // the extra push/pulls that remain, one for each round
	backoff            time.Duration // the pause after the next round that fails
}

func (g *Gossip) newJoiner() *joiner {
	j := &joiner{gossip: g, pushPullsToDo: extraPushPulls, backoff: g.conf.joinMin}
	for _, text := range g.conf.Join {
		j.seeds = append(j.seeds, newSeed(text))
	}
	return j
}

// stayJoined keeps this node in the network until ctx ends.
func (g *Gossip) stayJoined(ctx context.Context) {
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
	membership
	seedFailed bool
}

// runRound makes one round of tries, all at once, and waits for them.
func (j *joiner) runRound(ctx context.Context) roundResult {
	g := j.gossip
	living, dead := g.members.peers()
	before := membership{peerAddrs: living, contested: j.lastRoundContested}

	var tries sync.WaitGroup
	var seedFailed atomic.Bool
	for _, s := range j.seeds {
		tries.Go(func() {
			works := g.joinSeed(ctx, s, before)
			if !works {
				seedFailed.Store(true)
			}
		})
	}

	// A dead member may only be cut off. Trying one heals a partition even if no seed lies in the other half.
	if len(dead) > 0 {
		tries.Go(func() { g.pushPullWithOne(dead) })
	}

	if before.alone() {
		// The node must catch up again once it has found the network.
		j.pushPullsToDo = extraPushPulls
	} else if j.pushPullsToDo > 0 {
		j.pushPullsToDo--
		tries.Go(func() { g.pushPullWithOne(slices.Collect(maps.Keys(living))) })
	}

	tries.Wait()
	g.joinFails.Store(seedFailed.Load())

	j.lastRoundContested = g.members.takeOwnConflict()
	livingAfter, _ := g.members.peers()
	after := membership{peerAddrs: livingAfter, contested: j.lastRoundContested}
	return roundResult{membership: after, seedFailed: seedFailed.Load()}
}

// pushPullWithOne tries a single address, chosen at random. It ignores a failure, which is usual at a dead member.
func (g *Gossip) pushPullWithOne(addrs []netip.AddrPort) {
	_ = g.pushPull(addrs[rand.N(len(addrs))])
}

// nextPause returns the pause before the next round, and updates the backoff. The caller shortens it by up to half.
func (j *joiner) nextPause(result roundResult) time.Duration {
	conf := &j.gossip.conf

	// The first retries come quickly, because the other node may just be starting. By default, the pause doubles from
	// 250 ms to 10 s.
	if j.hasFailed(result) {
		pause := j.backoff
		j.backoff = min(2*j.backoff, conf.joinMax)
		return pause
	}
	j.backoff = conf.joinMin

	// The node has just joined, and may still lack members and statements. By default, it pauses for 2 s.
	if j.pushPullsToDo > 0 && !result.alone() {
		return conf.joinMax / 5
	}

	// All is well. By default, the node looks for lost seeds and dead members after 5 s.
	return conf.joinMax / 2
}

// hasFailed reports whether this node is still outside the network after a round, or outside a part of it.
func (j *joiner) hasFailed(result roundResult) bool {
	// The seed may lead to nodes that this one does not know.
	if result.seedFailed {
		return true
	}

	// This node may have restarted at a new address, while the others still know its name at the old one. They accept
	// it once they find the old address dead, so the next try should come soon.
	if result.contested {
		return true
	}

	// A node without seeds is meant to be alone until others join it.
	return result.alone() && len(j.seeds) > 0
}
