package topology

import (
	"bytes"
	"encoding/json"
	"net/netip"
	"slices"
	"time"
)

// NodeTopic is the statement topic for a node's addresses and key fingerprints. Each node publishes its own addresses,
// so they expire with its membership and need no file.
const NodeTopic = "node"

// nodeFacts is the value of a NodeTopic statement.
type nodeFacts struct {
	Addresses addressList `json:"addresses"`
	// Keys are the fingerprints of the gossip keys, primary first.
	Keys []string `json:"keys,omitempty"`
	// OriginRTT is set if the node can be a shield.
	OriginRTT time.Duration `json:"origin_rtt,omitempty"`
	// Sites identifies the origins that are sites.
	Sites uint32 `json:"sites,omitempty"`
	// WarmToken is set if starting nodes may copy the node's cache. It is a secret.
	WarmToken string `json:"warm_token,omitempty"`
	// Datasets is set while the node's DatasetTopic statements hold. They stay in place if the node restarts without
	// further datasets.
	Datasets bool `json:"datasets,omitempty"`
	// AnswersDNS is set if the node is a name server.
	AnswersDNS bool `json:"dns,omitempty"`
}

// readFacts returns the facts of each node.
func (tr *Tracker) readFacts() map[string]nodeFacts {
	if tr.Statements == nil {
		return nil
	}

	statements := tr.Statements.Statements(NodeTopic)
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
	if tr.Statements == nil {
		return
	}

	facts := nodeFacts{Addresses: tr.Addresses, OriginRTT: tr.Snapshot().shield.originRTT,
		Sites: tr.Snapshot().sites, AnswersDNS: tr.AnswersDNS}
	if further := tr.nonDefaultViews(); len(further) > 0 {
		tr.publishDatasets(further)
		facts.Datasets = true
	}
	if tr.WarmToken != nil {
		facts.WarmToken = tr.WarmToken()
	}
	if tr.Keys != nil {
		facts.Keys = tr.Keys()
	}

	value, err := json.Marshal(facts)
	if err != nil || bytes.Equal(value, tr.published) {
		return
	}
	if err := tr.Statements.Share(NodeTopic, tr.Node, value); err != nil {
		tr.Logger.Warn("cannot publish this node's public addresses", "error", err)
		return
	}
	tr.published = value
}

// MaxAddresses is the maximum number of public addresses per node.
const MaxAddresses = 8

// PublicAddress is an address at which clients reach a region.
type PublicAddress struct {
	Addr    netip.Addr
	Serving bool
}

// An addressList holds a node's public addresses.
type addressList []netip.Addr

// UnmarshalJSON omits addresses that clients cannot connect to.
func (l *addressList) UnmarshalJSON(value []byte) error {
	var texts []string
	if err := json.Unmarshal(value, &texts); err != nil {
		return err
	}
	for _, text := range texts {
		a, err := netip.ParseAddr(text)
		a = a.Unmap()
		if err != nil || a.Zone() != "" || a.IsUnspecified() || a.IsMulticast() || a.IsLinkLocalUnicast() {
			continue
		}
		if !slices.Contains(*l, a) && len(*l) < MaxAddresses {
			*l = append(*l, a)
		}
	}
	return nil
}

// AddressID returns the probe target ID of a node's public address.
func AddressID(node string, a netip.Addr) string { return "address " + node + " " + a.String() }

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
