// Package clientsig signs the header in which an edge tells an origin the client's address. Origins limit requests
// per client, and behind an edge all clients share one address.
//
// # Decisions
//
// The signature covers only the client and the time, because a proxy between edge and origin may rewrite the
// request. So a stolen header works for a minute: it spends one client's rate limit, or evades the limit if it names no
// client. It opens no data. An origin with --edges accepts it only from those addresses.
//
// A header without a client marks the edge's own request, such as one for the catalogue or a background refresh.
//
// A probe has that same value in Mirror-Probe instead of Mirror-Client. A refused Mirror-Client counts against its
// sender, whereas the probes of an address in --edges stay free under a wrong key or clock. The User-Agent could not
// tell the two apart, because an edge passes on that of its client.
//
// The key is never sent. Neither header goes to a download site, and a mirror passes neither on.
package clientsig

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/protocol/signature"
	"mirrornet/pkg/util/words"
)

// Window is how far the clocks of edge and origin may differ.
const Window = 60 * time.Second

const (
	info     = "mirrornet client v1" // for key derivation (RFC 5869 §3.2)
	maxField = 256
)

// Errors of [Keys.Verify]; see also [SkewError].
var (
	ErrForm      = errors.New("the signature is malformed")
	ErrSignature = errors.New("the signature matches no key of this origin")
)

// SkewError means that a header has a valid signature but a time outside [Window].
type SkewError struct{ By time.Duration }

func (e *SkewError) Error() string {
	return fmt.Sprintf("the edge's clock differs by %s", words.Duration(e.By))
}

// Keys sign and verify. They are immutable and safe for concurrent use.
type Keys struct{ keys signature.Keys }

// New derives keys from the secrets of a key file. The first key signs, and all keys verify.
func New(secrets [][]byte) (*Keys, error) {
	if len(secrets) == 0 {
		return nil, errors.New("clientsig: no key")
	}
	keys, err := signature.Derive(secrets, info)
	if err != nil {
		return nil, fmt.Errorf("clientsig: %w", err)
	}
	return &Keys{keys}, nil
}

// Sign returns the header's value. The zero client stands for the edge itself.
//
//	Mirror-Client: v=1; t=1764086400; client=192.0.2.1; sig=…
func (k *Keys) Sign(client netip.Addr, now time.Time) string {
	b := append(make([]byte, 0, 128), "v=1; t="...)
	b = strconv.AppendInt(b, now.Unix(), 10)
	if client.IsValid() {
		b = client.Unmap().WithZone("").AppendTo(append(b, "; client="...))
	}
	return k.keys.Sign(b)
}

// Verify checks a header's value and returns the client, or the zero Addr for the edge itself.
func (k *Keys) Verify(field string, now time.Time) (netip.Addr, error) {
	text, sum, signed, err := signature.Split(field)
	if err != nil || !signed || len(field) > maxField {
		return netip.Addr{}, ErrForm
	}
	client, at, err := parse(text)
	if err != nil {
		return netip.Addr{}, err
	}
	if !k.keys.Verify(text, sum) {
		return netip.Addr{}, ErrSignature
	}
	if by := at.Sub(now.Truncate(time.Second)); by.Abs() > Window {
		return netip.Addr{}, &SkewError{by}
	}
	return client, nil
}

func parse(text string) (client netip.Addr, at time.Time, err error) {
	rest, ok := strings.CutPrefix(text, "v=1; t=")
	if !ok {
		return client, at, ErrForm
	}
	seconds, addr, named := strings.Cut(rest, "; client=")
	t, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil {
		return client, at, ErrForm
	}
	if named {
		if client, err = netip.ParseAddr(addr); err != nil || client.Zone() != "" {
			return netip.Addr{}, at, ErrForm
		}
	}
	return client.Unmap(), time.Unix(t, 0), nil
}
