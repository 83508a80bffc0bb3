// Package sqlitepool reads many immutable SQLite files through one bounded set of connections.
//
// # Decisions
//
// The limit closes idle connections and never makes a query wait. Callers run queries while they read other rows, so
// waiting could deadlock them. The HTTP server limits requests instead.
//
// Package database/sql can limit only the connections to one file, and needs a goroutine for each file. Here its
// connections are empty handles. Each query borrows a real connection until its rows are closed.
//
// A file's most recently used connection is used first. It has the prepared statements and the mapped pages.
package sqlitepool

import (
	"database/sql"
	"errors"
	"slices"
	"sync"
	"time"
)

// sweepEvery is the time between sweeps. A sweep closes the connections that were not used since the previous one.
const sweepEvery = 2 * time.Minute

// maxIdleHandles limits the handles that database/sql keeps. They hold no resources.
const maxIdleHandles = 256

// Pool holds the connections to a set of files. It is safe for concurrent use.
type Pool struct {
	handles *sql.DB
	limit   int
	stop    chan struct{}
	sweeper sync.WaitGroup

	mu       sync.Mutex     // guards the fields below, and the state of each File and conn
	closable map[*conn]bool // all connections, except those to pinned files
	clock    uint64         // counts finished queries
}

// New returns a pool that keeps up to limit connections open. The caller closes it after its files.
func New(limit int) *Pool {
	p := &Pool{handles: sql.OpenDB(handle{}), limit: limit, stop: make(chan struct{}), closable: map[*conn]bool{}}
	p.handles.SetMaxIdleConns(maxIdleHandles)
	p.sweeper.Go(p.sweep)
	return p
}

// Close refuses further queries.
func (p *Pool) Close() error {
	close(p.stop)
	p.sweeper.Wait()
	return p.handles.Close()
}

// sweep closes unused connections until the pool is closed.
func (p *Pool) sweep() {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()

	var previous uint64
	for {
		select {
		case <-p.stop:
			return
		case <-tick.C:
		}

		var unused []*conn
		p.mu.Lock()
		for c := range p.closable {
			if !c.inUse && c.lastUse <= previous {
				p.remove(c)
				unused = append(unused, c)
			}
		}
		previous = p.clock
		p.mu.Unlock()

		closeAll(unused)
	}
}

// release takes back a connection after a query, and closes the connections that exceed a limit.
func (p *Pool) release(c *conn) {
	f := c.file
	var surplus []*conn

	p.mu.Lock()
	p.clock++
	c.inUse, c.lastUse = false, p.clock
	f.idle = append(f.idle, c)

	overReserve := f.reserve > 0 && len(f.idle) > f.reserve
	if f.closed || c.abandoned || overReserve {
		p.remove(c)
		surplus = append(surplus, c)
	}

	for len(p.closable) > p.limit {
		oldest := p.oldestIdle()
		if oldest == nil {
			break
		}
		p.remove(oldest)
		surplus = append(surplus, oldest)
	}
	p.mu.Unlock()

	closeAll(surplus)
}

// oldestIdle returns the least recently used connection that may be closed, or nil. The caller holds p.mu.
func (p *Pool) oldestIdle() (oldest *conn) {
	for c := range p.closable {
		if c.inUse {
			continue
		}
		if oldest == nil || c.lastUse < oldest.lastUse {
			oldest = c
		}
	}
	return oldest
}

// remove takes an idle connection out of the pool. The caller holds p.mu, and then passes it to closeAll.
func (p *Pool) remove(c *conn) {
	f := c.file
	f.idle = slices.DeleteFunc(f.idle, func(other *conn) bool { return other == c })
	f.open--
	c.wasLast = f.open == 0
	delete(p.closable, c)
}

// closeAll closes removed connections. They wrote nothing, so callers may ignore the error.
func closeAll(conns []*conn) error {
	var errs []error
	for _, c := range conns {
		errs = append(errs, c.close())

		if c.wasLast && c.file.unused != nil {
			c.file.unused()
		}
	}
	return errors.Join(errs...)
}
