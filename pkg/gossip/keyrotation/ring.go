package keyrotation

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"slices"

	"mirrornet/pkg/util/keyfile"
)

// A Step is one part of a rotation.
type Step string

// The steps, in their order.
const (
	Add    Step = "add"
	Use    Step = "use"
	Retire Step = "retire"
)

// A key is a gossip key with its rank.
type key struct {
	Secret     []byte `json:"secret"`
	Generation uint32 `json:"generation,omitempty"` // 0 for a key from the key file
}

func newKey(generation uint32) key {
	k := key{Secret: make([]byte, 32), Generation: generation}
	rand.Read(k.Secret)
	return k
}

func (k key) compare(o key) int {
	return cmp.Or(cmp.Compare(k.Generation, o.Generation), bytes.Compare(k.Secret, o.Secret))
}

func (k key) equal(o key) bool { return k.compare(o) == 0 }

func (k key) valid() bool { return slices.Contains([]int{16, 24, 32}, len(k.Secret)) }

func (k key) fingerprint() string { return keyfile.Fingerprint(k.Secret) }

// A ring holds the keys that a node accepts. The node sends with the first.
type ring []key

func ringOf(secrets [][]byte) (r ring) {
	for _, secret := range secrets {
		r = append(r, key{Secret: secret})
	}
	return r
}

func (r ring) secrets() (secrets [][]byte) {
	for _, k := range r {
		secrets = append(secrets, k.Secret)
	}
	return secrets
}

func (r ring) valid() bool {
	return len(r) > 0 && !slices.ContainsFunc(r, func(k key) bool { return !k.valid() })
}

// index finds a key of any rank. It returns -1 if the ring lacks it.
func (r ring) index(secret []byte) int {
	return slices.IndexFunc(r, func(k key) bool { return bytes.Equal(k.Secret, secret) })
}

// after returns the ring after a step towards target.
func (r ring) after(step Step, target key) (ring, error) {
	if !target.valid() || target.Generation == 0 {
		return nil, errors.New("the new key is malformed")
	}
	if target.compare(r[0]) < 0 { // a later rotation has passed this one
		return r, nil
	}

	next, at := slices.Clone(r), r.index(target.Secret)
	switch {
	case step == Add && at < 0:
		return append(next, target), nil
	case step == Add: // the node has the key from its file, or from an earlier try
		next[at].Generation = max(next[at].Generation, target.Generation)
		return next, nil
	case step == Use && slices.ContainsFunc(r, target.equal):
		next[0], next[at] = next[at], next[0]
		return next, nil
	case step == Retire && r[0].equal(target):
		return slices.DeleteFunc(next, func(k key) bool { return k.compare(target) < 0 }), nil
	}
	return nil, errors.New("the node has missed a step, or its key file has just changed")
}

// highest returns the key that wins among all rings.
func highest(rings []ring) key { return slices.MaxFunc(slices.Concat(rings...), key.compare) }

// nextStep returns the first step towards target that some ring lacks, or "" if all rings hold only that key.
func nextStep(rings []ring, target key) Step {
	switch {
	case slices.ContainsFunc(rings, func(r ring) bool { return !slices.ContainsFunc(r, target.equal) }):
		return Add
	case slices.ContainsFunc(rings, func(r ring) bool { return !r[0].equal(target) }):
		return Use
	case slices.ContainsFunc(rings, func(r ring) bool { return len(r) > 1 }):
		return Retire
	}
	return ""
}

// unfinished reports whether a rotation has begun, and the rings differ by more than ranks. A node that has joined
// since the last rotation does not know the rank of its key.
func unfinished(rings []ring) bool {
	top := highest(rings)
	differs := func(r ring) bool { return len(r) > 1 || r.index(top.Secret) < 0 }
	return top.Generation > 0 && slices.ContainsFunc(rings, differs)
}
