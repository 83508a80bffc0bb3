package ratelimit

import (
	"context"
	"sync"
	"time"
)

const (
	shards = 16
	// maxNames limits the counters per shard. Beyond it, arbitrary counters are dropped. Per-address limits cannot stop
	// a client with that many addresses anyway.
	maxNames = 1 << 15
)

// Local is an in-process Counter of bounded size.
type Local struct {
	now    func() time.Time
	shards [shards]shard
}

type shard struct {
	mu    sync.Mutex
	names map[string]count
	swept time.Time
}

type count struct {
	n   int
	end time.Time
}

// NewLocal returns a Local that uses now as its clock.
func NewLocal(now func() time.Time) *Local { return &Local{now: now} }

// Add implements [Counter]. It never fails.
func (l *Local) Add(_ context.Context, name string, forget time.Duration) (int, error) {
	s, now := l.shard(name), l.now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.names == nil {
		s.names = map[string]count{}
	}
	c, ok := s.names[name]
	if !ok || !now.Before(c.end) {
		c = count{end: now.Add(forget)}
		s.makeRoom(now)
	}
	c.n++
	s.names[name] = c
	return c.n, nil
}

// subtract undoes an Add, unless its counter has been dropped since.
func (l *Local) subtract(name string) {
	s := l.shard(name)
	s.mu.Lock()
	defer s.mu.Unlock()

	if c, ok := s.names[name]; ok {
		c.n--
		s.names[name] = c
	}
}

// Has reports whether an unexpired counter exists for name.
func (l *Local) Has(name string) bool {
	s, now := l.shard(name), l.now()
	s.mu.Lock()
	defer s.mu.Unlock()
	c, ok := s.names[name]
	return ok && now.Before(c.end)
}

// makeRoom removes expired counters at most once a second, and arbitrary ones if the shard is full. The caller must
// hold s.mu.
func (s *shard) makeRoom(now time.Time) {
	if now.Sub(s.swept) >= time.Second {
		s.swept = now
		for name, c := range s.names {
			if !now.Before(c.end) {
				delete(s.names, name)
			}
		}
	}
	for name := range s.names {
		if len(s.names) < maxNames {
			break
		}
		delete(s.names, name)
	}
}

func (l *Local) shard(name string) *shard {
	if name == "" {
		return &l.shards[0]
	}
	return &l.shards[name[0]%shards]
}
