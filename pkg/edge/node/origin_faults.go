package node

import (
	"fmt"

	"mirrornet/pkg/edge/dashboard/display"
	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/observe"
)

// originWarnings describes the faults of origins that still respond, the unused replicas, and the origins and nodes in
// whose place another program answers.
func originWarnings(report status.Report) (warnings []string) {
	for _, fault := range originfault.InReport(report) {
		warnings = append(warnings, fault.Warning())
	}
	return append(warnings, originfault.ForeignNodes(report)...)
}

// unpublishedWarnings names the origins with loads that wait for their publication. That is how a release is tried, but
// nobody should wait in vain for its data.
func unpublishedWarnings(report status.Report) (warnings []string) {
	add := func(ofDataset string, origins []status.Origin) {
		for _, o := range origins {
			if o.UnpublishedSince.IsZero() {
				continue
			}

			warnings = append(warnings, fmt.Sprintf("Origin %d of %s%s has had unpublished changes since %s, "+
				"so clients and replicas do not get its new loads; run origin publish again there",
				o.Order, report.Node, ofDataset, display.Moment(report.Time, o.UnpublishedSince)))
		}
	}

	add("", report.Origins)
	for _, d := range report.Datasets {
		if d.Name != region.DefaultDataset {
			add(" for the dataset "+string(d.Name), d.Origins)
		}
	}
	return warnings
}

func registerOriginMetrics(m *observe.Metrics, report func() status.Report) {
	gauge := func(name, help string, kind originfault.Kind) {
		m.Gauge(name, help, nil, func() (count float64) {
			for _, fault := range originfault.InReport(report()) {
				if fault.Kind == kind {
					count++
				}
			}
			return count
		})
	}

	gauge("mirrornet_replicas_behind", "Responding origins with a lower serial than another of their dataset.",
		originfault.Behind)
	gauge("mirrornet_replicas_failing", "Responding replicas that fail to pull or to serve a publication.",
		originfault.PullFails)
	gauge("mirrornet_replicas_unused", "Replicas of the region that this node does not ask first.",
		originfault.Unused)
	gauge("mirrornet_origins_other_limits", "Responding origins with other limits than the leading origin.",
		originfault.OtherLimits)
}
