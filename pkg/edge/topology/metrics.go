package topology

import (
	"cmp"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/observe"
)

// updateMetrics records a new snapshot. old may be nil.
func updateMetrics(metrics *observe.Metrics, old, snap *Snapshot) {
	dataset := string(cmp.Or(snap.Dataset, region.DefaultDataset))
	metrics.DatasetOrigins(dataset, snap.Down || snap.Busy)

	for name, s := range snap.Status {
		metrics.DatasetRegion(dataset, string(name), s.IsOpen(), len(s.Without))
	}

	if snap.Dataset == "" {
		countChanges(metrics, old, snap)
	}

	if old == nil || old.Map == snap.Map {
		return
	}
	for name := range old.Status {
		if _, known := snap.Status[name]; !known {
			metrics.NoRegion(string(name))
		}
	}
}

// countChanges updates the region metrics of the default dataset. old may be nil.
func countChanges(metrics *observe.Metrics, old, snap *Snapshot) {
	for name, s := range snap.Status {
		changed := false
		if old != nil {
			before, known := old.Status[name]
			changed = known && before.IsOpen() != s.IsOpen()
		}

		metrics.Region(string(name), s.IsOpen(), len(s.Without), changed)

		byClosed := map[bool]int{}
		for _, f := range snap.faults[name] {
			byClosed[f.Closed]++
		}
		metrics.Entrances(string(name), byClosed[true], byClosed[false])
	}
}
