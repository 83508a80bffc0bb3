package node

import (
	"crypto/sha256"
	"encoding/hex"
	"sync/atomic"

	"mirrornet/cmd/edge/internal/gossipkeys"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/keyfile"
	"mirrornet/pkg/vouch"
)

// A keyring holds the keys that a reload can replace.
type keyring struct {
	rotation *gossipkeys.Network // nil without gossip.key_file

	gossip atomic.Pointer[[][]byte]
	hop    atomic.Pointer[fetch.HopKeys] // sign requests between edges
	origin atomic.Pointer[vouch.Keys]    // sign client addresses in requests to origins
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

// loadOrigin reads the origin keys from file, unless file is empty.
func (r *keyring) loadOrigin(file string) error {
	if file == "" {
		return nil
	}
	secrets, err := keyfile.Read(file)
	if err != nil {
		return err
	}
	keys, err := vouch.New(secrets)
	if err == nil {
		r.origin.Store(keys)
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
