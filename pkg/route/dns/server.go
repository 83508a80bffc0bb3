package dns

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/transport/sockets"
	"mirrornet/pkg/util/geo"
)

// Network provides a node's view of the network. Its methods may be called at any time, and their results must not be
// modified.
type Network interface {
	// World returns the input for routing.
	World() route.World
	// Addresses returns the addresses of all nodes, by region.
	Addresses() map[region.Name][]Address
}

// Locator finds the locations of clients.
type Locator interface {
	Locate(netip.Addr) geo.Place
	// Network returns a prefix around the address in which all addresses have the same location.
	Network(netip.Addr) netip.Prefix
}

// Config configures a [Server].
type Config struct {
	// Listen is the address for UDP and TCP, like 0.0.0.0:53. With port 0 the
	// two get the same free port.
	Listen string
	Node   string // the server's identifier (NSID, RFC 5001)
	// Names are the hostnames of the name servers, as listed in the parent zones. The default is up to six regional
	// hostnames. A name below a canonical hostname that belongs to no region resolves like the canonical hostname.
	Names []string
	TTL   time.Duration // for addresses and negative responses, in whole seconds; 0: 20 s
	// Limit is the number of UDP responses per second to one /24 or /56. The default is 500. A negative value removes
	// the limit.
	Limit   int
	Network Network // not nil
	Locator Locator // nil: every place is unknown
	Logger  *slog.Logger
	// Dataset returns the part of Network that serves a dataset. If the field or its result is nil, no node does, and the
	// dataset's hostnames get SERVFAIL.
	Dataset func(region.DatasetName) Network
	// Connections limits the TCP connections. The default is 1024.
	Connections int
	// Settle is the longest time that Run waits for all regions to serve before it responds. A new node knows only its
	// own region, and resolvers would cache that for a TTL. Without a response they try the next server.
	Settle time.Duration
	// Idle is how long a TCP connection may be without a query; 0: 10 s.
	Idle time.Duration
	// Challenges, if not nil, returns the TXT values of pending ACME challenges, by the hostname under validation. Run
	// calls it ten times a second.
	Challenges func() map[string][]string
	// Sockets optionally supplies the sockets for Listen.
	Sockets *sockets.Set
}

// refreshEvery is the interval at which the server polls the network state. A poll takes microseconds unless the state
// changed.
const refreshEvery = 100 * time.Millisecond

// closeGrace is how long open TCP connections are served during shutdown.
const closeGrace = time.Second

// readBuffer is the size of the UDP socket buffer, which absorbs bursts.
const readBuffer = 1 << 20

// Server answers DNS queries.
type Server struct {
	Config
	cookies cookies
	limit   atomic.Pointer[limiter]
	current atomic.Pointer[snapshot]
	// challenges is keyed by the record's name in lower-case wire form. It is nil until the server responds to queries.
	challenges atomic.Pointer[map[string]challenge]

	udp         *net.UDPConn
	tcp         *net.TCPListener
	counts      []counts // one per UDP worker; the last is for TCP
	senders     senders
	connections atomic.Int64
}

// New returns a Server that listens but responds only during Run. If Run is never called, call Close.
func New(c Config) (*Server, error) {
	c.TTL = cmp.Or(c.TTL, 20*time.Second)
	c.Limit = cmp.Or(c.Limit, 500)
	c.Connections = cmp.Or(c.Connections, 1024)
	c.Idle = cmp.Or(c.Idle, 10*time.Second)
	c.Logger = cmp.Or(c.Logger, slog.Default())
	s := newServer(c)
	if err := s.listen(); err != nil {
		return nil, err
	}
	return s, nil
}

// newServer returns a Server without sockets.
func newServer(c Config) *Server {
	var secret [16]byte
	rand.Read(secret[:]) // does not fail
	s := &Server{Config: c, cookies: newCookies(secret), counts: make([]counts, runtime.GOMAXPROCS(0)+1)}
	s.SetLimit(c.Limit)
	s.senders.open = map[netip.Addr]int{}
	s.current.Store(&snapshot{})
	s.Refresh()
	return s
}

// listen opens both sockets on one port.
func (s *Server) listen() (err error) {
	if s.tcp, s.udp, err = cmp.Or(s.Sockets, new(sockets.Set)).ListenBoth(s.Listen); err != nil {
		return err
	}
	_ = s.udp.SetReadBuffer(readBuffer) // best effort
	if err = requestDestinations(s.udp); err != nil {
		s.Close()
	}
	return err
}

// SetLimit replaces [Config.Limit] and resets the counts of all blocks. If perSecond is not positive, there is no
// limit.
func (s *Server) SetLimit(perSecond int) { s.limit.Store(newLimiter(perSecond, time.Now())) }

