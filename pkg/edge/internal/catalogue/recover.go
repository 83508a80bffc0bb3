package catalogue

import (
	"sync"
	"time"
)

// comparisonLife is how long a comparison with the siblings counts, from its beginning. It is shorter than
// unprobedWait, the least time for which a sibling that has switched holds its new data back from clients.
const comparisonLife = unprobedWait / 2

// A comparison is one round of requests for the siblings' data.
type comparison struct {
	began time.Time
	done  chan struct{}
}

// CompareWithSiblings returns once this node has followed any switch that a sibling may already have delivered, or
// after two seconds. It calls waiting before it blocks.
//
// It is for a node that recovers from a freeze. The siblings cannot tell that node of a switch, because their requests
// wait behind thousands of dead connections. Its own requests are not delayed in that way.
func (c *Keeper) CompareWithSiblings(waiting func()) {
	recent := c.recentComparison()
	if recent == nil {
		return
	}

	select {
	case <-recent.done:
		return
	default:
	}

	waiting()

	select {
	case <-recent.done:
	case <-time.After(maxPause):
	}
}

// recentComparison starts a comparison, unless the last one still counts. It returns nil if Run is not active.
func (c *Keeper) recentComparison() *comparison {
	c.mu.Lock()
	defer c.mu.Unlock()

	p := c.poller.Load()
	if p == nil {
		return nil
	}
	if p.compared != nil && time.Since(p.compared.began) < comparisonLife {
		return p.compared
	}

	next := &comparison{began: time.Now(), done: make(chan struct{})}
	p.compared = next

	p.running.Go(func() {
		defer close(next.done)
		p.followAnySibling()
	})
	return next
}

// followAnySibling asks all siblings, and follows one that is ahead. Each gets the full time, because probes from
// before the freeze do not tell whether it is reachable.
func (p *poller) followAnySibling() {
	var all sync.WaitGroup
	defer all.Wait()

	for _, sibling := range p.siblings() {
		all.Go(func() {
			theirs, _ := p.ask(p.ctx, sibling, maxPause, nil)
			if theirs != nil {
				p.follow(theirs, false)
			}
		})
	}
}
