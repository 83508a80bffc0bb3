package memcached

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/sony/gobreaker/v2"

	"mirrornet/pkg/cache/store"
)

// Stats holds the memcached tier's cumulative counters.
type Stats struct {
	Hits   uint64
	Misses uint64 // all misses, including those due to Errors, Unasked and Foreign
	Stores uint64 // records written

	Errors   uint64 // failed requests: Timeouts, connection errors and protocol errors
	Timeouts uint64 // requests and dials that timed out
	Unasked  uint64 // skipped operations: Open, AllInUse, or out of time
	Open     uint64 // skipped because a circuit breaker was open
	AllInUse uint64 `json:"Busy"` // skipped because all connections were in use
	Foreign  uint64 // unusable records: Torn, Versions, corrupt, or written by another program
	Torn     uint64 // records with missing chunks
	Versions uint64 // records in another format version
	TooLarge uint64 // records over store.MaxBody, or over the server's item limit
	Refused  uint64 // records that memcached had no room for
	Dropped  uint64 // writes dropped because the queue was full
	Retries  uint64 // requests retried on a new connection
	Queued   int    // writes in the queue now

	Gets    Latency // latency of reads
	Sets    Latency // latency of writes and deletes
	Servers []ServerStats
}

// ServerStats is the current state of one server.
type ServerStats struct {
	Name string // as configured
	Open bool   // the circuit breaker is open, so the server is tried only once a second
}

// Latency is a histogram of memcached round-trip times, including retries and failures.
type Latency struct {
	Count   uint64
	Sum     time.Duration
	Buckets []Bucket // sorted by Bound; slower round trips appear only in Count and Sum
}

// Bucket is the cumulative count of round trips that took at most Bound.
type Bucket struct {
	Bound time.Duration
	Count uint64
}

type counters struct {
	hits, misses, stores       atomic.Uint64
	errs, timeouts             atomic.Uint64
	unasked, open, allInUse    atomic.Uint64
	foreign, torn, versions    atomic.Uint64
	tooLarge, refused, dropped atomic.Uint64
}

// count increments the counters that match err.
func (c *counters) count(err error) {
	switch {
	case errors.Is(err, errTooLarge):
		c.tooLarge.Add(1)
	case errors.Is(err, errNoRoom):
		c.refused.Add(1)
	case errors.Is(err, errAllInUse):
		c.unasked.Add(1)
		c.allInUse.Add(1)
	case errors.Is(err, gobreaker.ErrOpenState), errors.Is(err, gobreaker.ErrTooManyRequests):
		c.unasked.Add(1)
		c.open.Add(1)
	case errors.Is(err, errSlow), errors.Is(err, errCanceled):
		c.unasked.Add(1)
	case errors.Is(err, errTorn):
		c.foreign.Add(1)
		c.torn.Add(1)
	case errors.Is(err, store.ErrVersion):
		c.foreign.Add(1)
		c.versions.Add(1)
	case store.IsUnusable(err):
		c.foreign.Add(1)
	default:
		c.errs.Add(1)
		if isTimeout(err) {
			c.timeouts.Add(1)
		}
	}
}

// Stats returns the current counters.
func (m *Store) Stats() Stats {
	st := Stats{
		Hits: m.hits.Load(), Misses: m.misses.Load(), Stores: m.stores.Load(),
		Errors: m.errs.Load(), Timeouts: m.timeouts.Load(),
		Unasked: m.unasked.Load(), Open: m.open.Load(), AllInUse: m.allInUse.Load(),
		Foreign: m.foreign.Load(), Torn: m.torn.Load(), Versions: m.versions.Load(),
		TooLarge: m.tooLarge.Load(), Refused: m.refused.Load(), Dropped: m.dropped.Load(),
	}
	var gets, sets []*latency
	for _, name := range m.names {
		s := m.servers[name]
		st.Queued += s.queue.len()
		st.Retries += s.retries.Load()
		gets, sets = append(gets, &s.gets), append(sets, &s.sets)
		st.Servers = append(st.Servers, ServerStats{name, s.open()})
	}
	st.Gets, st.Sets = sum(gets), sum(sets)
	return st
}

// latencyBounds range from a Unix socket round trip to beyond the default timeout.
var latencyBounds = [...]time.Duration{
	25 * time.Microsecond, 50 * time.Microsecond, 100 * time.Microsecond, 250 * time.Microsecond, 500 * time.Microsecond,
	time.Millisecond, 2500 * time.Microsecond, 5 * time.Millisecond, 10 * time.Millisecond, 25 * time.Millisecond,
	50 * time.Millisecond, 100 * time.Millisecond,
}

// latency is a histogram over latencyBounds. The last count is the overflow bucket.
type latency struct {
	counts [len(latencyBounds) + 1]atomic.Uint64
	sum    atomic.Int64
}

func (l *latency) add(d time.Duration) {
	i := 0
	for i < len(latencyBounds) && d > latencyBounds[i] {
		i++
	}
	l.counts[i].Add(1)
	l.sum.Add(int64(d))
}

func sum(of []*latency) (out Latency) {
	out.Buckets = make([]Bucket, len(latencyBounds))
	for i := range len(latencyBounds) + 1 {
		for _, l := range of {
			out.Count += l.counts[i].Load()
		}
		if i < len(latencyBounds) {
			out.Buckets[i] = Bucket{latencyBounds[i], out.Count}
		}
	}
	for _, l := range of {
		out.Sum += time.Duration(l.sum.Load())
	}
	return out
}
