package drain

import (
	"crypto/sha256"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"mirrornet/pkg/util/limit/fairqueue"
)

const (
	maxAgent = 256 // bytes; edge top shows as many
	// maxPlainSubject must be the same on all nodes. Gossip carries little more.
	maxPlainSubject = len("agent ") + 100
)

// StatementSubject returns the subject under which gossip carries a [Block.Subject]. A long one becomes a hash.
func StatementSubject(subject string) string {
	if len(subject) <= maxPlainSubject {
		return subject
	}
	return fmt.Sprintf("hash %x", sha256.Sum256([]byte(subject)))
}

// nat64 holds the IPv6 addresses that stand for IPv4 clients (RFC 6052).
var nat64 = netip.MustParsePrefix("64:ff9b::/96")

// BlockName returns the name of a block for what an operator wrote: an address, a prefix or a part of a user agent.
func BlockName(kind Kind, text string) (string, error) {
	switch kind {
	case Network:
		return networkName(strings.TrimSpace(text))
	case Agent:
		return agentName(strings.TrimSpace(text))
	}
	return "", fmt.Errorf("kind %q; write network or agent", kind)
}

func networkName(text string) (string, error) {
	network, _ := netip.ParsePrefix(text)
	if a, err := netip.ParseAddr(text); err == nil {
		network = netip.PrefixFrom(a, a.BitLen())
	}
	if !network.IsValid() {
		return "", fmt.Errorf("%q is no address or network; write one like 203.0.113.0/24, or use --agent", text)
	}

	address := fairqueue.Plain(network.Addr())
	bits := network.Bits() - (network.Addr().BitLen() - address.BitLen())
	network = netip.PrefixFrom(address, bits).Masked()

	tooWide := bits < 16 || (address.Is6() && bits < 32) || network.Overlaps(nat64)
	if tooWide {
		return "", fmt.Errorf("%s is too wide; block at most a /16 of IPv4 clients or a /32 of IPv6 clients", text)
	}
	return network.String(), nil
}

func agentName(text string) (string, error) {
	name := strings.ToLower(text)

	if len(name) < 3 || len(name) > maxAgent || !utf8.ValidString(text) || strings.ContainsFunc(name, unicode.IsControl) {
		return "", fmt.Errorf("agent %q; write 3 to %d bytes of the user agent, without control characters",
			text, maxAgent)
	}

	matches := func(own string) bool { return strings.Contains(own, name) }
	if slices.ContainsFunc([]string{"mirrornet-health", "mirrornet-check", "mirrornet-origin-pull"}, matches) {
		return "", fmt.Errorf("agent %q also matches mirrornet's own probes or pulls; write more of it, or block a network", text)
	}
	return name, nil
}

func checkBlocked(o order) error {
	name, err := BlockName(o.Kind, o.Name)

	switch {
	case err != nil:
		return err
	case name != o.Name:
		return fmt.Errorf("name %q; write %q", o.Name, name)
	case o.PerSecond < 0:
		return fmt.Errorf("per_second is %d; write a positive number, or 0 to refuse all misses", o.PerSecond)
	}
	return nil
}
