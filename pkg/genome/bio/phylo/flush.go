package phylo

import "io"

// Flush moves the buffered part of the document to w. Finish then returns only the rest.
func (x *XML) Flush(w io.Writer) error {
	_, err := w.Write(x.b)
	x.b = x.b[:0]
	return err
}
