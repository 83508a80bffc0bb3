package node

import (
	"crypto/sha256"
	"encoding/hex"
	"sync/atomic"

	"mirrornet/cmd/edge/internal/gossipkeys"
	"mirrornet/pkg/fetch"
)

// A keyring holds the keys that a reload can replace.
type keyring struct {
	rotation *gossipkeys.Network // nil without gossip.key_file

	gossip atomic.Pointer[[][]byte]
	hop    atomic.Pointer[fetch.HopKeys] // sign requests between edges
}

// setGossip stores the gossip keys and derives the hop keys from them.
func (r *keyring) setGossip(gossip [][]byte) error {
	keys, err := fetch.NewHopKeys(gossip)
	if err == nil {
		r.hop.Store(keys)
		r.gossip.Store(&gossip)
	}
	return err
}

// fingerprints returns the first 8 hex digits of each gossip key's SHA-256. The key in use comes first.
func (r *keyring) fingerprints() []string {
	keys := r.gossip.Load()
	if keys == nil {
		return nil
	}
	out := make([]string, len(*keys))
	for i, k := range *keys {
		sum := sha256.Sum256(k)
		out[i] = hex.EncodeToString(sum[:4])
	}
	return out
}
