// Package keyfile reads files of secret keys: gossip keys, and the keys with which edges vouch for clients to origins.
package keyfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/words"
)

// Read reads and parses a key file. Errors include the file name.
func Read(file string) ([][]byte, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	keys, err := Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return keys, nil
}

// Parse parses a key file. Each line holds a base64 key of 16, 24 or 32 bytes, and # starts a comment. The first key is
// used for sending, and all keys are accepted from peers. The error lists all invalid lines without revealing their
// content.
func Parse(data []byte) ([][]byte, error) {
	data, err := textfile.Decode(data)
	if err != nil {
		return nil, fmt.Errorf("keys: %w", err)
	}

	var keys [][]byte
	var errs []error
	n := 0
	for line := range strings.Lines(string(data)) {
		n++
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		key, err := base64.StdEncoding.DecodeString(line)
		if err != nil {
			errs = append(errs, fmt.Errorf("keys: line %d: not base64; make a key with: openssl rand -base64 32", n))
			continue
		}
		if len(key) != 16 && len(key) != 24 && len(key) != 32 {
			errs = append(errs, fmt.Errorf("keys: line %d: %s; a key has 16, 24 or 32: openssl rand -base64 32", n,
				words.Count(len(key), "byte")))
			continue
		}
		if slices.ContainsFunc(keys, func(k []byte) bool { return bytes.Equal(k, key) }) {
			errs = append(errs, fmt.Errorf("keys: line %d: the same key is on an earlier line; remove one", n))
			continue
		}
		keys = append(keys, key)
	}

	if len(errs) == 0 && len(keys) == 0 {
		errs = append(errs, errors.New("keys: no key in the file; make one with: openssl rand -base64 32"))
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	return keys, nil
}

// Fingerprint returns the first 8 hex digits of the key's SHA-256. It identifies a key without revealing it.
func Fingerprint(key []byte) string {
	sum := sha256.Sum256(key)
	return hex.EncodeToString(sum[:4])
}
