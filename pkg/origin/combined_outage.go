package origin

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// outagePoll is how often a request that waits for the upstream server looks whether that server counts as down.
const outagePoll = time.Second

// gaveUp is the failure of a request that has stopped waiting for a server that is down.
var gaveUp = &recording{status: http.StatusGatewayTimeout}

// unlessFailing sends the client the response of serve, and returns nil. It returns an error response instead of
// sending it. While the upstream server counts as down, it does not wait long. A mirror's fetch goes on regardless.
func (h *Handler) unlessFailing(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) (failure *recording) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()

	// Either the response begins, or the wait ends.
	var decided atomic.Bool
	go func() {
		if h.awaitOutage(ctx) && decided.CompareAndSwap(false, true) {
			cancel()
		}
	}()

	inTime := false
	out := catchFailure(w, func(status int) bool {
		inTime = decided.CompareAndSwap(false, true)

		conditionFailed := status == http.StatusPreconditionFailed || status == http.StatusRequestedRangeNotSatisfiable
		return !inTime || (status >= http.StatusBadRequest && !conditionFailed)
	})
	serve(out, r.WithContext(ctx))

	if !inTime {
		return gaveUp
	}
	return out.failure
}

// awaitOutage returns true once the upstream server counts as down, and false if ctx ends first.
func (h *Handler) awaitOutage(ctx context.Context) bool {
	if h.cfg.UpstreamStatus == nil {
		return false
	}

	tick := time.NewTicker(outagePoll)
	defer tick.Stop()

	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return false
		}

		if h.cfg.UpstreamStatus().State == apispec.UpstreamDown {
			return true
		}
	}
}

// isOutage reports whether a status of the fallback says nothing about the data.
func isOutage(status int) bool {
	return status >= http.StatusInternalServerError || status == http.StatusTooManyRequests
}
