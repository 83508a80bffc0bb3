// Package rollout reports which nodes have applied a change that one node sends to all: a purge, a revision of the
// regions, or a key.
package rollout

import (
	"slices"
	"strings"
)

// State is the result of a change on one node.
type State string

const (
	// Confirmed means that the node has applied the change.
	Confirmed State = "confirmed"
	// Unconfirmed means that the node did not confirm in time. It applies the change when it is connected again.
	// A single node also has this state if a restart may undo the change, and the issuer if it may not know all nodes,
	// or if a mirror's old answers may remain.
	Unconfirmed State = "unconfirmed"
)

// Receipt reports which nodes have applied a change.
type Receipt struct {
	ID     string       `json:"id"`
	Issuer string       `json:"issuer"` // the node that accepted the change
	Nodes  []NodeResult `json:"nodes"`  // sorted by name; includes the issuer
	// Warnings name the items that may match no response, in the form of a [RequestError]. They also tell what to do
	// if a mirror's old answers may remain.
	Warnings []string `json:"warnings,omitempty"`
	// Doubts has the first of the Warnings as values: those about one item of the request.
	Doubts []Doubt `json:"doubts,omitempty"`
	// Unlisted tells why Nodes may lack members of the network. It is usually empty.
	Unlisted string `json:"unlisted,omitempty"`
}

// A Doubt tells why an item of a request may match nothing.
type Doubt struct {
	Field   string `json:"field"` // such as tags[2]
	Problem string `json:"problem"`
}

// NoteUnlisted records why the receipt may lack members, unless why is empty. The issuer then counts as unconfirmed,
// so that no reader takes the receipt for complete.
func (r *Receipt) NoteUnlisted(why string) {
	if why == "" {
		return
	}

	r.Unlisted = why
	r.Unconfirm(why)
}

// Unconfirm withdraws the issuer's confirmation, and puts the reason in its line.
func (r *Receipt) Unconfirm(why string) {
	for i := range r.Nodes {
		own := &r.Nodes[i]
		if own.Node != r.Issuer {
			continue
		}

		own.Detail = strings.TrimSuffix(why+"; "+own.Detail, "; ")
		if own.State == Confirmed {
			own.State = Unconfirmed
		}
	}
}

// NodeResult is one node's line in a [Receipt].
type NodeResult struct {
	Node   string `json:"node"`
	Region string `json:"region"`
	State  State  `json:"state"`
	// Milliseconds is the time until the issuer had the confirmation or gave up. It includes the way back.
	Milliseconds float64 `json:"ms"`
	// Detail is the reason for a missing confirmation, or a warning of a node that confirmed.
	Detail string `json:"detail,omitempty"`
}

// Complete reports whether every node has confirmed.
func (r Receipt) Complete() bool {
	return !slices.ContainsFunc(r.Nodes, func(n NodeResult) bool { return n.State != Confirmed })
}

// Missing returns the names of the nodes that have not confirmed.
func (r Receipt) Missing() (nodes []string) {
	for _, n := range r.Nodes {
		if n.State != Confirmed {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}
