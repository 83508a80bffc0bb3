package warm

import (
	"fmt"
	"time"

	"mirrornet/pkg/protocol/signature"
)

// Path is the path of the stream on a donor's public listener.
const Path = "/-/warm"

const (
	requestForm  = "v=1; t=%d; ns=%d; rate=%d; bytes=%d; nonce=%s"
	replayWindow = 60 // seconds
)

// Limits bound one transfer.
type Limits struct {
	Time      time.Duration
	Bandwidth int64 // bytes per second
	Bytes     int64 // approximate memory that the entries may take
}

// entryOverhead is the memory that a stored entry takes beyond its record.
const entryOverhead = 128

// request is the content of [header.Warm].
type request struct {
	Limits
	at    int64 // Unix time by the donor's clock
	nonce string
}

// deriveKeys returns at least one key.
func deriveKeys(token string, gossip [][]byte) (signature.Keys, error) {
	secrets := make([][]byte, max(1, len(gossip)))
	copy(secrets, gossip)
	for i, key := range secrets {
		secrets[i] = append([]byte(token), key...)
	}
	return signature.Derive(secrets, "mirrornet warm v1")
}

func (req request) sign(keys signature.Keys) string {
	return keys.Sign(fmt.Appendf(nil, requestForm, req.at, req.Time, req.Bandwidth, req.Bytes, req.nonce))
}

// parseRequest returns a request and the key that signed it.
func parseRequest(field string, keys signature.Keys) (req request, key []byte, ok bool) {
	text, sum, _, err := signature.Split(field)
	for i := 0; err == nil && i < len(keys); i++ {
		if keys[i:i+1].Verify(text, sum) {
			_, err := fmt.Sscanf(text, requestForm, &req.at, &req.Time, &req.Bandwidth, &req.Bytes, &req.nonce)
			return req, keys[i], err == nil && req.Time > 0 && req.Bandwidth > 0 && req.Bytes > 0
		}
	}
	return req, nil, false
}
