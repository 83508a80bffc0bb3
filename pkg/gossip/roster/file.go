package roster

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/writefile"
)

const (
	fileName      = "members.json"
	formatVersion = 1
)

// document is the format of the file, of a handover, and of an exchange.
type document struct {
	Version int      `json:"version"`
	Nodes   []record `json:"nodes"`
}

func encode(records []record) []byte {
	data, _ := json.Marshal(document{Version: formatVersion, Nodes: records}) // valid records cannot fail
	return data
}

// decode returns the valid records of a document. If it skips some, it also returns errSkipped.
func decode(data []byte) (document, error) {
	var d document
	if err := json.Unmarshal(data, &d); err != nil {
		return document{}, err
	}
	if d.Version != formatVersion {
		return document{}, fmt.Errorf("its format has version %d, and this program reads version %d",
			d.Version, formatVersion)
	}

	count := len(d.Nodes)
	d.Nodes = slices.DeleteFunc(d.Nodes, func(r record) bool { return !r.valid() })
	if len(d.Nodes) < count {
		return d, errSkipped
	}
	return d, nil
}

var errSkipped = errors.New("some of its nodes are invalid")

func (r *Roster) path() string { return filepath.Join(r.config.State, fileName) }

// load reads the file and the predecessor's roster.
func (r *Roster) load() {
	const unusable = "cannot read all remembered nodes; the other nodes will supply them"

	if r.config.State != "" {
		data, err := textfile.Read(r.path())
		if err == nil {
			err = r.merge(data)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			r.config.Logger.Warn(unusable, "file", r.path(), "error", err)
			r.unreadable = true
		}
	}

	if r.config.Inherited != nil {
		if err := r.merge(r.config.Inherited); err != nil {
			r.config.Logger.Warn(unusable, "from", "the old process", "error", err)
		}
	}
}

// merge adds the valid records of a document.
func (r *Roster) merge(data []byte) error {
	d, err := decode(data)

	r.mu.Lock()
	defer r.mu.Unlock()

	now := time.Now()
	for _, received := range d.Nodes {
		r.records.merge(received, now)
	}
	return err
}

// Export returns the roster for another node, or for Config.Inherited.
func (r *Roster) Export() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.observe()
	return encode(r.records.list())
}

// save writes the file if the records have changed or the last try failed.
func (r *Roster) save() {
	if r.config.State == "" {
		return
	}

	r.saving.Lock()
	defer r.saving.Unlock()

	r.mu.Lock()
	r.observe()
	failedBefore := r.saveError != nil
	if !r.records.unsaved && !failedBefore {
		r.mu.Unlock()
		return
	}
	records := r.records.list()
	r.records.unsaved = false
	r.mu.Unlock()

	err := writefile.Replace(r.path(), append(encode(records), '\n'), 0o600)
	if err != nil && !failedBefore {
		r.config.Logger.Warn("cannot save the list of nodes, retrying", "error", err)
	}

	r.mu.Lock()
	r.saveError = err
	r.mu.Unlock()
}

// Lost reports whether the file was unreadable at the start, and the roster has learned of no other node since.
func (r *Roster) Lost() bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	for name := range r.records.byName {
		if name != r.config.Node {
			return false
		}
	}
	return r.unreadable
}

// SaveError returns the error of the last try to write the file.
func (r *Roster) SaveError() error {
	r.mu.Lock()
	defer r.mu.Unlock()

	return r.saveError
}
