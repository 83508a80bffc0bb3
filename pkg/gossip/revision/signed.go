package revision

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

const (
	// format is the version of all signed contents.
	format = 1
	// maxContent limits a record, and so the files of a revision together.
	maxContent = 1 << 20
)

// Signed is a record as it is stored and sent: JSON, and an Ed25519 signature of exactly these bytes.
type Signed struct {
	Content   []byte `json:"content"`
	Signature []byte `json:"signature"`
}

// A kind keeps a signature for one purpose from serving another.
type kind string

const (
	revisionKind kind = "mirrornet revision"
	grantKind    kind = "mirrornet grant"
	joinKind     kind = "mirrornet join"

	successionKind kind = "mirrornet succession"
	handoverKind   kind = "mirrornet handover"
)

// header begins each signed content.
type header struct {
	Format  int    `json:"format"`
	Kind    kind   `json:"kind"`
	Network string `json:"network"` // gossip.label
}

// Trust is what a record must match.
type Trust struct {
	Network string `json:"network"` // gossip.label
	Keys    Keys   `json:"keys"`
}

var (
	errNoKey = errors.New("this node has no operator's public key; put the network's " + PublicKeyFile +
		" beside its edge.yaml and run edge reload")
	errSignature = errors.New("the signature does not match the operator's public key of this node; " +
		"sign with the network's " + PrivateKeyFile + ", or give the node the right " + PublicKeyFile)
	errTooLarge = fmt.Errorf("the region files have more than %d MiB together; remove comments or rules", maxContent>>20)
)

func sign[T any](key ed25519.PrivateKey, value T) (Signed, error) {
	content, err := json.Marshal(value)
	if err != nil {
		return Signed{}, err
	}
	if len(content) > maxContent {
		return Signed{}, errTooLarge
	}

	return Signed{content, ed25519.Sign(key, content)}, nil
}

// hash returns the SHA-256 of the content in hex.
func (s Signed) hash() string {
	sum := sha256.Sum256(s.Content)
	return hex.EncodeToString(sum[:])
}

// header parses the start of the content. Nothing in it is verified yet.
func (s Signed) header() (h header, err error) {
	if len(s.Content) > maxContent {
		return h, errTooLarge
	}
	if err := json.Unmarshal(s.Content, &h); err != nil {
		return h, fmt.Errorf("the record is damaged: %w", err)
	}
	if h.Format != format {
		return h, fmt.Errorf("the record has format %d, and this version reads format %d; upgrade it", h.Format, format)
	}
	return h, nil
}

// verify parses the content if one of the keys signed it for this network and purpose. It returns that key.
func verify[T any](t Trust, s Signed, want kind, into *T) (ed25519.PublicKey, error) {
	h, err := s.header()
	if err != nil {
		return nil, err
	}
	if len(t.Keys) == 0 {
		return nil, errNoKey
	}

	for _, key := range t.Keys {
		if len(key) != ed25519.PublicKeySize || !ed25519.Verify(key, s.Content, s.Signature) {
			continue
		}

		switch {
		case h.Kind != want:
			return nil, fmt.Errorf("the record is a %.40q, not a %q", h.Kind, want)
		case h.Network != t.Network:
			return nil, fmt.Errorf("the record is for the network %.64q, and this node's gossip.label is %q",
				h.Network, t.Network)
		}
		return key, json.Unmarshal(s.Content, into)
	}
	return nil, errSignature
}

// A Record is a verified revision or join. Exactly one of Revision and join is set.
type Record struct {
	ID       ID
	Signed   Signed
	Signer   ed25519.PublicKey // the operator's key that vouches for it
	Revision *Revision
	join     *join
}

// An ID names a record. That of a revision is its number and 12 hex digits of its hash: 3-1a2b3c4d5e6f.
type ID string

// number returns the number of a revision, and -1 for any other ID.
func (id ID) number() int {
	digits, _, _ := strings.Cut(string(id), "-")

	number, err := strconv.Atoi(digits)
	if err != nil {
		return -1
	}
	return number
}

func (id ID) isHandover() bool { return strings.HasPrefix(string(id), "keys-") }

// name describes the record in a message.
func (r Record) name() string {
	if r.join != nil {
		return "the joined region " + string(r.join.region.Name)
	}
	return "revision " + string(r.ID)
}

// Open verifies a record.
func (t Trust) Open(s Signed) (Record, error) {
	h, err := s.header()
	if err != nil {
		return Record{}, err
	}

	if h.Kind == joinKind {
		return t.openJoin(s)
	}
	return t.openRevision(s)
}
