// Package nocopy converts between strings and bytes without a copy. Callers must not modify the argument or the result.
package nocopy

import "unsafe"

// String returns a string that shares memory with b.
func String(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// Bytes returns a slice that shares memory with s.
func Bytes(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }
