package topology

import (
	"slices"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

// This file judges each origin by the results of its probes (origin_probes.go), and sums up the origins of a node.

// originState is the health of one origin.
//
//	the origin                                       state        flag     its running requests
//	has no result yet                                Unknown               continue
//	passes the probe of any class                    Serving               continue
//	responds, but always after the probes' timeout   Serving      slow     continue
//	fails all probes                                 Unreachable           move to the next source
//	the same, but shows signs of life                Unreachable  busy     move only if there is an alternative
//	the same, but is a site that takes connections   Unreachable  mayWork  continue
//	has data that must not be used                   Unreachable           move to the next source
//
// mayWork ends when a probe has waited in vain for as long as a client would. An origin can have both busy and mayWork.
// An alternative is a reachable origin of this node or of another region; a sibling's does not count.
//
// source_contexts.go moves the requests. One that cannot be repeated normally stays, and waits for its timeout.
// One whose response has begun stays too.
type originState struct {
	source fetch.Source
	state  health.State

	// treatedAsSite is set for a site, and for any other origin without test requests. Such a server may have few
	// workers, so that its probes queue behind requests.
	treatedAsSite bool

	slow    bool
	busy    bool
	mayWork bool

	lost        []string // endpoint classes that it cannot serve
	failing     []string // those of lost that have failed while this origin served another class
	slowClasses []string // endpoint classes that it serves only after the probes' timeout

	instead     *status.Foreign // what another program sends in its place, for all endpoints or for lost ones
	rateLimited bool            // it answers the probes with 429, for all endpoints or for lost ones

	published *apispec.Published // nil unless it serves a published folder
	rtt       time.Duration      // steady; endless if unknown
	replica   bool               // the region's file names it in replicas
	unused    status.Disuse      // why it is not asked first, whatever its data
}

// Listed returns the origins in the configured order, whatever their health.
func (snap *Snapshot) Listed() []fetch.Source {
	sources := make([]fetch.Source, len(snap.origins))
	for i, o := range snap.origins {
		sources[i] = o.source
	}
	return sources
}

// observeOrigins records the state of each origin, and of all together. It reports whether this node is cut off from
// all origins, which is one of the two conditions for being isolated.
func (v *View) observeOrigins(snap *Snapshot, view *health.View) (cutOff bool) {
	origins, catalogue := v.probedOrigins(), v.config.Canaries()

	probes := make([]originProbes, len(origins))
	for i, o := range origins {
		probes[i] = probeResults(view, o, catalogue)
	}

	usable := v.usableOrigins(origins, probes)
	for i, o := range origins {
		snap.origins = append(snap.origins, v.judgeOrigin(o, probes[i], pick(probes, usable)))
	}
	v.excludeOrigins(snap.origins)

	snap.Slow = allSlow(snap.origins)
	snap.Down = !slices.ContainsFunc(snap.origins, originState.isReachable) // newSnapshot may turn it into Busy

	// A lost class sends its clients to other regions.
	snap.LostClasses = classesLostByAll(pick(snap.origins, usable))

	// A node whose origins are all unreachable keeps its clients, because it still serves them from its cache and
	// through other regions.
	if snap.Down {
		snap.LostClasses = nil
	}

	// A slow origin fails its probes, but this node reaches it.
	if snap.Slow {
		return false
	}
	for _, p := range probes {
		if !p.isCutOff() {
			return false
		}
	}
	return true
}

// usableOrigins returns the indexes of the origins whose responses a client may get. The probes of any other say
// nothing about the endpoint classes that this node can serve.
func (v *View) usableOrigins(origins []origin, probes []originProbes) []int {
	var sameRelease, anyRelease []int
	sameReleaseResponds := false

	for i, o := range origins {
		name := o.source().Name
		if v.isExcluded(name) {
			continue
		}
		anyRelease = append(anyRelease, i)

		if v.config.HasOtherRelease == nil || !v.config.HasOtherRelease(name) {
			sameRelease = append(sameRelease, i)
			sameReleaseResponds = sameReleaseResponds || slices.ContainsFunc(probes[i].all(), health.TargetStatus.Answers)
		}
	}

	// A standby with a later release answers only while the release in use is down.
	if sameReleaseResponds {
		return sameRelease
	}
	return anyRelease
}

// pick returns the elements at the given indexes.
func pick[T any](list []T, indexes []int) (picked []T) {
	for _, i := range indexes {
		picked = append(picked, list[i])
	}
	return picked
}

func (s originState) isReachable() bool { return s.state != health.Unreachable }

// isCutOff reports whether the origin's first probe is Unreachable, and no other is Serving. Unlike judgeOrigin, it
// ignores successes during the hold time, because the end of an isolation moves clients.
func (p originProbes) isCutOff() bool {
	isServing := func(c classProbe) bool { return c.State == health.Serving }
	return p.first.State == health.Unreachable && !slices.ContainsFunc(p.classes, isServing)
}

// judgeOrigin returns the state of one origin. probes holds its results, and all holds those of the usable ones.
func (v *View) judgeOrigin(o origin, probes originProbes, all []originProbes) originState {
	s := originState{source: o.source(), state: probes.first.State, published: o.published, replica: o.replica}
	s.treatedAsSite = o.site || len(probes.classes) == 0

	// An origin gets misses as soon as any probe shows that it responds, without a hold time. Clients are never
	// redirected to an origin, so flapping is harmless.
	results := probes.all()
	if slices.ContainsFunc(results, health.TargetStatus.Answers) {
		s.state = health.Serving
	}
	s.observeSpeed(results)

	if !s.isReachable() {
		s.mayWork = s.treatedAsSite && probes.first.MayWork
		s.busy = v.seemsBusy(s, probes.first)
	}

	for _, c := range probes.classes {
		switch {
		case c.class == "":
			// A health_path says nothing about single classes.
		case c.Slow:
			s.slowClasses = append(s.slowClasses, c.class)
		case isClassLost(c, all):
			s.lost = append(s.lost, c.class)
		}

		// An origin that has just come back gets no requests for a class until that probe is due again. That is no fault.
		if c.class != "" && !c.Slow && isClassLost(c, []originProbes{probes}) {
			s.failing = append(s.failing, c.class)
		}
	}

	// An origin that has come back still has failing probes for a moment.
	if !s.isReachable() || len(s.lost) > 0 {
		s.instead = probes.instead()
		s.rateLimited = probes.isRateLimited()
	}
	return s
}

// seemsBusy reports whether an unreachable origin shows signs of life, so that a client may still get its response.
func (v *View) seemsBusy(s originState, probe health.TargetStatus) bool {
	// The origin is on its way back, and only lacks further successes.
	if hasRespondedSinceFailure(probe) {
		return true
	}

	// Load does not explain a refused connection or an error.
	if !probe.TimedOut {
		return false
	}

	// The probe may be queued behind a long request at the site.
	if s.mayWork {
		return true
	}

	// An origin that has sent data for any request in the last two seconds is busy, not hung.
	return v.tracker.OriginWorks(s.source.Name)
}

// hasRespondedSinceFailure reports whether an unreachable origin has responded since its last failure.
func hasRespondedSinceFailure(probe health.TargetStatus) bool {
	// Failed records only probes. If clients' requests have made the origin unreachable, Since has the later time.
	lastFailure := probe.Failed
	if probe.Since.After(lastFailure) {
		lastFailure = probe.Since
	}

	return !lastFailure.IsZero() && probe.LastOK.After(lastFailure)
}

// isClassLost reports whether the probe of a class fails while another probe, at any origin, succeeds.
//
// When an origin stops or restarts, its probes change one by one. That must not count as a lost class, which would
// move clients away for a minute.
func isClassLost(c classProbe, all []originProbes) bool {
	if !isFailing(c.TargetStatus) {
		return false
	}

	for _, probes := range all {
		for _, other := range probes.classes {
			if other.succeededDuring(c) {
				return true
			}
		}
	}
	return false
}

// succeededDuring reports whether a probe has succeeded in time, both before and after a failure of another probe.
func (c classProbe) succeededDuring(failing classProbe) bool {
	if c.State != health.Serving || c.Slow {
		return false
	}

	unreachableSince, lastFailure := failing.Since, failing.Failed

	// The origin may have stopped, and this probe has yet to notice.
	if !c.LastOK.After(unreachableSince) {
		return false
	}

	// The origin may have restarted, and the failing probe has yet to notice.
	servingSince := c.Since
	return lastFailure.After(servingSince)
}

// classesLostByAll returns the sorted endpoint classes that every origin has lost.
func classesLostByAll(origins []originState) (classes []string) {
	losses := map[string]int{}
	for _, o := range origins {
		for _, class := range o.lost {
			losses[class]++
		}
	}

	for class, count := range losses {
		if count == len(origins) {
			classes = append(classes, class)
		}
	}
	slices.Sort(classes)
	return classes
}

func (v *View) isExcluded(origin string) bool {
	return v.config.Excluded != nil && v.config.Excluded(origin)
}

// excludeOrigins marks the origins whose data must not be used as unreachable, whatever their probes say. Clients then
// get stale responses or those of other regions, as in any outage.
func (v *View) excludeOrigins(origins []originState) {
	for i, o := range origins {
		if v.isExcluded(o.source.Name) {
			origins[i] = originState{source: o.source, state: health.Unreachable,
				published: o.published, replica: o.replica}
		}
	}
}
