// Package published holds what both programs know about a published data folder: its key, and what a replica pulls.
package published

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"aead.dev/minisign"

	"mirrornet/pkg/util/textfile"
)

// SharedKinds are the kinds of database that requests about any species read. Every replica holds them.
var SharedKinds = []string{"stable_ids", "ontology", "metadata", "homologies"}

// ParseKey reads a public key, or the minisign public key file that text names.
func ParseKey(text string) (minisign.PublicKey, error) {
	var key minisign.PublicKey
	if key.UnmarshalText([]byte(strings.TrimSpace(text))) == nil {
		return key, nil
	}

	// The errors do not quote the input, because it may be a secret key.
	content, err := textfile.Read(text)
	if err != nil {
		return key, errors.New("it is neither a public key nor a readable file; write the last line that " +
			"origin publish prints, which has 56 characters and starts with RW")
	}
	if key.UnmarshalText(bytes.TrimSpace(content)) != nil {
		return key, fmt.Errorf("%s holds no public key; write the last line that origin publish prints", text)
	}
	return key, nil
}

// KeyID formats the ID of a key as minisign does.
func KeyID(id uint64) string { return fmt.Sprintf("%016X", id) }
