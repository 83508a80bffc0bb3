package main

import (
	"mirrornet/pkg/observe"
	"mirrornet/pkg/upstream"
)

func observeQueue(t *upstream.Transport, metrics *observe.Metrics, labels map[string]string) {
	metrics.Gauge("mirrornet_upstream_paused_until_seconds",
		"Unix time until which requests to the upstream server are paused after it refused some; 0 if not paused.", labels,
		func() float64 {
			until := t.PausedUntil()
			if until.IsZero() {
				return 0
			}
			return float64(until.Unix())
		})
	metrics.Gauge("mirrornet_upstream_queue_length", "Requests that wait for their turn at the upstream server.", labels,
		func() float64 { return float64(t.QueueStats().Waiting) })
	metrics.Gauge("mirrornet_upstream_down", "1 if the upstream server fails, so that misses get 503 at once.", labels,
		func() float64 {
			if t.QueueStats().Down {
				return 1
			}
			return 0
		})

	metrics.Counter("mirrornet_upstream_requests_total", "Requests sent to the upstream server.", labels,
		func() float64 { return float64(t.QueueStats().Sent) })
	metrics.Counter("mirrornet_upstream_combined_total", "GET requests that were answered from a shared POST.", labels,
		func() float64 { return float64(t.QueueStats().Combined) })
	metrics.Counter("mirrornet_upstream_retries_total", "Requests to the upstream server that were repeated.", labels,
		func() float64 { return float64(t.QueueStats().Retried) })
	metrics.Counter("mirrornet_upstream_queue_full_total", "Requests that found the queue full.", labels,
		func() float64 { return float64(t.QueueStats().TurnedAway) })
}
