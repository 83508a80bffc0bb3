package edge

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/util/limit/ratelimit"
	"mirrornet/pkg/util/observe"
)

// blocker applies the operators' blocks.
type blocker struct {
	blocks   *drain.Blocks
	metrics  *observe.Metrics
	now      func() time.Time
	counters *ratelimit.Local // by subject
}

// of returns a request's [miss.Request.Block]. Only the first node blocks, because other clients may share a request
// between nodes.
func (bl *blocker) of(ex *exchange) func() error {
	if ex.block != nil || ex.fromEdge() || ex.page != nil {
		return ex.block
	}

	matching := bl.blocks.Matching(ex.client, first(ex.request.Header["User-Agent"]))
	if len(matching) > 0 {
		ex.block = sync.OnceValue(func() error { return bl.take(matching) })
	}
	return ex.block
}

// take counts a miss against its blocks. The strictest comes first, so that a miss which it refuses does not use up the
// allowance of other clients.
func (bl *blocker) take(blocks []drain.Block) error {
	slices.SortFunc(blocks, func(a, b drain.Block) int {
		return cmp.Or(a.PerSecond-b.PerSecond, b.Until.Compare(a.Until))
	})

	for _, b := range blocks {
		count, _ := bl.counters.Add(context.Background(), b.Subject(), time.Second) // never fails
		if count > b.PerSecond {
			bl.metrics.Limited("blocked")
			return bl.refusal(b)
		}
	}
	return nil
}

func (bl *blocker) refusal(b drain.Block) *failure {
	effect, wait := "blocked", b.Until.Sub(bl.now())
	if b.PerSecond > 0 {
		effect, wait = fmt.Sprintf("limited to %d per second", b.PerSecond), time.Second
	}

	message := fmt.Sprintf("uncached requests from %s are %s %s", b.Subject(), effect, b.End())
	if b.Why != "" {
		message += ": " + b.Why
	}
	return &failure{status: http.StatusTooManyRequests, message: message, blocked: true,
		retryAfter: max(1, int(math.Ceil(wait.Seconds())))}
}
