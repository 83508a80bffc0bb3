package gossip

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
)

// This file handles one join address: its syntax, whether it is this node's own, and one try to join through it.

// splitJoin parses host or host:port. The default port is 7946.
func splitJoin(s string) (host string, port uint16, err error) {
	bare := s
	if strings.HasPrefix(s, "[") && strings.HasSuffix(s, "]") {
		bare = s[1 : len(s)-1]
	}
	if a, err := netip.ParseAddr(bare); err == nil && a.Zone() == "" {
		return a.String(), defaultPort, nil // an IPv6 address with brackets or without
	}

	host, text, err := net.SplitHostPort(s)
	if addrErr, ok := errors.AsType[*net.AddrError](err); ok && addrErr.Err == "missing port in address" {
		host, text = s, strconv.Itoa(defaultPort)
		err = nil
	}

	n, perr := strconv.ParseUint(text, 10, 16)
	if err != nil || perr != nil || n == 0 || host == "" || strings.ContainsFunc(host, invalidInHost) {
		return "", 0, errors.New("write host:port, such as europe-1.example.org:7946")
	}
	return host, uint16(n), nil
}

// invalidInHost reports whether c is an ASCII character that no hostname or address contains. It catches a list written
// as one value.
func invalidInHost(c rune) bool {
	return c <= ' ' || strings.ContainsRune("!\"#$%&'()*+,/;<=>?@[\\]^`{|}~\x7f", c)
}

// isSelf reports whether a is an address of this node's own gossip port. All nodes may share one list of seeds, so a
// node can find itself there.
func (g *Gossip) isSelf(a netip.AddrPort) bool {
	// The advertised address may have another port than the bound one, as behind NAT.
	if a == g.addr {
		return true
	}

	// Another port may belong to another node on this machine.
	boundPort := g.transport.GetAutoBindPort()
	if int(a.Port()) != boundPort {
		return false
	}

	// A connection to 0.0.0.0 or :: goes to this machine.
	if a.Addr().IsUnspecified() {
		return true
	}

	// A node that listens on all addresses also listens on loopback.
	listen := g.conf.Listen.Addr()
	if listen.IsUnspecified() {
		return a.Addr().IsLoopback()
	}
	return a.Addr() == listen
}

// pushPull exchanges members and statements with the node at a. If that node is no member yet, this joins the two.
func (g *Gossip) pushPull(a netip.AddrPort) error {
	_, err := g.swim.Join([]string{a.String()})
	if err != nil {
		failure := explainJoin(a, err)
		g.joinError.Store(failure)
		return failure
	}

	g.joinError.Store(nil)
	return nil
}

const adviceAfterHangUp = "gossip.label must be the same at both, and its gossip.allow must include this node's address"

// joinAdvice tells an operator what to do about the errors of memberlist. The first match applies.
var joinAdvice = []struct {
	symptom string // a part of memberlist's error
	cause   string // a format that takes the other node's address
	remedy  string
}{
	{"no installed keys could decrypt", "this node and %v have no gossip key in common",
		"write the same keys into gossip.key_file at both. After a rotation, edge keys export writes a member's keys"},
	{"remote state is encrypted", "%v has gossip keys and this node has none",
		"write the same keys into gossip.key_file here"},
	{"remote state is not encrypted", "this node has gossip keys and %v has none",
		"write the same keys into gossip.key_file there"},
	{"EOF", "%v hung up", adviceAfterHangUp},
	{"connection reset", "%v hung up", adviceAfterHangUp},
	{"i/o timeout", "%v does not respond", "check that it is the gossip port, and that firewalls let TCP and UDP through"},
	{"connection refused", "%v refuses the connection", "start that node, or open its gossip port"},
}

// A JoinError tells in one line why a try to join has failed.
type JoinError struct {
	Cause  string
	Remedy string // empty if none is known
}

func (e *JoinError) Error() string {
	if e.Remedy == "" {
		return e.Cause
	}
	return e.Cause + "; " + e.Remedy
}

// explainJoin puts an error of memberlist into an operator's words.
func explainJoin(a netip.AddrPort, err error) *JoinError {
	// memberlist wraps the cause in a list of several lines.
	text := err.Error()
	if _, cause, ok := strings.Cut(text, fmt.Sprintf("failed to join %v: ", a)); ok {
		text = strings.TrimSpace(cause)
	}

	for _, known := range joinAdvice {
		if strings.Contains(text, known.symptom) {
			return &JoinError{fmt.Sprintf(known.cause+" (%s)", a, text), known.remedy}
		}
	}
	return &JoinError{Cause: text}
}
