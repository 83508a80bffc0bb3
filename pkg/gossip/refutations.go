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
func (u *refutations) add(now time.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if n := len(u.times); n > 0 && now.Sub(u.times[n-1]) < u.gap {
		return false
	}
	u.times = append(u.times, now)
	if len(u.times) > maxRefutations {
		u.times = u.times[1:]
	}
	frequent := len(u.times) >= maxRefutations && now.Sub(u.times[0]) <= refutationWindow
	warnedRecently := !u.warned.IsZero() && now.Sub(u.warned) < adviceTime
	if !frequent || warnedRecently {
		return false
	}
	u.warned = now
	return true
}
