package route

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/boolean"
)

// why identifies the reason for a Decision.
type why uint8

const (
	noReason why = iota
	becauseForwarded
	becauseNamed
	becauseNamedOther
	becauseNamedUnable
	becauseIsolated
	becauseNoCandidate
	becauseNearest
	becauseStay
	becauseNavigation
	becauseNavigationServe
	becauseAPIServe
	becauseAPIProxy
	becauseAPIRedirect
	becauseMethod
	becauseNoRedirect
	becauseSubstitute
	becauseNoOther
	becauseDatasetHostname
)

// ReasonForwarded is the reason given for a request that came through another edge.
const ReasonForwarded = "another edge forwarded the request to this one"

// Reason explains the decision in one sentence.
func (d Decision) Reason() string {
	r := d.router
	if r == nil {
		return ""
	}

	nearest := string(d.Nearest)
	which, would := "nearest", " would be nearer"
	if d.shedder >= 0 {
		which, would = "next", " would be next"
	}

	switch d.why {
	case becauseForwarded:
		return ReasonForwarded
	case becauseNamed:
		return "the request names this region"
	case becauseNamedOther:
		return "the request names the region " + r.name(d.named)
	case becauseNamedUnable:
		return "the request names the region " + r.name(d.named) + ", which is " + r.whyUnable(int(d.named), d.class)
	case becauseIsolated:
		return "this node reaches no other region"
	case becauseNoCandidate:
		return "no region can be chosen, so this one serves"
	case becauseSubstitute:
		return "this region is " + r.whyUnable(r.plan.self, "") + "; " + string(d.Region) + " serves instead"
	case becauseNoOther:
		return "this region is " + r.whyUnable(r.plan.self, "") + ", but no other region can serve"
	case becauseNearest:
		return "this region is the " + which + d.skippedText()
	case becauseStay:
		return "the client wants to stay; " + nearest + would + d.skippedText()
	case becauseNavigation:
		return nearest + " is the " + which + " region for this page load" + d.skippedText()
	case becauseNavigationServe:
		return "page loads are served where they arrive (routing.navigation: serve); " + nearest + would + d.skippedText()
	case becauseAPIServe:
		return "API calls are served where they arrive (routing.api: serve); " + nearest + would + d.skippedText()
	case becauseAPIProxy:
		return "API calls are passed to the " + which + " region (routing.api: proxy)" + d.skippedText()
	case becauseAPIRedirect:
		return "API calls are sent to the " + which + " region (routing.api: redirect)" + d.skippedText()
	case becauseDatasetHostname:
		return "a dataset's hostname is never redirected; " + nearest + would + d.skippedText()
	case becauseMethod:
		return "a " + d.method + " is never redirected; " + nearest + would + d.skippedText()
	case becauseNoRedirect:
		return "this path is never redirected; " + nearest + would + d.skippedText()
	}
	return ""
}

// Why is Reason without names and numbers. It has few values, so it can serve as a metric label.
func (d Decision) Why() string { return reasonLabels[d.why] }

// IsSubstitute reports whether Region gets the request only because this node's region cannot serve.
func (d Decision) IsSubstitute() bool { return d.why == becauseSubstitute }

var reasonLabels = [...]string{
	becauseForwarded:       "forwarded by another edge",
	becauseNamed:           "named by the client's hostname",
	becauseNamedOther:      "passed on to the region that the hostname names",
	becauseNamedUnable:     "in place of the region that the hostname names, which cannot serve",
	becauseIsolated:        "no other region is reached",
	becauseNoCandidate:     "no region can be chosen",
	becauseNearest:         "nearest region",
	becauseStay:            "the client wants to stay",
	becauseNavigation:      "page load sent to the nearest",
	becauseNavigationServe: "page load served where it arrived",
	becauseAPIServe:        "API call served where it arrived",
	becauseAPIProxy:        "API call passed on to the nearest",
	becauseAPIRedirect:     "API call sent to the nearest",
	becauseMethod:          "a method that is never redirected",
	becauseNoRedirect:      "a path that is never redirected",
	becauseDatasetHostname: "a dataset's hostname, which is never redirected",
	becauseSubstitute:      "proxied because this region cannot serve",
	becauseNoOther:         "this region cannot serve, and no other region is available",
}