// Addr returns the listening address.
func (s *Server) Addr() netip.AddrPort {
	a := s.tcp.Addr().(*net.TCPAddr).AddrPort()
	return netip.AddrPortFrom(a.Addr().Unmap(), a.Port())
}

// Refresh rebuilds the zones if the network state has changed. Run calls it ten times a second.
func (s *Server) Refresh() {
	old := s.current.Load()
	standard := old.updated(s.Network)
	datasets := s.datasetPools(standard.world.Map, old.datasets)

	if standard == old.pool && maps.Equal(datasets, old.datasets) {
		return
	}

	next := compile(standard, datasets, s.Names, old)
	s.current.Store(next)

	for name, text := range next.advice {
		if text != "" && old.advice[name] != text {
			s.Logger.Warn("dns: "+text, "region", name)
		}
	}
}

// datasetPools returns a pool for each dataset that has hostnames. It reuses those of old that have not changed.
func (s *Server) datasetPools(m *region.Map, old map[region.DatasetName]*pool) map[region.DatasetName]*pool {
	pools := map[region.DatasetName]*pool{}
	for _, d := range m.Datasets() {
		if len(d.Hostnames) > 0 {
			pools[d.Name] = old[d.Name].updated(s.networkOf(m, d.Name))
		}
	}
	return pools
}

// networkOf never returns Config.Network, because a node that lacks a dataset may answer its hostname with other data.
func (s *Server) networkOf(m *region.Map, name region.DatasetName) Network {
	var network Network
	if s.Dataset != nil {
		network = s.Dataset(name)
	}

	if network == nil {
		return noNodes{m}
	}
	return network
}

// noNodes is a Network without nodes.
type noNodes struct{ m *region.Map }

func (n noNodes) World() route.World                   { return route.World{Map: n.m} }
func (n noNodes) Addresses() map[region.Name][]Address { return nil }

// Run serves until ctx ends. It then waits for the last response, closes the sockets and returns nil.
func (s *Server) Run(ctx context.Context) error {
	tick := time.NewTicker(refreshEvery)
	defer tick.Stop()
	for begin := time.Now(); ctx.Err() == nil && !s.allServing() && time.Since(begin) < s.Settle; {
		select {
		case <-tick.C:
			s.Refresh()
		case <-ctx.Done():
		}
	}

	var wg sync.WaitGroup
	late := startLateQueue(s.sendUDP)
	for i := range s.counts[1:] {
		wg.Go(func() { s.serveUDP(&s.counts[i], late) })
	}
	wg.Go(s.serveTCP)

	for ctx.Err() == nil {
		s.refreshChallenges()
		select {
		case <-tick.C:
			s.Refresh()
		case <-ctx.Done():
		}
	}

	s.udp.SetReadDeadline(time.Now()) // Close would drop the responses to queries that were read
	s.tcp.Close()
	defer time.AfterFunc(closeGrace, s.Close).Stop()
	wg.Wait()
	late.finish()
	s.Close()
	return nil
}

// allServing reports whether every region that should serve is serving.
func (s *Server) allServing() bool {
	w := s.current.Load().world
	for _, r := range w.Map.Regions() {
		if (r.State == region.Serving || r.State == region.Canary) && !w.Status[r.Name].Serving {
			return false
		}
	}
	return true
}

// backOff sleeps after a socket error and reports whether to continue. All errors but those of a shutdown count as
// temporary. failures counts consecutive errors.
func (s *Server) backOff(err error, failures int) bool {
	if errors.Is(err, net.ErrClosed) || errors.Is(err, os.ErrDeadlineExceeded) {
		return false
	}
	if failures == 1 || failures%1000 == 0 {
		s.Logger.Warn("dns: socket error", "error", err, "times", failures)
	}
	time.Sleep(min(time.Duration(failures)*time.Millisecond, 100*time.Millisecond))
	return true
}

// Close closes all sockets.
func (s *Server) Close() {
	s.udp.Close()
	s.tcp.Close()
	s.senders.close()
}

// respondSafely calls respond and recovers from a panic, so that a bug loses one response, not the node.
func (w *worker) respondSafely(packet []byte, from netip.Addr, tcp bool, now time.Time) (out []byte) {
	defer func() {
		if v := recover(); v != nil {
			w.counts.panics.Add(1)
			w.Logger.Error("panic while serving a DNS query", "panic", fmt.Sprint(v), "packet", fmt.Sprintf("%x", packet),
				"stack", string(debug.Stack()))
			out = nil
		}
	}()
	return w.respond(packet, from, tcp, now)
}
