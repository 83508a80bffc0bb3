package gossip

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/gossip/statements"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/sockets"
)

// maxLabel leaves room in a packet for the longest statement.
const maxLabel = 64

// Config configures [New].
type Config struct {
	// Node is this node's name, unique in the network: 1 to 64 letters, digits,
	// dots, hyphens and underscores. Required.
	Node   string
	Region region.Name // required
	// Advertise is the HTTP URL at which other edges reach this node. If empty, they send it no requests.
	Advertise string
	// Revision optionally returns the revision of this node's region map, at most 120 bytes. Several goroutines call
	// it, once per announcement. It must not block or call Gossip.
	Revision func() string
	// Digest optionally returns the digest of this node's region announcement, under the same rules as Revision. A
	// result other than 12 lower-case hex digits is ignored.
	Digest func() string
	// Answer optionally returns the response to another node's Ask, or nil if the topic has no data. Several goroutines
	// call it.
	Answer func(topic string) []byte
	// Respond optionally returns the response to another node's Exchange, under the same rules as Answer.
	Respond func(node, topic string, request []byte) []byte
	// OnStatement, if not nil, is called from one goroutine after the statements of a topic change. Changes in quick
	// succession cause one call.
	OnStatement func(topic string)
	// Listen is the TCP and UDP address; the default is 0.0.0.0:7946. Port 0 selects a free port.
	Listen netip.AddrPort
	// AdvertiseAddr is where other nodes send gossip; the default is Listen. Port 0 means Listen's port. An unspecified
	// address means the machine's first private address, or else its first global one.
	AdvertiseAddr netip.AddrPort
	// Join lists the nodes to join through, as host or host:port. It may include this node, so that all nodes can share
	// one list. If it is empty, the node waits for others to join it.
	Join []string
	// Known lists further nodes that Claim joins once, such as the peers before a restart. If there are any, the
	// statements of the previous process stay in force until shortly after the start of Run.
	Known []netip.AddrPort
	// Remembered optionally returns a new slice with the addresses of the nodes that belong to the network. Claim joins
	// through them, and Run tries each for as long as no live member has it. Several goroutines call it.
	Remembered func() []netip.AddrPort
	// Sockets optionally supplies the sockets for Listen.
	Sockets *sockets.Set
	// Keys have 16, 24 or 32 bytes. The first key encrypts, and all keys decrypt. Gossip without keys is plaintext and
	// is allowed only on loopback.
	Keys [][]byte
	// Label separates networks that can reach each other. It has at most 64 bytes.
	Label string
	// Allowed lists the networks whose packets and streams are accepted. It must include this node's address. If it is
	// empty, all senders are accepted.
	Allowed []netip.Prefix
	Logger  *slog.Logger // nil: no log
	// OnChange, if not nil, is called from one goroutine after the result of Nodes changes. Only a node's first RTT
	// counts as a change. Changes in quick succession cause one call.
	OnChange func()

	tune             func(*memberlist.Config)                        // for tests
	carrier          func(netip.AddrPort, *lineLog) (carrier, error) // for tests
	joinMin, joinMax time.Duration                                   // backoff between tries; 0: 250 ms, 10 s
	claimWait        time.Duration                                   // wait for a rival to stop; 0: takeoverWait
	refutationGap    time.Duration                                   // 0: refutationGap
	resolver         *net.Resolver                                   // nil: net.DefaultResolver
	coordinateEvery  time.Duration                                   // interval of coordinate updates; 0: coordinateTime
}

