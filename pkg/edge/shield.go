package edge

import (
	"slices"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/rfc9111"
)

// upstreamCaches returns the nodes to try before the origins: those of the parent region, or else one of the shield.
func (p *plan) upstreamCaches(class string, origins []fetch.Source) []fetch.Source {
	x := p.exchange
	if x.lastHop { // two regions that briefly choose each other must not wait for each other
		return nil
	}
	if parents := x.snapshot.Parents(p.OwnerKey()); len(parents) > 0 && x.hops < fetch.MaxHops {
		if !p.KeepsCredentials(parents...) {
			return nil
		}
		return parents
	}
	shield, ok := x.snapshot.Shield(class, p.OwnerKey(), x.hops)
	if !ok || !shield.Confidential() && p.mayBePrivate(origins) {
		return nil
	}
	return []fetch.Source{shield}
}

// mayBePrivate reports whether an unencrypted detour could expose a client's data. Outside the catalogue, any header
// or parameter can hold a secret that the link to the origins would have protected.
func (p *plan) mayBePrivate(origins []fetch.Source) bool {
	return p.ByVary && (len(p.Header["Cookie"]) > 0 || rfc9111.CredentialField(p.Header) != "" ||
		slices.ContainsFunc(origins, fetch.Source.Confidential))
}

// maxHops returns how many edges the request may have passed. The hop to a shield is extra, because it is the last.
func (x *exchange) maxHops() int {
	if x.lastHop {
		return fetch.MaxHops + 1
	}
	return fetch.MaxHops
}
