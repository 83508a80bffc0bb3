package livecheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// A site is a public URL of the node, as a client finds it.
type site struct {
	url       *url.URL
	canonical bool               // every region serves the URL
	dataset   region.DatasetName // set for a dataset's hostname
	addresses []netip.Addr
	err       error   // of the lookup
	visits    []visit // one for each address
}

// A visit is a request for the status of whichever node responds at one address of a site.
type visit struct {
	response
	address netip.Addr
	from    status.Report
	err     error
}

var noURL = skipped("a single edge has no public URL")

func (s site) secure() bool { return s.url.Scheme == "https" }

func (s site) port() string {
	if s.secure() {
		return cmp.Or(s.url.Port(), "443")
	}
	return cmp.Or(s.url.Port(), "80")
}

// fileOf names the region file that holds the site's URL.
func (c *checker) fileOf(s site) string {
	if s.canonical {
		return "network.yaml"
	}
	return string(c.Node.Region) + ".yaml"
}

// visitSites resolves and requests the regional URL, the canonical ones and those of the datasets, in this order.
func (c *checker) visitSites(ctx context.Context) []site {
	var sites []site
	for _, base := range append([]string{c.region.URL, c.region.HTTPURL}, c.Node.Canonical...) {
		u, err := url.Parse(base)
		if err == nil && u.Host != "" {
			sites = append(sites, site{url: u, canonical: slices.Contains(c.Node.Canonical, base)})
		}
	}

	for _, d := range c.setup.Datasets {
		for _, base := range d.URLs {
			u, err := url.Parse(base)
			if err == nil {
				sites = append(sites, site{url: u, canonical: true, dataset: d.Name})
			}
		}
	}

	return each(sites, func(s site) site {
		if !c.reaches(s.url.Hostname()) {
			return s
		}

		s.addresses, s.err = c.resolve(ctx, s.url.Hostname())
		s.visits = each(s.addresses, func(a netip.Addr) visit {
			v := visit{address: a}
			v.response, v.from, v.err = c.identify(ctx, request{url: s.url.String() + ownStatus, at: a})
			return v
		})
		return s
	})
}

// regionalVisit returns a visit at which a node of this region responded to the regional URL.
func (c *checker) regionalVisit() (site, visit, bool) {
	for _, s := range c.sites() {
		for _, v := range s.visits {
			if !s.canonical && v.err == nil && v.from.Region == c.Node.Region && c.isMember(v.from) {
				return s, v, true
			}
		}
	}
	return site{}, visit{}, false
}

// isMember reports whether a status comes from this network. A copy of the network may use the same names.
func (c *checker) isMember(from status.Report) bool {
	if from.Node == c.Node.Node {
		return c.isSelf(from)
	}

	_, known := member(c.Node.Report, from.Node)
	return known
}

func (c *checker) isSelf(from status.Report) bool {
	return from.Node == c.Node.Node && from.Started.Equal(c.Node.Started)
}

// checkURLs checks who responds at each address of the public URLs.
func (c *checker) checkURLs(context.Context) (results []Result) {
	for _, s := range c.sites() {
		results = append(results, c.judgeURL(s).of("url", s.url.String()))
	}

	if len(results) == 0 {
		return []Result{noURL.of("url", "")}
	}
	return results
}

func (c *checker) judgeURL(s site) Result {
	switch {
	case s.err != nil:
		return skipped("the name does not resolve")
	case len(s.visits) == 0:
		return elsewhere
	}

	var results []Result
	var served []string
	for _, v := range s.visits {
		results = append(results, c.judgeVisit(s, v))
		served = append(served, fmt.Sprintf("%s at %s", v.from.Node, v.address))
	}

	all := ok("served by %s", strings.Join(served, ", "))
	return worst(slices.Concat([]Result{all}, results, c.familiesSeenByPeers(s))...)
}

func (c *checker) judgeVisit(s site, v visit) Result {
	switch {
	case lacksIPv6(v.address, v.err):
		return warning("%s was not tried, because this machine has no IPv6 route", v.address).
			advise("If the region has no IPv6, remove the AAAA record. Otherwise check from a machine with IPv6.")

	case errors.Is(v.err, errNoNode):
		return failed("%s: %v", v.address, v.err).
			advise("Point %s to the node. A proxy in front of it must reach it and pass on all paths.", s.url.Hostname())

	case v.err != nil:
		return failed("%s port %s: %s", v.address, s.port(), c.cause(v.err)).advise("%s", c.portAdvice(s, v))

	case !c.isMember(v.from):
		return failed("%s is node %s, which is not a member of this network", v.address, v.from.Node).
			advise("Correct the DNS record of %s, or let that node join.", s.url.Hostname())

	case s.dataset != "" && v.Header.Get(header.Dataset) != string(s.dataset):
		return failed("%s is node %s, which does not serve dataset %s at this name", v.address, v.from.Node, s.dataset).
			advise("Give that node the current network.yaml, or remove its address from the record of %s. "+
				"A proxy in front of it must keep the Host header.", s.url.Hostname())

	case !s.canonical && v.from.Region != c.Node.Region && !c.mayStandIn(v.address):
		r := failed("%s is node %s of region %s", v.address, v.from.Node, v.from.Region)
		return c.adviseLeadingHere(r, "the DNS record or the proxy of "+s.url.Hostname())
	}
	return ok("%s", v.from.Node)
}

// portAdvice names the likeliest reason why a public port does not respond.
func (c *checker) portAdvice(s site, v visit) string {
	setting, listen := "listen.http", c.setup.HTTP
	if s.secure() {
		setting, listen = "listen.https.listen", c.setup.HTTPS
	}

	switch {
	case s.canonical:
		return fmt.Sprintf("Correct the DNS record of %s, or run this check on the node at %s. "+
			"If that node is behind a proxy, check that the proxy runs.", s.url.Hostname(), v.address)
	case listen == "":
		return "Set listen.https in edge.yaml, or start the proxy that ends TLS."
	case isLoopback(hostOf(listen)) && !v.address.IsLoopback():
		return fmt.Sprintf("%s is %s, which only this machine reaches. Write :%s there and in edge.socket, if you use it, "+
			"or start the proxy in front of the node.", setting, listen, s.port())
	case portOf(listen) != s.port():
		return fmt.Sprintf("The URL has port %s, but %s is %s. If a proxy such as nginx serves the URL, start it. "+
			"Otherwise make the ports agree, or forward the port.", s.port(), setting, listen)
	case timedOut(v.err):
		return fmt.Sprintf("Open TCP port %s in the firewall. Behind NAT, a machine may not reach its own public address; "+
			"then try from outside.", s.port())
	}
	return fmt.Sprintf("Check that %s (%s) covers %s, and that the DNS record and the firewall are right.",
		setting, listen, v.address)
}

// familiesSeenByPeers reports an IP version over which other nodes do not reach the region.
func (c *checker) familiesSeenByPeers(s site) (results []Result) {
	if s.url.String() != c.region.URL {
		return nil
	}

	for _, p := range c.peers() {
		for _, r := range p.report.Regions {
			if r.Name != c.Node.Region || r.Closed || (!r.NoIPv4 && !r.NoIPv6) {
				continue
			}

			family := "IPv6"
			if r.NoIPv4 {
				family = "IPv4"
			}
			results = append(results, failed("%s does not reach the region over %s", p.Name, family).
				advise("Open TCP port %s for %s in the firewall, or correct the setting addresses.", s.port(), family))
		}
	}
	return results
}
