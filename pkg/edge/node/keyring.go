package node

import (
	"crypto/sha256"
	"encoding/hex"
	"log/slog"
	"sync/atomic"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/keyrotation"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/link"
)

// A keyring holds the keys that a reload or a rotation can replace.
type keyring struct {
	store    *keyrotation.Store // nil without gossip.key_file
	restarts *restarts

	gossip atomic.Pointer[[][]byte]
	hop    atomic.Pointer[fetch.HopKeys] // sign and encrypt requests between edges
}

// openKeyring loads the keys of gossip.key_file, or the rotated keys that replace them. setKeys gets them first, now
// and after each change.
func openKeyring(c settings.Config, logger *slog.Logger, restarts *restarts, changes changes,
	setKeys func([][]byte) error) (_ *keyring, err error) {
	k := &keyring{restarts: restarts}
	if c.GossipKeyFile == "" {
		return k, settingError("gossip.key_file", k.setGossip(nil))
	}

	apply := func(keys [][]byte) error {
		if err := setKeys(keys); err != nil {
			return err
		}

		defer changes.notice() // publishes the fingerprints
		return k.setGossip(keys)
	}
	k.store, err = keyrotation.Open(keyrotation.Config{KeyFile: c.GossipKeyFile, State: c.State, Logger: logger,
		Apply: apply})
	return k, settingError("gossip.key_file", err)
}

// setGossip stores the gossip keys and derives the hop keys from them.
func (k *keyring) setGossip(gossip [][]byte) error {
	keys, err := fetch.NewHopKeys(gossip)
	if err == nil {
		k.hop.Store(keys)
		k.gossip.Store(&gossip)
	}
	return err
}

// fingerprints returns the first 8 hex digits of each gossip key's SHA-256. The key in use comes first.
func (k *keyring) fingerprints() []string {
	keys := k.gossip.Load()
	if keys == nil {
		return nil
	}
	out := make([]string, len(*keys))
	for i, key := range *keys {
		sum := sha256.Sum256(key)
		out[i] = hex.EncodeToString(sum[:4])
	}
	return out
}

// gossipKeys returns the current keys. The first one sends.
func (k *keyring) gossipKeys() [][]byte {
	k.followSuccessor()
	return *k.gossip.Load()
}

func (k *keyring) hopKeys() *fetch.HopKeys {
	k.followSuccessor()
	return k.hop.Load()
}

func (k *keyring) linkKeys() *link.Keys { return k.hopKeys().Link() }

// followSuccessor keeps the keys current in a process that has handed over. It gets no steps of a rotation, but may
// serve its open connections for minutes.
func (k *keyring) followSuccessor() {
	if k.restarts.passing.Load() && k.store != nil {
		k.store.Follow()
	}
}

func (k *keyring) reload() error {
	if k.store == nil {
		return nil
	}
	return k.store.Reload()
}

func (k *keyring) problems() []problem.Problem {
	if k.store == nil {
		return nil
	}
	return k.store.Problems()
}
