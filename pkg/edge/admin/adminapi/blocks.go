package adminapi

import "mirrornet/pkg/route/drain"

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
	Overlapping []drain.Block     `json:"overlapping,omitempty"` // the other blocks that may apply to the same clients
}
