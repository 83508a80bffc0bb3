package store

import "time"

// Marshal encodes a response for a process of any version. It omits ClockSet. A body is compressed as zstd.
func Marshal(r *Response) []byte {
	portable := *r
	portable.Body = r.Body.inVersion2()
	return encode(&portable, time.Unix(0, 0))
}

// Unmarshal parses the result of [Marshal]. The response shares memory with b.
func Unmarshal(b []byte) (*Response, error) {
	r, _, err := decode(b)
	return r, err
}
