package proxy

import (
	"net"
	"net/netip"
	"strings"
	"unicode"
)

// An exception is an entry of no_proxy: "*", a domain, an address or a network.
type exception struct {
	text    string // as the user wrote it
	name    string // covers the names below it too
	network netip.Prefix
	port    string // "" for all
}

func parseExceptions(list string) (all []exception) {
	isSeparator := func(r rune) bool { return r == ',' || unicode.IsSpace(r) }

	for text := range strings.FieldsFuncSeq(list, isSeparator) {
		host, port, err := net.SplitHostPort(text)
		if err != nil {
			host = strings.Trim(text, "[]")
		}

		e := exception{text: text, port: port, name: plainName(strings.TrimLeft(host, "*."))}
		if address, err := netip.ParseAddr(host); err == nil {
			e.network = netip.PrefixFrom(address, address.BitLen())
		} else if network, err := netip.ParsePrefix(host); err == nil {
			e.network = network
		}
		all = append(all, e)
	}
	return all
}

func (e exception) covers(name, port string) bool {
	if e.port != "" && e.port != port {
		return false
	}

	if address, err := netip.ParseAddr(name); err == nil && e.network.IsValid() {
		return e.network.Contains(address)
	}
	return e.text == "*" || isWithin(name, e.name)
}

func isWithin(name, parent string) bool { return name == parent || strings.HasSuffix(name, "."+parent) }

// NoProxy returns a value of no_proxy without the entries that would lead a client past the proxy for one of Ensembl's
// names. [Outside] still follows them.
func NoProxy(list string) string {
	var kept []string

	for _, e := range parseExceptions(list) {
		// Some clients compare the ends of names without regard to dots.
		touchesEnsembl := isWithin(e.name, domain) || strings.HasSuffix(domain, e.name)
		if !touchesEnsembl {
			kept = append(kept, e.text)
		}
	}
	return strings.Join(kept, ",")
}
