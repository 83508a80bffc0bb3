// Package pools keeps pooled objects from passing between synctest bubbles.
package pools

import "runtime"

// Empty empties every sync.Pool. Call it after a bubble that has decoded zstd. A pooled decoder holds a channel of the
// bubble that created it, and its use anywhere else crashes the test program.
func Empty() {
	runtime.GC()
	runtime.GC() // a pool keeps its objects through one collection
}
