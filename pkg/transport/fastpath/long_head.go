package fastpath

import (
	"cmp"
	"context"
	"net"
	"os"

	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
)

// longHeadBytes is about what net/http holds while it reads a head of 64 KiB.
const longHeadBytes = 256 << 10

// arrivingHead is the request head that net/http is reading.
type arrivingHead struct {
	open  bool // the connection is new or idle, so its next bytes belong to a head
	bytes int  // after the first read
	claim *budget.Claim
}

// end releases the memory of a head that net/http has read.
func (h *arrivingHead) end() {
	h.claim.Release()
	*h = arrivingHead{}
}

// readMore reads for net/http within a request. A long head first waits for its client's memory, and meanwhile stays
// in the kernel's buffer.
func (c *conn) readMore(p []byte) (int, error) {
	h := &c.arriving
	if !h.open || h.claim != nil || c.l.Budget == nil {
		return c.read(p)
	}

	if h.bytes >= budget.Light {
		ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(c.l.head, budget.MaxWait))
		defer cancel()

		var err error
		h.claim, err = c.l.Budget.Acquire(ctx, fairqueue.ClientOf(c.client.Addr()), budget.Head, longHeadBytes)
		if err != nil {
			return 0, &net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded} // net/http then closes
		}
	}

	n, err := c.read(p)
	h.bytes += n
	return n, err
}
