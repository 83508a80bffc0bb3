// Package urlpath keeps a client's path below the path of the URL to which it is appended.
package urlpath

import (
	"encoding/hex"
	"strings"
)

// Refusal is the message for a path for which [HasParentSegment] holds.
const Refusal = `the path must not have a ".." segment; write the path that it stands for`

// HasParentSegment reports whether any server could read ".." as a segment of a decoded path. Each proxy may decode the
// path again. Some servers take a backslash for a slash, end a name at a delimiter, or ignore blanks and controls.
func HasParentSegment(path string) bool {
	if !strings.ContainsAny(path, ".%") {
		return false
	}

	var dots int
	var others, ended bool

	for _, c := range decodeFully(path + "/") {
		switch {
		case c == '/' || c == '\\':
			if dots == 2 && !others {
				return true
			}

			dots = 0
			others = false
			ended = false
		case ended:
		case strings.IndexByte(";?#\x00", c) >= 0:
			ended = true
		case c == '.':
			dots++
		case c > ' ':
			others = true
		}
	}
	return false
}

// decodeFully replaces escapes until none is left. It keeps invalid ones.
func decodeFully(path string) []byte {
	out := make([]byte, 0, 256)

	for i := range len(path) {
		out = append(out, path[i])

		for n := len(out); n >= 3 && out[n-3] == '%'; n = len(out) {
			var decoded [1]byte
			if _, err := hex.Decode(decoded[:], out[n-2:]); err != nil {
				break
			}
			out = append(out[:n-3], decoded[0])
		}
	}
	return out
}
