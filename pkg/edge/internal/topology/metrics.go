package topology

import (
	"cmp"

	"mirrornet/pkg/observe"
	"mirrornet/pkg/region"
)

// updateMetrics records a new snapshot. old may be nil.
func updateMetrics(metrics *observe.Metrics, old, w *Snapshot) {
	dataset := string(cmp.Or(w.Dataset, region.DefaultDataset))
	metrics.DatasetOrigins(dataset, w.Down || w.Busy)

	for name, s := range w.Status {
		metrics.DatasetRegion(dataset, string(name), s.Serving, len(s.Without))
	}

	if w.Dataset == "" {
		countChanges(metrics, old, w)
	}

	if old == nil || old.Map == w.Map {
		return
	}
	for name := range old.Status {
		if _, known := w.Status[name]; !known {
			metrics.NoRegion(string(name))
		}
	}
}

// countChanges updates the region metrics of the default dataset. old may be nil.
func countChanges(metrics *observe.Metrics, old, w *Snapshot) {
	for name, s := range w.Status {
		changed := false
		if old != nil {
			before, known := old.Status[name]
			changed = known && before.Serving != s.Serving
		}

		metrics.Region(string(name), s.Serving, len(s.Without), changed)
	}
}
