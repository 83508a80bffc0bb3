package ctl

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
)

const (
	noListener   = "none"
	defaultHTTPS = ":443"
	dnsPort      = "53"
)

var (
	withoutListener = map[string]string{noListener: ""}

	// carrierNAT is private too, but not for [netip.Addr.IsPrivate]. Some VPNs use it.
	carrierNAT = netip.MustParsePrefix("100.64.0.0/10")
)

// httpsQuestions take no certificate files from the inviting node, because a proxy may handle a node's TLS.
func (s *setup) httpsQuestions() []question {
	// ACME's settings in network.yaml apply only to a node that has the listener.
	sharesACME := s.fromNetwork(acmeEmailFlag) != "" || (s.network == nil && s.given[acmeEmailFlag] != "")

	return []question{
		{flag: "listen-https-listen",
			help:   "`address` of the HTTPS listener, or none (default with automatic certificates: " + defaultHTTPS + ")",
			preset: textIf(sharesACME, defaultHTTPS), aliases: withoutListener},
		{flag: "listen-https-cert-file", help: "PEM `file` with the certificate and its chain"},
		{flag: "listen-https-key-file", help: "PEM `file` with the certificate's private key"},
		{flag: "advertise-ca-file", help: "PEM `file` with the private authority of other nodes' certificates"},
		{flag: acmeEmailFlag, help: "contact `address`; enables automatic certificates and accepts the authority's terms"},
		{flag: "listen-https-acme-directory", help: "`URL` of the ACME directory (default: Let's Encrypt)"},
		{flag: "listen-https-acme-ca-file", help: "PEM `file` with extra authorities for HTTPS to the ACME directory"},
		{flag: "listen-https-acme-eab-key-id", help: "key `ID` for external account binding"},
		{flag: "listen-https-acme-eab-key-file", help: "`file` with the HMAC key for external account binding"},
		{flag: "listen-https-acme-profile", help: "`name` of a certificate profile, such as shortlived"},
	}
}

// httpsAddress returns the address on which the node will serve HTTPS, or "".
func (s *setup) httpsAddress() string {
	impliedByAccount := s.values[acmeEmailFlag] != "" && s.network != nil
	return cmp.Or(s.values["listen-https-listen"], textIf(impliedByAccount, defaultHTTPS))
}

func (s *setup) dnsQuestions() []question {
	hasNames := s.inEffect("listen-dns-names") != ""

	// DNS leads clients only to a node with addresses, whether or not that node is a name server.
	needsAddresses := hasNames || (s.given["listen-dns-listen"] != "" && s.given["listen-dns-listen"] != noListener)
	public := textIf(needsAddresses, s.publicIPv4())
	asks := needsAddresses && public == "" && s.given["addresses"] == ""

	return []question{
		{flag: "listen-dns-names",
			help: "`hostnames` for the network's name servers, like ns1.example.org,ns2.example.org; enables DNS"},
		{flag: "addresses",
			help:   "public IP `addresses` of this node, for DNS (default: its IPv4 address, if that is public)",
			prompt: textIf(asks, "Public IP addresses of this node, like 198.51.100.8"),
			preset: public, required: asks, aliases: withoutListener},
		{flag: "listen-dns-listen",
			help:   "`address` of the DNS listener, or none (default with names: port 53 of this machine's address)",
			preset: s.dnsAddress(hasNames), aliases: withoutListener},
	}
}

// publicIPv4 returns the address at which other nodes see this one, or "" if clients could not use it.
func (s *setup) publicIPv4() string {
	address, _ := netip.ParseAddr(s.ownAddress())
	if s.invitation != nil {
		address = s.invitation.Seen
	}

	isPublic := address.Is4() && address.IsGlobalUnicast() && !address.IsPrivate() && !carrierNAT.Contains(address)
	return textIf(isPublic, address.String())
}

// dnsAddress proposes the address of the name server. It avoids all interfaces if it can, because systemd-resolved has
// port 53 on loopback.
func (s *setup) dnsAddress(wanted bool) string {
	if !wanted {
		return ""
	}

	// One listener must serve them all.
	addresses := listItems(s.values["addresses"])
	if len(addresses) != 1 {
		return ":" + dnsPort
	}
	if isOwnAddress(addresses[0]) {
		return net.JoinHostPort(addresses[0], dnsPort)
	}

	// Behind NAT, queries arrive where gossip does.
	gossip, _ := netip.ParseAddrPort(s.values["gossip-listen"])
	if gossip.IsValid() && !gossip.Addr().IsUnspecified() {
		return net.JoinHostPort(gossip.Addr().String(), dnsPort)
	}
	return net.JoinHostPort(sourceFor(addresses[0]), dnsPort)
}

// isOwnAddress reports whether an interface of this machine has the address.
func isOwnAddress(address string) bool {
	interfaces, _ := net.InterfaceAddrs()

	return slices.ContainsFunc(interfaces, func(own net.Addr) bool {
		network, isIP := own.(*net.IPNet)
		return isIP && network.IP.Equal(net.ParseIP(address))
	})
}

// sourceFor returns this machine's address on the route to another one, or "". It sends nothing.
func sourceFor(address string) string {
	conn, err := net.DialUDP("udp", nil, &net.UDPAddr{IP: net.ParseIP(address), Port: 1})
	if err != nil {
		return ""
	}
	defer conn.Close()

	return conn.LocalAddr().(*net.UDPAddr).IP.String()
}
