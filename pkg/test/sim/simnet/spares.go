package simnet

import (
	"bytes"
	"slices"
	"weak"
)

const (
	maxSpares     = 2 * Window / maxSegment
	minSpareBytes = 2 << 10
)

// spares holds the buffers of long segments that have been read, oldest first. Tests measure the heap, so a buffer is
// reused only for a segment of about its size, and a garbage collection frees all spares.
type spares [][]byte

func (n *Network) spares() *spares {
	s := n.unused.Value()
	if s == nil {
		s = new(spares)
		n.unused = weak.Make(s)
	}
	return s
}

// clone returns a copy of p.
func (s *spares) clone(p []byte) []byte {
	for i, buffer := range slices.Backward(*s) {
		if unused := cap(buffer) - len(p); unused >= 0 && unused <= len(p)/16 {
			*s = slices.Delete(*s, i, i+1)
			return append(buffer[:0], p...)
		}
	}
	return bytes.Clone(p)
}

func (s *spares) add(buffer []byte) {
	if len(buffer) < minSpareBytes {
		return
	}

	if len(*s) == maxSpares {
		*s = slices.Delete(*s, 0, 1)
	}
	*s = append(*s, buffer)
}
