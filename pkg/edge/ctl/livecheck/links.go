package livecheck

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/transport/link"
)

// checkLinks opens a link to each other node that has responded, as the node would. checkGossip names the silent ones.
func (c *checker) checkLinks(ctx context.Context) []Result {
	const check = "links"

	peers := slices.DeleteFunc(slices.Clone(c.peers()), func(p peer) bool {
		return p.err != nil || !c.needsLink(p.Advertise)
	})
	if len(peers) == 0 {
		return nil
	}

	var opened []string
	var failures []Result
	for i, err := range each(peers, func(p peer) error { return c.openLink(ctx, p.Advertise) }) {
		p := peers[i]
		if err == nil {
			opened = append(opened, p.Name)
			continue
		}

		failure := failed("no encrypted link to %s: %s", p.Name, c.cause(err)).
			adviseAs(linkAdvice(err))
		failures = append(failures, failure.of(check, p.Advertise))
	}

	if len(failures) > 0 {
		return failures
	}
	return []Result{ok("encrypted to %s", list(opened)).of(check, "")}
}

// checkPlainOrigins notes the origins whose link is not encrypted. That is no fault, because an operator may have put a
// proxy of plain HTTP there on purpose.
func (c *checker) checkPlainOrigins(context.Context) (results []Result) {
	for _, origin := range c.Node.PlainOrigins {
		note := ok("note: this origin gets plain HTTP, so others on the way can read its requests; " +
			"to encrypt them, give it an https URL, or let the node reach the origin's own port")
		results = append(results, note.of("links", origin))
	}
	return results
}

func linkAdvice(err error) (p problem.Problem) {
	advice := cmp.Or(link.Advice(err), "let each firewall and proxy on the way pass TLS to that port")
	return p.Advise("It gets no requests or purges from this node, so %s.", advice).Naming(link.Command(err))
}

// needsLink reports whether a node at that URL is asked over a link.
func (c *checker) needsLink(advertise string) bool {
	u, err := url.Parse(advertise)
	return err == nil && link.IsNeeded(u) && len(c.setup.LinkKeys) > 0
}

// openLink opens and closes a link to a node.
func (c *checker) openLink(ctx context.Context, advertise string) error {
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()

	u, err := url.Parse(advertise)
	if err != nil {
		return err
	}

	plain, err := c.dial(ctx, "tcp", link.Address(u))
	if err != nil {
		return err
	}
	defer plain.Close()

	_, err = link.OpenToNode(ctx, plain, func() []link.PublicKey { return c.setup.LinkKeys })
	return err
}

// checkOwnLink opens a link to the node's advertised URL. The other nodes' probes are plain, so they pass an HTTP proxy
// there, although no request does.
func (c *checker) checkOwnLink(ctx context.Context) []Result {
	if !c.Node.gossipAddress().IsValid() || !c.needsLink(c.setup.Advertise) {
		return nil
	}

	// Behind NAT, a machine may not reach its own address. checkAdvertise judges that.
	err := c.openLink(ctx, c.setup.Advertise)
	if !errors.Is(err, link.ErrDeclined) && !errors.Is(err, link.ErrOtherKey) {
		return nil
	}

	failure := failed("no encrypted link to this node: %v", err).
		advise("Write the URL of this node's own listener as advertise, or an https URL.")
	return []Result{failure.of("links", c.setup.Advertise)}
}
