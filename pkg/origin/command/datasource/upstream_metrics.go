package datasource

import (
	"cmp"
	"math"

	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/observe"
)

// observeStatus publishes what the network page shows about the upstream server.
func observeStatus(read func() apispec.UpstreamStatus, metrics *observe.Metrics, labels map[string]string) {
	type status = apispec.UpstreamStatus
	gauge := func(name, help string, value func(status) float64) {
		metrics.Gauge(name, help, labels, func() float64 { return value(read()) })
	}

	is := func(state apispec.UpstreamState) func(status) float64 {
		return func(s status) float64 { return oneIf(s.State == state) }
	}
	gauge("mirrornet_upstream_down", "1 if the upstream server fails, so that misses get 503 at once.",
		is(apispec.UpstreamDown))
	gauge("mirrornet_upstream_slow", "1 if the upstream server answers, but late.", is(apispec.UpstreamSlow))
	gauge("mirrornet_upstream_offline", "1 if the mirror contacts no server.", is(apispec.UpstreamOffline))
	gauge("mirrornet_upstream_state_since_seconds", "Unix time since which the upstream server is up, slow or down.",
		func(s status) float64 { return float64(max(s.Since.Unix(), 0)) })

	gauge("mirrornet_upstream_quota_left", "Requests that the upstream server still allows; NaN if it states no quota.",
		func(s status) float64 {
			if s.Quota == nil {
				return math.NaN()
			}
			return float64(s.Quota.Left)
		})
	gauge("mirrornet_upstream_quota_limit", "The upstream server's whole quota; NaN if it states none.",
		func(s status) float64 {
			if s.Quota == nil {
				return math.NaN()
			}
			return float64(s.Quota.Limit)
		})

	gauge("mirrornet_upstream_queue_length", "Requests that wait for their turn at the upstream server.",
		func(s status) float64 { return float64(s.Waiting) })
	gauge("mirrornet_upstream_running_requests", "Requests that the upstream server is working on.",
		func(s status) float64 { return float64(s.Running) })
	gauge("mirrornet_upstream_stored_answers", "Answers in the cache folder, or in memory if there is no folder.",
		func(s status) float64 { return float64(s.StoredAnswers) })

	gauge("mirrornet_upstream_outage_answered", "Requests that the mirror answered during the latest outage.",
		func(s status) float64 { return float64(orZero(s.Outage).Answered) })
	gauge("mirrornet_upstream_outage_failed", "Requests that the mirror could not answer during the latest outage.",
		func(s status) float64 { return float64(orZero(s.Outage).Failed) })
}

func orZero[T any](p *T) *T { return cmp.Or(p, new(T)) }

func observeQueue(t *upstream.Transport, metrics *observe.Metrics, labels map[string]string) {
	metrics.Gauge("mirrornet_upstream_paused_until_seconds",
		"Unix time until which requests to the upstream server are paused after it refused some; 0 if not paused.", labels,
		func() float64 { return float64(max(t.PausedUntil().Unix(), 0)) })

	metrics.Counter("mirrornet_upstream_requests_total", "Requests sent to the upstream server.", labels,
		func() float64 { return float64(t.QueueStats().Sent) })
	metrics.Counter("mirrornet_upstream_combined_total", "GET requests that were answered from a shared POST.", labels,
		func() float64 { return float64(t.QueueStats().Combined) })
	metrics.Counter("mirrornet_upstream_retries_total", "Requests to the upstream server that were repeated.", labels,
		func() float64 { return float64(t.QueueStats().Retried) })
	metrics.Counter("mirrornet_upstream_queue_full_total", "Requests that found the queue full.", labels,
		func() float64 { return float64(t.QueueStats().TurnedAway) })
}

// oneIf returns the value of a gauge for a condition.
func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}
