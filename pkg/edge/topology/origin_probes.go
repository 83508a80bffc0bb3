package topology

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/egress"
)

// This file says how a node probes its origins, and collects the results. origins.go judges them.
//
// An origin can lose some endpoints and still serve the others. So its catalogue names one test request for each
// endpoint class (an [apispec.Canary]), and each of these is a probe. The first one also stands for the origin as a
// whole: the results of real requests count for it.

const (
	originEvery = time.Second      // the interval of an origin's first probe
	classEvery  = 2 * time.Second  // the interval of each further class's probe
	classIdle   = 30 * time.Second // replaces classEvery while nothing fails at the origin
)

// distanceProbes is the number of connections that measure the distance to a site. The first includes a DNS lookup.
const distanceProbes = 2

// OriginID returns an origin's probe target ID.
func OriginID(base *url.URL) string { return "origin " + base.String() }

// ClassID returns the probe target ID of one endpoint class at an origin.
func ClassID(originID, class string) string { return originID + " " + class }

// originTargets returns the probes of all origins.
func (v *View) originTargets() (targets []health.Target) {
	timeout, origins := v.tracker.Settings().Timeout, v.probedOrigins()
	choosesShield := v.tracker.ShieldDetour > 0 && len(v.tracker.Maps.Map().Regions()) > 1

	for _, o := range origins {
		base := health.Target{
			ID: OriginID(o.name()), Kind: health.Origin, URL: o.base.String(), Host: o.Host, Every: originEvery,
			Patience: min(timeout, cmp.Or(o.Timeout, timeout)), // as long as a client's request would wait
			Proxied:  v.config.HoldsFiles && egress.Applies(o.base, o.Host),
			Signed:   !v.config.HoldsFiles, // a download site could use the signature at this network's origins
		}

		// Without a catalogue, the origin may be any site, and its word counts.
		if len(v.config.Canaries()) > 0 {
			base.API, base.HasCatalogue = o.base.String(), !o.site
		}

		if o.archive {
			base.Idle, base.Apart = classIdle, true
		}

		canaries := o.canaries(v.config.Canaries())
		if len(canaries) == 0 {
			targets = append(targets, o.connectTarget(base, choosesShield))
		} else {
			targets = append(targets, classTargets(base, canaries)...)
		}
	}
	return targets
}

// connectTarget returns the only probe of an origin that has no test request. It just opens a connection.
func (o origin) connectTarget(base health.Target, choosesShield bool) health.Target {
	target := base
	target.ConnectOnly = true

	// A site may be another party's, and an idle edge must not connect to it every second. It is probed only after a
	// request has failed. A replica is the operator's own, and the warning that it is unused needs its state.
	if o.site && !o.replica {
		target.OnDemand = true

		// The choice of the shield needs the site's distance, even if no request ever fails.
		if choosesShield {
			target.FirstProbes = distanceProbes
		}
	}
	return target
}

// classTargets returns one probe for each test request of an origin.
func classTargets(base health.Target, canaries []apispec.Canary) []health.Target {
	first := base
	first.URL += canaries[0].Target
	targets := []health.Target{first}

	for _, c := range canaries[1:] {
		further := base
		further.ID = ClassID(base.ID, c.Class)
		further.URL += c.Target
		further.Every, further.Idle = classEvery, classIdle
		targets = append(targets, further)
	}
	return targets
}

// originProbes holds the results of one origin's probes.
type originProbes struct {
	first   health.TargetStatus // stands for the origin as a whole
	classes []classProbe        // one for each test request, including the first; empty if that probe only connects
}

// A classProbe is the result of one test request.
type classProbe struct {
	health.TargetStatus
	class string // empty for an origin's health_path, which belongs to no class
}

// probeResults looks up the results of the probes that originTargets lists for an origin.
func probeResults(view *health.View, o origin, catalogue []apispec.Canary) originProbes {
	originID := OriginID(o.name())
	probes := originProbes{first: view.Status[originID]}

	for i, c := range o.canaries(catalogue) {
		result := probes.first
		if i > 0 {
			result = view.Status[ClassID(originID, c.Class)]
		}
		probes.classes = append(probes.classes, classProbe{TargetStatus: result, class: c.Class})
	}
	return probes
}

// instead returns what another program sends for any of the probes, or nil.
func (p originProbes) instead() *status.Foreign {
	for _, result := range p.all() {
		if result.Instead != nil {
			return result.Instead
		}
	}
	return nil
}

// isRateLimited reports whether any of the probes fails with 429.
func (p originProbes) isRateLimited() bool {
	return slices.ContainsFunc(p.all(), func(result health.TargetStatus) bool { return result.RateLimited })
}

// all returns the result of each probe.
func (p originProbes) all() []health.TargetStatus {
	if len(p.classes) == 0 {
		return []health.TargetStatus{p.first}
	}

	results := make([]health.TargetStatus, len(p.classes))
	for i, c := range p.classes {
		results[i] = c.TargetStatus
	}
	return results
}
