package purge

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"sync"
)

const (
	// maxEncoded limits a message or a saved part, before and after decompression.
	maxEncoded = 64 << 20
	// compressAbove is about one packet. On a quiet connection, each doubling of a long message costs a round trip.
	compressAbove = 1200
)

var compressors = sync.Pool{New: func() any {
	w, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is valid
	return w
}}

// encode returns v as JSON. The result is compressed if it is long, or if gzip's checksum is wanted.
func encode(v any, checksum bool) []byte {
	text, err := json.Marshal(v)
	if err != nil { // all callers pass encodable types
		panic(err)
	}
	if !checksum && len(text) <= compressAbove {
		return text
	}
	var b bytes.Buffer
	w := compressors.Get().(*gzip.Writer)
	defer compressors.Put(w)
	w.Reset(&b)
	w.Write(text)
	w.Close()
	return b.Bytes()
}

func decode(data []byte, v any) error {
	if !bytes.HasPrefix(data, []byte("{")) {
		r, err := gzip.NewReader(bytes.NewReader(data))
		if err != nil {
			return err
		}
		if data, err = io.ReadAll(io.LimitReader(r, maxEncoded)); err != nil {
			return err
		}
	}
	return json.Unmarshal(data, v)
}
