// Package boolean compares and converts truth values, which the standard library does not.
package boolean

// TrueFirst is a comparison function that sorts true before false.
func TrueFirst(a, b bool) int {
	return Int(b) - Int(a)
}

// Int returns 1 for true and 0 for false.
func Int(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Int64 returns 1 for true and 0 for false.
func Int64(b bool) int64 {
	return int64(Int(b))
}
