package store

import (
	"strings"
	"time"
)

// This file encodes and decodes parts of a record. codec.go describes the format.

// AppendContentHead appends the content of a record for r and body, except for the body's bytes, which it returns. It
// does not compress; see [Body.Packed].
func AppendContentHead(b []byte, r *Response, body Body) (head, rest []byte) {
	if body.frame != nil {
		return appendHead(b, r, body.coding), body.frame
	}
	return appendHead(b, r, bodyPlain), body.plain
}

// DecodeContent parses the content of a record. The result has no key, and shares memory with content.
func DecodeContent(content []byte) (*Response, error) {
	in := reader{rest: content}
	return in.response()
}

// DecodeKey returns a copy of the unchecked key at the start of a record, or "".
func DecodeKey(start []byte) string {
	in := reader{rest: start[min(len(start), len(recordMagic)+1):]}
	in.time()
	return strings.Clone(in.string())
}

// DecodeStart parses the start of a record of the given size. It returns a response without its body, and that body's
// length. If ok is false, the whole record must decide.
func DecodeStart(start []byte, size int64) (r *Response, bodyLength int64, until time.Time, ok bool) {
	if checkFormat(start) != nil {
		return nil, 0, until, false
	}

	in := reader{rest: start[len(recordMagic)+1:]}
	until = in.time()
	key := in.string()

	r, err := in.head()
	coding, length := in.byte(), in.uvarint()
	if err != nil || in.bad || length > MaxBody {
		return nil, 0, until, false
	}

	// The caller gets so short a body.
	if length < CompressFrom {
		return nil, 0, until, false
	}

	// A power failure may have cut the record.
	stored := size - int64(len(start)-len(in.rest)) - recordSum
	if coding == bodyPlain && stored != int64(length) {
		return nil, 0, until, false
	}

	r.Key = key
	return r, int64(length), until, true
}
