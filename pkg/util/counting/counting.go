// Package counting counts the bytes that pass a reader.
package counting

import (
	"io"
	"sync/atomic"
)

// Reader returns a reader of r that adds the bytes read to count. Other goroutines may read the count, or share it.
func Reader(r io.Reader, count *atomic.Int64) io.Reader { return reader{r, count} }

type reader struct {
	from  io.Reader
	count *atomic.Int64
}

func (r reader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	r.count.Add(int64(n))
	return n, err
}
