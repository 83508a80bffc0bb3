package gossip

import (
	"sync"
	"time"
)

// If a node advertises an unreachable address, other nodes declare it dead every half minute, and it refutes that each
// time. memberlist logs only "Refuting a … message", which healthy nodes also log occasionally.

const (
	maxRefutations   = 3                // this many within refutationWindow cause a warning
	refutationGap    = 10 * time.Second // closer refutations count as one
	refutationWindow = 5 * time.Minute
	adviceTime       = 10 * time.Minute // minimum interval between warnings
)

// refutations tracks how often this node refutes a suspicion.
type refutations struct {
	gap    time.Duration
	mu     sync.Mutex // guards the fields below
	times  []time.Time
	warned time.Time
}

// add records a refutation and reports whether to warn that this node is unreachable. A burst, as after a pause of the
// process, counts once.
func (r *refutations) add(now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(r.times); n > 0 && now.Sub(r.times[n-1]) < r.gap {
		return false
	}
	r.times = append(r.times, now)
	if len(r.times) > maxRefutations {
		r.times = r.times[1:]
	}
	frequent := len(r.times) >= maxRefutations && now.Sub(r.times[0]) <= refutationWindow
	warnedRecently := !r.warned.IsZero() && now.Sub(r.warned) < adviceTime
	if !frequent || warnedRecently {
		return false
	}
	r.warned = now
	return true
}
