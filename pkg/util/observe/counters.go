package observe

import "github.com/prometheus/client_golang/prometheus"

// Count is one series of [Metrics.Counters].
type Count struct {
	Labels []string // one value for each label
	Value  uint64
}

// Counters registers a counter that the caller maintains. read returns its series at each scrape, and must be safe for
// concurrent use. Each series also gets the labels node and region.
func (m *Metrics) Counters(name, help string, labels []string, read func() []Count) {
	m.registry.MustRegister(counters{prometheus.NewDesc(name, help, labels, m.identity), read})
}

type counters struct {
	desc *prometheus.Desc
	read func() []Count
}

func (c counters) Describe(to chan<- *prometheus.Desc) { to <- c.desc }

func (c counters) Collect(to chan<- prometheus.Metric) {
	for _, count := range c.read() {
		to <- prometheus.MustNewConstMetric(c.desc, prometheus.CounterValue, float64(count.Value), count.Labels...)
	}
}
