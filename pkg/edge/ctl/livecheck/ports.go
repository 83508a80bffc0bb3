package livecheck

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"regexp"
	"slices"

	"github.com/quic-go/quic-go/http3"

	"mirrornet/pkg/edge/admin/adminapi"
)

// checkListeners requests the node's status at its HTTP and HTTPS listeners, without DNS or a proxy.
func (c *checker) checkListeners(ctx context.Context) []Result {
	type listener struct{ scheme, setting, address string }
	listeners := []listener{{"http", "listen.http", c.setup.HTTP}, {"https", "listen.https.listen", c.setup.HTTPS}}

	return each(listeners, func(l listener) Result {
		return c.judgeListener(ctx, l.scheme, l.setting, l.address).of("port "+l.scheme, l.address)
	})
}

func (c *checker) judgeListener(ctx context.Context, scheme, setting, listen string) Result {
	switch {
	case listen == "":
		return skipped("%s is not set", setting)
	case portOf(listen) == "0":
		return skipped("the system chooses the port")
	case !c.Local:
		return elsewhere
	}

	_, from, err := c.identify(ctx, request{url: scheme + "://" + adminapi.LocalAddress(listen) + ownStatus, host: c.region.Host})
	switch {
	case err != nil:
		return failed("%s", c.cause(err)).
			advise("Read the node's log. Check that no firewall rule blocks or redirects TCP port %s.", portOf(listen))
	case !c.isSelf(from):
		return failed("another node responds: %s", from.Node).advise("Give each node its own %s.", setting)
	}
	return ok("the node responds")
}

// altSvcPort matches the UDP port that a node announces for HTTP/3.
var altSvcPort = regexp.MustCompile(`\bh3=":([0-9]{1,5})"`)

// checkHTTP3 follows the regional URL's Alt-Svc header, as a browser does.
func (c *checker) checkHTTP3(ctx context.Context) []Result {
	return []Result{c.judgeHTTP3(ctx).of("port http3", "")}
}

func (c *checker) judgeHTTP3(ctx context.Context) Result {
	if !c.setup.HTTP3 {
		return skipped("HTTP/3 is off")
	}

	s, v, found := c.regionalVisit()
	if !found || !s.secure() {
		return skipped("the region does not respond at an https URL")
	}

	match := altSvcPort.FindStringSubmatch(v.Header.Get("Alt-Svc"))
	if match == nil {
		return warning("responses do not announce HTTP/3").
			advise("The node's log tells if the UDP port was taken. Behind a proxy, set listen.http3 to false.")
	}

	os.Setenv("QUIC_GO_DISABLE_RECEIVE_BUFFER_WARNING", "true") // quic-go would print it into the report
	transport := &http3.Transport{TLSClientConfig: &tls.Config{
		ServerName:         s.url.Hostname(),
		InsecureSkipVerify: true, // checkCertificates judges it
	}}
	defer transport.Close()

	target := url.URL{Scheme: "https", Host: net.JoinHostPort(v.address.String(), match[1])}
	r, err := c.send(ctx, transport, request{url: target.String() + ownStatus, host: s.url.Host})
	if err == nil {
		_, err = r.report()
	}
	if err != nil {
		return warning("UDP %s: %s; browsers fall back to TCP", target.Host, c.cause(err)).
			advise("Open UDP port %s in the firewall, correct listen.http3_port, or set listen.http3 to false.", match[1])
	}
	return ok("the region responds at UDP %s", target.Host)
}

// checkAdmin checks that strangers cannot read from the admin listener.
func (c *checker) checkAdmin(ctx context.Context) []Result {
	var r Result
	switch {
	case isLoopback(hostOf(c.setup.Admin)):
		r = ok("only the node's machine reaches it")
	case c.setup.GuardReads:
		r = ok("it requires the token")
	default:
		r = c.judgeOpenAdmin(ctx, c.outsideAddresses())
	}
	return []Result{r.of("port admin", c.setup.Admin)}
}

func (c *checker) judgeOpenAdmin(ctx context.Context, addresses []netip.Addr) Result {
	r := checkExposure(addresses, portOf(c.setup.Admin), "shows addresses, metrics and profiles without the token",
		func(address string) bool {
			reply, err := c.get(ctx, request{url: "http://" + address + "/status.json"})
			return err == nil && reply.StatusCode == http.StatusOK
		})

	if r.State == OK {
		r = warning("whoever reaches the listener can read without the token")
	}
	return r.advise("Set admin.guard_reads to true, or write a loopback address as admin.listen.")
}

// outsideAddresses returns the addresses at which other machines reach the node.
func (c *checker) outsideAddresses() []netip.Addr {
	addresses := append([]netip.Addr{c.Node.gossipAddress().Addr()}, c.setup.Addresses...)
	for _, s := range c.sites() {
		for _, v := range s.visits {
			if c.isSelf(v.from) {
				addresses = append(addresses, v.address)
			}
		}
	}

	addresses = slices.DeleteFunc(addresses, func(a netip.Addr) bool { return !a.IsValid() || a.IsLoopback() })
	slices.SortFunc(addresses, netip.Addr.Compare)
	return slices.Compact(addresses)
}

// checkExposure tries a private port at each address. An open port is a failure, or a warning in a private network.
func checkExposure(addresses []netip.Addr, port, harm string, isOpen func(address string) bool) Result {
	results := each(addresses, func(a netip.Addr) Result {
		address := net.JoinHostPort(a.String(), port)
		open := isOpen(address)

		switch {
		case !open:
			return ok("closed")
		case a.IsPrivate():
			return warning("%s %s, within its private network", address, harm)
		}
		return failed("%s %s", address, harm)
	})
	return worst(append(results, ok("closed"))...)
}
