package spill

import (
	"runtime"
	"time"
)

const (
	longestIdleDelay = time.Millisecond     // a longer scheduling delay means that all CPUs are busy
	maxYield         = 2 * time.Millisecond // the longest pause per chunk
)

// Yield lets short responses run before the next chunk of a long one. Under CPU load it also sleeps, so that a short
// response never queues behind hundreds of long ones.
func Yield() {
	began := time.Now()
	runtime.Gosched()

	if waited := time.Since(began); waited > longestIdleDelay {
		time.Sleep(min(waited, maxYield))
	}
}
