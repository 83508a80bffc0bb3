package gossip

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/internal/wake"
)

const (
	// trustJoin is how long a successful join address is not retried if no member advertises it, as happens behind NAT.
	trustJoin      = time.Minute
	resolveTimeout = 3 * time.Second
	// exchanges is the number of extra push/pulls in the seconds after joining. When many nodes start at once, the
	// first push/pull is incomplete, and the next regular one may be a minute away.
	exchanges = 2
)

// seed is one join address. Its hostname may resolve to several nodes.
type seed struct {
	text, host string
	port       uint16
	addrs      map[netip.AddrPort]*seedAddr // last resolved
	failing    bool                         // a failure has been logged
}

// seedAddr is the state of one resolved address of a seed.
type seedAddr struct {
	seen   bool      // a member has advertised it
	joined time.Time // last success
}

// splitJoin parses host or host:port. The default port is 7946.
func splitJoin(s string) (host string, port uint16, err error) {
	bare := s
	if strings.HasPrefix(s, "[") && strings.HasSuffix(s, "]") {
		bare = s[1 : len(s)-1]
	}
	if a, err := netip.ParseAddr(bare); err == nil && a.Zone() == "" {
		return a.String(), defaultPort, nil // an IPv6 address with brackets or without
	}
	host, text, err := net.SplitHostPort(s)
	if addrErr, ok := errors.AsType[*net.AddrError](err); ok && addrErr.Err == "missing port in address" {
		host, text = s, strconv.Itoa(defaultPort)
		err = nil
	}
	n, perr := strconv.ParseUint(text, 10, 16)
	if err != nil || perr != nil || n == 0 || host == "" || strings.ContainsFunc(host, invalidInHost) {
		return "", 0, errors.New("write host:port, such as europe-1.example.org:7946")
	}
	return host, uint16(n), nil
}

// invalidInHost reports whether c is an ASCII character that no hostname or address contains. It catches a list written
// as one value.
func invalidInHost(c rune) bool {
	return c <= ' ' || strings.ContainsRune("!\"#$%&'()*+,/;<=>?@[\\]^`{|}~\x7f", c)
}

// join keeps this node in the network until ctx ends. Each round tries the join addresses that no live member has. If
// the node is alone or its name is contested, it tries all of them. It also tries one dead member, so that a partition
// heals even if no join address lies in the other half.
func (g *Gossip) join(ctx context.Context) {
	var seeds []*seed
	for _, s := range g.conf.Join {
		host, port, _ := splitJoin(s) // validated by New
		seeds = append(seeds, &seed{text: s, host: host, port: port})
	}

	wait := g.conf.joinMin
	contested := false
	again := exchanges // extra push/pulls left
	for {
		var wg sync.WaitGroup
		var mu sync.Mutex
		failed := false
		living, dead := g.members.peers()
		for _, s := range seeds {
			wg.Go(func() {
				if !g.joinSeed(ctx, s, living, contested) {
					mu.Lock()
					failed = true
					mu.Unlock()
				}
			})
		}

		if len(dead) > 0 {
			wg.Go(func() { g.joinAddr(dead[rand.N(len(dead))]) })
		}
		if len(living) == 0 {
			again = exchanges
		} else if again > 0 {
			again--
			some := slices.Collect(maps.Keys(living))
			wg.Go(func() { g.joinAddr(some[rand.N(len(some))]) })
		}

		wg.Wait()
		g.joinFails.Store(failed)

		contested = g.members.takeContested()
		living, _ = g.members.peers()

		pause := g.conf.joinMax / 2
		if again > 0 && len(living) > 0 {
			pause = g.conf.joinMax / 5
		}
		notJoined := len(living) == 0 && len(seeds) > 0
		if failed || contested || notJoined {
			pause = wait
			wait = min(2*wait, g.conf.joinMax)
		} else {
			wait = g.conf.joinMin
		}

		if !wake.After(ctx, pause/2+rand.N(pause/2+1)) {
			return
		}
	}
}

// peers returns the gossip addresses of the other nodes. The dead include those that Nodes has stopped listing.
func (m *members) peers() (living map[netip.AddrPort]bool, dead []netip.AddrPort) {
	living = map[netip.AddrPort]bool{}
	for _, n := range m.list() {
		if n.Self {
			continue
		}

		switch {
		case n.State == Alive || n.State == Suspect:
			living[n.Addr] = true
		case n.State == Dead:
			dead = append(dead, n.Addr)
		}
	}
	for _, a := range m.unlistedAddrs() {
		if !living[a] {
			dead = append(dead, a)
		}
	}
	return living, dead
}

// joinSeed joins the seed's addresses that no live member has, since they may lead to another partition. It reports
// whether the seed works.
func (g *Gossip) joinSeed(ctx context.Context, s *seed, living map[netip.AddrPort]bool, contested bool) bool {
	due := func(a netip.AddrPort, is *seedAddr) bool {
		switch {
		case g.isSelf(a):
			return false
		case contested || len(living) == 0:
			return true
		case living[a]:
			is.seen = true
			return false
		}
		return is.seen || time.Since(is.joined) > trustJoin
	}

	anyDue := func() bool {
		for a, is := range s.addrs {
			if due(a, is) {
				return true
			}
		}
		return len(s.addrs) == 0
	}

	if !anyDue() {
		return true
	}

	err := s.resolve(ctx, g.conf.resolver)
	if err == nil {
		if !anyDue() {
			return true
		}

		var wg sync.WaitGroup
		var mu sync.Mutex // guards ok and err
		ok := false
		for a, is := range s.addrs {
			if !due(a, is) {
				mu.Lock()
				ok = ok || living[a]
				mu.Unlock()
				continue
			}
			wg.Go(func() {
				failed := g.joinAddr(a)
				mu.Lock()
				defer mu.Unlock()
				if failed != nil {
					err = failed
					return
				}
				ok = true
				is.joined = time.Now()
				now, _ := g.members.peers()
				is.seen = is.seen || now[a]
			})
		}

		wg.Wait()
		if ok {
			err = nil
		}
	}

	if ctx.Err() == nil {
		g.logJoin(s, len(living) == 0, err)
	}
	return err == nil
}

func (g *Gossip) joinAddr(a netip.AddrPort) error {
	_, err := g.list.Join([]string{a.String()})
	return explainJoin(a, err)
}

// logJoin logs the result of a join attempt. Only the first of consecutive failures is a warning.
func (g *Gossip) logJoin(s *seed, wasAlone bool, err error) {
	switch {
	case err == nil:
		if now, _ := g.members.peers(); len(now) > 0 && (s.failing || wasAlone) { // joining oneself does not count
			g.log.Info("gossip: joined", "through", s.text)
		}
		s.failing = false
	case !s.failing:
		s.failing = true
		g.log.Warn("gossip: cannot join, retrying", "through", s.text, "err", err)
	default:
		g.log.Debug("gossip: cannot join, retrying", "through", s.text, "err", err)
	}
}

// explainJoin turns a join error into one line with the cause and the remedy.
func explainJoin(a netip.AddrPort, err error) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	if _, cause, ok := strings.Cut(text, fmt.Sprintf("failed to join %v: ", a)); ok {
		text = strings.TrimSpace(cause)
	}
	for _, known := range [][2]string{
		{"no installed keys could decrypt",
			"this node and %v have no gossip key in common: write the same keys into gossip.key_file at both; " +
				"after a rotation, edge keys export writes a member's current keys"},
		{"remote state is encrypted",
			"%v has gossip keys and this node has none: write the same keys into gossip.key_file here"},
		{"remote state is not encrypted",
			"this node has gossip keys and %v has none: write the same keys into gossip.key_file there"},
		{"EOF", "%v hung up: gossip.label must be the same at both, and its gossip.allow must include this node's address"},
		{"connection reset",
			"%v hung up: gossip.label must be the same at both, and its gossip.allow must include this node's address"},
		{"i/o timeout", "%v does not respond: check that it is the gossip port, and that firewalls let TCP and UDP through"},
	} {
		if strings.Contains(text, known[0]) {
			return fmt.Errorf(known[1]+" (%s)", a, text)
		}
	}
	return errors.New(text)
}

func (g *Gossip) isSelf(a netip.AddrPort) bool {
	listen := g.conf.Listen.Addr()
	return a == g.addr || (a.Addr().IsUnspecified() && int(a.Port()) == g.transport.GetAutoBindPort()) ||
		(int(a.Port()) == g.transport.GetAutoBindPort() &&
			(a.Addr() == listen || (a.Addr().IsLoopback() && listen.IsUnspecified())))
}

// resolve looks up the addresses of s.
func (s *seed) resolve(ctx context.Context, r *net.Resolver) error {
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	ips, err := r.LookupNetIP(ctx, "ip", s.host)
	if err != nil {
		return err
	}
	addrs := map[netip.AddrPort]*seedAddr{}
	for _, ip := range ips {
		a := netip.AddrPortFrom(ip.Unmap(), s.port)
		addrs[a] = s.addrs[a]
		if addrs[a] == nil {
			addrs[a] = &seedAddr{}
		}
	}
	s.addrs = addrs
	return nil
}
