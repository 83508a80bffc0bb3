package apispec

import "time"

// Upstream describes the server to which an origin forwards what it cannot answer.
type Upstream struct {
	Host string `json:"host"`
	// NoForward lists the endpoints whose requests never go there, by the first segment of their paths.
	NoForward []string `json:"no_forward,omitempty"`
	// TimeoutSeconds is how long the origin may take to respond while it waits for that server. It is 0 if unknown.
	TimeoutSeconds int `json:"timeout_s,omitempty"`
}

// UpstreamState says whether a mirror gets answers from its server.
type UpstreamState string

const (
	UpstreamUp      UpstreamState = "up"
	UpstreamSlow    UpstreamState = "slow"    // it answers, but late
	UpstreamDown    UpstreamState = "down"    // it gives no usable answers, so only stored ones are served
	UpstreamOffline UpstreamState = "offline" // the mirror was told to contact no server
)

// UpstreamStatus is what a mirror knows of its server and of its own store.
type UpstreamStatus struct {
	State UpstreamState `json:"state"`
	Since time.Time     `json:"since"`
	// Reason says why the server is slow or down, such as "its database fails". It is empty in the other states.
	Reason string `json:"reason,omitempty"`

	Quota   *UpstreamQuota `json:"quota,omitempty"` // nil unless the server states one
	Waiting int            `json:"waiting"`         // requests in the queue
	Running int            `json:"running"`         // requests that the server is working on

	StoredAnswers int64 `json:"stored_answers"`
	StoredBytes   int64 `json:"stored_bytes"`
	// DiskFailing is set while the mirror cannot write to its cache folder, or read from it.
	DiskFailing bool `json:"disk_failing,omitempty"`

	// Outage is the current outage, or else the latest one. It is nil if there was none since the start.
	Outage *UpstreamOutage `json:"outage,omitempty"`

	// Started is when the mirror's origin started. It tells mirrors apart without naming their addresses.
	Started time.Time `json:"started,omitzero"`
	// LocalData is set if the origin has data of its own, and needs the server only for the rest.
	LocalData bool `json:"local_data,omitempty"`
	// TimeoutSeconds repeats [Upstream.TimeoutSeconds], because a mirror gives no catalogue before it knows its release.
	TimeoutSeconds int `json:"timeout_s,omitempty"`
}

// UpstreamQuota is the number of requests that the server allows until Reset.
type UpstreamQuota struct {
	Left  int       `json:"left"`
	Limit int       `json:"limit"`
	Reset time.Time `json:"reset"`
}

// UpstreamOutage counts the requests that reached a mirror while its server was down.
type UpstreamOutage struct {
	Began    time.Time `json:"began"`
	Ended    time.Time `json:"ended,omitzero"` // zero while it lasts
	Answered uint64    `json:"answered"`
	Failed   uint64    `json:"failed"`
}
