package adminapi

import (
	"net/netip"
	"strings"

	"mirrornet/pkg/drain"
)

// BlockRequest is the body of POST /blocks. DELETE /blocks needs only Kind and Name.
type BlockRequest struct {
	Kind      drain.Kind `json:"kind"`
	Name      string     `json:"name"`
	For       string     `json:"for,omitempty"` // a Go duration
	Why       string     `json:"why,omitempty"`
	PerSecond int        `json:"per_second,omitempty"`
}

// BlockReceipt tells which nodes have started or ended a block.
type BlockReceipt struct {
	Block       drain.Block       `json:"block"`
	Confirmed   []string          `json:"confirmed"`
	Unconfirmed map[string]string `json:"unconfirmed,omitempty"` // the cause, by node
	Unlisted    string            `json:"unlisted,omitempty"`    // why there may be further nodes
	Overlapping []drain.Block     `json:"overlapping,omitempty"` // the wider and narrower blocks, which still apply
}

// Covers reports whether a block applies to all clients of a network or an agent.
func Covers(b drain.Block, kind drain.Kind, name string) bool {
	if b.Kind != kind {
		return false
	}
	if kind == drain.Agent {
		return strings.Contains(strings.ToLower(name), b.Name)
	}

	// An invalid prefix overlaps nothing.
	blocked, _ := netip.ParsePrefix(b.Name)
	network, _ := netip.ParsePrefix(name)
	return blocked.Overlaps(network) && blocked.Bits() <= network.Bits()
}
