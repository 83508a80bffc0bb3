// Package pemkey reads and writes Ed25519 keys in PEM format: private ones as PKCS #8, and public ones as PKIX.
package pemkey

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"

	"mirrornet/pkg/util/textfile"
)

// The types of the blocks.
const (
	PrivateBlock = "PRIVATE KEY"
	PublicBlock  = "PUBLIC KEY"
)

// New returns a new private key in PEM format, and its public half.
func New() (private []byte, public ed25519.PublicKey) {
	public, key, _ := ed25519.GenerateKey(nil)     // the system's source of randomness never fails
	encoded, _ := x509.MarshalPKCS8PrivateKey(key) // supports Ed25519

	return pem.EncodeToMemory(&pem.Block{Type: PrivateBlock, Bytes: encoded}), public
}

// EncodePublic returns a public key in PEM format.
func EncodePublic(key ed25519.PublicKey) []byte {
	encoded, _ := x509.MarshalPKIXPublicKey(key) // supports Ed25519
	return pem.EncodeToMemory(&pem.Block{Type: PublicBlock, Bytes: encoded})
}

// Private returns the private key in a block.
func Private(block *pem.Block) (ed25519.PrivateKey, bool) {
	parsed, _ := x509.ParsePKCS8PrivateKey(block.Bytes) // nil after an error
	key, ok := parsed.(ed25519.PrivateKey)
	return key, ok
}

// Public returns the public key in a block.
func Public(block *pem.Block) (ed25519.PublicKey, bool) {
	parsed, _ := x509.ParsePKIXPublicKey(block.Bytes) // nil after an error
	key, ok := parsed.(ed25519.PublicKey)
	return key, ok
}

// Blocks decodes all blocks. It accepts the indentation and empty lines that pasting adds.
func Blocks(text []byte) (blocks []*pem.Block) {
	text, _ = textfile.PlainSpaces(text)

	// Files are joined with cat, so a byte-order mark or a missing line end can precede a block.
	text = bytes.ReplaceAll(text, []byte("\ufeff"), nil)
	text = bytes.ReplaceAll(text, []byte("-----BEGIN"), []byte("\n-----BEGIN"))

	var clean []byte
	for _, line := range bytes.FieldsFunc(text, func(r rune) bool { return r == '\r' || r == '\n' }) {
		clean = append(append(clean, bytes.TrimSpace(line)...), '\n')
	}

	for {
		block, rest := pem.Decode(clean)
		if block == nil {
			return blocks
		}
		blocks, clean = append(blocks, block), rest
	}
}
