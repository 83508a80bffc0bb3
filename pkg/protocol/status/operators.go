package status

import (
	"time"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
)

// Operators holds the data that only the admin listener serves: addresses, paths and configuration errors.
type Operators struct {
	RegionsFolder string            `json:"regions_folder"`
	Problems      []string          `json:"problems,omitempty"`  // region file errors, with position and advice
	Warnings      []string          `json:"warnings,omitempty"`  // the sentences of NodeProblems
	Addresses     map[string]string `json:"addresses,omitempty"` // peer address by node name
	Drains        []Drain           `json:"drains,omitempty"`    // active drains
	Announcements []Announcement    `json:"announcements,omitempty"`
	// NodeProblems holds what the node's own parts report.
	NodeProblems []problem.Problem `json:"node_problems,omitempty"`
	// AppliedRevision is the ID of the applied revision that replaces the regions folder, if any.
	AppliedRevision string `json:"applied_revision,omitempty"`
}

// Drain is a region or node that an operator has temporarily taken out of service.
type Drain struct {
	Kind  string    `json:"kind"` // region, node
	Name  string    `json:"name"`
	By    string    `json:"by"` // the node that received the command
	Why   string    `json:"why,omitempty"`
	Until time.Time `json:"until"`
}

// Announcement is the outcome of a node's announcement of its own region.
type Announcement struct {
	Node    string      `json:"node"`
	Region  region.Name `json:"region"`
	Outcome string      `json:"outcome"`        // a region.Use value
	Text    string      `json:"text,omitempty"` // the parts that were refused, were ignored or differ
}

// Asked holds the input and the result of a routing test on the network page.
type Asked struct {
	Addr        string       `json:"addr,omitempty"` // as entered
	Country     string       `json:"country,omitempty"`
	Point       *Location    `json:"point,omitempty"`   // nil if only an address or country was given
	Error       string       `json:"error,omitempty"`   // the API's message for an invalid address or point
	AddrIs      string       `json:"addr_is,omitempty"` // what is wrong with Addr, if that causes the error
	Explanation *Explanation `json:"explanation,omitempty"`
}
