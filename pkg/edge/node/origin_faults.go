package node

import (
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/observe"
)

// originProblems describes the faults of origins that still respond, the unused replicas, and the origins and nodes in
// whose place another program answers.
func originProblems(report status.Report) (list []problem.Problem) {
	for _, fault := range originfault.InReport(report) {
		list = append(list, fault.Problem(report.Node))
	}
	return append(list, originfault.ForeignNodes(report)...)
}

// unpublishedProblems names the origins with loads that wait for their publication. That is how a release is tried, but
// nobody should wait in vain for its data.
func unpublishedProblems(report status.Report) (list []problem.Problem) {
	add := func(dataset region.DatasetName, origins []status.Origin) {
		for _, o := range origins {
			if o.UnpublishedSince.IsZero() {
				continue
			}

			list = append(list, problem.New(problem.DataUnpublished, originfault.Subject(report.Node, dataset, o.Order),
				"Origin %d of %s%s has had unpublished changes since %s, so clients and replicas do not get its new loads",
				o.Order, report.Node, display.Suffix(" for the dataset ", string(dataset)),
				display.Moment(report.Time, o.UnpublishedSince)).Advise("run origin publish again there"))
		}
	}

	add("", report.Origins)
	for _, d := range report.Datasets {
		if d.Name != region.DefaultDataset {
			add(d.Name, d.Origins)
		}
	}
	return list
}

func registerOriginMetrics(m *observe.Metrics, report func() status.Report) {
	gauge := func(name, help string, code problem.Code) {
		m.Gauge(name, help, nil, func() float64 { return float64(originfault.Count(report(), code)) })
	}

	gauge("mirrornet_replicas_behind", "Responding origins with a lower serial than another of their dataset.",
		problem.OriginBehind)
	gauge("mirrornet_replicas_failing", "Responding replicas that fail to pull or to serve a publication.",
		problem.PullFails)
	gauge("mirrornet_replicas_unused", "Replicas of the region that this node does not ask first.",
		problem.ReplicaUnused)
	gauge("mirrornet_origins_other_limits", "Responding origins with other limits than the leading origin.",
		problem.OriginOtherLimits)
}
