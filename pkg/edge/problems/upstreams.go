package problems

import (
	"cmp"
	"time"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// An upstream is the server behind one mirror.
type upstream struct {
	*status.Upstream
	name    string
	dataset region.DatasetName
	topic   Topic
	// isOnlySource is set if the reporting node has no working origin of the dataset beside this mirror.
	isOnlySource bool
}

// checkUpstreams adds the problems of mirrored servers.
func (l *List) checkUpstreams(v *status.Visit) {
	r := &v.Report
	shown := cmp.Or(r.Dataset, region.DefaultDataset)

	for _, m := range display.Mirrors(v) {
		l.checkUpstream(r.Time, upstream{&m.Upstream, m.Server, shown, OfUpstream, display.UpstreamDown(r) != nil})
	}

	for _, d := range r.Datasets {
		isOnlySource := display.UpstreamDown(&status.Report{Origins: d.Origins}) != nil
		for _, o := range d.Origins {
			if o.Upstream != nil && d.Name != shown {
				name := "The mirrored server of " + string(d.Name)
				l.checkUpstream(r.Time, upstream{o.Upstream, name, d.Name, OfOrigins, isOnlySource})
			}
		}
	}
}

func (l *List) checkUpstream(now time.Time, u upstream) {
	const advice = "Stored answers are still served. The mirror's log tells more."
	subject := one(string(u.dataset))

	down := problem.UpstreamDown
	if u.isOnlySource {
		down = problem.OnlyUpstreamDown
	}

	since := display.Moment(now, u.Since) + display.Suffix(": ", u.Reason)
	switch {
	case u.State == apispec.UpstreamDown && u.topic == OfUpstream && u.isOnlySource:
		l.add(OfOrigins, down, subject, "%s is down.", u.name).advise(advice) // the page's top says since when
	case u.State == apispec.UpstreamDown:
		l.add(OfOrigins, down, subject, "%s has been down since %s.", u.name, since).advise(advice)
	case u.State == apispec.UpstreamSlow:
		l.add(u.topic, problem.UpstreamSlow, subject, "%s has been slow since %s.", u.name, since).advise(advice)
	}

	if u.Quota.Low() {
		l.add(u.topic, problem.UpstreamQuotaLow, subject, "%s allows only %s until %s.", u.name,
			display.Counted(u.Quota.Left, "more request", "more requests"), display.Moment(now, u.Quota.Reset)).
			advise("Limit heavy clients with the origin's --limit-per-hour.")
	}
	if u.DiskFailing {
		l.add(OfOrigins, problem.MirrorDiskFails, subject, "A mirror cannot use its folder of stored answers.").
			advise("Free space, or repair its --cache-dir.")
	}
}
