// Package invite lets a new machine join a network with a token.
//
// A [Service] on the inviting node issues tokens and redeems them on a TLS port. A [Client] on the new machine
// verifies that port's key against the token, and only then sends the token's secret. docs/security.md describes what
// the holder of a token can do.
//
// A token holds the node's address, the SHA-256 of its TLS key, an ID, a secret of 128 bits, the expiry and a checksum.
// The node keeps only a hash of the secret, and saves that the token is used before it sends the keys. Until a token
// has ended, its holder can read the region files, the origins' URLs and the nodes' addresses. The holder can also make
// the node try two ports, though none on its loopback or link-local network.
package invite

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"hash/crc32"
	"regexp"
	"strings"
	"time"
)

const (
	tokenKind   = "mnjoin"
	tokenPrefix = tokenKind + "1-" // the digit is the version

	idBytes       = 4
	secretBytes   = 16
	expiryBytes   = 8
	checksumBytes = 4
)

// tokenEncoding has no punctuation, so a token needs no quotes in a shell.
var tokenEncoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// The errors of [ParseToken]. None repeats the text, which may hold a secret.
var (
	ErrNoToken = errors.New("this is not a token, which begins with " + tokenPrefix +
		"; run edge invite on a node of the network")
	ErrMistyped   = errors.New("the token is mistyped or cut off; copy all of it from the output of edge invite")
	ErrNewerToken = errors.New("the token comes from a newer version of edge; upgrade this machine")
)

// A Pin is the SHA-256 of a public key in PKIX form, as in RFC 7469.
type Pin [sha256.Size]byte

// A Token is the part of an invitation that travels to the new machine.
type Token struct {
	Address string // host:port of the inviting node
	Pin     Pin    // of that node's TLS key
	ID      string
	Secret  [secretBytes]byte
	Expires time.Time // only explains a closed port; the inviting node decides
}

// String names the token without its secret.
func (t Token) String() string { return "invitation " + t.ID }

// Encode returns the text that the operator copies. It contains the secret.
func (t Token) Encode() string {
	id, _ := hex.DecodeString(t.ID) // the store makes every ID

	data := append(id, t.Pin[:]...)
	data = append(data, t.Secret[:]...)
	data = binary.BigEndian.AppendUint64(data, uint64(t.Expires.Unix()))
	data = append(data, t.Address...)
	data = binary.BigEndian.AppendUint32(data, crc32.ChecksumIEEE(data))
	return tokenPrefix + tokenEncoding.EncodeToString(data)
}

// LooksLikeToken reports whether text may contain a token, so that no message may repeat it.
func LooksLikeToken(text string) bool { return strings.Contains(strings.ToLower(text), tokenKind) }

// maxTokenLength is enough for a token with the longest hostname.
const maxTokenLength = 1024

var (
	anyVersion = regexp.MustCompile(tokenKind + `[1-9][0-9]*-`)
	word       = regexp.MustCompile(`[a-z0-9]+`)
)

// ParseToken finds the result of [Token.Encode] in a text. It ignores case, the text around the token, and the spaces,
// line breaks and quotation marks that mail puts into it.
func ParseToken(text string) (Token, error) {
	text = strings.ToLower(text)
	_, rest, current := strings.Cut(text, tokenPrefix)
	if !current {
		switch {
		case anyVersion.MatchString(text):
			return Token{}, ErrNewerToken
		case LooksLikeToken(text):
			return Token{}, ErrMistyped
		default:
			return Token{}, ErrNoToken
		}
	}

	// The checksum tells at which word the token ends.
	body := ""
	for _, part := range word.FindAllString(rest, maxTokenLength) {
		body += part
		if len(body) > maxTokenLength {
			break
		}

		t, err := decodeToken(body)
		if err == nil {
			return t, nil
		}
	}
	return Token{}, ErrMistyped
}

// decodeToken reads the text after the prefix.
func decodeToken(body string) (Token, error) {
	// The decoder ignores the spare bits of the last letter, so the text is encoded again.
	data, err := tokenEncoding.DecodeString(body)
	tooShort := len(data) <= idBytes+len(Pin{})+secretBytes+expiryBytes+checksumBytes
	if err != nil || tooShort || tokenEncoding.EncodeToString(data) != body {
		return Token{}, ErrMistyped
	}

	end := len(data) - checksumBytes
	if crc32.ChecksumIEEE(data[:end]) != binary.BigEndian.Uint32(data[end:]) {
		return Token{}, ErrMistyped
	}

	t := Token{ID: hex.EncodeToString(data[:idBytes])}
	rest := data[idBytes:end]
	rest = rest[copy(t.Pin[:], rest):]
	rest = rest[copy(t.Secret[:], rest):]
	t.Expires = time.Unix(int64(binary.BigEndian.Uint64(rest)), 0).UTC()
	t.Address = string(rest[expiryBytes:])
	return t, nil
}
