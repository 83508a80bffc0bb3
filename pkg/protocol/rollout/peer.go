package rollout

import "time"

// Peer is a node of the network.
type Peer struct {
	Node   string `json:"node"`
	Region string `json:"region,omitempty"`
	URL    string `json:"url,omitempty"` // base URL of its listener
	// Absence is empty unless the node is known to be away. It then tells an operator why, and what to do. A purge does
	// not wait for an absent node that has failed to respond, and gives this text as the detail.
	Absence string `json:"-"`
}

// ReceiptTimeout is the longest wait for another node's confirmation. A receipt can take longer, because this limit
// covers neither the search for unlisted members nor saving the change on the issuer.
const ReceiptTimeout = 3 * time.Second
