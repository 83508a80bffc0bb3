package gossip

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/gossip/statements"
	"mirrornet/pkg/protocol/region"
)

// State is a node's SWIM membership state.
type State string

const (
	Alive   State = "alive"
	Suspect State = "suspect" // this node's last probe of it failed
	Dead    State = "dead"    // it has stayed silent
	Left    State = "left"    // it announced its departure
)

var errBadName = errors.New("a node's name is 1 to 64 letters, digits, dots, hyphens and underscores")

// keepListedFor is how long a node stays listed after it dies or leaves.
const keepListedFor = 10 * time.Minute

// retryDeadFor is how long a dead node is retried after it is unlisted. It may only be partitioned.
const retryDeadFor = 24 * time.Hour

// Node is one node of the network as this one sees it.
type Node struct {
	Name string
	// Region, Advertise, Revision and Digest are empty if the node's metadata is malformed or has a newer version.
	Region    region.Name
	Advertise string // HTTP URL for other edges
	Revision  string // revision of its region map
	Digest    string // digest of its region announcement, or empty
	State     State
	Addr      netip.AddrPort // gossip address
	RTT       time.Duration  // smoothed ping time; 0 if unknown
	Estimated bool           // RTT comes from coordinates, not pings
	Since     time.Time      // when this node saw State begin
	Self      bool
	// Returning is set if the node has left but expects to return, as after a reboot.
	Returning bool
}

// members is the table of nodes, maintained by memberlist's callbacks. The callbacks run under memberlist's lock, so
// members must not call memberlist.
type members struct {
	self       string
	log        *slog.Logger
	now        func() time.Time
	changed    func()                           // must not block
	setMember  func(name string, isMember bool) // receives membership changes; must not call members
	onConflict func(conflict)                   // receives conflicts over other nodes' names; must not block

	coordinates *coordinates

	mu             sync.Mutex // guards the fields below
	nodes          map[string]*Node
	unlisted       map[string]unlistedNode // dead nodes removed from nodes
	acks           map[string]time.Time    // when each node last responded to a probe
	ownConflict    bool                    // another node has used this node's name since takeOwnConflict
	rival          rival                   // the last node to use this node's name, unless it is leaving
	conflictLogged time.Time               // when a conflict was last logged
}

// unlistedNode is a dead node's address and the time of its removal from the list.
type unlistedNode struct {
	addr  netip.AddrPort
	since time.Time
}

func addrOf(n *memberlist.Node) netip.AddrPort {
	a, _ := netip.AddrFromSlice(n.Addr)
	return netip.AddrPortFrom(a.Unmap(), n.Port)
}

