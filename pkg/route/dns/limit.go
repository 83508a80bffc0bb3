package dns

import (
	"hash/maphash"
	"net/netip"
	"sync/atomic"
	"time"
)

const (
	limitSets = 1 << 14 // a power of two
	limitWays = 4       // buckets per set, half a cache line
	tagBits   = 16
	timeMask  = 1<<(64-tagBits) - 1
)

// limiter limits the UDP responses to each sender's block, because source addresses can be spoofed. It is a lock-free
// table of fixed size. A flood of spoofed addresses evicts only buckets that have nearly refilled, never busy ones.
//
// A bucket is one word: a tag of its block, and the time when it will have refilled, in microseconds since start.
// This is the generic cell rate algorithm.
type limiter struct {
	seed     maphash.Seed
	start    time.Time
	interval uint64 // cost of one response in microseconds; 0: no limit
	burst    uint64 // maximum debt in microseconds
	sets     [][limitWays]atomic.Uint64
}

// newLimiter allows perSecond responses to each block, with a burst of one second. If perSecond is not positive,
// there is no limit.
func newLimiter(perSecond int, now time.Time) *limiter {
	l := &limiter{seed: maphash.MakeSeed(), start: now}
	if perSecond > 0 {
		l.interval, l.burst = max(1, uint64(time.Second.Microseconds())/uint64(perSecond)), uint64(time.Second.Microseconds())
		l.sets = make([][limitWays]atomic.Uint64, limitSets)
	}
	return l
}

// blockOf returns the /24 or /56 that contains a.
func blockOf(a netip.Addr) netip.Addr {
	bits := 56
	if a.Is4() {
		bits = 24
	}
	p, err := a.Prefix(bits)
	if err != nil {
		return netip.Addr{}
	}
	return p.Addr()
}

// take reports whether another response may be sent to sender.
func (l *limiter) take(sender netip.Addr, now time.Time) bool {
	if l.interval == 0 {
		return true
	}

	key := blockOf(sender).As16()
	sum := maphash.Bytes(l.seed, key[:])
	tag := sum >> (64 - tagBits) << (64 - tagBits)
	set := &l.sets[sum%limitSets]
	t := uint64(max(0, now.Sub(l.start).Microseconds())) & timeMask

	for range 8 { // after 8 lost races, allow the response
		// Use the block's bucket, or else evict the one that refills first.
		slot, word := &set[0], set[0].Load()
		for i := range set {
			w := set[i].Load()
			if w&^timeMask == tag && w != 0 {
				slot, word = &set[i], w
				break
			}
			if w&timeMask < word&timeMask {
				slot, word = &set[i], w
			}
		}

		full := t
		if word&^timeMask == tag && word != 0 {
			full = max(t, word&timeMask)
		}
		if full-t > l.burst {
			return false
		}
		if slot.CompareAndSwap(word, tag|(full+l.interval)&timeMask) {
			return true
		}
	}
	return true
}
