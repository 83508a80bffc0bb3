package observe

import "github.com/prometheus/client_golang/prometheus"

// regions holds this node's view of each region. The label is "of", because "region" is the node's own region.
type regions struct {
	serving, without, entrances *prometheus.GaugeVec
	changes                     *prometheus.CounterVec
}

func newRegions(reg prometheus.Registerer) regions {
	r := regions{
		serving: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "mirrornet_region_serving",
			Help: "1 if this node considers the region to be serving."}, []string{"of"}),
		without: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "mirrornet_region_lost_classes",
			Help: "Classes of endpoints that the region cannot serve from its origins."}, []string{"of"}),
		entrances: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "mirrornet_region_failing_entrances",
			Help: "Public URLs and addresses of the region that fail: closed or unproven."}, []string{"of", "state"}),
		changes: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "mirrornet_region_changes_total",
			Help: "Number of times the region started or stopped serving."}, []string{"of"}),
	}
	reg.MustRegister(r.serving, r.without, r.entrances, r.changes)
	return r
}

// Region records a region's current state. without is the number of endpoint classes that it cannot serve. changed is
// true if it has just started or stopped serving.
func (m *Metrics) Region(name string, serving bool, without int, changed bool) {
	m.regions.serving.WithLabelValues(name).Set(oneIf(serving))
	m.regions.without.WithLabelValues(name).Set(float64(without))
	if n := m.regions.changes.WithLabelValues(name); changed {
		n.Inc()
	}
}

// Entrances records how many of a region's public URLs and addresses fail their probes.
func (m *Metrics) Entrances(name string, closed, unproven int) {
	m.regions.entrances.WithLabelValues(name, "closed").Set(float64(closed))
	m.regions.entrances.WithLabelValues(name, "unproven").Set(float64(unproven))
}

// NoRegion deletes the metrics of a region that was removed from the map.
func (m *Metrics) NoRegion(name string) {
	m.regions.serving.DeleteLabelValues(name)
	m.regions.without.DeleteLabelValues(name)
	m.regions.changes.DeleteLabelValues(name)
	m.regions.entrances.DeletePartialMatch(prometheus.Labels{"of": name})
	m.datasets.delete(prometheus.Labels{"of": name})
}