// Way identifies how Nearest was chosen. If two clients send the same request to one Router and get the same
// Way, their decisions are identical. Way is 0 if there is no Nearest.
func (d Decision) Way() uint32 { return way(d.chosen, d.shedder, d.overtaken) }

func way(chosen, shedder, overtaken int32) uint32 {
	return uint32(chosen+1) | uint32(shedder+1)<<11 | uint32(overtaken+1)<<22
}

// skippedText names the region that was skipped because of shedding or measured round trips, if any.
func (d Decision) skippedText() (text string) {
	if d.shedder >= 0 {
		text = "; " + d.router.name(d.shedder) + " comes first but " + d.router.states[d.shedder].sheddingText()
	}
	if d.overtaken >= 0 {
		text += "; measured round trips put it before " + d.router.name(d.overtaken)
	}
	return text
}

func (s *state) sheddingText() string {
	return "sends " + strconv.Itoa(s.Spill) + " % of its clients to their next region, and this one is among them"
}

func (r *Router) name(i int32) string { return string(r.plan.regions[i].Name) }

// whyUnable describes why region i cannot serve. i is as in able.
func (r *Router) whyUnable(i int, class string) string {
	s := state{status: r.world.status(r.world.Self)}
	if i >= 0 {
		s = r.states[i]
	}
	switch {
	case s.isClosedByFile():
		return string(s.region.State)
	case s.Draining != "":
		return "draining " + s.Draining
	case !s.Serving && s.Why != "":
		return "not serving (" + s.Why + ")"
	case !s.Serving:
		return "not confirmed serving"
	case s.lacks(class):
		return "not able to serve " + class + " now"
	}
	return ""
}

// isClosedByFile reports whether the region's file keeps clients away.
func (s *state) isClosedByFile() bool {
	return s.region != nil && (s.region.State == region.Draining || s.region.State == region.Retired)
}

// An entry is one region of an Explanation.
type entry struct {
	*ranked
	*state
	exclusion exclusion
	penalty   penalty
	clientRTT time.Duration // between the client's block and the region
}

// candidates explains every region: the eligible ones by rank, then the excluded ones by name.
func (c *chooser) candidates(d Decision) []Candidate {
	entries := make([]entry, len(c.order.ranked))
	for i := range c.order.ranked {
		e := &c.order.ranked[i]
		entries[i] = entry{e, &c.r.states[e.index], c.exclude(e), c.penalty(e), c.clientRTT(e)}
	}
	slices.SortFunc(entries, func(a, b entry) int {
		_, by := c.decidingKey(&d, &a, &b)
		return by
	})
	list := make([]Candidate, len(entries))
	for i := range entries {
		e := &entries[i]
		list[i] = Candidate{Region: e.region.Name, Serving: e.IsOpen(), Excluded: e.exclusion != eligible,
			Rule:       c.r.plan.ruleText(c.order, e.ranked, true),
			DistanceKm: e.km, RTT: e.nodeRTT, ClientRTT: e.clientRTT,
			Chosen: e.index == d.chosen, Reason: c.reason(&d, entries, i)}
		if math.IsInf(e.km, 1) {
			list[i].DistanceKm = -1
		}
		if !math.IsInf(e.trip, 1) {
			list[i].ExpectedRTT = time.Duration(math.Round(e.trip)) * time.Millisecond
		}
	}
	return list
}

// decidingKey compares two regions and returns the deciding key.
func (c *chooser) decidingKey(d *Decision, a, b *entry) (key, int) {
	if by := boolean.TrueFirst(a.exclusion == eligible, b.exclusion == eligible); by != 0 {
		return excluded, by
	}
	if a.exclusion != eligible {
		return name, cmp.Compare(a.index, b.index)
	}
	if by := cmp.Compare(a.penalty, b.penalty); by != 0 {
		switch diff := a.penalty ^ b.penalty; {
		case diff >= preferenceStep:
			return preference, by
		case diff >= overloaded:
			return load, by
		}
		return shedding, by
	}
	if d.overtaken >= 0 {
		if by := boolean.TrueFirst(a.index == d.chosen, b.index == d.chosen); by != 0 {
			return measured, by
		}
	}
	return c.r.plan.compare(c.order, a.ranked, b.ranked)
}

