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

// Level is one series of [Metrics.Levels].
type Level struct {
	Labels []string // one value for each label
	Value  float64
}

// Levels is like [Metrics.Counters] for a gauge.
func (m *Metrics) Levels(name, help string, labels []string, read func() []Level) {
	m.registry.MustRegister(levels{prometheus.NewDesc(name, help, labels, m.identity), read})
}

type levels struct {
	desc *prometheus.Desc
	read func() []Level
}

func (l levels) Describe(to chan<- *prometheus.Desc) { to <- l.desc }

func (l levels) Collect(to chan<- prometheus.Metric) {
	for _, level := range l.read() {
		to <- prometheus.MustNewConstMetric(l.desc, prometheus.GaugeValue, level.Value, level.Labels...)
	}
}
