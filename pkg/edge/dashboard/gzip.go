package dashboard

import (
	"bytes"
	"compress/gzip"
	"errors"
)

// zip compresses a page. It uses the fastest level, because compression is half of a page's cost.
func (p *Pages) zip(b []byte) (out bytes.Buffer) {
	z := p.zippers.Get().(*gzip.Writer)
	defer p.zippers.Put(z)
	z.Reset(&out)
	writeAndClose(z, b)
	return out
}

// newZipper returns a gzip writer. It panics if level is invalid.
// pageLevel is a fast level of gzip, because a page is compressed for each request.
const pageLevel = 2

func newZipper(level int) *gzip.Writer {
	z, err := gzip.NewWriterLevel(nil, level)
	if err != nil {
		panic(err)
	}
	return z
}

// writeAndClose writes b to z and closes it. z must write to a bytes.Buffer, which cannot fail.
func writeAndClose(z *gzip.Writer, b []byte) {
	_, err := z.Write(b)
	if err := errors.Join(err, z.Close()); err != nil {
		panic(err)
	}
}
