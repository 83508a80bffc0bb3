package topology

import (
	"bytes"
	"encoding/json"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"time"

	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/reach"
	"mirrornet/pkg/region"
)

// NodeTopic is the statement topic for a node's addresses and key fingerprints. Each node publishes its own addresses,
// so they expire with its membership and need no file.
const NodeTopic = "node"

// nodeFacts is the value of a NodeTopic statement.
type nodeFacts struct {
	Addresses []netip.Addr `json:"addresses"`
	// Keys are the fingerprints of the gossip keys, primary first.
	Keys []string `json:"keys,omitempty"`
	// OriginRTT is set if the node can be a shield.
	OriginRTT time.Duration `json:"origin_rtt,omitempty"`
	// WarmToken is set if starting nodes may copy the node's cache. It is a secret.
	WarmToken string `json:"warm_token,omitempty"`
	// Datasets is set while the node's DatasetTopic statements hold. After a downgrade, the older version replaces this
	// statement and leaves those in place.
	Datasets bool `json:"datasets,omitempty"`
	// Testimony is the result of [Config.Testimony].
	Testimony json.RawMessage `json:"testimony,omitempty"`
}

// readFacts returns the facts of each node.
func (tr *Tracker) readFacts() map[string]nodeFacts {
	if tr.Settings().Statements == nil {
		return nil
	}

	statements := tr.Settings().Statements.Statements(NodeTopic)
	byNode := map[string]nodeFacts{}
	for i, facts := range tr.parsedFacts.read(statements, parseNodeFacts) {
		s := statements[i]
		if facts != nil && s.Subject == s.Writer {
			byNode[s.Writer] = *facts
		}
	}
	return byNode
}

// parseNodeFacts returns nil for a malformed statement.
func parseNodeFacts(value []byte) *nodeFacts {
	var facts nodeFacts
	if json.Unmarshal(value, &facts) != nil {
		return nil
	}
	return &facts
}

// publishNode publishes this node's facts if they have changed.
func (tr *Tracker) publishNode() {
	cfg := tr.Settings()
	if cfg.Statements == nil {
		return
	}

	facts := nodeFacts{Addresses: cfg.Addresses, OriginRTT: tr.Snapshot().shield.originRTT,
		Testimony: tr.Default().testimony()}
	if further := tr.nonDefaultViews(); len(further) > 0 {
		tr.publishDatasets(further)
		facts.Datasets = true
	}
	if tr.WarmToken != nil {
		facts.WarmToken = tr.WarmToken()
	}
	if cfg.Keys != nil {
		facts.Keys = cfg.Keys()
	}

	value, err := json.Marshal(facts)
	if err != nil || bytes.Equal(value, tr.published) {
		return
	}
	if err := cfg.Statements.Share(NodeTopic, cfg.Node, value); err != nil {
		cfg.Logger.Warn("cannot publish this node's public addresses", "error", err)
		return
	}
	tr.published = value
}

const addressEvery = 2 * time.Second // probe interval of a public address

// MaxAddresses is the maximum number of public addresses per node.
const MaxAddresses = 8

// PublicAddress is an address at which clients reach a region.
type PublicAddress struct {
	Addr    netip.Addr
	Serving bool
}

// publishedAddresses returns the public addresses of each node.
func (tr *Tracker) publishedAddresses() map[string][]netip.Addr {
	cfg := tr.Settings()
	stated := map[string][]netip.Addr{}
	if len(cfg.Addresses) > 0 {
		stated[cfg.Node] = cfg.Addresses
	}
	if cfg.Statements == nil {
		return stated
	}

	statements := cfg.Statements.Statements(NodeTopic)
	for i, addresses := range tr.parsedAddresses.read(statements, readAddresses) {
		s := statements[i]
		if len(addresses) > 0 && s.Subject == s.Writer && s.Writer != cfg.Node {
			stated[s.Writer] = addresses
		}
	}
	return stated
}

// readAddresses parses another node's statement. It omits addresses that clients cannot connect to.
func readAddresses(value []byte) (list []netip.Addr) {
	var s struct {
		Addresses []string `json:"addresses"`
	}
	if json.Unmarshal(value, &s) != nil {
		return nil
	}
	for _, text := range s.Addresses {
		a, err := netip.ParseAddr(text)
		a = a.Unmap()
		if err != nil || a.Zone() != "" || a.IsUnspecified() || a.IsMulticast() || a.IsLinkLocalUnicast() {
			continue
		}
		if !slices.Contains(list, a) && len(list) < MaxAddresses {
			list = append(list, a)
		}
	}
	return list
}

