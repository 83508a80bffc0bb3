package livecheck

import (
	"cmp"
	"context"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

const (
	maxPeers          = 16     // nodes that are asked for their view
	defaultGossipPort = "7946" // of an entry in gossip.join

	firstPingWithin = 10 * time.Second
)

// A peer is another node, with its public status.
type peer struct {
	gossip.Node
	report status.Report
	clock  Reading
	err    error
}

// askPeers requests the status of other nodes. It prefers live ones in other regions, which see the node from outside.
func (c *checker) askPeers(ctx context.Context) []peer {
	nodes := slices.DeleteFunc(slices.Clone(c.Node.Gossip), func(g gossip.Node) bool {
		_, belongs := member(c.Node.Report, g.Name) // gossip lists a forgotten node for some minutes
		return g.Self || !belongs || g.State == gossip.Left || g.Advertise == ""
	})

	rank := func(g gossip.Node) int {
		switch {
		case g.State != gossip.Alive:
			return 2
		case g.Region == c.Node.Region:
			return 1
		}
		return 0
	}
	slices.SortStableFunc(nodes, func(a, b gossip.Node) int { return cmp.Compare(rank(a), rank(b)) })

	return each(nodes[:min(len(nodes), maxPeers)], func(g gossip.Node) peer {
		r, report, err := c.identify(ctx, request{url: g.Advertise + statusPath})
		if err == nil && report.Node != g.Name {
			return peer{Node: g, err: errNoNode}
		}
		return peer{Node: g, report: report, clock: Read(report.Time, r.sent, r.received), err: err}
	})
}

// gossipsWith reports whether the node and a peer that has responded list each other as alive.
func (c *checker) gossipsWith(p peer) bool {
	seen, _ := member(p.report, c.Node.Node)
	return p.State == gossip.Alive && seen.Membership == string(gossip.Alive)
}

// checkGossip checks that the node and its peers list each other as alive, and that TCP passes too.
func (c *checker) checkGossip(ctx context.Context) []Result {
	address := c.Node.gossipAddress()
	if !address.IsValid() {
		return []Result{skipped("gossip.listen is not set").of("port gossip", "")}
	}

	membership := c.judgeGossip(ctx).of("port gossip", address.String())
	closed := c.closedGossipPorts(ctx)
	if membership.State == OK && len(closed) > 0 {
		return closed
	}
	return append([]Result{membership}, closed...)
}

const gossipAdvice = "Open UDP and TCP port %d between all nodes. " +
	"Compare gossip.advertise, gossip.allow, gossip.label and the gossip key."

func (c *checker) judgeGossip(ctx context.Context) Result {
	silent := c.absent()
	if len(c.peers()) == 0 && len(silent) == 0 {
		return c.judgeAlone(ctx)
	}

	var agree, cut []string
	for _, p := range c.peers() {
		switch {
		case p.err != nil:
			silent = append(silent, p.Name)
		case c.gossipsWith(p):
			agree = append(agree, p.Name)
		default:
			cut = append(cut, p.Name)
		}
	}

	silent = slices.Compact(slices.Sorted(slices.Values(silent)))

	switch {
	case len(cut) > 0 && c.Node.JoinError != "":
		return c.failedJoin("gossip does not pass to or from " + list(cut) + ", although HTTP does")
	case len(cut) > 0:
		return failed("gossip does not pass to or from %s, although HTTP does", list(cut)).
			advise("Run this check there, because a node that cannot join knows why. Otherwise: "+gossipAdvice,
				c.Node.gossipAddress().Port())
	case c.Node.Alone && c.Node.JoinError != "":
		r := c.failedJoin("the node is alone: it reaches none of " + list(silent))
		return r.advise("%s Only if a node is gone for good, run %s.", r.Advice, problem.Forget)
	case c.Node.Alone:
		return failed("the node is alone: it reaches none of %s", list(silent)).
			advise("Start them, or run %s for each that is gone. If they run: "+gossipAdvice,
				problem.Forget, c.Node.gossipAddress().Port())
	case c.lacksUDP():
		return warning("no node has answered a ping over UDP, so gossip runs over TCP alone").
			advise("Open UDP port %d between all nodes.", c.Node.gossipAddress().Port())
	case len(silent) > 0:
		return warning("no response from %s", list(silent)).
			advise("Run this check there, and check the firewalls. If a node is gone for good, run %s.", problem.Forget)
	}
	return ok("alive for %s", list(agree))
}

// failedJoin reports a symptom with the cause and the remedy that the node knows from its last try to join.
func (c *checker) failedJoin(symptom string) Result {
	remedy := strings.TrimSuffix(cmp.Or(c.Node.JoinAdvice, readTheLog), ".")
	return failed("%s; its last try to join failed: %s", symptom, c.Node.JoinError).advise("%s.", remedy)
}

// absent returns the nodes that belong to the network but are stopped or unreachable. Gossip may not list them.
func (c *checker) absent() (names []string) {
	for _, n := range c.Node.Nodes {
		if n.Absent {
			names = append(names, n.Name)
		}
	}
	return names
}

// lacksUDP reports whether the node has long known live peers, and has a round trip to none. Only UDP pings measure it.
func (c *checker) lacksUDP() bool {
	measured := func(g gossip.Node) bool { return !g.Self && g.RTT > 0 }
	settled := func(g gossip.Node) bool {
		return !g.Self && g.State == gossip.Alive && c.Node.Time.Sub(g.Since) > firstPingWithin
	}
	return slices.ContainsFunc(c.Node.Gossip, settled) && !slices.ContainsFunc(c.Node.Gossip, measured)
}

// judgeAlone tells the first node of a network from one that cannot join.
func (c *checker) judgeAlone(ctx context.Context) Result {
	own := c.Node.gossipAddress()
	results := each(c.setup.Join, func(address string) Result {
		if portOf(address) == "" {
			address = net.JoinHostPort(strings.Trim(address, "[]"), defaultGossipPort)
		}
		if !c.reaches(hostOf(address)) {
			return elsewhere
		}

		reached, err := c.connect(ctx, address)
		viaLoopback := reached.Addr().IsLoopback() && !own.Addr().IsLoopback() && reached.Port() == own.Port()
		switch {
		case err != nil:
			return failed("the node has joined no other; %s: %s", address, c.cause(err)).
				advise("Start that node, or open its UDP and TCP port %s. List several nodes in gossip.join.", portOf(address))
		case reached != own && !viaLoopback && c.Node.JoinError != "":
			return c.failedJoin("the node has joined no other")
		case reached != own && !viaLoopback:
			return failed("the node has joined no other, although %s accepts connections", address).
				advise(gossipAdvice, own.Port())
		}
		return skipped("gossip.join names only this node")
	})
	return worst(append([]Result{skipped("no other node can tell whether the port is open")}, results...)...)
}

// checkAdvertise checks the URL at which other edges reach the node.
func (c *checker) checkAdvertise(ctx context.Context) []Result {
	return []Result{c.judgeAdvertise(ctx).of("advertise", c.setup.Advertise)}
}

func (c *checker) judgeAdvertise(ctx context.Context) Result {
	u, err := url.Parse(c.setup.Advertise)
	if err != nil || !c.Node.gossipAddress().IsValid() {
		return skipped("the node is not part of a network")
	}

	direct := elsewhere
	if c.reaches(u.Hostname()) {
		direct = c.requestAdvertised(ctx)
	}

	var reach, miss []string
	for _, p := range c.peers() {
		seen, _ := member(p.report, c.Node.Node)
		if seen.Instead != nil {
			return failed("for %s, %s", p.Name, seen.Instead).advise("Check advertise, and the proxy in front of this node.")
		}

		switch health.State(seen.State) {
		case health.Serving, health.Draining:
			reach = append(reach, p.Name)
		case health.Unreachable:
			miss = append(miss, p.Name)
		}
	}

	switch {
	case len(miss) > 0:
		return worst(direct, failed("unreachable for %s", list(miss)).
			advise("Open TCP port %s to the other nodes, or correct advertise. They need a minute to trust a repaired link.",
				site{url: u}.port()))
	case len(reach) > 0 && direct.State != Failed:
		return ok("reached by %s", list(reach))
	case len(reach) > 0:
		direct.State = Warning // behind NAT, a machine may not reach its own address
	}
	return direct
}

func (c *checker) requestAdvertised(ctx context.Context) Result {
	const advice = "Write the URL of this node's own listener as advertise. " +
		"For https, the other nodes must trust its certificate (advertise_ca_file)."

	_, from, err := c.identify(ctx, request{url: c.setup.Advertise + ownStatus, verify: true})
	switch {
	case err != nil:
		return failed("from this machine: %s", c.cause(err)).advise(advice)
	case !c.isSelf(from):
		return failed("another node responds: %s", from.Node).advise(advice)
	}
	return ok("the node responds; no other node has tried it")
}
