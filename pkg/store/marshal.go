package store

import "time"

// Marshal encodes a response for a process of any version. It omits ClockSet. A body is compressed as zstd.
func Marshal(r *Response) []byte {
	portable := *r
	portable.Body = r.Body.inVersion2()
	return encode(&portable, time.Unix(0, 0))
}

// MarshalStored is like [Marshal], but leaves the body as it is stored. The reader must know record version 3.
func MarshalStored(r *Response) []byte { return encode(r, time.Unix(0, 0)) }

// Unmarshal parses the result of [Marshal] or [MarshalStored]. The response shares memory with b.
func Unmarshal(b []byte) (*Response, error) {
	r, _, err := decode(b)
	return r, err
}
