package memcached

import (
	"context"
	"math"
	"net"

	"github.com/bradfitz/gomemcache/memcache"

	"mirrornet/pkg/test/sim/simnet"
)

// SetMaxBatches limits the concurrent batched reads per server.
func (m *Store) SetMaxBatches(n int) {
	for _, s := range m.servers {
		s.batcher.limit = n
	}
}

// BatchCounts counts the running batches and the waiting reads.
func (m *Store) BatchState() (inFlight, waiting int) {
	for _, s := range m.servers {
		s.batcher.mu.Lock()
		inFlight, waiting = inFlight+s.batcher.inFlight, waiting+len(s.batcher.waiting)
		s.batcher.mu.Unlock()
	}
	return inFlight, waiting
}

// ReadUsage is for the fuzzer.
var ReadUsage = readUsage

// IsTimeout reports whether an error counts as a timeout.
var IsTimeout = isTimeout

// DialTimeout is the client's error for a dial that took too long.
func DialTimeout(at string) error { return &memcache.ConnectTimeoutError{Addr: address(at)} }

// QueueWrites makes Put and Delete queue their writes, which then wait for Run.
func (m *Store) QueueWrites() {
	for _, s := range m.servers {
		s.queue.start()
	}
}

// ServerOf returns the server that has key.
func (m *Store) ServerOf(key string) string {
	return m.place(key).server.name
}

// ItemName returns the name under which memcached has key.
func (m *Store) ItemName(key string) string { return m.place(key).name }

// DialFrom makes reads and synchronous writes use a simulated network.
func (m *Store) DialFrom(host *simnet.Host) {
	for _, s := range m.servers {
		s.client.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			c, err := host.Dial(ctx, network, address)
			return &exchangeConn{Conn: c, io: c, timeout: s.client.Timeout, maxReply: math.MaxInt, replied: true}, err
		}
	}
}

// SetLookup replaces the resolver.
func (m *Store) SetLookup(lookup func(ctx context.Context, host string) ([]string, error)) {
	for _, s := range m.servers {
		s.dialer.lookup = lookup
	}
}
