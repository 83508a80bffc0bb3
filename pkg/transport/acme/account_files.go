package acme

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net/url"
	"path"
	"regexp"
	"strings"
)

var (
	spelledOut = strings.NewReplacer(" ", "_", "+", "_plus_", "*", "wildcard_", ":", "-", "..", "")
	notInNames = regexp.MustCompile(`[^\w@.-]`)
)

// stem returns the name of the configured address's files without a suffix. Stored accounts have these names.
func (r *registrar) stem() string {
	safe := func(text string) string {
		return notInNames.ReplaceAllString(spelledOut.Replace(strings.ToLower(strings.TrimSpace(text))), "")
	}

	authority := r.config.Directory
	if u, err := url.Parse(authority); err == nil {
		folder := strings.Trim(strings.NewReplacer("/", "-", `\`, "-").Replace(u.Path), "-")
		authority = strings.TrimSuffix(u.Host+"-"+folder, "-")
	}

	email := cmp.Or(r.email(), "default")
	user, _, _ := strings.Cut(email, "@")
	return path.Join("acme", safe(authority), "users", safe(email), safe(user))
}

// encodeKey returns a key of newKey in PEM.
func encodeKey(key crypto.Signer) ([]byte, error) {
	ec, isEC := key.(*ecdsa.PrivateKey)
	if !isEC {
		return nil, errors.New("the key is no ECDSA key")
	}
	der, err := x509.MarshalECPrivateKey(ec)
	return pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), err
}

func decodeKey(text []byte) (crypto.Signer, error) {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil, errors.New("the key is not in PEM")
	}
	return x509.ParseECPrivateKey(block.Bytes)
}
