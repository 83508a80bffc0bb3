package store

import "time"

// Marshal encodes a response for another process, with its body as it is stored. It omits ClockSet.
func Marshal(r *Response) []byte { return Encode(r, time.Unix(0, 0)) }

// Unmarshal parses the result of [Marshal]. The response shares memory with b.
func Unmarshal(b []byte) (*Response, error) {
	r, _, err := Decode(b)
	return r, err
}
