package upstream

import (
	"context"
	"net/http"
	"time"
)

var errNotRenewed = temporary(http.StatusServiceUnavailable,
	"the upstream API is down, so the mirror cannot renew a purged response")

// untilOutage returns the context for a request that follows a purge. While the server counts as down, that request
// waits only as long as one with a stale response, although its fetch goes on. A server that hangs would otherwise keep
// the edge from falling back on a softly purged copy. The caller calls answered once it has a response or an error.
func (c *call) untilOutage(ctx context.Context) (_ context.Context, answered func()) {
	ctx, giveUp := context.WithCancelCause(ctx)
	done, down := make(chan struct{}), c.transport.sender.monitor.Down()

	go func() {
		select {
		case <-done:
			return
		case <-down:
		}

		select {
		case <-done:
		case <-time.After(staleAfter):
			giveUp(errNotRenewed)
		}
	}()
	return ctx, func() { close(done) }
}
