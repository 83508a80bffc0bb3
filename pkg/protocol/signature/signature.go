// Package signature signs header values with HMAC-SHA256. The signature is the last parameter: "…; sig=BASE64URL".
package signature

import (
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strings"
)

const parameter = "; sig="

// Keys is a key ring. The first key signs, and all keys verify.
type Keys [][]byte

// Derive derives one key from each secret. Keys for different purposes are unrelated (RFC 5869 §3.2).
func Derive(secrets [][]byte, purpose string) (Keys, error) {
	var keys Keys
	for _, secret := range secrets {
		key, err := hkdf.Key(sha256.New, secret, nil, purpose, sha256.Size)
		if err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// Sign returns text followed by its signature. The signature also covers the extra strings.
// Neither text nor the extra strings may contain a line break.
func (k Keys) Sign(text []byte, extra ...string) string {
	sum := mac(k[0], text, extra)
	return string(base64.RawURLEncoding.AppendEncode(append(text, parameter...), sum))
}

// Split separates a header value into its text and its decoded signature.
func Split(value string) (text string, sum []byte, signed bool, err error) {
	text, encoded, signed := strings.CutLast(value, parameter)
	if !signed {
		return value, nil, false, nil
	}
	sum, err = base64.RawURLEncoding.Strict().DecodeString(encoded)
	return text, sum, true, err
}

// Verify reports whether sum is any key's signature of text and the extra strings.
func (k Keys) Verify(text string, sum []byte, extra ...string) bool {
	return slices.ContainsFunc(k, func(key []byte) bool { return hmac.Equal(sum, mac(key, []byte(text), extra)) })
}

func mac(key, text []byte, extra []string) []byte {
	m := hmac.New(sha256.New, key)
	for _, part := range extra {
		m.Write([]byte(part + "\n"))
	}
	m.Write(text)
	return m.Sum(nil)
}
