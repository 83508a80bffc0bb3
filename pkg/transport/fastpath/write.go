package fastpath

import (
	"net"
	"time"

	"mirrornet/pkg/util/limit/spill"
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
	lines   []byte // that the sender's limit adds to the response to request
	out     []byte
	records []byte // encrypted output
	timed   bool   // the write deadline is set
	hits    [32]pendingHit
	count   int
	pieces  [2][]byte
	buffers net.Buffers
	backlog backlog
}

// pendingHit is a response that is yet to be written.
type pendingHit struct {
	Hit
	length int // body length
	end    int // offset of the response's end in the batch
}

// hit describes the response to the batch's current request, whose text is head.
func (batch *responseBatch) hit(a *Alias, head []byte) Hit {
	return Hit{Alias: a, Client: batch.from.client, ClientData: batch.from.Data, Head: head,
		UserAgent: batch.request.userAgent}
}

// serveHits serves the hits at the start of b and returns the number of bytes consumed. rest is more if the remaining
// bytes are empty or a partial request, and leave otherwise.
func (c *conn) serveHits(fd uintptr, b []byte, now time.Time) (used int, rest verdict, err error) {
	if c.l.Table == nil {
		return 0, leave, nil
	}

	batch := c.l.buffers.Get().(*responseBatch)
	at := now
	if c.l.Now != nil {
		at = c.l.Now()
	}
	rest = more
	for used < len(b) {
		n, v := parse(&batch.request, b[used:])
		if v != complete {
			rest = v
			break
		}
		a := c.find(batch, at)
		if a == nil {
			rest = leave
			break
		}

		body, ok := batch.accept(a)
		if !ok {
			rest = leave
			break
		}

		batch.raw = b[used : used+n]
		used += n
		if err = c.add(fd, batch, a, body, at); err != nil {
			break
		}
	}
	if err == nil {
		err = c.send(fd, batch, nil)
	}
	batch.request, batch.raw = head[[]byte]{}, nil // they point into net/http's buffer
	c.l.buffers.Put(batch)
	return used, rest, err
}

// accept counts the batch's current request against its client's limit, and returns the body of its alias. If ok is
// false, nothing is counted, and the handler gets the request.
func (batch *responseBatch) accept(a *Alias) (body []byte, ok bool) {
	// The limit comes first, so that a client beyond it causes no read of the store.
	batch.lines, ok = batch.from.admit(batch.lines[:0], a)
	if !ok {
		return nil, false
	}

	// A redirect's body is written with its head.
	if a.Alike != nil {
		return nil, true
	}
	if a.Fetch == nil {
		return a.Body, true
	}

	body, ok = a.Fetch()
	if !ok {
		batch.from.takeBack()
	}
	return body, ok
}

// find returns the alias for batch.request, or nil.
func (c *conn) find(batch *responseBatch, now time.Time) *Alias {
	var ok bool
	batch.from, ok = c.senderOf(batch.request.forwardedFor, now)
	if !ok {
		return nil
	}

	batch.request.transport, batch.request.trusted = c.transport, c.trusted
	batch.key = batch.request.appendKey(batch.key[:0])
	a, cookie := c.l.Table.Get(batch.key, batch.from.Class, batch.from.Generation, now), batch.request.cookie
	if a != nil && (cookie == nil || (a.Cookie != nil && a.Cookie(cookie))) {
		return a
	}

	// Only the handler knows whether a redirect counts against a limit.
	if batch.from.Limit != nil {
		return nil
	}
	if c.l.Table.alike.Load() == 0 {
		return nil
	}
	return c.redirectAlias(batch, now)
}

// redirectAlias returns the redirect alias that matches the request, or nil.
func (c *conn) redirectAlias(batch *responseBatch, now time.Time) *Alias {
	target := batch.request.target
	batch.request.target = nil
	batch.key = batch.request.appendKey(batch.key[:0])
	batch.request.target = target
	a := c.l.Table.Get(batch.key, batch.from.Class, batch.from.Generation, now)
	if a == nil || a.Alike == nil || !a.Alike(target, batch.request.cookie) {
		return nil
	}
	return a
}

// add appends a response to the batch and sends the batch if it is full.
func (c *conn) add(fd uintptr, batch *responseBatch, a *Alias, body []byte, at time.Time) error {
	length := len(body)
	if a.Alike != nil {
		batch.out, length = a.appendRedirect(batch.out, batch.request.target)
	} else {
		batch.out = addLines(a.appendHead(batch.out, at), batch.lines)
	}
	if len(body) <= maxCopied {
		batch.out = append(batch.out, body...)
		body = nil
	}
	batch.hits[batch.count] = pendingHit{batch.hit(a, batch.raw), length, len(batch.out) + len(body)}
	batch.count++
	if body == nil && len(batch.out) < flushBytes && batch.count < len(batch.hits) {
		return nil
	}
	return c.send(fd, batch, body)
}

// send writes batch.out followed by body, and calls Hit for each response.
func (c *conn) send(fd uintptr, batch *responseBatch, body []byte) error {
	if batch.count == 0 {
		return nil
	}

	c.tuning.Sending(int64(len(batch.out) + len(body)))

	var n int
	var err error
	batch.backlog.allowed = c.l.Spill != nil && len(body) > spill.ShortBody
	if c.tls != nil {
		n, err = c.writeTLS(fd, batch, body)
	} else {
		n, err = c.write(fd, batch, batch.out, body)
	}

	if batch.backlog.queue != nil {
		n, err = c.finishBacklog(batch, n, err)
	}
	batch.backlog = backlog{}
	if batch.timed {
		batch.timed = false
		c.TCPConn.SetWriteDeadline(time.Time{})
	}

	for i := range batch.hits[:batch.count] {
		h := &batch.hits[i]
		h.Bytes = int64(min(h.length, max(0, n-h.end+h.length)))
		c.l.Hit(h.Hit)
		*h = pendingHit{}
	}

	batch.out, batch.count = batch.out[:0], 0
	return err
}

// write sends head and body to the socket. It blocks until the client or the backlog has accepted them.
func (c *conn) write(fd uintptr, batch *responseBatch, head, body []byte) (int, error) {
	sent := 0
	if batch.backlog.queue == nil {
		var err error
		sent, err = sendNow(fd, head, body)
		if err != nil || sent == len(head)+len(body) {
			return sent, err
		}
	}

	if sent < len(head) {
		batch.pieces = [2][]byte{head[sent:], body}
	} else {
		batch.pieces = [2][]byte{body[sent-len(head):]}
	}
	batch.buffers = batch.pieces[:]

	n, err := c.writeBuffers(batch)
	batch.pieces = [2][]byte{}
	return sent + n, err
}

// writeBuffers sends batch.buffers, which the socket did not take at once.
func (c *conn) writeBuffers(batch *responseBatch) (sent int, err error) {
	if batch.backlog.allowed {
		sent, err = c.sendOrSpill(batch)
		if err != nil || len(batch.buffers) == 0 {
			return sent, err
		}
	}

	c.setWriteDeadline(batch)
	n, err := batch.buffers.WriteTo(c.TCPConn)
	return sent + int(n), err
}

// setWriteDeadline applies the server's WriteTimeout, once for a batch.
func (c *conn) setWriteDeadline(batch *responseBatch) {
	if c.l.write > 0 && !batch.timed {
		batch.timed = true
		c.TCPConn.SetWriteDeadline(time.Now().Add(c.l.write))
	}
}
