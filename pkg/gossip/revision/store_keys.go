package revision

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/rollout"
)

// SetKeys takes in the content of the key file, and the keys of [Choose]. The node's records stay.
func (st *Store) SetKeys(keys Keys) { st.reloadKeys(keys, nil) }

// KeepKeys is like SetKeys for a key file that cannot be read.
func (st *Store) KeepKeys(cause error) { st.reloadKeys(nil, cause) }

func (st *Store) reloadKeys(keys Keys, fileErr error) {
	st.mu.Lock()
	defer st.mu.Unlock()

	v := st.view.Load()
	st.keys.readFiles(keys, fileErr)
	next := st.keys.state.authority(v.trust.Network)

	history := v.history
	if !next.trust.Keys.Same(v.trust.Keys) {
		history = history.With(st.keys.load(v.verifier())...)
		st.noteLoaded()
	}
	st.publish(next, history)

	if st.config.Frozen() == nil { // otherwise the next process has yet to read it
		st.keys.removeChosen()
	}
	st.logKeyWarnings()
}

// noteLoaded takes in what the keyring has found on disk. The caller holds st.mu.
func (st *Store) noteLoaded() {
	if st.keys.loadErr != nil {
		st.config.Logger.Warn("ignoring saved revisions", "error", st.keys.loadErr)
	}

	for _, id := range st.keys.ignored {
		delete(st.saved, id)
	}
	for _, id := range st.keys.loaded {
		st.saved[id] = true
	}
}

// KeyWarnings returns the sentences of those Problems that concern the operator's keys.
func (st *Store) KeyWarnings() []string { return problem.Sentences(st.view.Load().keyProblems) }

// OutgoingKeys returns the keys that an unfinished rotation has yet to retire.
func (st *Store) OutgoingKeys() Keys { return st.view.Load().outgoingKeys() }

func (st *Store) logKeyWarnings() {
	for _, text := range st.KeyWarnings() {
		st.config.Logger.Warn("operator's key", "warning", text)
	}
}

// HandOver puts a change of keys in force on all nodes. A node confirms only what it has saved. After an error, nothing
// has changed.
func (st *Store) HandOver(ctx context.Context, signed Signed) (rollout.Receipt, error) {
	id, err := st.acceptHandover(signed)
	if err != nil {
		return rollout.Receipt{}, err
	}
	return st.broadcast(ctx, id, nil), nil
}

var errChangedMeanwhile = errors.New("the network has changed meanwhile, so run the command again")

func (st *Store) acceptHandover(signed Signed) (ID, error) {
	st.mu.Lock()
	defer st.mu.Unlock()

	if err := st.config.Frozen(); err != nil {
		return "", err
	}

	v := st.view.Load()
	h, err := openHandover(v.trust.Network, signed)
	if err != nil {
		return "", err
	}

	omitted := slices.ContainsFunc(v.history.records(), func(record Record) bool {
		return v.trust.Keys.Has(record.Signer) && h.Retired.Has(record.Signer) && !h.keeps(record)
	})
	if omitted || h.Number != v.handover.Number+1 {
		return "", errChangedMeanwhile
	}
	return h.id(), st.addHandover(&signed)
}

// addHandover puts a handover in force if it is later than the node's, and follows from the keys that may sign now. It
// ends the records that no key vouches for any more. signed may be nil. The caller holds st.mu.
func (st *Store) addHandover(signed *Signed) error {
	v := st.view.Load()
	if signed == nil {
		return nil
	}

	h, err := openHandover(v.trust.Network, *signed)
	if err == nil && !h.laterThan(v.handover) {
		return nil
	}

	state := st.keys.state
	state.Handover = signed
	next := state.authority(v.trust.Network)

	// The key file may still hold a retired key. What that key says must not count again.
	allowed := h.follow(v.trust.Keys)
	revives := slices.ContainsFunc(next.trust.Keys, func(key ed25519.PublicKey) bool { return !allowed.Has(key) })

	switch {
	case err != nil:
	case len(v.trust.Keys) == 0:
		err = errNoKey
	case next.handover.signed == nil || revives:
		err = fmt.Errorf("the change of keys does not follow from the keys that this node trusts, %s; "+
			"run edge keys operator trust there", v.trust.Keys)
	}
	if err != nil {
		st.refused.Add(1)
		return err
	}

	var staying []Record
	for _, record := range v.history.records() {
		if next.vouchesFor(record) {
			staying = append(staying, record)
			continue
		}
		st.config.Logger.Warn("dropped a record of a replaced key, because the new key does not vouch for it",
			"id", record.ID, "key", Fingerprint(record.Signer))
	}

	st.keys.state, st.keys.stateErr = state, nil
	st.publish(next, History{}.With(staying...))
	return nil
}

// confirmHandover reports whether a handover is in force on this node, and would be so after a restart.
func (st *Store) confirmHandover(id ID) reply {
	v := st.view.Load()
	if v.handover.id() != id {
		return reply{State: Superseded, Detail: fmt.Sprintf("the node has the change of keys %s", v.handover.id())}
	}

	for _, record := range v.history.recordsInForce() {
		if v.handover.outgoing(record.Signer) && !v.handover.keeps(record) {
			return reply{State: rollout.Unconfirmed, Detail: "the node has " + record.name() + ", which is still spreading"}
		}
	}

	if st.folder == "" {
		return reply{State: rollout.Unconfirmed, Detail: "the node cannot save the key; write a folder as state in edge.yaml"}
	}
	if err := st.unsaved.Load(); err != nil {
		return reply{State: rollout.Unconfirmed, Detail: "the node cannot save the key: " + oneLine(*err)}
	}
	return reply{State: rollout.Confirmed}
}
