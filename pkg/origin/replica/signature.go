package replica

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"aead.dev/minisign"

	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
)

const (
	// format is the version of the published layout. A signature without one has this version.
	format = 1

	maxSignature = 16 << 10
)

// signature is a minisign signature of a manifest. The fields after parsed are from its trusted comment. The minisign
// tool writes only the file.
type signature struct {
	text   []byte
	parsed minisign.Signature

	file    string // the path of the manifest
	maxSize int64  // of the manifest
	format  int64
	serial  int64 // of the manifest; 0 if the comment does not state it

	archives published.Archives
}

// sign returns the text of a signature.
func sign(key minisign.PrivateKey, content []byte, serial int64, at time.Time, archives published.Archives) []byte {
	comment := fmt.Sprintf("timestamp:%d\tnanoseconds:%d\tfile:%s\tsize:%d\tformat:%d\tserial:%d\t%shashed",
		at.Unix(), at.Nanosecond(), manifest.PublishedPath(content), len(content), format, serial, archives.Fields())

	hashed := minisign.NewReader(bytes.NewReader(content))
	io.Copy(io.Discard, hashed) // cannot fail
	return hashed.SignWithComments(key, comment, "signature of a mirrornet data folder")
}

// parseSignature reads a signature without verifying it.
func parseSignature(text []byte) (*signature, error) {
	s := &signature{text: text, file: manifest.Name, maxSize: manifest.MaxBytes, format: format}
	if s.parsed.UnmarshalText(text) != nil {
		return nil, fmt.Errorf("%s is no minisign signature", manifest.SignatureName)
	}

	numbers := map[string]*int64{"size": &s.maxSize, "format": &s.format, "serial": &s.serial}

	for field := range strings.SplitSeq(s.parsed.TrustedComment, "\t") {
		name, value, _ := strings.Cut(field, ":")
		if name == "file" && manifest.IsPublishedPath(value) {
			s.file = value
		}
		if numbers[name] == nil {
			continue
		}

		number, err := strconv.ParseUint(value, 10, 62)
		if err != nil {
			return nil, fmt.Errorf("%s: its %s is no number", manifest.SignatureName, name)
		}
		*numbers[name] = int64(number)
	}

	s.archives = published.ArchivesIn(s.parsed.TrustedComment)
	s.maxSize = min(s.maxSize, manifest.MaxBytes)
	return s, nil
}

// highestSerial returns the highest serial that the signed manifest can have.
func (s *signature) highestSerial() int64 { return cmp.Or(s.serial, math.MaxInt64) }

// signer returns the one of keys that signed the trusted comment. It needs no manifest, so a forged signature cannot
// cause a large download.
func (s *signature) signer(keys []PublicKey) (PublicKey, error) {
	i := slices.IndexFunc(keys, func(key PublicKey) bool { return key.ID() == s.parsed.KeyID })
	if i < 0 {
		return PublicKey{}, fmt.Errorf("it is signed by the key %s, which is not a --public-key", published.KeyID(s.parsed.KeyID))
	}

	// The library verifies a comment only together with its file.
	encoded, _ := base64.StdEncoding.DecodeString(keys[i].String())
	public := encoded[len(encoded)-ed25519.PublicKeySize:]

	signed := slices.Concat(s.parsed.Signature[:], []byte(s.parsed.TrustedComment))
	if !ed25519.Verify(public, signed, s.parsed.CommentSignature[:]) {
		return PublicKey{}, fmt.Errorf("%s is damaged or forged", manifest.SignatureName)
	}

	if s.format > format {
		return PublicKey{}, fmt.Errorf("it is published in format %d, and this program reads format %d: upgrade it",
			s.format, format)
	}
	return keys[i], nil
}

var errWrongManifest = errors.New("the manifest does not match its signature, so it was changed after signing")

// verify fails unless one of keys signed the manifest.
func (s *signature) verify(keys []PublicKey, content []byte) error {
	key, err := s.signer(keys)
	if err != nil {
		return err
	}

	if !minisign.Verify(key, content, s.text) {
		return errWrongManifest
	}
	return nil
}
