package topology

import (
	"slices"
	"strings"
)

// An IPv6 address often has no witness, because many nodes have no IPv6 route. A dead address stops the many clients
// that try IPv6 first, while a missing one stops only those without IPv4. So such an address is closed if anything
// suggests that it is dead, until that sign is gone or a witness gets in.

// closeDoubtfulIPv6 applies that rule to list. findings also has those of nodes and on entrances that are gone.
func closeDoubtfulIPv6(list []entrance, findings map[string]finding) {
	for i, e := range list {
		hasWitness := e.combined.state == works || e.combined.closes()
		if !e.addr.Is6() || hasWitness {
			continue
		}

		if sign := e.signOfDeath(list, findings); sign != "" {
			list[i].combined = finding{state: fails, cause: sign}
		}
	}
}

// signOfDeath tells the operator why an IPv6 address without a witness is probably dead. It returns "" if it is not.
func (e entrance) signOfDeath(all []entrance, findings map[string]finding) string {
	ipv4 := ipv4AddressesOf(e.node, all)

	// The node's proxy has probably stopped, and it usually serves both families.
	isOpen := func(other entrance) bool { return !other.combined.closes() }
	if len(ipv4) > 0 && !slices.ContainsFunc(ipv4, isOpen) {
		return "no node can probe it, and the node's IPv4 address fails"
	}

	// An operator has said that clients can use the address, which may be that of a proxy with its own route.
	byNode := e.findingsByNode(findings)
	for _, f := range byNode {
		if f.state == resumed {
			return ""
		}
	}

	if hasLostRoute(e.node, findings) {
		return "the node has no IPv6 route"
	}

	// The witness is gone, and nobody has seen a repair since.
	for witness, f := range byNode {
		if !f.closes() {
			continue
		}

		// The witness has seen an outage of the whole proxy. That is over, because IPv4 works again.
		failedToo := func(other entrance) bool { return findings[other.key()+witness].closes() }
		if slices.ContainsFunc(ipv4, failedToo) {
			continue
		}
		return "it failed when a node last probed it"
	}
	return ""
}

func ipv4AddressesOf(node string, all []entrance) (list []entrance) {
	for _, e := range all {
		if e.node == node && e.addr.Is4() {
			list = append(list, e)
		}
	}
	return list
}

// findingsByNode returns the findings on an entrance.
func (e entrance) findingsByNode(findings map[string]finding) map[string]finding {
	key, byNode := e.key(), map[string]finding{}
	for subject, f := range findings {
		if node, isOnEntrance := strings.CutPrefix(subject, key); isOnEntrance {
			byNode[node] = f
		}
	}
	return byNode
}

// hasLostRoute reports whether a node has said so about any address that it used to reach.
func hasLostRoute(node string, findings map[string]finding) bool {
	for subject, f := range findings {
		_, reporter, _ := strings.Cut(subject, " ")
		if f.state == routeless && reporter == node {
			return true
		}
	}
	return false
}
