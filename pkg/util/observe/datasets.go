package observe

import (
	"cmp"
	"strconv"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
)

// defaultDataset is the label value for an empty Outcome.Dataset.
const defaultDataset = "default"

// datasets holds the state of each dataset. These metrics have their own names, because a further label would split
// the series that dashboards already use.
type datasets struct {
	down, serving, without *prometheus.GaugeVec
}

func newDatasets(reg prometheus.Registerer, series *sync.Map) datasets {
	d := datasets{
		down: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "mirrornet_dataset_origins_down",
			Help: "1 if this node reaches no origin of the dataset."}, []string{"dataset"}),
		serving: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "mirrornet_dataset_region_serving",
			Help: "1 if this node considers the region to be serving the dataset."}, []string{"dataset", "of"}),
		without: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "mirrornet_dataset_region_lost_classes",
			Help: "Classes of endpoints that the region cannot serve from its origins for the dataset."},
			[]string{"dataset", "of"}),
	}

	requests := datasetRequests{series: series, desc: prometheus.NewDesc("mirrornet_dataset_requests_total",
		"Completed requests, by dataset, cache (hit or RFC 9211 fwd token) and status class. Excludes requests about "+
			"this node.", []string{"dataset", "cache", "status"}, nil)}

	reg.MustRegister(d.down, d.serving, d.without, requests)
	return d
}

// delete removes the gauges that have these labels.
func (d datasets) delete(labels prometheus.Labels) {
	for _, gauges := range [...]*prometheus.GaugeVec{d.down, d.serving, d.without} {
		gauges.DeletePartialMatch(labels)
	}
}

// DatasetOrigins records whether all origins of a dataset are unreachable.
func (m *Metrics) DatasetOrigins(dataset string, down bool) {
	m.datasets.down.WithLabelValues(dataset).Set(oneIf(down))
}

// DatasetRegion is [Metrics.Region] for one dataset.
func (m *Metrics) DatasetRegion(dataset, region string, serving bool, without int) {
	m.datasets.serving.WithLabelValues(dataset, region).Set(oneIf(serving))
	m.datasets.without.WithLabelValues(dataset, region).Set(float64(without))
}

// DatasetHits returns the number of cache hits in a dataset, which is named as in [Outcome].
func (m *Metrics) DatasetHits(dataset string) (hits uint64) {
	for _, v := range m.series.Range {
		s := v.(*Series)
		if s.of.dataset == dataset && s.of.cache == "hit" && !s.of.failed {
			hits += s.count.Load()
		}
	}
	return hits
}

// NoDataset deletes the gauges of a dataset that was removed from the map.
func (m *Metrics) NoDataset(dataset string) { m.datasets.delete(prometheus.Labels{"dataset": dataset}) }

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

// datasetRequests adds up the counts of all [Series] at each scrape, so a request pays nothing for it.
type datasetRequests struct {
	desc   *prometheus.Desc
	series *sync.Map
}

func (d datasetRequests) Describe(to chan<- *prometheus.Desc) { to <- d.desc }

func (d datasetRequests) Collect(to chan<- prometheus.Metric) {
	sums := map[labels]uint64{}
	for _, v := range d.series.Range {
		s := v.(*Series)
		if s.of.action != "self" {
			sums[labels{dataset: cmp.Or(s.of.dataset, defaultDataset), cache: s.of.cache, class: s.of.class}] += s.count.Load()
		}
	}

	for l, sum := range sums {
		status := strconv.Itoa(l.class) + "xx"
		to <- prometheus.MustNewConstMetric(d.desc, prometheus.CounterValue, float64(sum), l.dataset, l.cache, status)
	}
}
