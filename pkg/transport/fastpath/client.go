package fastpath

import (
	"net"
	"net/netip"
	"time"
)

// MaxHTTP2Body is the longest body that the fast path sends over HTTP/2. The server interleaves longer ones with other
// streams, and a reset ends them.
const MaxHTTP2Body = 128 << 10

// Client finds aliases for an HTTP/2 connection over TLS. It is not safe for concurrent use.
type Client struct {
	c     conn
	lines []byte // the buffer for Match.lines
}

// Client returns the lookup for a connection from addr.
func (l *Listener) Client(addr net.Addr) *Client {
	client := &Client{c: conn{l: l, transport: overHTTP2}}
	if a, ok := addr.(*net.TCPAddr); ok {
		p := a.AddrPort()
		client.c.client = netip.AddrPortFrom(p.Addr().Unmap(), p.Port())
	}
	return client
}

// Match is the alias for one request. It points into the head that was passed to Find, and is valid until the next
// Find.
type Match struct {
	hit    Hit
	target []byte // set for a redirect alias
	at     time.Time
	class  Classification
	lines  []byte // that the client's limit adds to the response
}

// Find returns the alias for a complete HTTP/1.1 request head. It ignores aliases with Fetch or a long body, which
// would block the connection's other streams. A match has counted against the client's limit, so the caller must end it
// with [Client.Served] or [Match.Abandon].
func (client *Client) Find(request []byte, now time.Time) (Match, bool) {
	c := &client.c
	if c.l.Disabled || c.l.Table == nil {
		return Match{}, false
	}

	batch := c.l.buffers.Get().(*responseBatch)
	defer c.l.buffers.Put(batch)
	if n, v := parse(&batch.request, request); v != complete || n != len(request) {
		return Match{}, false
	}
	m := Match{at: now}
	if c.l.Now != nil {
		m.at = c.l.Now()
	}

	alias := c.find(batch, m.at)
	if alias == nil || alias.Fetch != nil || len(alias.Body) > MaxHTTP2Body {
		return Match{}, false
	}

	lines, ok := batch.from.admit(client.lines[:0], alias)
	if !ok {
		return Match{}, false
	}
	client.lines = lines

	m.class, m.lines = batch.from.Classification, lines
	m.hit = batch.hit(alias, request)
	if alias.Alike != nil {
		m.target = batch.request.target
	}
	return m, true
}

// Abandon takes the request's count back, because the handler gets the request.
func (m Match) Abandon() { m.class.takeBack() }

// AppendHead appends the HTTP/1.1 response head to b. The body is read-only and may use the spare capacity of head.
func (m Match) AppendHead(b []byte) (head, body []byte) {
	if m.hit.Alias.Alike == nil {
		return addLines(m.hit.Alias.appendHead(b, m.at), m.lines), m.hit.Alias.Body
	}
	b, length := m.hit.Alias.appendRedirect(b, m.target)
	return b[:len(b)-length], b[len(b)-length:]
}

// Served reports a response to Config.Hit.
func (client *Client) Served(m Match, bytes int64) {
	m.hit.Bytes = bytes
	client.c.l.Hit(m.hit)
}
