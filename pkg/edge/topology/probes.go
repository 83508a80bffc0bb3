package topology

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

// HealthPath is the path that other nodes probe.
const HealthPath = "/-/healthz"

// MaxProbeAge is how recently a node must have responded to receive clients. That limit is reached only if this node's
// own prober is stuck. It is also the time that respondedDuring allows the votes to show that a node has died.
const MaxProbeAge = 3 * time.Second

func stateName(s health.State) string {
	if s == "" {
		return string(health.Unknown)
	}
	return string(s)
}

// NodeID returns a node's probe target ID.
func NodeID(node string) string { return "node " + node }

// Targets returns the probe targets: the nodes and the entrances that this one observes, and the likely shields
// and the origins of each dataset.
func (tr *Tracker) Targets() []health.Target {
	views := tr.views()
	m, members := tr.Maps.Map(), tr.Members.Members()
	observed := tr.observed(m, members)

	var targets []health.Target
	for _, n := range members {
		_, isObserved := slices.BinarySearch(observed, n.Node)
		if isObserved || slices.ContainsFunc(views, func(v *View) bool { return v.Snapshot().mayShield(n) }) {
			targets = append(targets, health.Target{ID: NodeID(n.Node), Kind: health.Edge, Region: n.Region,
				URL: n.Advertise + HealthPath})
		}
	}

	snap := tr.Snapshot()
	for _, e := range snap.entrances {
		if e.probed {
			targets = append(targets, e.Target)
		}
		for _, h := range snap.hostnamesToProbeAt(e) {
			targets = append(targets, snap.hostnameTarget(e, h))
		}
	}

	for _, v := range views {
		targets = append(targets, v.originTargets()...)
	}
	return targets
}

// canariesOf returns the canaries of a source's dataset, or nil if that was removed.
func (tr *Tracker) canariesOf(s fetch.Source) []apispec.Canary {
	for _, v := range tr.views() {
		if string(v.name) == s.Dataset {
			return v.config.Canaries()
		}
	}
	return nil
}

// Report passes the result of a real request to health checks and metrics.
func (tr *Tracker) Report(try fetch.Try) {
	var id string
	if try.Source.Kind == fetch.Origin {
		id = "origin " + try.Source.Name
	} else {
		id = NodeID(try.Source.Name)
	}

	foreign, isForeign := errors.AsType[*provenance.Foreign](try.Err)

	result := "error"
	switch {
	case isForeign:
		tr.Health.ReportFailure(id, foreign)
		tr.logForeign(try.Source, foreign)
	case try.Late() && try.Source.Kind == fetch.Origin: // it may be slow for this request only
		late := fmt.Errorf("%w: %w", health.ErrLate, try.Err)
		tr.Health.ReportFailure(id, late)
		if errors.Is(try.Err, fetch.ErrWaiting) {
			// The origin has sent no response at all. It becomes unreachable once all of its canaries fail too.
			for _, c := range tr.canariesOf(try.Source) {
				tr.Health.ReportFailure(id+" "+c.Class, late)
			}
			return // the try is counted when it ends
		}
	case try.Err != nil:
		tr.Health.ReportFailure(id, try.Err)
	default:
		result = fmt.Sprintf("%dxx", try.Status/100)
		if try.Status < 500 {
			tr.Health.ReportSuccess(id)
		} else if canaries := tr.canariesOf(try.Source); try.Source.Kind == fetch.Origin && len(canaries) > 1 {
			tr.Health.ReportFailure(ClassID(id, canaries[1].Class), health.ErrLate) // no failure, but wakes all classes
		}
	}

	tr.Metrics.Fetch(string(try.Source.Kind), try.Source.Name, result)
}

// logForeign logs another program's response, once a minute for each source. The probes may never meet that program.
func (tr *Tracker) logForeign(source fetch.Source, foreign *provenance.Foreign) {
	now := time.Now()
	if tr.loggedForeign.Has(source.Name, now) {
		return
	}

	tr.loggedForeign.Add(source.Name, time.Minute, now)
	tr.Logger.Warn("another server has answered in a source's place; its response is not used",
		"source", source.Name, "status", foreign.Status, "type", foreign.Type)
}

// ProbeAnswer returns this node's response to a health probe, without its draining state and process ID.
// snap is the default dataset's snapshot.
func (snap *Snapshot) ProbeAnswer() health.Answer {
	own := snap.ownOrigins()
	return health.Answer{State: health.Serving, Without: own.Without, NoOrigin: own.None, SlowOrigin: own.Slow,
		Datasets: snap.datasets, Release: snap.fromOrigins(func(t health.TargetStatus) string { return t.Release })}
}

// CatalogueTag returns the catalogue version that the origins report to probes, or "".
func (snap *Snapshot) CatalogueTag() string {
	return snap.fromOrigins(func(t health.TargetStatus) string { return t.Catalogue })
}

// fromOrigins returns the first non-empty value of field among the responding origins.
func (snap *Snapshot) fromOrigins(field func(health.TargetStatus) string) string {
	for _, o := range snap.origins {
		if t := snap.health.Status["origin "+o.source.Name]; t.Answers() && field(t) != "" {
			return field(t)
		}
	}
	return ""
}
