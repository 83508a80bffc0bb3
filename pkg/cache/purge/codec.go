package purge

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"slices"
	"sync"
)

const (
	// maxEncoded limits a message or a saved part, before and after decompression.
	maxEncoded = 64 << 20
	// compressAbove is about one packet. On a quiet connection, each doubling of a long message costs a round trip.
	compressAbove = 1200
	// largeRecord is the weight above which a record keeps its compressed form.
	largeRecord = 16 << 10
)

var compressors = sync.Pool{New: func() any {
	w, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is valid
	return w
}}

// encode returns v as JSON. The result is compressed if it is long, or if gzip's checksum is wanted.
func encode(v any, checksum bool) []byte {
	text := marshal(v)
	if !checksum && len(text) <= compressAbove {
		return text
	}
	return appendCompressed(nil, text)
}

// A form is a way to compress a message with large records.
type form struct {
	magic    string
	compress func(data, text []byte) []byte
	cached   func(*record) []byte
}

var (
	// Saved logs are gzipped, and messages are packed. decode reads both.
	gzipped = form{"", appendCompressed, func(r *record) []byte { return r.compressed() }}
	packed  = form{packedMagic, appendPacked, func(r *record) []byte { return r.packed() }}
)

// encodeDelta is encode for a v that points to d, which may be nil. It reuses the compressed form of large records,
// because gzip reads concatenated streams as one. No other goroutine may use d meanwhile.
func encodeDelta(v any, d *delta, checksum bool, f form) []byte {
	if d == nil || !slices.ContainsFunc(d.Records, func(r *record) bool { return r.compressed != nil }) {
		return encode(v, checksum)
	}

	const list = `"records":[` // cannot occur inside a JSON string
	records := d.Records
	d.Records = []*record{nil}
	head, tail, _ := bytes.Cut(marshal(v), []byte(list+"null"))
	d.Records = records

	data, text := []byte(f.magic), append(slices.Clone(head), list...)
	for i, r := range records {
		if i > 0 {
			text = append(text, ',')
		}
		if r.compressed == nil {
			text = append(text, marshal(r)...)
		} else {
			data, text = append(f.compress(data, text), f.cached(r)...), text[:0]
		}
	}
	return f.compress(data, append(text, tail...))
}

func marshal(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil { // all callers pass encodable types
		panic(err)
	}
	return text
}

func appendCompressed(data, text []byte) []byte {
	b := bytes.NewBuffer(data)
	w := compressors.Get().(*gzip.Writer)
	defer compressors.Put(w)
	w.Reset(b)
	w.Write(text)
	w.Close()
	return b.Bytes()
}

func decode(data []byte, v any) error {
	if bytes.HasPrefix(data, []byte("{")) {
		return json.Unmarshal(data, v)
	}

	data, isPacked := bytes.CutPrefix(data, []byte(packedMagic))
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return err
	}

	text, err := io.ReadAll(io.LimitReader(r, maxEncoded))
	if err == nil && isPacked {
		text, err = unpack(text)
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}
