package route

import (
	"net/netip"
	"slices"

	"mirrornet/pkg/protocol/region"
)

// exclusion is the reason why a region cannot be chosen for a request. If several apply, the first one is given.
type exclusion uint8

const (
	eligible             exclusion = iota
	excludedUnable                 // it has failed, or is draining or retired
	excludedIsolated               // this node is isolated, and the region is not its own
	excludedByRule                 // an avoid rule of the region matches the client
	excludedByClient               // the client avoids the region
	excludedClass                  // it has lost the request's endpoint class
	excludedCanary                 // it is a canary, and the client is not in its share
	excludedNoConnection           // the client cannot connect to it; this node can still proxy to it
)

// exclude returns the reason why a region cannot be chosen, or eligible.
func (c *chooser) exclude(e *ranked) exclusion {
	s := &c.r.states[e.index]
	switch {
	case !s.able:
		return excludedUnable

	// An isolated node knows nothing current about the other regions, so it sends no client there.
	case c.r.world.Isolated && int(e.index) != c.r.plan.self:
		return excludedIsolated

	case e.avoid != noRule:
		return excludedByRule

	case slices.Contains(c.q.Avoid, s.region.Name):
		return excludedByClient

	case s.lacks(c.q.Class):
		return excludedClass

	case s.region.State == region.Canary && !c.mayGetCanary(s):
		return excludedCanary

	// This must come last. chooser.substitute accepts a region with this exclusion, so it must not hide another one.
	case s.hasAccessProblem && c.whyCannotConnect(s) != "":
		return excludedNoConnection
	}
	return eligible
}

// lacks reports whether a region has lost an endpoint class. A request without a class can go to any region.
func (s *state) lacks(class string) bool {
	return class != "" && slices.Contains(s.Without, class)
}

// mayGetCanary reports whether a canary region is eligible: the client is in the region's share, or prefers it.
func (c *chooser) mayGetCanary(s *state) bool {
	return inShare(s.seeds.canary, c.block, s.region.Share) || slices.Contains(c.q.Prefer, s.region.Name)
}

// whyCannotConnect returns why the client cannot connect to a region, or "".
func (c *chooser) whyCannotConnect(s *state) string {
	// All entrances fail, so no client gets in.
	if s.Closed {
		return "closed, because " + s.Why
	}

	// The other reasons concern one IP family, and this client's is unknown.
	if !c.q.Client.IsValid() {
		return ""
	}

	// Only the family that the client has used is known to work for it.
	entrancesFail, whyEntrancesFail := s.NoV6, "not reachable over IPv6"
	whyNoAddress := s.ObstacleV6
	if usesIPv4(c.q.Client) {
		entrancesFail, whyEntrancesFail = s.NoV4, "not reachable over IPv4"
		whyNoAddress = s.ObstacleV4
	}

	// The region's entrances of that family fail. Like any outage, that overrules the client's preference.
	if entrancesFail {
		return whyEntrancesFail
	}

	// No lack of an address is known. Or all regions lack one of that family, and dropCommonObstacle has erased the
	// text, so that the client is routed as usual.
	if whyNoAddress == "" {
		return ""
	}

	// The region has no serving address of that family. It stays eligible for a client that prefers it, because that
	// client may have both families.
	if slices.Contains(c.q.Prefer, s.region.Name) {
		return ""
	}
	return whyNoAddress
}

// Translators give IPv4 clients addresses in these networks (RFC 6052, RFC 8215).
var nat64, localNAT64 = netip.MustParsePrefix("64:ff9b::/96"), netip.MustParsePrefix("64:ff9b:1::/48")

// usesIPv4 reports whether a client has connected over IPv4. A client of 6to4 or Teredo counts as IPv6.
func usesIPv4(client netip.Addr) bool {
	if client.Is4() {
		return true
	}
	return nat64.Contains(client) || localNAT64.Contains(client)
}
