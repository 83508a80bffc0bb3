package observe

import "github.com/prometheus/client_golang/prometheus"

// Constants registers a gauge with the value 1 for each row that rows returns at scrape time. Rows must be distinct and
// have one value per label.
func (m *Metrics) Constants(name, help string, labels []string, rows func() [][]string) {
	m.registry.MustRegister(constants{prometheus.NewDesc(name, help, labels, nil), rows})
}

type constants struct {
	desc *prometheus.Desc
	rows func() [][]string
}

func (c constants) Describe(to chan<- *prometheus.Desc) { to <- c.desc }

func (c constants) Collect(to chan<- prometheus.Metric) {
	for _, row := range c.rows() {
		to <- prometheus.MustNewConstMetric(c.desc, prometheus.GaugeValue, 1, row...)
	}
}
