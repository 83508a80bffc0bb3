package leader

import (
	"context"
	"time"

	"mirrornet/pkg/transport/fetch"
)

// comparisonLife is how long a comparison with the siblings counts, from its beginning. It is shorter than
// unprobedWait, the least time for which a sibling that has switched holds its new data back from clients.
const comparisonLife = unprobedWait / 2

// CompareWithSiblings returns once this node has followed any switch that a sibling may already have delivered, or
// after two seconds. It calls waiting before it blocks.
//
// It is for a node that recovers from a freeze. The siblings cannot tell that node of a switch, because their requests
// wait behind thousands of dead connections. Its own requests are not delayed in that way.
func (k *Keeper) CompareWithSiblings(waiting func()) {
	p := k.poller.Load()
	if p == nil {
		return
	}

	comparison := p.recentComparison()
	if comparison.Err() == nil {
		waiting()
		<-comparison.Done()
	}
}

// recentComparison asks all siblings, unless the last comparison still counts. The result ends with the comparison.
// Each sibling gets the full time, because probes from before the freeze do not tell whether it is reachable.
func (p *poller) recentComparison() context.Context {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.ctx.Err() != nil {
		return p.ctx
	}
	if p.comparison != nil && time.Since(p.comparedAt) < comparisonLife {
		return p.comparison
	}

	comparison, end := context.WithTimeout(p.ctx, maxPause)
	p.comparison, p.comparedAt = comparison, time.Now()

	p.running.Go(func() {
		defer end()
		forEach(p.siblings(), func(sibling fetch.Source) { _, _ = p.queryPeer(p.ctx, sibling, maxPause, false) })
	})
	return comparison
}
