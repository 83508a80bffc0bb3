package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/invite"
)

const memberConnectTime = 5 * time.Second

// application describes the new node to the inviting one.
func (s *setup) application() invite.Application {
	v := s.values
	gossip, _ := netip.ParseAddrPort(cmp.Or(v["gossip-advertise"], v["gossip-listen"])) // collect has checked it
	return invite.Application{Node: v["node"], Gossip: gossip, URL: v["advertise"],
		RegionFile: textIf(!s.knownRegion(), s.regionText()), HTTPS: s.httpsEntrances(gossip.Addr())}
}

// httpsEntrances returns where clients will come in by HTTPS, as far as the inviting node can try it. Nothing else
// would notice a closed port, because an entrance that no node has ever reached keeps its clients.
func (s *setup) httpsEntrances(gossip netip.Addr) (list []netip.AddrPort) {
	listenHost, listenPort, _ := net.SplitHostPort(s.httpsAddress())
	port := cmp.Or(s.publicHTTPSPort(), listenPort)

	// DNS will lead to these, even if a proxy or nothing at all listens there.
	hosts := listItems(s.values["addresses"])

	// If the two ports differ, a proxy stands in front, whose address is unknown.
	if len(hosts) == 0 && port == listenPort {
		own, _ := netip.ParseAddrPort(s.values["gossip-listen"])
		if listenHost == "" || net.ParseIP(listenHost).IsUnspecified() || listenHost == own.Addr().String() {
			hosts = []string{gossip.String()}
		}
	}

	for _, host := range hosts {
		entrance, err := netip.ParseAddrPort(net.JoinHostPort(host, port))

		// The inviting node may have no route to the other family of addresses.
		if err == nil && entrance.Addr().Unmap().Is4() == s.invitation.Seen.Is4() {
			list = append(list, entrance)
		}
	}
	return list
}

// publicHTTPSPort returns the port of the region's URL or else of the canonical one. It is "" if neither is https.
func (s *setup) publicHTTPSPort() string {
	known, _ := s.network.Region(s.invitation.Region)

	for _, base := range []string{cmp.Or(known.URL, s.values["url"]), s.network.CanonicalURL()} {
		if u, err := url.Parse(base); err == nil && u.Scheme == "https" {
			return cmp.Or(u.Port(), "443")
		}
	}
	return ""
}

// checkApplication asks the inviting node whether it would admit this one, and whether the two reach each other.
func (s *setup) checkApplication(c *cobra.Command, client *invite.Client, skipPorts bool) error {
	a := s.application()
	if skipPorts {
		_, err := client.Check(c.Context(), a)
		return err
	}

	responder, err := invite.Respond(s.values["gossip-listen"])
	if err != nil {
		return s.cannotListen("gossip-listen", err)
	}
	defer responder.Close()

	for _, flag := range []string{"listen-http", "listen-https-listen", "listen-dns-listen", "admin-listen"} {
		address := s.values[flag]
		if flag == "listen-https-listen" {
			address = s.httpsAddress()
		}

		listener, err := s.holdPort(address)
		if err != nil {
			return s.cannotListen(flag, err)
		}
		if listener != nil {
			defer listener.Close()
		}
	}

	a.Nonce = responder.Nonce
	ports, err := client.Check(c.Context(), a)
	if err != nil {
		return err
	}

	problems := append(closedPorts(s.invitation.Inviter, ports), s.invitation.unreachable(c.Context())...)
	if len(problems) > 0 {
		return fmt.Errorf("%s\nOpen each port in the firewall, and run the command again; the token is still valid.\n"+
			"%sIf an address is wrong, give --gossip-listen, --gossip-advertise, --advertise or --addresses",
			strings.Join(problems, "\n"), s.adviseOnHTTPS(ports))
	}

	printOpenPorts(c.OutOrStdout(), s.invitation.Inviter, ports)
	return nil
}

