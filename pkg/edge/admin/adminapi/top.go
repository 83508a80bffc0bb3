package adminapi

import (
	"mirrornet/pkg/edge"
	"mirrornet/pkg/route/drain"
)

// Top is the response to POST /top: the costliest misses of the last minute.
type Top struct {
	Nodes   []string      `json:"nodes"` // whose misses are counted
	Missing []MissingNode `json:"missing"`
	// Unlisted tells why the network may have further nodes.
	Unlisted string `json:"unlisted,omitempty"`

	Networks  []edge.Cost `json:"networks"`
	Endpoints []edge.Cost `json:"endpoints"`
	Agents    []edge.Cost `json:"agents"`

	Blocks []drain.Block `json:"blocks,omitempty"` // that are active
}

// MissingNode is a node whose misses are not counted.
type MissingNode struct {
	Node   string `json:"node"`
	Reason string `json:"reason"`
}
