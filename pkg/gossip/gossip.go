package gossip

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/gossip/statements"
	"mirrornet/pkg/util/wake"
)

const (
	defaultPort  = 7946
	leaveTimeout = 2 * time.Second
	gossipNodes  = 4 // recipients per gossip round
	repeat       = 5 // gossip rounds before an update is repeated
	retransmits  = 8 // transmissions of a message in a network of fewer than ten nodes
)

// Gossip is this node's membership in the network. Its methods are safe for concurrent use.
type Gossip struct {
	conf        Config
	log         *slog.Logger
	swim        *memberlist.Memberlist
	transport   *guard
	members     *members
	lines       *lineLog
	ring        *memberlist.Keyring // nil: plaintext
	ringMu      sync.Mutex          // serializes SetKeys
	addr        netip.AddrPort
	interval    time.Duration // between rounds of gossip
	leaving     atomic.Bool
	returning   atomic.Bool               // the departure is temporary
	joinError   atomic.Pointer[JoinError] // of the last try to join; nil after a success
	joinFails   atomic.Bool
	updating    sync.Mutex    // memberlist's UpdateNode is not safe for concurrent use
	skipLeave   atomic.Bool   // stop without a leave message
	dirty       chan struct{} // capacity 1: OnChange is due
	stated      chan struct{} // capacity 1: OnStatement is due
	delegate    *delegate
	asks        asks
	coordinates *coordinates
	update      chan struct{}  // capacity 1: the metadata needs announcing
	conflicts   chan conflict  // conflicts over other nodes' names
	claiming    sync.WaitGroup // join tries of Claim
}

// New binds Listen and starts responding to gossip. The caller must call Run, which releases the resources. With an
// ended context, Run does nothing else.
func New(c Config) (*Gossip, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	keys, err := checkKeys(c.Keys)
	if err != nil {
		return nil, err
	}
	advertise, err := c.advertised()
	if err != nil {
		return nil, err
	}
	g := &Gossip{
		conf: c, log: c.Logger,
		dirty:     make(chan struct{}, 1),
		stated:    make(chan struct{}, 1),
		update:    make(chan struct{}, 1),
		conflicts: make(chan conflict, maxConflicts),
		asks: asks{
			self: c.Node, handler: c.Answer, respond: c.Respond, log: c.Logger,
			jobs: make(chan func(), askQueue), end: make(chan struct{}), waiting: map[uint64]chan askReply{},
		},
	}
	if len(keys) > 0 {
		if g.ring, err = memberlist.NewKeyring(nil, keys[0]); err == nil {
			err = setKeys(g.ring, keys)
		}
		if err != nil {
			return nil, err
		}
	}
	g.initTables()
	lines := &lineLog{to: c.Logger, suspect: g.members.suspect, now: time.Now}
	g.lines = lines
	u := refutations{gap: c.refutationGap}
	lines.refuted = func() {
		if u.add(time.Now()) {
			c.Logger.Warn("gossip: other nodes keep suspecting this node: "+
				"check that they reach its gossip port over TCP and UDP; "+
				"gossip.advertise sets another address", "addr", g.addr)
		}
	}
	if c.carrier == nil {
		c.carrier = c.bind
	}
	sockets, err := c.carrier(c.Listen, lines)
	if err != nil {
		return nil, err
	}
	g.transport = newGuard(sockets, c.Allowed, lines)
	if advertise.Port() == 0 {
		advertise = netip.AddrPortFrom(advertise.Addr(), uint16(g.transport.GetAutoBindPort()))
	}
	g.addr = advertise

	m := g.memberlistConfig(lines)
	g.interval = m.GossipInterval
	if g.swim, err = memberlist.Create(m); err != nil {
		g.transport.abandon()
		return nil, fmt.Errorf("gossip: %w", err)
	}
	g.asks.members, g.asks.swim = g.members, g.swim
	return g, nil
}

// memberlistConfig connects memberlist to g's transport, keys and tables.
func (g *Gossip) memberlistConfig(lines *lineLog) *memberlist.Config {
	c := &g.conf
	m := tunedConfig()
	if c.tune != nil {
		c.tune(m)
	}
	m.Name = c.Node
	m.Label = c.Label
	m.Logger = lines.logger()
	m.Transport = g.transport
	m.Keyring = g.ring
	m.BindAddr, m.BindPort = c.Listen.Addr().String(), g.transport.GetAutoBindPort()
	m.AdvertiseAddr, m.AdvertisePort = g.addr.Addr().String(), int(g.addr.Port())

	m.Delegate = g.delegate
	m.Events = g.members
	m.Alive = g.members
	m.Ping = g.members
	m.Conflict = g.members

	for _, p := range c.Allowed { // filters the members that allowed nodes report
		m.CIDRsAllowed = append(m.CIDRsAllowed, ipNet(p))
	}
	return m
}

// initTables creates the tables of statements, coordinates and members, and connects their callbacks.
func (g *Gossip) initTables() {
	c := &g.conf
	g.delegate = &delegate{
		meta: g.meta, now: time.Now, table: statements.NewTable(c.Node), ask: g.asks.receive,
		changed: func() { wake.Signal(g.stated) },
		onError: func(err error) { c.Logger.Debug("gossip: malformed message", "err", err) },
	}
	if len(c.Known) > 0 {
		g.delegate.table.Inherit()
	}

	g.coordinates = newCoordinates()
	g.members = &members{
		self: c.Node, coordinates: g.coordinates, log: c.Logger, now: time.Now, nodes: map[string]*Node{},
		unlisted: map[string]unlistedNode{},
		acks:     map[string]time.Time{},
		changed:  func() { wake.Signal(g.dirty) },
		onConflict: func(c conflict) {
			select {
			case g.conflicts <- c:
			default: // memberlist will report the conflict again
			}
		},
		setMember: func(name string, isMember bool) {
			g.delegate.do(func(now time.Time, t *statements.Table) { t.SetMember(now, name, isMember) })
		},
	}
}

