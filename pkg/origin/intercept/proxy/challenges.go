package proxy

import (
	"hash/crc32"
	"net/http"
	"sync"
)

// challenges counts the responses with status 407 after which the client did not come back. Some clients, such as R's,
// send the password only when they are asked for it.
type challenges struct {
	mu   sync.Mutex
	open [1024]int64 // by a hash of the request, so that strangers cannot fill the memory
}

func (c *challenges) note(r *http.Request, hasPassword bool) {
	hash := crc32.ChecksumIEEE([]byte(r.Method + r.RequestURI + r.UserAgent()))
	count := &c.open[hash%uint32(len(c.open))]

	c.mu.Lock()
	defer c.mu.Unlock()

	if hasPassword {
		*count = max(*count-1, 0)
	} else {
		*count++
	}
}

func (c *challenges) unanswered() (total int64) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, count := range c.open {
		total += count
	}
	return total
}
