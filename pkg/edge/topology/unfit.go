package topology

import (
	"net/netip"
	"slices"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

// This file applies the checkers' reports (hostnames.go). It tells DNS which addresses to leave out for a hostname, and
// the operator what to mend.

// whyUnfit returns why an entrance cannot serve a hostname, or "".
func (snap *Snapshot) whyUnfit(e entrance, h hostname) string {
	if e.check.unserved != nil {
		return e.check.unserved[h.key]
	}

	// No checker has got in, as at an IPv6 address if the other regions lack IPv6. The node's other addresses very likely
	// have the same certificate and proxy.
	for _, other := range snap.entrances {
		if cause := other.check.unserved[h.key]; cause != "" && other.node == e.node {
			return cause
		}
	}
	return ""
}

// isUnservedAnywhere reports whether any report lists a hostname. In a network that is set up well, none does.
func (snap *Snapshot) isUnservedAnywhere(h hostname) bool {
	return slices.ContainsFunc(snap.entrances, func(e entrance) bool { return e.check.unserved[h.key] != "" })
}

// unfitAddresses returns route.World.Unfit for the hostnames of the snapshot's dataset.
func (snap *Snapshot) unfitAddresses() (byHostname map[string][]netip.Addr) {
	for _, h := range snap.hostnames {
		if h.dataset != snap.Dataset || !snap.isUnservedAnywhere(h) {
			continue
		}

		var unfit []netip.Addr
		hasAlternative := false
		for _, e := range snap.entrances {
			switch {
			case e.isURL():
				// DNS gives only addresses.
			case snap.whyUnfit(e, h) != "":
				unfit = append(unfit, e.addr)
			case snap.answersAt(e, h):
				hasAlternative = true
			}
		}

		// No living address can serve the name, so it goes to the nearest region all the same. Clients of plain HTTP may
		// get in there, and the certificate may have been mended since its checker died.
		if !hasAlternative {
			continue
		}

		if byHostname == nil {
			byHostname = map[string][]netip.Addr{}
		}
		byHostname[h.name] = unfit
	}
	return byHostname
}

// answersAt reports whether a hostname's clients would get a response at an address that is fit for it.
func (snap *Snapshot) answersAt(e entrance, h hostname) bool {
	if e.combined.closes() {
		return false
	}
	if snap.hasServingNodeBehind(e) || snap.drainedNodeAnswersAt(e) {
		return true
	}

	// A node without a verdict, as at this node's start, probably answers for its own region's hostname.
	return e.Region == h.region && snap.verdicts[e.node].State != health.Unreachable
}

// hostnameFaults describes the hostnames that a region cannot serve, for the public status.
func (snap *Snapshot) hostnameFaults(name region.Name) (faults []status.HostnameFault) {
	for _, h := range snap.hostnames {
		if !snap.isUnservedAnywhere(h) {
			continue
		}

		fault := status.HostnameFault{Hostname: h.name, Of: h.region}
		for _, e := range snap.entrances {
			if e.Region != name {
				continue
			}

			cause := snap.whyUnfit(e, h)
			if cause == "" {
				fault.Partly = true
				continue
			}
			fault.Cause = cause
			fault.Nodes = append(fault.Nodes, e.node)
		}

		if fault.Cause != "" {
			fault.Nodes = slices.Compact(fault.Nodes) // a node's addresses follow one another
			faults = append(faults, fault)
		}
	}
	return faults
}