func (g *Gossip) meta() []byte {
	m := meta{
		Region: g.conf.Region, Advertise: g.conf.Advertise, Revision: g.conf.Revision(), Digest: g.conf.Digest(),
		Leaving: g.leaving.Load(), Returning: g.returning.Load(),
	}
	if !validDigest(m.Digest) {
		m.Digest = ""
	}
	return m.encode()
}

// Addr returns the advertised gossip address.
func (g *Gossip) Addr() netip.AddrPort { return g.addr }

// Refused returns the number of packets and streams received from outside Config.Allowed.
func (g *Gossip) Refused() uint64 { return g.transport.refused.Load() }

// Nodes returns a new slice of all nodes, including this one, sorted by name. Nodes that died or left stay listed for
// ten minutes.
func (g *Gossip) Nodes() []Node {
	all := g.members.sorted()
	for i := range all {
		if n := &all[i]; n.RTT == 0 && !n.Self {
			n.RTT = g.coordinates.between("", n.Name)
			n.Estimated = n.RTT > 0
		}
	}
	return all
}

// Update announces this node's metadata. Call it after Revision or Digest changes. It does not block.
func (g *Gossip) Update() { wake.Signal(g.update) }

// KeepMembership makes Run end without announcing a departure. Call it if another process continues as this node.
func (g *Gossip) KeepMembership() { g.skipLeave.Store(true) }

// Run joins the network, retrying as needed, and takes part until ctx ends. It then announces its departure for at most
// 2 s and releases the resources of New. It may be called once, and returns nil.
func (g *Gossip) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	wg.Go(func() { g.stayJoined(ctx) })
	wg.Go(func() { g.rejoin(ctx) })
	wg.Go(func() { g.dispatch(ctx) })
	wg.Go(func() { g.settleConflicts(ctx) })
	for range askWorkers {
		wg.Go(func() { g.asks.work(ctx) })
	}
	<-ctx.Done()
	g.lines.stopping.Store(true)
	close(g.asks.end)
	g.transport.cut() // a join may hang
	wg.Wait()
	g.claiming.Wait()
	if !g.skipLeave.Load() {
		g.leave()
	}
	return g.swim.Shutdown()
}

// inheritTime is how long the new process of a handover has to repeat the node's statements, from the start of Run.
// Without that time, the other nodes would briefly take the node for one without addresses.
const inheritTime = 3 * time.Second

// dispatch runs the timers, the user's callbacks and other work that must not run under memberlist's lock.
func (g *Gossip) dispatch(ctx context.Context) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	place := time.NewTicker(g.conf.coordinateEvery)
	defer place.Stop()
	again := time.NewTimer(0)
	again.Stop()
	inherited := time.After(inheritTime)

	for {
		select {
		case <-ctx.Done():
			return
		case <-g.dirty:
			g.conf.OnChange()
		case <-g.stated:
			g.delegate.mu.Lock()
			topics := g.delegate.table.TakeChanged()
			g.delegate.mu.Unlock()
			for _, topic := range topics {
				if topic == coordinateTopic {
					g.loadCoordinates()
					continue
				}
				g.conf.OnStatement(topic)
			}
		case <-g.update:
			g.queueMeta()
			again.Reset(repeat * g.interval)
		case <-again.C:
			g.queueMeta() // the first may have been lost; see Decisions
		case <-inherited:
			g.delegate.do(func(now time.Time, t *statements.Table) { t.EndInheritance(now) })
		case <-place.C:
			g.shareCoordinate()
		case <-tick.C:
			g.members.prune()
			g.delegate.do(func(now time.Time, t *statements.Table) { t.Prune(now) })
		}
	}
}

// queueMeta puts the current metadata into this node's state, and queues their broadcast.
func (g *Gossip) queueMeta() {
	g.updating.Lock()
	defer g.updating.Unlock()

	_ = g.swim.UpdateNode(time.Millisecond) // it fails if the broadcast does not finish in time
}

// leave announces the departure in the metadata and then through memberlist, whose callbacks do not distinguish leaving
// from dying. A node that misses the first step lists this one as dead.
//
// Each step waits for its retransmissions. If all nodes leave at once, those never finish, so each wait is limited to
// the gossip rounds that it should take.
func (g *Gossip) leave() {
	others := g.swim.NumMembers() - 1
	if others == 0 {
		return
	}
	end := time.Now().Add(leaveTimeout)
	rounds := time.Duration(1+(retransmits+others-1)/min(others, gossipNodes)) * g.interval
	g.leaving.Store(true)
	updateTimeout := min(leaveTimeout/2, max(2*rounds, leaveTimeout/8))
	if err := g.swim.UpdateNode(updateTimeout); err == nil && others > gossipNodes {
		// Let the recipients forward the metadata before the leave message arrives.
		<-time.After(2 * g.interval)
	}

	// A pause of the process can use the time up, and memberlist takes a timeout of zero or less for none.
	remaining := max(time.Until(end), time.Millisecond)
	if err := g.swim.Leave(min(remaining, max(rounds, leaveTimeout/8))); err != nil {
		g.log.Debug("gossip: some nodes may have missed the leave message", "err", err)
	}
}
