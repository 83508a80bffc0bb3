package observe

import "github.com/prometheus/client_golang/prometheus"

// filling counts where the cache's entries come from.
type filling struct{ originRequests, warmEntries, warmBytes prometheus.Counter }

func newFilling(reg prometheus.Registerer) filling {
	counter := func(name, help string) prometheus.Counter {
		c := prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
		reg.MustRegister(c)
		return c
	}
	return filling{
		counter("mirrornet_origin_requests_total", "Requests to origins, without probes and catalogue polls."),
		counter("mirrornet_warm_entries_total", "Cache entries that this process copied when it started."),
		counter("mirrornet_warm_bytes_total", "Stored size of the cache entries that this process copied."),
	}
}

// OriginRequest counts a request to an origin, whatever its result.
func (m *Metrics) OriginRequest() { m.filling.originRequests.Inc() }

// Warmed counts an entry that was copied from another node.
func (m *Metrics) Warmed(bytes int64) {
	m.filling.warmEntries.Inc()
	m.filling.warmBytes.Add(float64(bytes))
}