func (c *Config) setDefaults() {
	if c.Revision == nil {
		c.Revision = func() string { return "" }
	}
	if c.Digest == nil {
		c.Digest = func() string { return "" }
	}
	if c.Answer == nil {
		c.Answer = func(string) []byte { return nil }
	}
	if c.Remembered == nil {
		c.Remembered = func() []netip.AddrPort { return nil }
	}
	if c.Respond == nil {
		c.Respond = func(string, string, []byte) []byte { return nil }
	}
	if c.OnStatement == nil {
		c.OnStatement = func(string) {}
	}

	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.OnChange == nil {
		c.OnChange = func() {}
	}

	if !c.Listen.IsValid() {
		c.Listen = netip.AddrPortFrom(netip.IPv4Unspecified(), defaultPort)
	}
	c.Listen = netip.AddrPortFrom(c.Listen.Addr().Unmap(), c.Listen.Port())

	if c.joinMin <= 0 {
		c.joinMin = 250 * time.Millisecond
	}
	if c.joinMax <= 0 {
		c.joinMax = 10 * time.Second
	}
	if c.claimWait <= 0 {
		c.claimWait = takeoverWait
	}
	if c.refutationGap <= 0 {
		c.refutationGap = refutationGap
	}
	if c.resolver == nil {
		c.resolver = net.DefaultResolver
	}
	if c.coordinateEvery <= 0 {
		c.coordinateEvery = coordinateTime
	}
}

// A ConfigError is a fault of a [Config].
type ConfigError struct {
	Setting string // the path in edge.yaml
	Err     error
}

func (e ConfigError) Error() string { return "gossip: " + e.Err.Error() }

func configError(setting, format string, args ...any) error {
	return ConfigError{setting, fmt.Errorf(format, args...)}
}

// ErrUnencrypted is the cause of the error for a Config that needs keys.
var ErrUnencrypted = errors.New("gossip would go unencrypted, and anybody could join")

// check sets the defaults and validates c. It joins a [ConfigError] for each fault.
func (c *Config) check() error {
	c.setDefaults()

	var errs []error
	fail := func(setting, format string, a ...any) { errs = append(errs, configError(setting, format, a...)) }

	if !statements.ValidNode(c.Node) {
		fail("node", "node name %q: write 1 to %d letters, digits, dots, hyphens and underscores, such as asia-1",
			c.Node, maxName)
	}
	if !c.Region.Valid() {
		fail("region", "region %q: write the name of a file in regions/, without .yaml", c.Region)
	}
	if c.Advertise != "" {
		if err := checkAdvertise(c.Advertise); err != nil {
			fail("advertise", "advertise: %w", err)
		}
	}

	longest := meta{
		Region: c.Region, Advertise: c.Advertise, Leaving: true,
		Revision: strings.Repeat("x", maxRevision), Digest: strings.Repeat("0", digestLen),
	}.encode()
	if over := len(longest) - maxMeta; over > 0 {
		fail("advertise", "advertise URL of %d bytes: write at most %d, since gossip announces it in one small message",
			len(c.Advertise), len(c.Advertise)-over)
	}

	if len(c.Label) > maxLabel {
		fail("gossip.label", "label of %d bytes: write at most %d", len(c.Label), maxLabel)
	}
	for _, p := range c.Allowed {
		if !p.IsValid() {
			fail("gossip.allow", "allowed: %v is not a network; write one as 198.51.100.0/24", p)
		}
	}
	for _, s := range c.Join {
		if _, _, err := splitJoin(s); err != nil {
			fail("gossip.join", "join %q: %w", s, err)
		}
	}

	for _, f := range []struct {
		setting, name string
		addr          netip.Addr
	}{{"gossip.listen", "listen", c.Listen.Addr()}, {"gossip.advertise", "advertise address", c.AdvertiseAddr.Addr()}} {
		switch {
		case f.addr.Zone() != "": // memberlist would listen on all addresses
			fail(f.setting, "%s %v: gossip cannot use an address with a zone; write another one of this machine",
				f.name, f.addr)
		case f.addr.IsMulticast(), f.addr == netip.AddrFrom4([4]byte{255, 255, 255, 255}):
			fail(f.setting, "%s %v is not a unicast address; write an address of this machine", f.name, f.addr)
		}
	}

	if len(c.Keys) == 0 {
		for _, a := range []netip.Addr{c.Listen.Addr(), c.AdvertiseAddr.Addr()} {
			if a.IsValid() && !a.Unmap().IsLoopback() {
				fail("gossip", "no keys, and %v is not a loopback address: %w", a, ErrUnencrypted)
				break
			}
		}
	}

	return errors.Join(errs...)
}

