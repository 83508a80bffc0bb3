package fastpath

import (
	"bytes"
	"crypto/tls"
	"io"

	"mirrornet/pkg/transport/rawio"
)

// tlsHandshake is the first byte of TLS. No method of HTTP begins with it.
const tlsHandshake = 0x16

// Read is [conn.serveOrRead], and opens a link if the connection begins with TLS; see [Config.Link].
func (c *conn) Read(p []byte) (int, error) {
	if !c.mayBeLink {
		return c.serveOrRead(p)
	}
	c.mayBeLink = false

	// If the fast path has served a request, these bytes are not the connection's first.
	n, err := c.serveOrRead(p)
	if n == 0 || p[0] != tlsHandshake || c.ours {
		return n, err
	}

	// net/http would respond to another error in plain text.
	if err := c.openLink(p[:n]); err != nil {
		return 0, io.EOF
	}

	c.between = true
	return c.serveOrRead(p)
}

// openLink performs the handshake that begins with the given bytes, within net/http's deadline for the first head.
// Neither net/http nor the keys of aliases learn of the encryption, so the scheme of the requests stays http.
func (c *conn) openLink(begun []byte) error {
	raw := c.tuning.Stream(rawio.NewBelowTLS(c.TCPConn))
	rest := io.MultiReader(bytes.NewReader(bytes.Clone(begun)), raw)

	c.socket = &socket{Conn: c.TCPConn, c: c, raw: readWriter{rest, raw}}
	c.tls = tls.Server(c.socket, c.l.Link)
	c.cleartext = c.tls

	// The try to serve the first bytes has tied these to the plain socket.
	c.platform, c.http1 = platform{}, nil

	err := c.tls.Handshake()
	c.socket.raw = raw
	return err
}

type readWriter struct {
	io.Reader
	io.Writer
}
