// Package link encrypts the connections to an http URL of our own programs. It needs no setting, port or file: the
// listener tells TLS from HTTP by a connection's first byte, and HTTP/1.1 then runs inside TLS 1.3.
//
// # Decisions
//
// All nodes derive the same certificate from a gossip key, because members may act as each other anyway. As in gossip,
// a node shows its first key and accepts each of its keys. A rotation therefore needs no further step.
//
// Only the server proves a key. The listener also serves plain requests, and package fetch signs what names a client.
//
// An origin may share no key with its edges, so its certificate proves nothing. Its link defeats a listener on the way,
// but not somebody who can alter packets.
package link

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"net"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/signature"
)

const (
	keyPurpose = "mirrornet link v1" // for key derivation (RFC 5869 §3.2)

	// protocol is agreed by ALPN. A proxy such as Traefik speaks TLS on its plain port too, but routes it differently.
	protocol = "mirrornet-link/1"
	// endOfHead is offered as a second protocol. A plain server that reads up to an empty line then refuses the
	// handshake at once, instead of waiting for more.
	endOfHead = "\r\n\r\n"
)

// Errors of a handshake that a second try would meet again.
var (
	ErrDeclined = errors.New("the server accepts no encrypted link")
	ErrOtherKey = errors.New("the server has another gossip key")
	// ErrDropped is a caller's conclusion from several connections. One handshake cannot tell a filter from a slow server.
	ErrDropped = errors.New("the server answers plain requests, but no handshake for an encrypted link")
)

// Refusal returns the one of those errors that err wraps, or nil.
func Refusal(err error) error {
	for _, refusal := range []error{ErrDeclined, ErrOtherKey, ErrDropped} {
		if errors.Is(err, refusal) {
			return refusal
		}
	}
	return nil
}

// Command returns the command that [Advice] names for err, if any.
func Command(err error) problem.Command {
	if Refusal(err) == ErrOtherKey {
		return "edge keys"
	}
	return ""
}

// Advice says what to do about a node that has failed with err. It is empty if err is a fault of the connection.
func Advice(err error) string {
	switch Refusal(err) {
	case ErrDeclined:
		return "upgrade that node, or let its advertise name its own listener and not an HTTP proxy"
	case ErrOtherKey:
		return "compare the nodes' keys with " + string(Command(err)) + ", and check that node's advertise"
	case ErrDropped:
		return "let each firewall and proxy on the way pass TLS to that port"
	}
	return ""
}

// IsNeeded reports whether plain requests to u could be read outside this machine.
func IsNeeded(u *url.URL) bool {
	if u.Scheme != "http" {
		return false
	}

	host := u.Hostname()
	return !strings.EqualFold(host, "localhost") && !net.ParseIP(host).IsLoopback()
}

// Address returns the host and port of an http URL.
func Address(u *url.URL) string { return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "80")) }

// A PublicKey is the part of a derived key that each handshake shows, in hex. It is no secret.
type PublicKey string

// Keys are the keys of a node's links. They are immutable. A node without a gossip key has nil.
type Keys struct {
	certificate *tls.Certificate // of the first gossip key
	public      []PublicKey
}

// NewKeys derives a key from each gossip key.
func NewKeys(gossip [][]byte) (*Keys, error) {
	seeds, err := signature.Derive(gossip, keyPurpose)
	if err != nil || len(seeds) == 0 {
		return nil, err
	}

	k := new(Keys)
	for _, seed := range seeds {
		public := ed25519.NewKeyFromSeed(seed).Public().(ed25519.PublicKey)
		k.public = append(k.public, PublicKey(hex.EncodeToString(public)))
	}

	k.certificate, err = certify(ed25519.NewKeyFromSeed(seeds[0]))
	return k, err
}

// Public returns the keys that another node may show. The caller must not change the list.
func (k *Keys) Public() []PublicKey {
	if k == nil {
		return nil
	}
	return k.public
}

// certify returns a certificate that only carries the key. Nobody reads its dates, so the clocks do not matter.
func certify(private ed25519.PrivateKey) (*tls.Certificate, error) {
	template := new(x509.Certificate)
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, err
}

// NoKeys is the argument of [Server] for an origin.
func NoKeys() *Keys { return nil }

// Server returns the settings of a listener. While current returns nil, the listener shows a random key.
func Server(current func() *Keys) *tls.Config {
	_, random, _ := ed25519.GenerateKey(nil) // the system's random source cannot fail
	anonymous, anonymousErr := certify(random)

	choose := func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		// The client has mistaken the port for one of HTTPS, and must not be asked to trust this certificate.
		if !slices.Contains(hello.SupportedProtos, protocol) {
			return nil, errors.New("link: the client asks for HTTPS")
		}

		if keys := current(); keys != nil {
			return keys.certificate, nil
		}
		return anonymous, anonymousErr
	}

	// A resumed session would save no round trip.
	return &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{protocol}, GetCertificate: choose,
		SessionTicketsDisabled: true}
}

// OpenToOrigin performs the handshake on a new connection, which the caller still has to close. It accepts any server
// of ours.
func OpenToOrigin(ctx context.Context, plain net.Conn) (*tls.Conn, error) {
	return open(ctx, plain, func(PublicKey) bool { return true })
}

// OpenToNode is like [OpenToOrigin], but accepts only a server that proves one of the keys.
func OpenToNode(ctx context.Context, plain net.Conn, keys func() []PublicKey) (*tls.Conn, error) {
	// A rotation may add or retire the server's key while its answer is on the way.
	before := keys()

	return open(ctx, plain, func(shown PublicKey) bool {
		return slices.Contains(before, shown) || slices.Contains(keys(), shown)
	})
}

func open(ctx context.Context, plain net.Conn, accepts func(PublicKey) bool) (*tls.Conn, error) {
	// The handshake goes on to prove that the server holds the private half of the key.
	verify := func(state tls.ConnectionState) error {
		if state.NegotiatedProtocol != protocol {
			return ErrDeclined
		}

		shown, _ := state.PeerCertificates[0].PublicKey.(ed25519.PublicKey)
		if !accepts(PublicKey(hex.EncodeToString(shown))) {
			return ErrOtherKey
		}
		return nil
	}

	c := tls.Client(plain, &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{protocol, endOfHead},
		InsecureSkipVerify: true, VerifyConnection: verify})

	err := c.HandshakeContext(ctx)
	if isRefusal(err) {
		return nil, ErrDeclined
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// isRefusal reports whether the server has answered the handshake in plain text, or with an alert of TLS.
func isRefusal(err error) bool {
	if _, isPlain := errors.AsType[tls.RecordHeaderError](err); isPlain {
		return true
	}

	step, ok := errors.AsType[*net.OpError](err)
	return ok && step.Op == "remote error"
}
