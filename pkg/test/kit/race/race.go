// Package race tells a test whether the race detector is on. The detector allocates, and slows computing tenfold.
package race

import "testing"

// SkipCostly is for a test that moves tens of megabytes or simulates thousands of requests. A submission runs it
// without the detector, and "make test-all" also with it.
func SkipCostly(t testing.TB) {
	t.Helper()

	if Enabled && testing.Short() {
		t.Skip("size: the short run has this test without the race detector")
	}
}