func (c *chooser) reason(d *Decision, entries []entry, i int) string {
	e := &entries[i]
	if e.exclusion != eligible {
		return c.whyExcluded(e)
	}

	// Compare the winner with the runner-up, and every other region with the winner. If measured round trips
	// decided, the overtaken region is the more useful comparison.
	other := min(1, len(entries)-1)
	if i > 0 {
		other = 0
	}
	if i == 0 && d.shedder >= 0 {
		other = slices.IndexFunc(entries, func(e entry) bool { return e.index == d.shedder })
	}
	if d.overtaken >= 0 && e.index != d.overtaken && e.penalty == entries[0].penalty {
		other = slices.IndexFunc(entries, func(e entry) bool { return e.index == d.overtaken })
	}
	o := &entries[other]
	if i == other || o.exclusion != eligible {
		return "chosen as the only eligible region"
	}

	k, _ := c.decidingKey(d, e, o)
	first := string(o.region.Name)
	if e.index == d.chosen {
		return c.whyChosen(k, e, o)
	}

	switch k {
	case preference:
		return "the client prefers " + first
	case load:
		return "overloaded, unlike " + first
	case shedding:
		return e.sheddingText()
	case measured:
		return "its round trip from the client's network is " + rttText(e.clientRTT) +
			", against " + rttText(o.clientRTT) + " of " + first
	case rule:
		text := c.r.plan.ruleText(c.order, o.ranked, true)
		if e.serves == noRule {
			return "no rule of its own matches, and " + first + " has " + text
		}
		return "its rule " + c.r.plan.ruleText(c.order, e.ranked, true) + " is less specific than " + text + " of " + first
	case home:
		return "the client's location is unknown, and " + first + " is the home region"
	case here:
		return "the client's location is unknown, and " + first + " received the request"
	case expected:
		return "slower than " + first + ": an expected round trip of " + expectedRTTText(e) +
			", against " + expectedRTTText(o)
	}

	return "after " + first + " by name, all else being equal"
}

// whyChosen explains why e ranks before o.
func (c *chooser) whyChosen(k key, e, o *entry) string {
	second := string(o.region.Name)
	switch k {
	case preference:
		return "chosen because the client prefers it"
	case load:
		return "chosen because " + second + " is overloaded"
	case shedding:
		return "chosen because " + second + " " + o.sheddingText()
	case measured:
		return "chosen by the round trip from the client's network, " + rttText(e.clientRTT) +
			" against " + rttText(o.clientRTT) + " of " + second
	case rule:
		return "chosen by its rule " + c.r.plan.ruleText(c.order, e.ranked, true)
	case home:
		return "chosen as home region, because the client's location is unknown"
	case here:
		return "chosen because it received the request and the client's location is unknown"
	case expected:
		return "chosen by the expected round trip, " + expectedRTTText(e) + " against " + expectedRTTText(o) + " of " + second
	}
	return "chosen by name, all else being equal"
}

// whyExcluded explains why a region cannot be chosen.
func (c *chooser) whyExcluded(e *entry) string {
	switch e.exclusion {
	case excludedUnable:
		why := c.r.whyUnable(int(e.index), "")
		tellsOfDrain := e.Draining != "" && !e.isClosedByFile()
		if e.Serving && !tellsOfDrain {
			why += ", so it takes no clients"
		}
		return why
	case excludedIsolated:
		return "out of reach: this node is isolated"
	case excludedByRule:
		return "avoids this client by its rule " + c.r.plan.ruleText(c.order, e.ranked, false)
	case excludedByClient:
		return "the client avoids this region"
	case excludedClass:
		return c.r.whyUnable(int(e.index), c.q.Class)
	case excludedCanary:
		return "canary for " + strconv.Itoa(e.region.Share) + " % of the clients, and this one is not among them"
	case excludedNoConnection:
		return c.whyCannotConnect(e.state)
	}
	return ""
}

func expectedRTTText(e *entry) string {
	if math.IsInf(e.trip, 1) {
		return "unknown length"
	}
	return strconv.Itoa(int(math.Round(e.trip))) + " ms"
}

func rttText(d time.Duration) string {
	return strconv.FormatFloat(float64(d.Microseconds())/1000, 'f', -1, 64) + " ms"
}
