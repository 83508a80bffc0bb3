package node

import (
	"crypto/sha256"
	"encoding/hex"
	"log/slog"
	"sync/atomic"

	"mirrornet/cmd/edge/internal/gossipkeys"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/fetch"
)

// A keyring holds the keys that a reload or a rotation can replace.
type keyring struct {
	store    *gossipkeys.Store // nil without gossip.key_file
	restarts *restarts

	gossip atomic.Pointer[[][]byte]
	hop    atomic.Pointer[fetch.HopKeys] // sign requests between edges
}

// openKeyring loads the keys of gossip.key_file, or the rotated keys that replace them. setKeys gets them first, now
// and after each change.
func openKeyring(c settings.Config, logger *slog.Logger, restarts *restarts, changes changes,
	setKeys func([][]byte) error) (_ *keyring, err error) {
	r := &keyring{restarts: restarts}
	if c.GossipKeyFile == "" {
		return r, settingError("gossip.key_file", r.setGossip(nil))
	}

	apply := func(keys [][]byte) error {
		if err := setKeys(keys); err != nil {
			return err
		}

		defer changes.notice() // publishes the fingerprints
		return r.setGossip(keys)
	}
	r.store, err = gossipkeys.Open(gossipkeys.Config{KeyFile: c.GossipKeyFile, State: c.State, Logger: logger,
		Apply: apply})
	return r, settingError("gossip.key_file", err)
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

// gossipKeys returns the current keys. The first one sends.
func (r *keyring) gossipKeys() [][]byte {
	r.followSuccessor()
	return *r.gossip.Load()
}

func (r *keyring) hopKeys() *fetch.HopKeys {
	r.followSuccessor()
	return r.hop.Load()
}

// followSuccessor keeps the keys current in a process that has handed over. It gets no steps of a rotation, but may
// serve its open connections for minutes.
func (r *keyring) followSuccessor() {
	if r.restarts.passing.Load() && r.store != nil {
		r.store.Follow()
	}
}

func (r *keyring) reload() error {
	if r.store == nil {
		return nil
	}
	return r.store.Reload()
}

func (r *keyring) warnings() []string {
	if r.store == nil {
		return nil
	}
	return r.store.Warnings()
}
