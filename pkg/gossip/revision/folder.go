package revision

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"mirrornet/pkg/util/writefile"
)

const (
	recordExtension = ".json"
	// baselineFile holds the hash that the regions folder had when the current revision came into force.
	baselineFile = "regions-folder"
)

// A folder keeps one file for each record. The empty folder keeps nothing.
type folder string

func folderIn(state string) folder {
	if state == "" {
		return ""
	}
	return folder(filepath.Join(state, "revisions"))
}

func (f folder) path(name string) string { return filepath.Join(string(f), name) }

// load returns the valid records, and the names and errors of the others.
func (f folder) load(trust Verifier) (records []Record, ignored []ID, err error) {
	if f == "" {
		return nil, nil, nil
	}

	entries, err := os.ReadDir(string(f))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil
	}

	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), recordExtension) {
			continue
		}

		record, invalid := f.read(trust, entry.Name())
		if invalid != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", f.path(entry.Name()), invalid))
			ignored = append(ignored, ID(strings.TrimSuffix(entry.Name(), recordExtension)))
			continue
		}
		records = append(records, record)
	}
	return records, ignored, err
}

func (f folder) read(trust Verifier, name string) (Record, error) {
	text, err := os.ReadFile(f.path(name))
	if err != nil {
		return Record{}, err
	}

	var signed Signed
	if err := json.Unmarshal(text, &signed); err != nil {
		return Record{}, fmt.Errorf("the record is damaged: %w", err)
	}
	return trust.Open(signed)
}

func (f folder) save(r Record) error {
	if f == "" {
		return nil
	}

	text, err := json.Marshal(r.Signed)
	if err != nil {
		return err
	}
	return writefile.Replace(f.path(string(r.ID)+recordExtension), append(text, '\n'), 0o644)
}

// remove deletes a record. One that remains is dropped again after the next start.
func (f folder) remove(id ID) {
	if f != "" {
		_ = os.Remove(f.path(string(id) + recordExtension))
	}
}

// baseline returns "" if there is none.
func (f folder) baseline() string {
	if f == "" {
		return ""
	}

	text, _ := os.ReadFile(f.path(baselineFile))
	return strings.TrimSpace(string(text))
}

// saveBaseline ignores a failure, which can only cause a needless warning.
func (f folder) saveBaseline(hash string) {
	if f != "" && hash != f.baseline() {
		_ = writefile.Replace(f.path(baselineFile), []byte(hash+"\n"), 0o644)
	}
}
