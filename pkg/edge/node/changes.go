package node

import (
	"context"
	"time"

	"mirrornet/pkg/util/wake"
)

const (
	// restFactor is the pause after a refresh, as a multiple of the time that the refresh took.
	restFactor = 9
	// maxRest limits that pause, because a failover waits for it.
	maxRest = 200 * time.Millisecond
)

// changes collects the frequent changes of the network: probe results and statements. They are most frequent when
// nodes are short of CPU time, so those that arrive during a refresh or its pause share the next refresh.
type changes struct {
	pending chan struct{} // capacity 1
}

func newChanges() changes { return changes{pending: make(chan struct{}, 1)} }

// notice asks for a refresh. It does not block.
func (c changes) notice() {
	select {
	case c.pending <- struct{}{}:
	default:
	}
}

// follow calls refresh after each notice, until ctx ends.
func (c changes) follow(ctx context.Context, refresh func()) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.pending:
		}

		began := time.Now()
		refresh()
		rest := min(restFactor*time.Since(began), maxRest)

		if !wake.After(ctx, rest) {
			return
		}
	}
}
