// Package testlength lets a costly test run at two sizes. The usual size keeps "make test-all" short enough for a
// machine with two cores. "make test-all FULL=1" runs the full size.
package testlength

import (
	"os"
	"testing"
)

// Full reports whether tests run at their full size.
func Full() bool {
	return os.Getenv("MIRRORNET_FULL") == "1"
}

// Choose returns the value for the size of this run.
func Choose[T any](usual, full T) T {
	if Full() {
		return full
	}
	return usual
}

// OnlyFull skips a test at the usual size. The reason says what tests the same behaviour then.
func OnlyFull(t testing.TB, reason string) {
	t.Helper()

	if !Full() {
		t.Skipf("runs with MIRRORNET_FULL=1: %s", reason)
	}
}
