package status

import (
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// Upstream is what an origin reports about the server that it mirrors.
type Upstream struct {
	apispec.UpstreamStatus
	// EdgeHits counts this node's cache hits during the Outage. They never reach the mirror, so its count lacks them.
	EdgeHits uint64 `json:"edge_hits"`
}

// Role says how an origin's data relates to the data that a node serves.
type Role string

const (
	Leading   Role = "leading"    // the node follows this origin's data
	SameData  Role = "same data"  // a standby that can replace the leading origin fully
	OtherData Role = "other data" // a standby that serves misses, but replaces no stored response
	Excluded  Role = "excluded"   // it gets no requests: its release is older or rolled back, or [Origin] says why
)

// Differs reports whether an origin in this role has other data than the node serves.
func (r Role) Differs() bool { return r == OtherData || r == Excluded }

// HighestSerial returns the serial of the newest publication among the origins that may lead, or 0.
func HighestSerial(origins []Origin) (highest int64) {
	for _, o := range origins {
		if o.Published != nil && !o.OtherKey && !o.BarredSample {
			highest = max(highest, o.Published.Serial)
		}
	}
	return highest
}

// IsBehind reports whether another of a dataset's origins has a newer publication.
func (o Origin) IsBehind(all []Origin) bool {
	return o.Published != nil && o.Published.Serial < HighestSerial(all)
}

// FailsToPull reports whether a replica cannot fetch or serve the latest publication.
func (o Origin) FailsToPull() bool { return o.Pull != nil && o.Pull.Failing }

// Lags reports whether the origin is behind or fails to pull.
func (o Origin) Lags(all []Origin) bool { return o.IsBehind(all) || o.FailsToPull() }

// Disuse is a reason why a node does not ask a replica of its region first.
type Disuse string

const (
	ReplicaUnreachable    Disuse = "unreachable"
	ReplicaSlow           Disuse = "slow"            // it misses the timeout of its probes
	ReplicaUnpublished    Disuse = "unpublished"     // the node has no catalogue of a published folder from it
	ReplicaOtherData      Disuse = "other data"      // in every species
	ReplicaOtherEndpoints Disuse = "other endpoints" // its catalogue describes every endpoint differently
	ReplicaNotNearer      Disuse = "not nearer"      // than the usual way of a miss
)

// Edition identifies an origin's data, or that of one species.
type Edition struct {
	Release     string `json:"release"`
	Fingerprint string `json:"fingerprint"` // empty if the origin has no fingerprints
}

// DiffersFrom reports whether both are known to be different data. A mirror has no fingerprints.
func (e Edition) DiffersFrom(other Edition) bool {
	bothHaveFingerprints := e.Fingerprint != "" && other.Fingerprint != ""
	return e.Release != other.Release || (bothHaveFingerprints && e.Fingerprint != other.Fingerprint)
}

// Promotion is an operator's order to follow a standby's data. It applies once to each node that serves From and has an
// origin with To.
type Promotion struct {
	Version int     `json:"version"` // of this format
	ID      string  `json:"id"`
	Origin  int     `json:"origin"` // Origin.Order on the node that received the order
	From    Edition `json:"from"`
	To      Edition `json:"to"`
	// StandIn means that the leading origin is away. Nodes that reach theirs ignore the order, and the
	// others return to From when an origin has it again.
	StandIn bool `json:"stand_in"`
	// Serial is that of From, or zero. A node that serves a later publication ignores the order.
	Serial int64 `json:"serial,omitempty"`
	// Sample means that To is the made-up sample, which the node would not serve without the order.
	Sample bool `json:"sample,omitempty"`
}

// Below names the paths of endpoint classes, as in "below /lookup, /vep".
func Below(classes []string) string { return "below /" + strings.Join(classes, ", /") }

// BestState returns serving, unknown or unreachable: the first of these states that any of the origins has.
func BestState(origins []Origin) string {
	for _, state := range [...]string{"serving", "unknown"} {
		if slices.ContainsFunc(origins, func(o Origin) bool { return o.State == state }) {
			return state
		}
	}
	return "unreachable"
}
