package revision

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	"mirrornet/pkg/protocol/region"
)

const (
	maxNumber  = 1 << 30
	maxMessage = 500 // bytes, also of the author
)

// A Revision is one version of all region files.
type Revision struct {
	// Number is one more than the parent's. Revision 0 keeps the files that a network had before its first revision.
	Number  int       `json:"number"`
	Parent  ID        `json:"parent,omitempty"`
	Time    time.Time `json:"time"`
	Author  string    `json:"author"`
	Message string    `json:"message,omitempty"`
	Files   Files     `json:"files"`
	// Removed lists the regions that earlier revisions had. Their nodes cannot announce them again.
	Removed []region.Name `json:"removed,omitempty"`
	// Settled lists the grants whose join records no longer apply, because Files has or omits their regions.
	Settled []string `json:"settled,omitempty"`
}

type revisionContent struct {
	header
	Revision
}

// Sign returns the revision as a record of the network.
func (r Revision) Sign(key ed25519.PrivateKey, network string) (Record, error) {
	signed, err := sign(key, revisionContent{header{format, revisionKind, network}, r})
	if err != nil {
		return Record{}, err
	}

	return Trust{network, Keys{PublicKey(key)}}.openRevision(signed)
}

func (t Trust) openRevision(s Signed) (Record, error) {
	r := new(Revision)
	signer, err := verify(t, s, revisionKind, r)
	if err != nil {
		return Record{}, err
	}

	switch {
	case r.Number < 0 || r.Number > maxNumber:
		return Record{}, fmt.Errorf("the revision's number %d is out of range", r.Number)
	case !isShortLine(r.Message) || !isShortLine(r.Author):
		return Record{}, errors.New("the revision's message and author must each be one line of at most 500 bytes")
	}

	id := ID(fmt.Sprintf("%d-%s", r.Number, s.hash()[:12]))
	return Record{ID: id, Signed: s, Signer: signer, Revision: r}, nil
}

func isShortLine(text string) bool {
	return len(text) <= maxMessage && !strings.ContainsFunc(text, unicode.IsControl)
}

// winnerFirst orders revisions.
func winnerFirst(a, b Record) int {
	return cmp.Or(cmp.Compare(b.Revision.Number, a.Revision.Number), cmp.Compare(b.ID, a.ID))
}
