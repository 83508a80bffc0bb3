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
// link, and does not replace the heartbeats that open spare connections.
func (n *Network) useProbe(l *link, p Probe) {
	process, stamp, ok := strings.Cut(p.Summary, ".")
	if process != l.process { // a new process has no spare connections, and may not know this node
		l.process, l.lastSpares = process, time.Time{}
	}

	own := n.log.Position()
	n.mu.Lock()
	defer n.mu.Unlock()

	outdated := !p.Arrived.After(l.heard) || (l.version != nil && !own.version.covers(*l.version))
	if ok && Stamp(stamp) == own.stamp && !outdated && !n.lostLocked(l) {
		l.lastBeat, l.heard = p.Sent, p.Arrived
		l.version = &own.version
	}
}
