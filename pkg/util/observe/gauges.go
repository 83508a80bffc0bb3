package observe

import "github.com/prometheus/client_golang/prometheus"

// Gauges registers a gauge with one label. At each scrape, values returns the gauge for each value of that label.
func (m *Metrics) Gauges(name, help, label string, values func() map[string]int) {
	m.registry.MustRegister(gauges{prometheus.NewDesc(name, help, []string{label}, nil), values})
}

type gauges struct {
	desc   *prometheus.Desc
	values func() map[string]int
}

func (g gauges) Describe(to chan<- *prometheus.Desc) { to <- g.desc }

func (g gauges) Collect(to chan<- prometheus.Metric) {
	for label, value := range g.values() {
		to <- prometheus.MustNewConstMetric(g.desc, prometheus.GaugeValue, float64(value), label)
	}
}
