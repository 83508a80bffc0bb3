package dns

import (
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/miekg/dns"
)

const (
	// maxQuery limits the size of a query. Typical queries have tens of bytes.
	maxQuery = 4096
	// maxQueries limits the queries on one connection (RFC 7766 §6.2.3).
	maxQueries = 10_000
	// One block may hold 1/perBlock of the connections.
	perBlock  = 8
	writeTime = 5 * time.Second
)

// senders tracks the open TCP connections.
type senders struct {
	mu     sync.Mutex
	open   map[netip.Addr]int // connections by block
	conns  map[net.Conn]struct{}
	closed bool
}

// add registers a connection and reports whether the limits allow it.
func (c *senders) add(conn net.Conn, from netip.Addr, limit int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed || len(c.conns) >= limit || c.open[from] >= max(1, limit/perBlock) {
		return false
	}
	if c.conns == nil {
		c.conns = map[net.Conn]struct{}{}
	}
	c.conns[conn] = struct{}{}
	c.open[from]++
	return true
}

func (c *senders) remove(conn net.Conn, from netip.Addr) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.conns, conn)
	c.open[from]--
	if c.open[from] <= 0 {
		delete(c.open, from)
	}
}

// close closes all connections and rejects new ones.
func (c *senders) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	for conn := range c.conns {
		conn.Close()
	}
}

// serveTCP accepts connections until the listener is closed, and returns when
// the last of them has ended.
func (s *Server) serveTCP() {
	var wg sync.WaitGroup
	defer wg.Wait()
	for failures := 0; ; {
		conn, err := s.tcp.AcceptTCP()
		if err != nil {
			failures++
			if !s.backOff(err, failures) {
				return
			}
			continue
		}
		failures = 0
		from := conn.RemoteAddr().(*net.TCPAddr).AddrPort().Addr().Unmap().WithZone("")
		if !s.senders.add(conn, blockOf(from), s.Connections) {
			conn.Close()
			continue
		}
		wg.Go(func() {
			defer s.senders.remove(conn, blockOf(from))
			defer conn.Close()
			s.connections.Add(1)
			defer s.connections.Add(-1)
			s.serveConn(conn, from)
		})
	}
}

// serveConn serves the queries of one connection in order.
func (s *Server) serveConn(conn *net.TCPConn, from netip.Addr) {
	w := s.worker(&s.counts[len(s.counts)-1])
	framed, message := &dns.Conn{Conn: conn}, make([]byte, maxQuery)

	for range maxQueries {
		// The deadline covers the whole message, so trickling does not extend it. It shortens when the server is more
		// than half full.
		idle := s.Idle
		if s.connections.Load() > int64(s.Connections/2) {
			idle = min(idle, time.Second)
		}

		now := time.Now()
		if conn.SetReadDeadline(now.Add(idle)) != nil {
			return
		}
		n, err := framed.Read(message)
		if err != nil || n < headerLen {
			return
		}

		now = time.Now()
		out := w.respondSafely(message[:n], from, true, now)
		if out == nil {
			return
		}
		if conn.SetWriteDeadline(now.Add(writeTime)) != nil {
			return
		}
		if _, err := framed.Write(out); err != nil {
			return
		}
	}
}
