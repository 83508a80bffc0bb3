//go:build !go1.28 && !untestedgo

package fastpath

// README.md tells how to admit the next series. The tag untestedgo makes any Go count as untested.
const testedSeries = true
