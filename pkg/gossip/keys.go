package gossip

import (
	"bytes"
	"errors"
	"slices"

	"github.com/hashicorp/memberlist"
)

// checkKeys validates keys and returns a copy.
func checkKeys(keys [][]byte) ([][]byte, error) {
	own := make([][]byte, 0, len(keys))
	for i, k := range keys {
		if err := memberlist.ValidateKey(k); err != nil {
			return nil, configError("gossip", "key %d has %d bytes; a key has 16, 24 or 32", i+1, len(k))
		}
		own = append(own, bytes.Clone(k))
	}
	return own, nil
}

// SetKeys replaces the keys at run time. The first key encrypts, and all keys decrypt. To rotate without losing
// messages, give all nodes three lists in turn: [old new], [new old], [new].
//
// If keys is empty, a key is malformed or gossip started in plaintext, SetKeys returns an error and changes nothing.
func (g *Gossip) SetKeys(keys [][]byte) error {
	if g.ring == nil {
		return errors.New("gossip: encryption is off; restart the node with keys to turn it on")
	}
	if len(keys) == 0 {
		return errors.New("gossip: no keys given; encryption cannot be turned off at run time")
	}
	keys, err := checkKeys(keys)
	if err != nil {
		return err
	}
	g.ringMu.Lock()
	defer g.ringMu.Unlock()
	return setKeys(g.ring, keys)
}

// setKeys makes ring hold exactly keys, with the first as primary. It removes keys only from the end of the ring: in
// memberlist v0.7.0, RemoveKey shifts the later keys in place while readers hold no lock.
func setKeys(ring *memberlist.Keyring, keys [][]byte) error {
	wanted := func(k []byte) bool {
		return slices.ContainsFunc(keys, func(w []byte) bool { return bytes.Equal(w, k) })
	}

	for _, k := range keys {
		if err := ring.AddKey(k); err != nil {
			return err
		}
	}
	if err := ring.UseKey(keys[0]); err != nil {
		return err
	}

	for {
		have := ring.GetKeys()
		if !slices.ContainsFunc(have, func(k []byte) bool { return !wanted(k) }) {
			return nil
		}

		last := have[len(have)-1]
		if !wanted(last) {
			if err := ring.RemoveKey(last); err != nil {
				return err
			}
			continue
		}

		// A wanted key follows an unwanted one. Move it to the front, then restore the primary. It encrypts for a
		// moment, and every node with this list can decrypt that.
		if err := ring.UseKey(last); err != nil {
			return err
		}
		if err := ring.UseKey(keys[0]); err != nil {
			return err
		}
	}
}
