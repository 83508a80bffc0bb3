package fetch

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/protocol/signature"
	"mirrornet/pkg/transport/link"
	"mirrornet/pkg/util/words"
)

// HopWindow is how far the clocks of two edges may differ.
const HopWindow = 60 * time.Second

const (
	hopInfo  = "mirrornet hop v1" // for key derivation (RFC 5869 §3.2)
	maxField = 512
)

// Hop is the content of [header.Hop], in which an edge names the client of a request to another edge:
//
//	Mirror-Hop: v=1; t=1764086400; node=asia-1; client=192.0.2.1; proto=https; sig=…
//
// The signature covers the preceding parameters and the request's method, target and authority. client and proto
// are omitted if unknown.
type Hop struct {
	Node   string
	Client netip.Addr // invalid if the client is unknown or the edge made the request itself
	Proto  string     // the client's scheme: "http", "https" or "" if unknown
	At     time.Time  // to the second
}

// Asked holds the parts of a request that a hop signature covers.
type Asked struct {
	Method    string
	Target    string // as in the request line, or :path
	Authority string
}

// AskedOf returns the signed parts of an incoming request.
func AskedOf(r *http.Request) Asked { return Asked{r.Method, r.RequestURI, r.Host} }

// HopKeys sign, verify and encrypt hops. They are immutable and safe for concurrent use. A nil *HopKeys has no keys.
type HopKeys struct {
	keys signature.Keys
	link *link.Keys
}

// NewHopKeys derives hop keys from the gossip keys. The first key signs, and all keys verify. Without keys, hops
// are unsigned.
func NewHopKeys(gossip [][]byte) (*HopKeys, error) {
	keys, err := signature.Derive(gossip, hopInfo)
	if err != nil {
		return nil, fmt.Errorf("fetch: hop key: %w", err)
	}

	links, err := link.NewKeys(gossip)
	if err != nil {
		return nil, fmt.Errorf("fetch: link key: %w", err)
	}
	return &HopKeys{keys, links}, nil
}

// Link returns the keys of the links between nodes.
func (k *HopKeys) Link() *link.Keys {
	if k == nil {
		return nil
	}
	return k.link
}

// None reports that there are no keys.
func (k *HopKeys) None() bool { return k == nil || len(k.keys) == 0 }

// Sign returns the Mirror-Hop value for a request.
func (k *HopKeys) Sign(h Hop, a Asked) string {
	b := append(make([]byte, 0, 192), "v=1; t="...)
	b = strconv.AppendInt(b, h.At.Unix(), 10)
	b = append(append(b, "; node="...), url.QueryEscape(h.Node)...)
	if h.Client.IsValid() {
		b = h.Client.Unmap().WithZone("").AppendTo(append(b, "; client="...))
	}
	if h.Proto != "" {
		b = append(append(b, "; proto="...), h.Proto...)
	}
	if k.None() {
		return string(b)
	}
	return k.keys.Sign(b, a.parts()...)
}

// Errors of [HopKeys.Verify]; see also [SkewError].
var (
	ErrHopForm      = errors.New("fetch: malformed Mirror-Hop header")
	ErrHopUnsigned  = errors.New("fetch: unsigned Mirror-Hop header")
	ErrHopSignature = errors.New("fetch: the Mirror-Hop signature matches no key of this node")
)

// SkewError means that a hop has a valid signature but a time outside [HopWindow].
type SkewError struct {
	Node string
	By   time.Duration // positive if the sender's clock is ahead
}

func (e *SkewError) Error() string {
	return fmt.Sprintf("fetch: the clock of %s differs by %s", e.Node, words.Duration(e.By))
}

// Verify parses a Mirror-Hop value and checks its signature and time. With [ErrHopUnsigned], it returns the
// unverified hop.
func (k *HopKeys) Verify(field string, a Asked, now time.Time) (Hop, error) {
	text, sum, signed, err := signature.Split(field)
	if err != nil || len(field) > maxField {
		return Hop{}, ErrHopForm
	}
	h, err := parseHop(text)
	if err != nil {
		return Hop{}, ErrHopForm
	}
	if !signed {
		return h, ErrHopUnsigned
	}
	if k.None() || !k.keys.Verify(text, sum, a.parts()...) {
		return Hop{}, ErrHopSignature
	}
	if by := h.At.Sub(now.Truncate(time.Second)); by.Abs() > HopWindow {
		return Hop{}, &SkewError{h.Node, by}
	}
	return h, nil
}

func (a Asked) parts() []string { return []string{a.Method, a.Target, strings.ToLower(a.Authority)} }

// parseHop parses the parameters in the order in which Sign writes them. It rejects repeated and unknown
// parameters.
func parseHop(text string) (h Hop, err error) {
	rest := text
	param := func(name string) string {
		after, ok := strings.CutPrefix(rest, name+"=")
		if !ok {
			return ""
		}
		value, next, _ := strings.Cut(after, "; ")
		rest = next
		return value
	}

	// Each call consumes its parameter, so the order matters.
	version := param("v")
	at := param("t")
	node := param("node")
	client := param("client")
	proto := param("proto")

	seconds, terr := strconv.ParseInt(at, 10, 64)
	name, nerr := url.QueryUnescape(node)
	switch {
	case rest != "", version != "1", terr != nil, nerr != nil, name == "", url.QueryEscape(name) != node,
		strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r == 0x7f }):
		return Hop{}, ErrHopForm
	case proto != "" && proto != "http" && proto != "https":
		return Hop{}, ErrHopForm
	}
	h = Hop{Node: name, Proto: proto, At: time.Unix(seconds, 0)}
	if client != "" {
		if h.Client, err = netip.ParseAddr(client); err != nil || h.Client.Zone() != "" {
			return Hop{}, ErrHopForm
		}
		h.Client = h.Client.Unmap()
	}
	return h, nil
}
