package adminapi

// Forgotten is the response of DELETE /members/NAME.
type Forgotten struct {
	Node string `json:"node"`
	// Pending names the nodes that have yet to forget it. They do so when they are connected.
	Pending []string `json:"pending,omitempty"`
}

// Left is the response of POST /leave.
type Left struct {
	Node string `json:"node"`
}
