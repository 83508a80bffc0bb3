package settings

import (
	"net"
	"net/netip"
	"strings"
)

// gossip parses the gossip section into c.
func (doc *document) gossip(c *Config, report reportFunc) {
	g := doc.Gossip
	c.Label, c.LeaveAtStop = g.Label, g.LeaveAtStop
	c.Allow = parsePrefixes("gossip.allow", g.Allow, report)
	if g.Listen == "" {
		return
	}
	if g.Label == "" || len(g.Label) > 64 {
		report("gossip.label", "%q; write the network's name in 1 to 64 bytes, the same at all nodes, like mirrornet",
			g.Label)
	}
	var err error
	if c.Gossip, err = netip.ParseAddrPort(g.Listen); err != nil {
		report("gossip.listen", "%q is not an address with a port; write one like 0.0.0.0:7946", g.Listen)
	} else if !c.Gossip.Addr().IsLoopback() && g.KeyFile == "" {
		report("gossip.key_file", "is required since %s %s is not loopback; make one with: "+
			"head -c 32 /dev/urandom | base64 > gossip.key", named("gossip.listen"), g.Listen)
	}
	if g.Advertise == "" {
		return
	}
	if c.GossipAdvertise, err = netip.ParseAddrPort(g.Advertise); err != nil || c.GossipAdvertise.Addr().IsUnspecified() {
		report("gossip.advertise",
			"%q is not an address with a port at which others reach this node; write one like 198.51.100.7:7946", g.Advertise)
	}
}

// gossipWarnings warns about valid settings that would leave the node isolated.
func (c Config) gossipWarnings() []string {
	if len(c.Join) == 0 {
		return nil
	}
	if !c.Gossip.IsValid() {
		return []string{c.warning("gossip.join", "not used, since %s is not set and this node runs standalone; "+
			"write one like 0.0.0.0:7946", named("gossip.listen"))}
	}
	at, field := c.GossipAdvertise, "gossip.advertise"
	if !at.IsValid() {
		at, field = c.Gossip, "gossip.listen"
	}
	if !at.Addr().Unmap().IsLoopback() {
		return nil
	}

	for _, to := range c.Join {
		host, _, err := net.SplitHostPort(to)
		if err != nil {
			host = strings.Trim(to, "[]")
		}

		ip, _ := netip.ParseAddr(host)
		local := loopback(host) || strings.HasSuffix(host, ".localhost") || ip.IsUnspecified()
		if !local {
			return []string{
				c.warning(field, "%s is loopback, so %s in %s cannot reach this node from another machine; "+
					"write a reachable address", at, to, named("gossip.join")),
			}
		}
	}
	return nil
}
