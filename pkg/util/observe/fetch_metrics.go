package observe

import "github.com/prometheus/client_golang/prometheus"

// fetching holds the counters for cache misses.
type fetching struct {
	flights, collapsed, unshared prometheus.Counter
	negatives, resumed, hops     *prometheus.CounterVec
	unstored, hedged, elements   *prometheus.CounterVec
	limited                      *prometheus.CounterVec
}

func newFetching(reg prometheus.Registerer) fetching {
	f := fetching{
		flights: prometheus.NewCounter(prometheus.CounterOpts{Name: "mirrornet_flights_total",
			Help: "Fetches started to fill the cache. Each serves one or more requests."}),
		collapsed: prometheus.NewCounter(prometheus.CounterOpts{Name: "mirrornet_collapsed_requests_total",
			Help: "Requests served by another request's fetch."}),
		unshared: prometheus.NewCounter(prometheus.CounterOpts{Name: "mirrornet_unshared_requests_total",
			Help: "API requests that needed their own fetch because the response was not storable or too long."}),
		negatives: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_negative_answers_total",
			Help: "404 and 400 responses for a key with a stored 200, by result: held (until confirmed), overruled (by " +
				"another origin) or replaced (the 200)."}, []string{"result"}),
		resumed: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_broken_bodies_total",
			Help: "Upstream bodies that failed while being streamed, by result: resumed or cut."}, []string{"result"}),
		hops: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_hops_total",
			Help: "Requests that claim to come from another edge, by result: believed, or the reason for treating them " +
				"as client requests (clock, signature, unsigned, form)."}, []string{"result"}),
		unstored: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_unstored_answers_total",
			Help: "Responses forwarded but not stored, by reason: memory (not enough free) or length (over 16 MiB)."},
			[]string{"reason"}),
	}

	f.hedged = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_hedged_requests_total",
		Help: "Requests also sent to a second origin, by result: won (the second responded first) or lost."},
		[]string{"result"})
	f.elements = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_batch_elements_total",
		Help: "Distinct elements of assembled POST batches, by source: store, peer (another edge), origin or stale."},
		[]string{"source"})
	f.limited = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_limited_requests_total",
		Help: "Requests of heavy clients, by reason: queued (waited for their turn), queue_full, blocked, memory or rate " +
			"(got 429)."},
		[]string{"reason"})

	reg.MustRegister(f.limited)
	reg.MustRegister(f.hedged, f.elements, f.flights, f.collapsed, f.unshared, f.negatives, f.resumed, f.hops, f.unstored)
	return f
}

// Limited counts a request that had to wait for its turn, or was refused for the given reason.
func (m *Metrics) Limited(reason string) { m.fetching.limited.WithLabelValues(reason).Inc() }

// Hedged counts a request that was also sent to a second origin. won is true if the second origin responded first.
func (m *Metrics) Hedged(won bool) {
	result := "lost"
	if won {
		result = "won"
	}
	m.fetching.hedged.WithLabelValues(result).Inc()
}

// BatchElements counts the elements of an assembled batch by their source.
func (m *Metrics) BatchElements(store, peer, origin, stale int) {
	for source, n := range map[string]int{"store": store, "peer": peer, "origin": origin, "stale": stale} {
		m.fetching.elements.WithLabelValues(source).Add(float64(n))
	}
}

// Flight counts a fetch that requests with the same key can share.
func (m *Metrics) Flight() { m.fetching.flights.Inc() }

// Collapsed counts a request that was served by another request's fetch.
func (m *Metrics) Collapsed() { m.fetching.collapsed.Inc() }

// Unshared counts a request that needed its own fetch.
func (m *Metrics) Unshared() { m.fetching.unshared.Inc() }

// Negative counts a 404 or 400 for a key with a stored 200. result is held, overruled or replaced.
func (m *Metrics) Negative(result string) { m.fetching.negatives.WithLabelValues(result).Inc() }

// Broken counts an upstream body that failed while it was streamed. result is resumed or cut.
func (m *Metrics) Broken(result string) { m.fetching.resumed.WithLabelValues(result).Inc() }

// Unstored counts a response that was forwarded but not stored. reason is memory or length.
func (m *Metrics) Unstored(reason string) { m.fetching.unstored.WithLabelValues(reason).Inc() }

// Hop counts a request that claims to come from another edge. result is believed, or the reason for rejecting the
// claim.
func (m *Metrics) Hop(result string) { m.fetching.hops.WithLabelValues(result).Inc() }
