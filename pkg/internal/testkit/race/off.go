//go:build !race

// Package race tells a test whether the race detector is on. The detector allocates, and slows computing tenfold.
package race

// Enabled is true under the race detector.
const Enabled = false
