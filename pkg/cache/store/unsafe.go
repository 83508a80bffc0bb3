package store

import "unsafe"

// Records are immutable, so the strings and the body of a response can point into them without a copy. Callers must not
// modify the argument or the result of these conversions.

func stringOf(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

func bytesOf(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }
