package unlocated

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
	"mirrornet/pkg/util/ip4in6"
)

const (
	recent       = time.Hour
	minRequests  = 200
	maxPercent   = 90
	maxAddresses = 3 // in a cause
)

// Routing holds the node's current means of placing a client.
type Routing struct {
	Map     *region.Map
	Locate  func(netip.Addr) geo.Place
	Trusted func(netip.Addr) bool
}

// Judge returns the share of recent requests without a location, and the likely cause. The cause holds addresses, and
// its advice follows its last semicolon. Both results are zero unless the share needs a warning.
func (w *Watch) Judge(r Routing, now time.Time) (share float64, cause Cause) {
	if !r.hasChoice() {
		return 0, Cause{}
	}

	var all, unlocated int
	senders := map[Sender]int{}
	local := r.isLocal()

	for from, n := range w.since(now.Add(-recent)) {
		trustedSince := from.Role != Proxy && r.Trusted(from.Addr)
		ownUser := local && from.header == ""
		if trustedSince || ownUser {
			continue
		}

		all += n
		if from.Role == Proxy || !r.places(from.Addr) {
			unlocated += n
			senders[from] = n
		}
	}

	if all < minRequests || 100*unlocated <= maxPercent*all {
		return 0, Cause{}
	}
	return float64(unlocated) / float64(all), likelyCause(senders)
}

// hasChoice reports whether a location could change a client's region.
func (r Routing) hasChoice() bool {
	regions := 0
	for _, g := range r.Map.Regions() {
		if g.State != region.Retired {
			regions++
		}
	}
	return regions > 1
}

// isLocal reports whether the canonical name leads each machine to itself (RFC 6761 §6.3). Such a network has no
// visitors from elsewhere, unless a proxy names them.
func (r Routing) isLocal() bool {
	u, err := url.Parse(r.Map.CanonicalURL())
	if err != nil {
		return false
	}

	addr, _ := netip.ParseAddr(u.Hostname())
	return addr.IsLoopback() || strings.HasSuffix("."+u.Hostname(), ".localhost")
}

// places reports whether the database or a region's own rules place a client.
func (r Routing) places(client netip.Addr) bool {
	place := r.Locate(client)
	inside, _ := ip4in6.Unwrap(client)
	holdsClient := func(p netip.Prefix) bool { return p.Contains(client) || p.Contains(inside) }

	return place.Known() || slices.ContainsFunc(r.Map.Regions(), func(g region.Region) bool {
		return slices.ContainsFunc(g.Serves.Networks, holdsClient) || slices.Contains(g.Serves.ASNs, place.ASN)
	})
}

// A Cause tells why clients have no location, and what to do about it.
type Cause struct {
	Text, Advice string
	Command      problem.Command // the one in Advice, if any
}

const reload = "edge reload"

// likelyCause returns the explanation that fits the most requests, with its busiest senders.
func likelyCause(senders map[Sender]int) Cause {
	requests := map[Cause]int{}
	for from, n := range senders {
		requests[from.explanation()] += n
	}

	likely := slices.MaxFunc(slices.Collect(maps.Keys(requests)), func(a, b Cause) int {
		return cmp.Or(cmp.Compare(requests[a], requests[b]), cmp.Compare(b.Text, a.Text))
	})

	busiestFirst := slices.SortedFunc(maps.Keys(senders), func(a, b Sender) int {
		return cmp.Or(cmp.Compare(senders[b], senders[a]), a.Addr.Compare(b.Addr))
	})

	var addresses, networks []string
	for _, from := range busiestFirst {
		isNew := from.explanation() == likely && !slices.Contains(addresses, from.Addr.String())
		if isNew && len(addresses) < maxAddresses {
			addresses = append(addresses, from.Addr.String())
			networks = append(networks, fmt.Sprintf(`"%s/%d"`, from.Addr, from.Addr.BitLen()))
		}
	}

	fill := strings.NewReplacer("{addresses}", strings.Join(addresses, ", "), "{networks}", strings.Join(networks, ", "))
	return Cause{fill.Replace(likely.Text), fill.Replace(likely.Advice), likely.Command}
}

// sharedSpace is private in effect: carriers and clouds use it behind NAT (RFC 6598).
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

// explanation tells why a sender has no location. likelyCause fills in the placeholders.
func (s Sender) explanation() Cause {
	public := s.Addr.IsGlobalUnicast() && !s.Addr.IsPrivate() && !sharedSpace.Contains(s.Addr)

	switch {
	case s.Role == Proxy && s.header == "":
		return Cause{Text: "the trusted proxy at {addresses} sends no header with the client's address",
			Advice: "let it send X-Forwarded-For"}

	case s.Role == Proxy && s.header == forwardedFor:
		return Cause{Text: "the X-Forwarded-For of the proxy at {addresses} ends in no address outside trusted_proxies",
			Advice: "let the proxy append the client's address, and list only proxies in trusted_proxies"}

	case s.Role == Proxy:
		return Cause{Text: "the trusted proxy at {addresses} sends " + s.header + ", which an edge does not read",
			Advice: "let it send X-Forwarded-For"}

	case s.Role == Peer && s.header == forwardedFor:
		return Cause{Text: "the peer at {addresses} sends X-Forwarded-For, but is not trusted",
			Advice:  "if it is your proxy, add it or its network, as in trusted_proxies: [{networks}], and run " + reload,
			Command: reload}

	case s.Role == Peer && s.header != "":
		return Cause{Text: "the peer at {addresses} sends " + s.header + ", which an edge does not read, and is not trusted",
			Advice: "if it is your proxy, let it send X-Forwarded-For, and add it to trusted_proxies"}

	case public:
		return Cause{Text: "the GeoIP database lacks public addresses such as {addresses}",
			Advice: "write geo.update: dbip, or name a database of the whole world as geo.database"}

	case s.Role == Named:
		return Cause{Text: "X-Forwarded-For names private addresses such as {addresses}",
			Advice: "add further proxies to trusted_proxies, and your own clients' networks to serves.networks of their region"}
	}

	return Cause{Text: "the requests come from private addresses such as {addresses}, with no header that names a client",
		Advice: "let a proxy send X-Forwarded-For and add it to trusted_proxies " +
			"(a TCP balancer needs listen.proxy_protocol), or add your own clients' networks to serves.networks of their region"}
}