// put records a node that has joined or has changed its metadata. The node is Alive, unless the metadata announces its
// departure. That makes it Left, and is the only way to tell a departure from a death.
func (m *members) put(n *memberlist.Node) {
	metadata, err := decodeMeta(n.Meta)
	if err != nil {
		m.log.Warn("gossip: cannot parse a node's metadata", "node", n.Name, "addr", addrOf(n), "err", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	node := m.nodes[n.Name]
	if node == nil {
		node = &Node{Name: n.Name, Self: n.Name == m.self}
		m.nodes[n.Name] = node
		delete(m.unlisted, n.Name)
	}

	node.Region = metadata.Region
	node.Advertise = metadata.Advertise
	node.Revision = metadata.Revision
	node.Digest = metadata.Digest

	if addr := addrOf(n); node.Addr != addr {
		node.Addr, node.RTT = addr, 0
	}
	node.Returning = metadata.Returning
	state := Alive
	if metadata.Leaving {
		state = Left
	}
	m.enter(node, state)
	m.changed()
}

// enter changes a node's state. The caller holds m.mu.
func (m *members) enter(n *Node, s State) {
	if n.State == s {
		return
	}
	n.State, n.Since = s, m.now()
	m.setMember(n.Name, s == Alive || s == Suspect)
	level := slog.LevelInfo
	if s == Dead || s == Suspect {
		level = slog.LevelWarn
	}
	m.log.Log(context.Background(), level, "gossip: node "+string(s), "node", n.Name, "region", string(n.Region),
		"addr", n.Addr)
}

func (m *members) NotifyJoin(n *memberlist.Node)   { m.put(n) }
func (m *members) NotifyUpdate(n *memberlist.Node) { m.put(n) }

// NotifyLeave is called both for a death and for a departure. It marks n Dead, with two exceptions: a node stays Left
// if put has seen its announcement, and this node itself becomes Left.
func (m *members) NotifyLeave(n *memberlist.Node) {
	m.mu.Lock()
	defer m.mu.Unlock()
	node := m.nodes[n.Name]
	if node == nil {
		return
	}
	if node.State != Left {
		state := Dead
		if node.Self {
			state = Left
		}
		m.enter(node, state)
	}
	m.changed()
}

// NotifyAlive sees every alive message before memberlist does. It rejects invalid names and clears a suspicion.
func (m *members) NotifyAlive(n *memberlist.Node) error {
	if !statements.ValidNode(n.Name) {
		return errBadName
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if node := m.nodes[n.Name]; node != nil && node.State == Suspect && node.Addr == addrOf(n) {
		m.enter(node, Alive)
		m.changed()
	}
	return nil
}

// suspect records a failed probe of a node.
func (m *members) suspect(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if node := m.nodes[name]; node != nil && node.State == Alive && !node.Self {
		m.enter(node, Suspect)
		m.changed()
	}
}

// NotifyPingComplete records the round-trip time of a direct UDP probe.
func (m *members) NotifyPingComplete(n *memberlist.Node, rtt time.Duration, payload []byte) {
	m.coordinates.pinged(n.Name, rtt, payload)
	m.mu.Lock()
	defer m.mu.Unlock()
	node := m.nodes[n.Name]
	if node == nil || rtt <= 0 {
		return
	}
	m.acks[n.Name] = m.now()
	if node.RTT == 0 {
		node.RTT = rtt
		m.changed()
	}
	node.RTT += (rtt - node.RTT) / 4
	if node.State == Suspect {
		m.enter(node, Alive)
		m.changed()
	}
}

func (m *members) AckPayload() []byte { return m.coordinates.own() }

// NotifyConflict records that two nodes use one name. existing is the one that this node knew first. For this node's
// own name that is always this node, so both rivals log that they hold the name.
func (m *members) NotifyConflict(existing, other *memberlist.Node) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if existing.Name == m.self {
		metadata, _ := decodeMeta(other.Meta) // malformed metadata counts as empty
		m.ownConflict = true
		m.rival = rival{addrOf(other), metadata.Advertise}

		// A rival that is leaving gives up the name, so Claim must not fail because of it. ownConflict stays set,
		// which only brings the next join tries forward.
		if metadata.Leaving {
			m.rival = rival{}
		}
	} else {
		m.onConflict(conflict{existing.Name, addrOf(existing), addrOf(other)})
	}

	if now := m.now(); now.Sub(m.conflictLogged) >= warningsTime {
		m.conflictLogged = now
		const text = "gossip: TWO NODES HAVE ONE NAME: the second is refused. " +
			"A node that moved can join once its old address is declared dead; a different node needs another name"
		m.log.Error(text, "node", existing.Name, "holds", addrOf(existing), "claims", addrOf(other))
	}
}

// takeOwnConflict reports whether this node's name was contested since the last call.
func (m *members) takeOwnConflict() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	was := m.ownConflict
	m.ownConflict = false
	return was
}

// lastRival returns the latest other node that used this node's name, if any.
func (m *members) lastRival() rival {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.rival
}

// prune removes nodes that died or left long ago.
func (m *members) prune() {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.now()
	maps.DeleteFunc(m.unlisted, func(_ string, l unlistedNode) bool { return now.Sub(l.since) >= retryDeadFor })
	for name, n := range m.nodes {
		gone := n.State == Dead || n.State == Left
		if gone && !n.Self && now.Sub(n.Since) >= keepListedFor {
			delete(m.nodes, name)
			delete(m.acks, name)
			if n.State == Dead {
				m.unlisted[name] = unlistedNode{n.Addr, now}
			}
			m.coordinates.forget(name)
			m.changed()
		}
	}
}

// peers returns the gossip addresses of the other nodes. The dead include those that Nodes has stopped listing. A node
// that has left is in neither group.
func (m *members) peers() (living map[netip.AddrPort]bool, dead []netip.AddrPort) {
	living = map[netip.AddrPort]bool{}
	for _, n := range m.sorted() {
		if n.Self {
			continue
		}

		switch n.State {
		case Alive, Suspect:
			living[n.Addr] = true
		case Dead:
			dead = append(dead, n.Addr)
		}
	}

	for _, a := range m.unlistedAddrs() {
		// A node with another name may have taken over the address, and must not be retried for a whole day. The
		// listed dead get no such check, which costs some needless push/pulls for keepListedFor.
		if !living[a] {
			dead = append(dead, a)
		}
	}
	return living, dead
}

// unlistedAddrs returns the addresses of the unlisted dead nodes that are still retried.
func (m *members) unlistedAddrs() (all []netip.AddrPort) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, l := range m.unlisted {
		all = append(all, l.addr)
	}
	return all
}

// address returns the gossip address of an alive or suspect node.
func (m *members) address(name string) (netip.AddrPort, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := m.nodes[name]
	if n == nil || (n.State != Alive && n.State != Suspect) {
		return netip.AddrPort{}, false
	}
	return n.Addr, true
}

// roundTrip returns the measured round-trip time to a node, or 0.
func (m *members) roundTrip(name string) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	if n := m.nodes[name]; n != nil {
		return n.RTT
	}
	return 0
}

// sorted returns a copy of the table, sorted by name.
func (m *members) sorted() []Node {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := make([]Node, 0, len(m.nodes))
	for _, n := range m.nodes {
		all = append(all, *n)
	}
	slices.SortFunc(all, func(a, b Node) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

var (
	_ memberlist.EventDelegate    = (*members)(nil)
	_ memberlist.AliveDelegate    = (*members)(nil)
	_ memberlist.PingDelegate     = (*members)(nil)
	_ memberlist.ConflictDelegate = (*members)(nil)
)
