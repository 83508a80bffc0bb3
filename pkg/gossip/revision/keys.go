package revision

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/gossip/pemkey"
	"mirrornet/pkg/util/textfile"
)

// The names of the operator's key files beside edge.yaml.
const (
	PrivateKeyFile = "operator.key"
	PublicKeyFile  = "operator.pub"
)

// Keys are the operator's public keys. A signature by any of them is valid.
type Keys []ed25519.PublicKey

// NewKeyFiles returns the contents of a new PrivateKeyFile and PublicKeyFile.
func NewKeyFiles() (private, public []byte) {
	private, key := pemkey.New()
	return private, pemkey.EncodePublic(key)
}

// PEM returns the content of a PublicKeyFile.
func (keys Keys) PEM() (text []byte) {
	for _, key := range keys {
		text = append(text, pemkey.EncodePublic(key)...)
	}
	return text
}

// Has reports whether key is one of the keys.
func (keys Keys) Has(key ed25519.PublicKey) bool {
	return slices.ContainsFunc(keys, func(k ed25519.PublicKey) bool { return k.Equal(key) })
}

// String lists the fingerprints.
func (keys Keys) String() string {
	var list []string
	for _, key := range keys {
		list = append(list, Fingerprint(key))
	}
	return strings.Join(list, " and ")
}

// Same reports whether both have the same keys, in any order.
func (keys Keys) Same(other Keys) bool {
	return !slices.ContainsFunc(slices.Concat(keys, other), func(key ed25519.PublicKey) bool {
		return !keys.Has(key) || !other.Has(key)
	})
}

func (keys Keys) valid() bool {
	return !slices.ContainsFunc(keys, func(key ed25519.PublicKey) bool { return len(key) != ed25519.PublicKeySize })
}

// Fingerprint returns 8 hex digits of the key's SHA-256.
func Fingerprint(key ed25519.PublicKey) string {
	sum := sha256.Sum256(key)
	return hex.EncodeToString(sum[:4])
}

// PublicKey returns the public half of key.
func PublicKey(key ed25519.PrivateKey) ed25519.PublicKey { return key.Public().(ed25519.PublicKey) }

// ReadPrivateKey reads the operator's private key.
func ReadPrivateKey(file string) (ed25519.PrivateKey, error) {
	text, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}

	blocks := pemkey.Blocks(text)
	if len(blocks) != 1 || blocks[0].Type != pemkey.PrivateBlock {
		return nil, fmt.Errorf("%s does not hold one private key in PEM format; name the network's %s", file, PrivateKeyFile)
	}

	key, ok := pemkey.Private(blocks[0])
	if !ok {
		return nil, fmt.Errorf("%s does not hold an Ed25519 key; edge keys operator makes one", file)
	}
	return key, nil
}

// ReadPublicKeys reads the operator's public keys. If file is empty, it returns no keys.
func ReadPublicKeys(file string) (Keys, error) {
	if file == "" {
		return nil, nil
	}

	text, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}

	keys, err := ParsePublicKeys(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return keys, nil
}

// ParsePublicKeys parses the content of a PublicKeyFile.
func ParsePublicKeys(text []byte) (keys Keys, err error) {
	blocks := pemkey.Blocks(text)
	if len(blocks) == 0 || len(blocks) != bytes.Count(text, []byte("-----BEGIN")) {
		return nil, errors.New("a key in PEM format is missing or incomplete; copy the network's " + PublicKeyFile)
	}

	for i, block := range blocks {
		if block.Type == pemkey.PrivateBlock {
			return nil, errors.New("this is the private key, which no node needs; name the network's " + PublicKeyFile)
		}

		key, ok := pemkey.Public(block)
		if !ok {
			return nil, fmt.Errorf("key %d is not an Ed25519 public key; copy the network's %s", i+1, PublicKeyFile)
		}
		keys = append(keys, key)
	}
	return keys, nil
}
