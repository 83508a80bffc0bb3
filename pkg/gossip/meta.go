package gossip

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"unicode/utf8"

	"mirrornet/pkg/gossip/statements"
	"mirrornet/pkg/protocol/region"
)

const (
	maxMeta     = 512 // memberlist.MetaMaxSize; memberlist panics on more
	maxName     = statements.MaxNode
	maxRevision = 120 // longer revisions are truncated
	digestLen   = 12

	metaVersion = 1
)

// Field tags of the metadata. Readers skip unknown tags.
const (
	tagRegion    = 1
	tagAdvertise = 2
	tagRevision  = 3
	tagFlags     = 4
	tagDigest    = 5
)

const (
	flagLeaving   = 1 << 0
	flagReturning = 1 << 1 // only together with flagLeaving
)

// meta is a node's metadata. Its encoding is a version byte followed by fields: a tag byte, a uvarint length and the
// value. New fields keep the version. The version changes only if existing readers would misread the data.
type meta struct {
	Region    region.Name
	Advertise string
	Revision  string
	Leaving   bool
	Returning bool   // the departure is temporary
	Digest    string // 12 hex digits or empty
}

var errVersion = errors.New("gossip: unknown metadata version")

func (m meta) encode() []byte {
	b := []byte{metaVersion}
	b = appendField(b, tagRegion, string(m.Region))
	b = appendField(b, tagAdvertise, m.Advertise)
	b = appendField(b, tagRevision, cut(m.Revision, maxRevision))
	b = appendField(b, tagDigest, m.Digest)

	var flags byte
	if m.Leaving {
		flags |= flagLeaving
	}
	if m.Leaving && m.Returning {
		flags |= flagReturning
	}
	if flags != 0 {
		b = appendField(b, tagFlags, string([]byte{flags}))
	}
	return b
}

func appendField(b []byte, tag byte, value string) []byte {
	if value == "" {
		return b
	}
	b = append(b, tag)
	b = binary.AppendUvarint(b, uint64(len(value)))
	return append(b, value...)
}

// cut truncates s to at most n bytes at a rune boundary.
func cut(s string, n int) string {
	if len(s) <= n {
		return s
	}
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n]
}

// decodeMeta parses received metadata. It skips unknown fields and returns errVersion for an unknown version.
func decodeMeta(b []byte) (meta, error) {
	if len(b) == 0 {
		return meta{}, errors.New("gossip: meta is empty")
	}
	if b[0] != metaVersion {
		return meta{}, fmt.Errorf("%w: %d", errVersion, b[0])
	}

	var m meta
	for b = b[1:]; len(b) > 0; {
		tag := b[0]
		size, n := binary.Uvarint(b[1:])
		if n <= 0 || size > uint64(len(b)-1-n) {
			return meta{}, fmt.Errorf("gossip: meta field %d is cut off", tag)
		}
		value := string(b[1+n : 1+n+int(size)])
		b = b[1+n+int(size):]

		switch tag {
		case tagRegion:
			m.Region = region.Name(value)
			if !m.Region.Valid() {
				return meta{}, fmt.Errorf("gossip: meta region %q is invalid", value)
			}
		case tagAdvertise:
			if err := checkAdvertise(value); err != nil {
				return meta{}, fmt.Errorf("gossip: meta: %w", err)
			}
			m.Advertise = value
		case tagRevision:
			if len(value) > maxRevision || !utf8.ValidString(value) {
				return meta{}, fmt.Errorf("gossip: meta revision %.20q… is invalid", value)
			}
			m.Revision = value
		case tagDigest:
			if !validDigest(value) {
				return meta{}, fmt.Errorf("gossip: meta digest %.20q… is invalid", value)
			}
			m.Digest = value
		case tagFlags:
			m.Leaving = value != "" && value[0]&flagLeaving != 0
			m.Returning = m.Leaving && value[0]&flagReturning != 0
		}
	}

	return m, nil
}

// validDigest reports whether s is 12 lower-case hex digits.
func validDigest(s string) bool {
	return len(s) == digestLen && strings.Trim(s, "0123456789abcdef") == ""
}

// checkAdvertise validates an edge's HTTP URL: scheme, authority and an optional path.
func checkAdvertise(s string) error {
	u, err := url.Parse(s)
	switch {
	case err != nil:
		return err
	case u.Scheme != "http" && u.Scheme != "https", u.Hostname() == "", u.User != nil, u.RawQuery != "", u.Fragment != "":
		return fmt.Errorf("URL %q: write scheme, host and port, such as http://198.51.100.7:8080", s)
	}
	return nil
}