// AddressID returns the probe target ID of a node's public address.
func AddressID(node string, a netip.Addr) string { return "address " + node + " " + a.String() }

// addressTargets returns a probe for each public address of the observed nodes. Like a client, the probe uses
// the port and
// hostname of the region's URL.
func (tr *Tracker) addressTargets(m *region.Map, members []Member) (targets []health.Target) {
	stated := tr.publishedAddresses()
	if len(stated) == 0 {
		return nil
	}

	observed := tr.observed(m, members)
	for _, n := range members {
		r, ok := m.Region(n.Region)
		if _, probed := slices.BinarySearch(observed, n.Node); !ok || !probed || !n.present() {
			continue
		}
		u, err := url.Parse(r.URL)
		if err != nil {
			continue
		}

		for _, a := range stated[n.Node] {
			if isDocumentationAddr(a) {
				continue // a placeholder, as in the demo
			}

			at := url.URL{Scheme: u.Scheme, Host: a.String(), Path: HealthPath}
			if port := u.Port(); port != "" {
				at.Host = net.JoinHostPort(a.String(), port)
			} else if a.Is6() {
				at.Host = "[" + a.String() + "]"
			}
			targets = append(targets, health.Target{ID: AddressID(n.Node, a), Kind: health.Edge, Region: n.Region,
				URL: at.String(), Host: r.Host, Every: addressEvery})
		}
	}

	return targets
}

// isDocumentationAddr reports whether a is reserved for documentation (RFC 5737, 3849, 9637).
func isDocumentationAddr(a netip.Addr) bool {
	if !a.Is4() {
		b := a.As16()
		return (b[0] == 0x20 && b[1] == 1 && b[2] == 0xd && b[3] == 0xb8) || (b[0] == 0x3f && b[1] == 0xff && b[2] < 0x10)
	}
	b := a.As4()
	return (b[0] == 192 && b[1] == 0 && b[2] == 2) || (b[0] == 198 && b[1] == 51 && b[2] == 100) ||
		(b[0] == 203 && b[1] == 0 && b[2] == 113)
}

// family returns 4 or 6.
func family(a netip.Addr) int {
	if a.Is4() {
		return 4
	}
	return 6
}

// onlyAddressFails reports whether an address is unreachable although its node has responded since. When a link breaks,
// either probe may notice first. Only the votes of all nodes may move clients in that case.
func onlyAddressFails(address, node health.TargetStatus) bool {
	return address.State == health.Unreachable && node.LastOK.After(address.Since)
}

// observeAddresses determines the addresses and IP families by which each region is reachable.
//
// A failed address probe counts only under three conditions. This node can use the family. It has reached the other
// node itself since then. One of that node's addresses has responded before, so they are routable from here.
func (tr *Tracker) observeAddresses(snap *Snapshot, view *health.View) {
	stated := tr.publishedAddresses()
	if len(stated) == 0 {
		return
	}

	has := map[int]bool{}
	for _, a := range stated[tr.Settings().Node] {
		has[family(a)] = true
	}
	for node, list := range stated {
		for _, a := range list {
			if view.Status[AddressID(node, a)].State == health.Serving {
				has[family(a)] = true
			}
		}
	}

	snap.Addresses = map[region.Name][]PublicAddress{}
	known := map[region.Name]map[int]bool{} // per family, whether a serving node is reachable
	for _, n := range snap.members {
		list := stated[n.Node]
		if (!n.Self && !n.present()) || len(list) == 0 {
			continue
		}

		serving := slices.Contains(snap.servingNodes[n.Region], n.Node)
		answered := slices.ContainsFunc(list, func(a netip.Addr) bool {
			return !view.Status[AddressID(n.Node, a)].LastOK.IsZero()
		})

		for _, a := range list {
			reached := n.Self || snap.own[n.Node] != health.Serving || !has[family(a)] || !answered ||
				!onlyAddressFails(view.Status[AddressID(n.Node, a)], view.Status[NodeID(n.Node)])
			snap.Addresses[n.Region] = append(snap.Addresses[n.Region], PublicAddress{a, serving && reached})
			if serving {
				if known[n.Region] == nil {
					known[n.Region] = map[int]bool{}
				}
				known[n.Region][family(a)] = known[n.Region][family(a)] || reached
			}
		}
	}

	for name, families := range known {
		s := snap.Status[name]
		if reached, listed := families[4]; listed && !reached {
			s.NoV4 = true
		}
		if reached, listed := families[6]; listed && !reached {
			s.NoV6 = true
		}
		snap.Status[name] = s
	}

	for name, s := range snap.Status {
		snap.Status[name] = reach.WithObstacles(s, snap.Addresses[name])
	}
}
