package revision

import (
	"cmp"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// Kept names single records that stay valid although their key signs no more. It maps a record's hash to that key.
type Kept map[string]ed25519.PublicKey

// A Verifier accepts what the trusted keys have signed, and the kept records.
type Verifier struct {
	Trust
	Kept Kept
}

// Open verifies a record.
func (v Verifier) Open(s Signed) (Record, error) {
	if key, kept := v.Kept[s.hash()]; kept {
		return Trust{v.Network, Keys{key}}.Open(s)
	}
	return v.Trust.Open(s)
}

// A succession is one key's word that another key follows it. From signs it.
type succession struct {
	header
	From ed25519.PublicKey `json:"from"`
	To   ed25519.PublicKey `json:"to"`
}

// handoverContent repeats all that earlier handovers said, so a node needs only the latest.
type handoverContent struct {
	header
	Number      int               `json:"number"`
	Signer      ed25519.PublicKey `json:"signer"`
	Successions []Signed          `json:"successions,omitempty"` // the oldest first
	Retired     Keys              `json:"retired,omitempty"`
	Kept        Kept              `json:"kept,omitempty"`
}

// A handover tells how the operator's keys have changed. The zero value says that they have not.
type handover struct {
	handoverContent
	signed *Signed
	steps  []succession
}

// openHandover checks the signatures. Whether the signer counts is a question for [handover.appliesTo].
func openHandover(network string, s Signed) (handover, error) {
	h := handover{signed: &s}
	if err := json.Unmarshal(s.Content, &h.handoverContent); err != nil {
		return handover{}, fmt.Errorf("the change of keys is damaged: %w", err)
	}
	if _, err := verify(Trust{network, Keys{h.Signer}}, s, handoverKind, new(header)); err != nil {
		return handover{}, err
	}
	if h.Number < 1 || h.Number > maxNumber {
		return handover{}, fmt.Errorf("the number %d of the change of keys is out of range", h.Number)
	}

	for _, signed := range h.Successions {
		var step succession
		if json.Unmarshal(signed.Content, &step) != nil || len(step.To) != ed25519.PublicKeySize {
			return handover{}, errors.New("a succession of keys is damaged")
		}
		if _, err := verify(Trust{network, Keys{step.From}}, signed, successionKind, new(header)); err != nil {
			return handover{}, err
		}
		h.steps = append(h.steps, step)
	}
	return h, nil
}

// id is empty for the zero value.
func (h handover) id() ID {
	if h.signed == nil {
		return ""
	}
	return ID(fmt.Sprintf("keys-%d-%s", h.Number, h.signed.hash()[:12]))
}

// laterThan orders handovers. A retirement wins over whatever a node was given before it heard of that.
func (h handover) laterThan(other handover) bool {
	return cmp.Or(cmp.Compare(len(h.Retired), len(other.Retired)), cmp.Compare(h.Number, other.Number),
		cmp.Compare(h.id(), other.id())) > 0
}

// follow returns the keys that may sign after the handover, for somebody who trusted these before.
func (h handover) follow(trusted Keys) Keys {
	keys := slices.Clone(trusted)
	for _, step := range h.steps {
		if keys.Has(step.From) && !keys.Has(step.To) {
			keys = append(keys, step.To)
		}
	}
	return slices.DeleteFunc(keys, h.Retired.Has)
}

// appliesTo reports whether the successions lead from a trusted key to the signer.
func (h handover) appliesTo(trusted Keys) bool { return h.follow(trusted).Has(h.Signer) }

// outgoing reports whether a key has a successor, and is not yet retired.
func (h handover) outgoing(key ed25519.PublicKey) bool {
	hasSuccessor := slices.ContainsFunc(h.steps, func(step succession) bool { return step.From.Equal(key) })
	return hasSuccessor && !h.Retired.Has(key)
}

// keeps reports whether the handover lists a record.
func (h handover) keeps(r Record) bool { return h.Kept[r.Signed.hash()] != nil }

// A KeyChange drafts the next handover.
type KeyChange struct {
	// Verifier holds what the command's own machine trusts, and what follows from that.
	Verifier Verifier

	node     Verifier // the node's word
	previous handover
	next     handover
}

// KeyChange starts from the node's handover. own is what the command's machine trusts.
func (o Overview) KeyChange(own Verifier) (*KeyChange, error) {
	own.Network = o.Trust.Network
	c := &KeyChange{Verifier: own, node: o.Verifier()}

	if o.Handover != nil {
		h, err := openHandover(own.Network, *o.Handover)
		if err != nil {
			return nil, err
		}
		c.previous = h
	}

	if c.previous.appliesTo(own.Keys) {
		c.Verifier.Keys, c.Verifier.Kept = c.previous.follow(own.Keys), joinKept(own.Kept, c.previous.Kept)
	}

	c.next.handoverContent = handoverContent{header: header{format, handoverKind, own.Network},
		Number: c.previous.Number + 1, Successions: slices.Clone(c.previous.Successions),
		Retired: slices.Clone(c.previous.Retired), Kept: Kept{}}
	c.next.steps = slices.Clone(c.previous.steps)
	return c, nil
}

// IsRetired reports whether a rotation has replaced a key.
func (c *KeyChange) IsRetired(key ed25519.PublicKey) bool { return c.previous.Retired.Has(key) }

// Introduce makes the nodes accept next beside old.
func (c *KeyChange) Introduce(old ed25519.PrivateKey, next ed25519.PublicKey) error {
	step := succession{header{format, successionKind, c.next.Network}, PublicKey(old), next}
	known := slices.ContainsFunc(c.next.steps, func(s succession) bool {
		return s.From.Equal(step.From) && s.To.Equal(next)
	})
	if known {
		return nil
	}

	signed, err := sign(old, step)
	c.next.Successions, c.next.steps = append(c.next.Successions, signed), append(c.next.steps, step)
	return err
}

// Retire ends the keys that next follows, and the other successors that abandoned rotations gave them.
func (c *KeyChange) Retire(next ed25519.PublicKey) {
	var ended Keys
	for _, step := range c.next.steps {
		if step.To.Equal(next) {
			ended = append(ended, step.From)
		}
	}

	for _, step := range c.next.steps {
		if ended.Has(step.From) && !step.To.Equal(next) {
			ended = append(ended, step.To)
		}
	}

	for _, key := range ended {
		if !c.next.Retired.Has(key) {
			c.next.Retired = append(c.next.Retired, key)
		}
	}
}

// Sign returns the handover for [Store.HandOver]. records are all that the node has. The handover keeps those whose
// key signs no more, or soon will not.
func (c *KeyChange) Sign(key ed25519.PrivateKey, records []Signed) (Signed, error) {
	if c.previous.signed != nil && !c.previous.appliesTo(c.Verifier.Keys) {
		return Signed{}, fmt.Errorf("the key %s made the last change of keys: %w", Fingerprint(c.previous.Signer),
			ErrUnknownSigner)
	}

	staying := slices.DeleteFunc(c.next.follow(c.node.Keys), c.next.outgoing)
	for _, signed := range records {
		claimed, err := c.node.Open(signed)
		if err != nil {
			return Signed{}, err
		}
		if staying.Has(claimed.Signer) || (claimed.Exhausting() && !c.node.Keys.Has(claimed.Signer)) {
			continue
		}

		record, err := c.Verifier.Open(signed)
		if err != nil {
			return Signed{}, fmt.Errorf("the key %s signed %s: %w", Fingerprint(claimed.Signer), claimed.ID,
				ErrUnknownSigner)
		}
		c.next.Kept[signed.hash()] = record.Signer
	}

	c.next.Signer = PublicKey(key)
	return sign(key, c.next.handoverContent)
}

// ErrUnknownSigner means that only the node vouches for a key.
var ErrUnknownSigner = errors.New("this machine does not know that key")

// Exhausting reports whether a revision's number is so high that it is meant to leave no room for later ones.
func (r Record) Exhausting() bool { return r.Revision != nil && r.Revision.Number > maxNumber/2 }

func joinKept(lists ...Kept) Kept {
	all := Kept{}
	for _, list := range lists {
		maps.Copy(all, list)
	}
	return all
}
