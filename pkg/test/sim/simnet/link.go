package simnet

import (
	"context"
	"maps"
	"net"
	"slices"
	"time"
)

// Link is the way between two hosts. At first it takes no time. A change also applies to open connections.
type Link struct {
	network *Network
	paths   []*path // nil means all
}

// OneWay returns one direction of a link.
func (n *Network) OneWay(from, to string) Link {
	sender, receiver := n.Host(from), n.Host(to)

	n.mu.Lock()
	defer n.mu.Unlock()
	return Link{n, []*path{n.path(sender, receiver)}}
}

// Between returns both directions of a link.
func (n *Network) Between(a, b string) Link {
	return Link{n, append(n.OneWay(a, b).paths, n.OneWay(b, a).paths...)}
}

// Everywhere returns all links, also those from a host to itself and those of later hosts.
func (n *Network) Everywhere() Link { return Link{network: n} }

// Delay sets the time of one direction. As with TCP, a new connection takes a round trip.
func (l Link) Delay(oneWay time.Duration) {
	l.DelayBy(func() time.Duration { return oneWay })
}

// DelayBy asks for the delay of each write, one call at a time. The bytes of a connection keep their order.
func (l Link) DelayBy(oneWay func() time.Duration) {
	l.each(func(p *path) { p.delay = oneWay })
}

// ConnectAtOnce lets a successful dial take no time, as if it came from a pool. A refusal still takes a round trip.
func (l Link) ConnectAtOnce() {
	l.each(func(p *path) { p.pooled = true })
}

// Rate limits each direction. Its connections share the rate. Zero means no limit.
func (l Link) Rate(bytesPerSecond int) {
	l.each(func(p *path) { p.rate = bytesPerSecond })
}

// Lose asks whether to lose each datagram, one call at a time. Connections lose nothing.
func (l Link) Lose(loses func() bool) {
	l.each(func(p *path) { p.loses = loses })
}

// Cut lets nothing through, and tells neither side.
func (l Link) Cut() {
	l.each(func(p *path) { p.cut = true })
}

// Mend ends a cut. What open connections have sent meanwhile arrives then.
func (l Link) Mend() {
	l.each(func(p *path) { p.cut = false })
}

func (l Link) each(apply func(*path)) {
	l.network.change(func() {
		paths := l.paths
		if paths == nil {
			paths = append(slices.Collect(maps.Values(l.network.paths)), &l.network.template)
		}

		for _, p := range paths {
			apply(p)
		}
	})
}

type ends struct{ from, to *Host }

// path is one direction of a link.
type path struct {
	ends
	delay  func() time.Duration // may be nil
	loses  func() bool          // may be nil
	rate   int
	cut    bool
	pooled bool      // see ConnectAtOnce
	free   time.Time // when all bytes so far have left the sender
}

func (n *Network) path(from, to *Host) *path {
	key := ends{from, to}
	if n.paths[key] == nil {
		n.paths[key] = new(n.template)
		n.paths[key].ends = key
	}
	return n.paths[key]
}

func (p *path) isCut() bool {
	eitherIsolated := p.from.isolated || p.to.isolated
	return p.cut || p.lacksRoute() || (eitherIsolated && p.from != p.to)
}

func (p *path) lacksRoute() bool { return p.from.noIPv6Route && p.to.Addr.Is6() }

// send returns the time at which so many bytes arrive.
func (p *path) send(bytes int) time.Time {
	left := time.Now()

	if p.rate > 0 && bytes > 0 {
		if p.free.After(left) {
			left = p.free
		}
		left = left.Add(time.Duration(bytes) * time.Second / time.Duration(p.rate))
		p.free = left
	}

	if p.delay == nil {
		return left
	}
	return left.Add(p.delay())
}

// due returns a time of arrival, or the zero time while the path is cut.
func (p *path) due(arrival time.Time) time.Time {
	if p.isCut() {
		return time.Time{}
	}
	return arrival
}

// cross waits until one packet of a handshake has arrived.
func (n *Network) cross(ctx context.Context, p *path, arrival time.Time) error {
	for {
		switch {
		case n.closed:
			return net.ErrClosed
		case ctx.Err() != nil:
			return ctx.Err()
		case hasCome(p.due(arrival)):
			return nil
		}
		n.wait(ctx.Done(), p.due(arrival))
	}
}
