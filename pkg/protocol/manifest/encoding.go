package manifest

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
)

// version is the manifest's latest format. Readers refuse unknown fields, so a new field needs a new version.
const version = 5

// version returns the earliest format that can hold m, so that older programs read all that they can serve.
func (m *Manifest) version() int {
	switch {
	case slices.ContainsFunc(m.Databases, func(d Database) bool { return len(d.Segments) > 0 }):
		return 5
	case slices.ContainsFunc(m.Databases, func(d Database) bool { return len(d.Deferred) > 0 }):
		return 4
	case slices.ContainsFunc(m.Databases, func(d Database) bool { return len(d.Skipped) > 0 }):
		return 3 // an older program would take those tables for empty ones
	case slices.ContainsFunc(m.Databases, func(d Database) bool { return len(d.VCFs) > 0 }):
		return 2
	}
	return 1
}

// MaxBytes limits a manifest's bytes. That is enough for about 200,000 databases.
const MaxBytes = 256 << 20

// checksumKey starts the manifest's last line. The checksum covers all bytes before it.
const checksumKey = `"crc32":`

// ErrNewer is wrapped by the error for a manifest of a later version.
var ErrNewer = errors.New("upgrade this program")

// Encode returns a manifest as JSON, with a line for each database.
func Encode(m *Manifest) ([]byte, error) {
	options := json.JoinOptions(json.Deterministic(true), jsontext.AllowInvalidUTF8(true))

	index, err := json.Marshal(m.Index, options)
	if err != nil {
		return nil, err
	}

	const head = "{\"version\":%d,\n\"serial\":%d,\n\"index\":%s,\n\"databases\":["
	text := fmt.Appendf(nil, head, m.version(), m.Serial, index)

	for i := range m.Databases {
		line, err := json.Marshal(&m.Databases[i], options)
		if err != nil {
			return nil, err
		}
		if i > 0 {
			text = append(text, ',')
		}
		text = append(text, '\n')
		text = append(text, line...)
	}

	text = append(text, "\n],\n"...)
	text = fmt.Appendf(text, "%s%d}\n", checksumKey, crc32.ChecksumIEEE(text))
	if len(text) > MaxBytes {
		return nil, fmt.Errorf("it would exceed %d MiB: use several folders", MaxBytes>>20)
	}
	return text, nil
}

// Decode reads and checks the bytes of a manifest. The paths of its files stay inside a folder.
func Decode(text []byte) (*Manifest, error) {
	var document struct {
		Version  int `json:"version"`
		Manifest `json:",inline"`
		Checksum uint32 `json:"crc32"`
	}
	err := json.Unmarshal(text, &document, json.RejectUnknownMembers(true))
	if err != nil || document.Version < 1 || document.Version > version {
		return nil, explain(text, err)
	}

	if err := document.Check(); err != nil {
		return nil, err
	}

	summed, _, hasChecksum := bytes.CutLast(text, []byte(checksumKey))
	if !hasChecksum || crc32.ChecksumIEEE(summed) != document.Checksum {
		return nil, errors.New("its checksum is wrong, so it was edited or damaged")
	}
	return &document.Manifest, nil
}

// explain returns the reason why text is no manifest of this version. cause may be nil.
func explain(text []byte, cause error) error {
	var head struct {
		Version int `json:"version"`
	}
	if err := json.Unmarshal(text, &head); err != nil {
		return err
	}

	switch {
	case head.Version > version:
		return fmt.Errorf("it has version %d, and this program reads version %d: %w", head.Version, version, ErrNewer)
	case head.Version < 1:
		return errors.New("it has no valid version, so origin load did not write it")
	}
	return cause
}
