package health

import (
	"maps"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
)

// OriginReport is what an edge reports about its origins for one dataset.
type OriginReport struct {
	Without []string `json:"without,omitempty"`     // as Answer.Without
	None    bool     `json:"no_origin,omitempty"`   // as Answer.NoOrigin
	Slow    bool     `json:"slow_origin,omitempty"` // as Answer.SlowOrigin
}

func (o OriginReport) equal(other OriginReport) bool {
	return o.None == other.None && o.Slow == other.Slow && slices.Equal(o.Without, other.Without)
}

// validDatasets returns the valid part of another machine's Answer.Datasets, or nil.
func validDatasets(reported map[region.DatasetName]OriginReport) (valid map[region.DatasetName]OriginReport) {
	if len(reported) == 0 {
		return nil
	}

	for _, name := range slices.Sorted(maps.Keys(reported)) {
		if !name.Valid() || name == region.DefaultDataset || len(valid) == region.MaxDatasets {
			continue
		}
		if valid == nil {
			valid = map[region.DatasetName]OriginReport{}
		}

		origins := reported[name]
		origins.Without = validClasses(origins.Without)
		valid[name] = origins
	}
	return valid
}

// datasetHealth follows the further datasets of one edge. Each dataset's lost classes recover with their own damping.
type datasetHealth struct {
	losses  map[region.DatasetName]*Losses
	current map[region.DatasetName]OriginReport // replaced, never modified
}

// update records an Answer's datasets, and reports whether d.current has changed.
func (d *datasetHealth) update(reported map[region.DatasetName]OriginReport, now time.Time) (changed bool) {
	if len(reported) == 0 && len(d.current) == 0 {
		return false
	}

	next := datasetHealth{losses: map[region.DatasetName]*Losses{}, current: map[region.DatasetName]OriginReport{}}
	for name, origins := range reported {
		losses := d.losses[name]
		if losses == nil {
			losses = new(Losses)
		}
		losses.Update(origins.Without, now)

		origins.Without = losses.Now()
		next.losses[name], next.current[name] = losses, origins
	}

	changed = !maps.EqualFunc(d.current, next.current, OriginReport.equal)
	*d = next
	return changed
}
