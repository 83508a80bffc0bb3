//go:build linux

package soak

import (
	"fmt"
	"math/rand/v2"

	"mirrornet/pkg/test/e2e/soak/checker"
)

// readBackFromDisk has a node answer from its disk. The load of a short run may never do that: a response must leave
// memory and memcached, and be asked for again before a purge or a release switch ends it.
func (s *soak) readBackFromDisk() error {
	node := s.processes["useast-1"].host // its region has no other node, and one memcached
	calls := s.newCalls(node)

	for _, c := range calls {
		s.complete(c)
	}

	emptyOtherTiers := []fault{
		{kind: kind{kill, memcached}, target: s.processes["memcached-useast-1"].host},
		{kind: kind{stopAndStart, edge}, target: node},
	}
	for _, f := range emptyOtherTiers {
		err := s.inflict(f)
		if err != nil {
			return fmt.Errorf("%s: %w", f, err)
		}
	}

	for _, c := range calls {
		c.newConnection = true
		s.complete(c)
	}
	return nil
}

// newCalls returns calls with keys that the load has not used.
func (s *soak) newCalls(node host) (calls []call) {
	const count = 40
	random := rand.New(rand.NewPCG(s.seed, 2))

	for range count {
		c := plainCall(node, s.requestFor(random.Uint64()))
		c.Dataset = checker.Default
		calls = append(calls, c)
	}
	return calls
}
