package lane

import (
	"net"
	"net/netip"
	"time"

	"mirrornet/pkg/internal/spill"
)

const (
	// maxCopied is the longest body that is copied after its head. For longer bodies writev is cheaper.
	maxCopied = 4 << 10
	// flushBytes is the amount of buffered output that triggers a write.
	flushBytes = 64 << 10
)

// responseBatch buffers responses for one write. A connection returns it to the pool before waiting.
type responseBatch struct {
	request head[[]byte]
	raw     []byte // the text of request
	from    sender // of request
	key     []byte
	out     []byte
	records []byte // encrypted output
	timed   bool   // the write deadline is set
	hits    [32]hit
	count   int
	pieces  [2][]byte
	buffers net.Buffers
	backlog backlog
}

type hit struct {
	alias  *Alias
	head   []byte // of the request
	target []byte // set for a redirect alias
	length int    // body length
	end    int    // offset of the response's end in the batch
	client netip.AddrPort
}

// serveHits serves the hits at the start of b and returns the number of bytes consumed. rest is more if the remaining
// bytes are empty or a partial request, and leave otherwise.
func (c *conn) serveHits(fd uintptr, b []byte, now time.Time) (used int, rest verdict, err error) {
	if c.l.Table == nil {
		return 0, leave, nil
	}

	s := c.l.buffers.Get().(*responseBatch)
	at := now
	if c.l.Now != nil {
		at = c.l.Now()
	}
	rest = more
	for used < len(b) {
		n, v := parse(&s.request, b[used:])
		if v != complete {
			rest = v
			break
		}
		a := c.find(s, at)
		var body []byte
		if a != nil {
			if a.Alike == nil {
				body = a.Body
			}
			if a.Fetch != nil {
				var ok bool
				body, ok = a.Fetch()
				if !ok {
					a = nil
				}
			}
		}
		if a == nil {
			rest = leave
			break
		}
		s.raw = b[used : used+n]
		used += n
		if err = c.add(fd, s, a, body, at); err != nil {
			break
		}
	}
	if err == nil {
		err = c.send(fd, s, nil)
	}
	s.request, s.raw = head[[]byte]{}, nil // they point into net/http's buffer
	c.l.buffers.Put(s)
	return used, rest, err
}

// find returns the alias for s.request, or nil.
func (c *conn) find(s *responseBatch, now time.Time) *Alias {
	var ok bool
	s.from, ok = c.senderOf(s.request.forwardedFor, now)
	if !ok {
		return nil
	}

	s.request.transport, s.request.trusted = c.transport, c.trusted
	s.key = s.request.appendKey(s.key[:0])
	a, cookie := c.l.Table.Get(s.key, s.from.class, s.from.generation, now), s.request.cookie
	if a != nil && (cookie == nil || (a.Cookie != nil && a.Cookie(cookie))) {
		return a
	}
	if c.l.Table.alike.Load() == 0 {
		return nil
	}
	return c.redirectAlias(s, now)
}

// redirectAlias returns the redirect alias that matches the request, or nil.
func (c *conn) redirectAlias(s *responseBatch, now time.Time) *Alias {
	target := s.request.target
	s.request.target = nil
	s.key = s.request.appendKey(s.key[:0])
	s.request.target = target
	a := c.l.Table.Get(s.key, s.from.class, s.from.generation, now)
	if a == nil || a.Alike == nil || !a.Alike(target, s.request.cookie) {
		return nil
	}
	return a
}

// add appends a response to the batch and sends the batch if it is full.
func (c *conn) add(fd uintptr, s *responseBatch, a *Alias, body []byte, at time.Time) error {
	length, target := len(body), []byte(nil)
	if a.Alike != nil {
		target = s.request.target
		s.out, length = a.appendRedirect(s.out, target)
	} else {
		s.out = a.appendHead(s.out, at)
	}
	if len(body) <= maxCopied {
		s.out = append(s.out, body...)
		body = nil
	}
	s.hits[s.count] = hit{a, s.raw, target, length, len(s.out) + len(body), s.from.client}
	s.count++
	if body == nil && len(s.out) < flushBytes && s.count < len(s.hits) {
		return nil
	}
	return c.send(fd, s, body)
}

// send writes s.out followed by body, and calls Hit for each response.
func (c *conn) send(fd uintptr, s *responseBatch, body []byte) error {
	if s.count == 0 {
		return nil
	}

	var n int
	var err error
	s.backlog.allowed = c.l.Spill != nil && len(body) > spill.ShortBody
	if c.tls != nil {
		n, err = c.writeTLS(fd, s, body)
	} else {
		n, err = c.write(fd, s, s.out, body)
	}

	if s.backlog.queue != nil {
		n, err = c.finishBacklog(s, n, err)
	}
	s.backlog = backlog{}
	if s.timed {
		s.timed = false
		c.TCPConn.SetWriteDeadline(time.Time{})
	}

	for i := range s.hits[:s.count] {
		h := &s.hits[i]
		sent := int64(min(h.length, max(0, n-h.end+h.length)))
		if c.l.Log != nil {
			c.l.Log(h.client, h.alias, h.head, sent)
		}
		c.l.Hit(h.client, h.alias, h.target, sent)
		*h = hit{}
	}

	s.out, s.count = s.out[:0], 0
	return err
}

// write sends head and body to the socket. It blocks until the client or the backlog has accepted them.
func (c *conn) write(fd uintptr, s *responseBatch, head, body []byte) (int, error) {
	sent := 0
	if s.backlog.queue == nil {
		var err error
		sent, err = sendNow(fd, head, body)
		if err != nil || sent == len(head)+len(body) {
			return sent, err
		}
	}

	if sent < len(head) {
		s.pieces = [2][]byte{head[sent:], body}
	} else {
		s.pieces = [2][]byte{body[sent-len(head):]}
	}
	s.buffers = s.pieces[:]

	n, err := c.writeBuffers(s)
	s.pieces = [2][]byte{}
	return sent + n, err
}

// writeBuffers sends s.buffers, which the socket did not take at once.
func (c *conn) writeBuffers(s *responseBatch) (sent int, err error) {
	if s.backlog.allowed {
		sent, err = c.sendOrSpill(s)
		if err != nil || len(s.buffers) == 0 {
			return sent, err
		}
	}

	c.setWriteDeadline(s)
	n, err := s.buffers.WriteTo(c.TCPConn)
	return sent + int(n), err
}

// setWriteDeadline applies the server's WriteTimeout, once for a batch.
func (c *conn) setWriteDeadline(s *responseBatch) {
	if c.l.write > 0 && !s.timed {
		s.timed = true
		c.TCPConn.SetWriteDeadline(time.Now().Add(c.l.write))
	}
}
