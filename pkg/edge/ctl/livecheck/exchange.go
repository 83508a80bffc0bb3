package livecheck

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/miekg/dns"
)

// A dialFunc opens a connection, as [net.Dialer.DialContext] does.
type dialFunc func(ctx context.Context, network, address string) (net.Conn, error)

var (
	// errNoRoute means that no query was sent, as to an IPv6 address from a machine without IPv6.
	errNoRoute = errors.New("this machine has no route there")
	errNoTime  = errors.New("the check ran out of time")
)

// udpSize is the size of a reply that fits a packet on every path (RFC 9715).
const udpSize = 1232

// question returns a query for a server's own data. It also asks for the server's name (RFC 5001).
func question(name string, kind uint16) *dns.Msg {
	query := new(dns.Msg).SetQuestion(dns.Fqdn(name), kind).SetEdns0(udpSize, false)
	query.RecursionDesired = false
	query.IsEdns0().Option = []dns.EDNS0{&dns.EDNS0_NSID{Code: dns.EDNS0NSID}}
	return query
}

func port53(a netip.Addr) string { return netip.AddrPortFrom(a, 53).String() }

// exchange sends a query over UDP. If the reply is lost or truncated, it asks again over TCP. Both share c.Timeout.
func (c *checker) exchange(ctx context.Context, server string, query *dns.Msg) (*dns.Msg, error) {
	deadline := time.Now().Add(c.Timeout)

	reply, err := c.exchangeOver(ctx, "udp", server, query, deadline.Add(-c.Timeout/2))
	isTruncated := reply != nil && reply.Truncated
	if isTruncated || timedOut(err) {
		reply, err = c.exchangeOver(ctx, "tcp", server, query, deadline)
	}

	// The server has not had its full time, so its silence proves nothing.
	if err != nil && ctx.Err() != nil {
		return nil, errNoTime
	}
	return reply, err
}

func (c *checker) exchangeOver(ctx context.Context, network, server string, query *dns.Msg, deadline time.Time) (
	*dns.Msg, error) {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()

	conn, err := c.dial(ctx, network, server)
	if err != nil && network == "udp" { // to dial UDP sends no packet, so the fault is this machine's
		return nil, errNoRoute
	}
	if err != nil {
		return nil, err
	}
	defer conn.Close()

	client := dns.Client{Timeout: c.Timeout}
	reply, _, err := client.ExchangeWithConnContext(ctx, query, &dns.Conn{Conn: conn})
	return reply, err
}

// An rcodeError is a reply that neither answers nor denies the name.
type rcodeError int

func (e rcodeError) Error() string {
	return fmt.Sprintf("the server returns %s", dns.RcodeToString[int(e)])
}

func checkRcode(reply *dns.Msg) error {
	if reply.Rcode != dns.RcodeSuccess && reply.Rcode != dns.RcodeNameError {
		return rcodeError(reply.Rcode)
	}
	return nil
}
