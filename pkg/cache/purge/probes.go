package purge

import (
	"strings"
	"time"
)

// Probe is the last successful health probe of a node.
type Probe struct {
	Summary       string // the node's [Network.Summary]; empty if it gave none
	Sent, Arrived time.Time
}

// Summary identifies this process and its purges, for the response to a health probe.
func (n *Network) Summary() string { return n.process + "." + string(n.log.Position().stamp) }

// useProbe counts a probe as a heartbeat if it found the same purges. A probe is unsigned, so it revives no lost
// partner, and does not replace the heartbeats that open spare connections.
func (n *Network) useProbe(other *partner, p Probe) {
	process, stamp, ok := strings.Cut(p.Summary, ".")
	if process != other.process { // a new process has no spare connections, and may not know this node
		other.process, other.lastSpares = process, time.Time{}
	}

	own := n.log.Position()
	n.mu.Lock()
	defer n.mu.Unlock()

	outdated := !p.Arrived.After(other.heard) || (other.version != nil && !own.version.covers(*other.version))
	if ok && Stamp(stamp) == own.stamp && !outdated && !n.lostLocked(other) {
		other.lastBeat, other.heard = p.Sent, p.Arrived
		other.version = &own.version
	}
}