// adviseOnHTTPS returns a line if the HTTPS port is closed, and the node would not open it either.
func (s *setup) adviseOnHTTPS(ports []invite.Port) string {
	closed := slices.ContainsFunc(ports, func(p invite.Port) bool { return p.Use == invite.UseHTTPS && p.Problem != "" })

	return textIf(closed && s.httpsAddress() == "", "DNS would send clients to that HTTPS port. Start the proxy that "+
		"serves it, or give --listen-https-listen :443 with --listen-https-cert-file and --listen-https-key-file.\n")
}

func (s *setup) cannotListen(flag string, err error) error {
	// The network's defaults may have asked for these two, and not the operator.
	isOptional := flag == "listen-https-listen" || flag == "listen-dns-listen"
	if isOptional && errors.Is(err, syscall.EACCES) {
		return fmt.Errorf("--%s: %w; run the command as root, or give another address, or none", flag, err)
	}
	if isOptional && errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("--%s: %w; free the port, or give another address, or none", flag, err)
	}

	if !errors.Is(err, syscall.EADDRNOTAVAIL) {
		return fmt.Errorf("--%s: %w; free the port, or give another address", flag, err)
	}
	if flag != "gossip-listen" {
		return fmt.Errorf("--%s: %w", flag, settings.ExplainListen(err))
	}

	public, _ := netip.ParseAddrPort(s.values[flag]) // collect has checked it
	return fmt.Errorf("--gossip-listen: %w; this machine lacks that address, so behind NAT omit the flag, or give "+
		"--gossip-listen %s --gossip-advertise %s", err, settings.AllInterfaces(public), public)
}

// holdPort listens on an address of the new node. It returns nil if the node does not use the address, or if the
// package's edge has it now.
func (s *setup) holdPort(address string) (net.Listener, error) {
	if address == "" {
		return nil, nil
	}

	listener, err := net.Listen("tcp", address)
	if err == nil || !s.installation.service {
		return listener, err
	}
	if address == packagedHTTP || address == settings.DefaultAdmin {
		return nil, nil
	}

	// The package's edge listens on loopback, which blocks a listener on all addresses but not on another one.
	host, port, _ := net.SplitHostPort(address)
	if host != "" && !net.ParseIP(host).IsUnspecified() {
		return nil, err
	}

	gossip, _ := netip.ParseAddrPort(s.values["gossip-listen"])
	own := gossip.Addr()
	if own.IsUnspecified() {
		own = s.invitation.local
	}
	return s.holdPort(net.JoinHostPort(own.String(), port))
}

func closedPorts(inviter string, ports []invite.Port) (problems []string) {
	for _, p := range ports {
		if p.Problem != "" {
			problems = append(problems, fmt.Sprintf("%s cannot reach %s port %s (%s) at %s: %s",
				inviter, p.Protocol, p.Number, p.Use, p.Host, p.Problem))
		}
	}
	return problems
}

func printOpenPorts(out io.Writer, inviter string, ports []invite.Port) {
	var names []string
	for _, p := range ports {
		names = append(names, p.Protocol+" "+p.Number)
	}
	names = slices.Compact(names) // each address has an HTTPS port

	last := len(names) - 1
	if last > 0 {
		fmt.Fprintf(out, "%s reaches this machine on %s and %s.\n", inviter, strings.Join(names[:last], ", "), names[last])
	}
}

// unreachable returns a problem if this machine cannot connect to the inviting node's gossip port.
func (i *invitation) unreachable(ctx context.Context) []string {
	if len(i.Members) == 0 {
		return nil
	}

	dialer := net.Dialer{Timeout: memberConnectTime}
	conn, err := dialer.DialContext(ctx, "tcp", i.Members[0].String())
	if err == nil {
		conn.Close()
		return nil
	}

	if failure, ok := errors.AsType[*net.OpError](err); ok {
		err = failure.Err
	}
	return []string{fmt.Sprintf("this machine cannot reach TCP port %d (gossip) of %s at %s: %v%s",
		i.Members[0].Port(), i.Inviter, i.Members[0].Addr(), err, invite.AdviseOnNAT(i.Members[0].Addr()))}
}
