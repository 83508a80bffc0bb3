package revision

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/util/writefile"
)

const (
	// keyStateFile lies outside the folder of the records, where earlier versions would take it for a damaged one.
	keyStateFile    = "operator-keys.json"
	keyStateVersion = 1
	// chosenFile holds the keys of [Choose] until the node has taken them into its keyStateFile.
	chosenFile = "operator-chosen.pub"
)

// keyState is all that a node knows about the operator's keys.
type keyState struct {
	Version int `json:"version"`
	// File is the last valid content of the key file. It is empty while there is no such file.
	File Keys `json:"file,omitempty"`
	// Chosen takes the place of the key file while that holds ChosenOver.
	Chosen     Keys `json:"chosen,omitempty"`
	ChosenOver Keys `json:"chosen_over,omitempty"`
	// Handover stays while it does not apply, because a wrong key file may be put right.
	Handover *Signed `json:"handover,omitempty"`
	// Kept lists the node's records whose key signs no more.
	Kept Kept `json:"kept,omitempty"`
}

// An authority is what follows from a keyState.
type authority struct {
	trust    Trust
	handover handover // the zero value if none applies
}

// withFile returns the state after the key file was read.
func (s keyState) withFile(keys Keys) keyState {
	s.File = keys
	if len(keys) > 0 && !keys.Same(s.ChosenOver) {
		s.Chosen, s.ChosenOver = nil, nil
	}
	return s
}

func (s keyState) authority(network string) authority {
	a := authority{trust: Trust{network, s.File}}
	if len(s.Chosen) > 0 && s.File.Same(s.ChosenOver) {
		a.trust.Keys = s.Chosen
	}
	if s.Handover == nil {
		return a
	}

	h, err := openHandover(network, *s.Handover)
	if err == nil && h.appliesTo(a.trust.Keys) {
		a.trust.Keys, a.handover = h.follow(a.trust.Keys), h
	}
	return a
}

// verifier checks the records that others send.
func (a authority) verifier() Verifier { return Verifier{a.trust, a.handover.Kept} }

// outgoingKeys returns the keys that may still sign, although a rotation has given them a successor.
func (a authority) outgoingKeys() (keys Keys) {
	for _, key := range a.trust.Keys {
		if a.handover.outgoing(key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// vouchesFor reports whether another node with the same keys would accept the record.
func (a authority) vouchesFor(r Record) bool {
	return a.trust.Keys.Has(r.Signer) || a.handover.keeps(r)
}

// savedVerifier checks the records that the node saved under this state.
func (s keyState) savedVerifier(network string) Verifier {
	a := s.authority(network)
	return Verifier{a.trust, joinKept(a.handover.Kept, s.Kept)}
}

// keptOf lists the records that none of the keys signed.
func keptOf(history History, keys Keys) Kept {
	kept := Kept{}
	for _, r := range history.records() {
		if !keys.Has(r.Signer) {
			kept[r.Signed.hash()] = r.Signer
		}
	}
	return kept
}

// readKeyState returns the zero value if the state folder has no such file.
func readKeyState(state string) (keyState, error) {
	if state == "" {
		return keyState{}, nil
	}

	path := filepath.Join(state, keyStateFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return keyState{}, nil
	}
	if err != nil {
		return keyState{}, err
	}

	s, err := parseKeyState(text)
	if err != nil {
		return keyState{}, fmt.Errorf("%s: %w", path, err)
	}
	return s, nil
}

func parseKeyState(text []byte) (s keyState, err error) {
	if err := json.Unmarshal(text, &s); err != nil {
		return keyState{}, fmt.Errorf("the file is damaged: %w", err)
	}
	if s.Version != keyStateVersion {
		return keyState{}, fmt.Errorf("the file has version %d, and this program reads version %d", s.Version,
			keyStateVersion)
	}
	if !slices.Concat(s.File, s.Chosen, s.ChosenOver).valid() {
		return keyState{}, errors.New("the file is damaged: a key has the wrong length")
	}
	return s, nil
}

func (s keyState) text() string {
	s.Version = keyStateVersion
	text, _ := json.Marshal(s) // has only numbers, strings and bytes
	return string(text) + "\n"
}

// Choose makes the node of a state folder trust these keys alone, from its next reload or start until its key file
// changes. It needs the right to write to that folder.
func Choose(state string, keys Keys) error {
	if _, err := os.Stat(state); err != nil { // a folder that root creates would be closed to the service
		return err
	}
	return writefile.Replace(filepath.Join(state, chosenFile), keys.PEM(), 0o644)
}

// readChosen returns no keys unless [Choose] has left some.
func readChosen(state string) (Keys, error) {
	if state == "" {
		return nil, nil
	}

	keys, err := ReadPublicKeys(filepath.Join(state, chosenFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return keys, err
}

// LocalVerifier returns what a machine trusts by its key file and by the state folder of its node. Either may be
// missing.
func LocalVerifier(state, network string, file Keys) Verifier {
	saved, _ := readKeyState(state) // a user who cannot read it has the key file alone
	v := saved.savedVerifier(network)

	v.Keys = slices.Concat(v.Keys, saved.withFile(file).authority(network).trust.Keys)
	return v
}

// RemembersKeys reports whether a node can start although its key file is invalid.
func RemembersKeys(state string) bool {
	saved, _ := readKeyState(state) // the zero value after an error
	return saved.Version != 0
}

// KeyWarnings returns what a node would say about its keys if it started now. It changes nothing.
func KeyWarnings(state, network, keyFile string) []problem.Problem {
	keys, err := ReadPublicKeys(keyFile)

	ring, history := openKeyring(state, Trust{network, keys}, err)
	return ring.problems(ring.state.authority(network), history)
}