// advertised returns the address to advertise. Its port may be 0.
func (c *Config) advertised() (netip.AddrPort, error) {
	a := c.AdvertiseAddr.Addr().Unmap()
	if !a.IsValid() {
		a = c.Listen.Addr()
	}
	if a.IsUnspecified() {
		addrs, err := net.InterfaceAddrs()
		if err != nil {
			return netip.AddrPort{}, fmt.Errorf("gossip: own addresses: %w; set the address to advertise", err)
		}
		v4only := c.Listen.Addr().Is4()
		a = chooseAddr(addrs, v4only)
		if !a.IsValid() {
			return netip.AddrPort{},
				configError("gossip.listen", "listens on %v, and this machine has no address that others could use: "+
					"set the address to advertise", c.Listen)
		}
	}
	if len(c.Allowed) > 0 {
		if !slices.ContainsFunc(c.Allowed, func(p netip.Prefix) bool { n := ipNet(p); return n.Contains(a.AsSlice()) }) {
			return netip.AddrPort{}, configError("gossip.allow",
				"allowed networks %v do not hold this node's own address %v: add it", c.Allowed, a)
		}
	}
	return netip.AddrPortFrom(a, c.AdvertiseAddr.Port()), nil
}

// chooseAddr returns the first private address, or else the first global one, or else the zero Addr. It prefers IPv4.
func chooseAddr(addrs []net.Addr, v4only bool) netip.Addr {
	var best netip.Addr
	rank := func(a netip.Addr) int {
		r := 0
		if a.IsPrivate() {
			r = 2
		}
		if a.Is4() {
			r++
		}
		return r
	}
	for _, addr := range addrs {
		p, err := netip.ParsePrefix(addr.String())
		if err != nil {
			continue
		}
		a := p.Addr().Unmap()
		if !a.IsGlobalUnicast() || (v4only && !a.Is4()) {
			continue
		}
		if !best.IsValid() || rank(a) > rank(best) {
			best = a
		}
	}
	return best
}

func ipNet(p netip.Prefix) net.IPNet {
	a, bits := p.Addr(), p.Bits()
	if a.Is4In6() && bits >= 96 {
		a, bits = a.Unmap(), bits-96
	}
	return net.IPNet{IP: a.AsSlice(), Mask: net.CIDRMask(bits, a.BitLen())}
}

// Check validates c as [New] does, without opening a listener.
func Check(c Config) error {
	if err := c.check(); err != nil {
		return err
	}
	if _, err := checkKeys(c.Keys); err != nil {
		return err
	}
	if c.Listen.Addr().IsUnspecified() && !c.AdvertiseAddr.IsValid() {
		return nil // the address depends on the node's machine, which may not be this one
	}
	_, err := c.advertised()
	return err
}

// tunedConfig returns memberlist's WAN settings, adjusted for tens of nodes with ample bandwidth. TCP pings stay
// enabled, so that nodes remain alive, with a warning, if a firewall drops UDP.
func tunedConfig() *memberlist.Config {
	m := memberlist.DefaultWANConfig()
	// A new revision or region must reach all nodes within 2 s.
	m.GossipInterval, m.GossipNodes = 200*time.Millisecond, gossipNodes
	// With the default, one message in 20 to 50 misses a node until the next push/pull.
	m.RetransmitMult = retransmits
	// A round trip around the world takes 0.4 s. These probes also supply the round-trip times.
	m.ProbeInterval, m.ProbeTimeout = 2*time.Second, time.Second
	// A death is confirmed after 10 to 30 s. A node that was only partitioned refutes it.
	m.SuspicionMult, m.SuspicionMaxTimeoutMult = 5, 3
	// Push/pull limits how long a lost message stays lost.
	m.PushPullInterval, m.TCPTimeout = 30*time.Second, 10*time.Second
	// A node that restarts at a new address regains its name as soon as the old address is dead (see takeover.go).
	// Waiting would protect nothing, because a live owner would already have refuted its death.
	m.DeadNodeReclaimTime = time.Millisecond
	// Packets are small, and compressing them would take most of gossip's CPU time.
	m.EnableCompression = false
	return m
}
