package purge

import (
	"crypto/sha256"
	"encoding/binary"
	"strconv"
	"time"
)

// A Stamp identifies a set of purges. The empty Stamp is the empty set.
type Stamp string

// version describes a set of purges.
type version struct {
	// Epoch increases when a log has too many issuers and starts again.
	Epoch uint64 `json:"epoch,omitempty"`
	// Counts has the number of purges of each issuer.
	Counts map[string]uint64 `json:"counts,omitempty"`
}

// covers reports whether v includes all purges of other.
func (v version) covers(other version) bool {
	if v.Epoch != other.Epoch {
		return v.Epoch > other.Epoch
	}
	for issuer, count := range other.Counts {
		if v.Counts[issuer] < count {
			return false
		}
	}
	return true
}

// digest is the XOR of the terms of a version, so it does not depend on the order of the purges.
type digest uint64

func term(issuer string, count uint64) digest {
	if count == 0 {
		return 0
	}
	sum := sha256.Sum256(binary.BigEndian.AppendUint64([]byte(issuer), count))
	return digest(binary.BigEndian.Uint64(sum[:]))
}

func (d digest) stamp() Stamp {
	if d == 0 {
		return ""
	}
	return Stamp(strconv.FormatUint(uint64(d), 36))
}

// Position is the state of a [Log] at one moment. It is immutable. A nil Position precedes all purges.
type Position struct {
	stamp    Stamp
	history  string
	version  version
	group    Stamp
	at       time.Time
	halfFull bool
}

// Stamp returns the stamp for a response whose fetch starts at p.
func (p *Position) Stamp() Stamp {
	if p == nil {
		return ""
	}
	return p.stamp
}

// History returns p's stamp and some earlier ones for [Log.Latest]. Another node may never have been at p, if it
// received concurrent purges in another order.
func (p *Position) History() string {
	if p == nil {
		return ""
	}
	return p.history
}
