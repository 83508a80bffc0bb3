package folder

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"slices"

	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/writefile"
)

const (
	// replicaName is the file that marks a replica, and tells which databases it holds.
	replicaName = "replica.json"
	// replicaVersion is the format of that file.
	replicaVersion = 1
)

// replicaFile is the content of replicaName. It cannot be replaced together with the manifest, so during a commit it
// describes both the old and the new state.
type replicaFile struct {
	Version int            `json:"version"`
	States  []replicaState `json:"states"` // the newest is first
}

// replicaState lists the databases that a replica holds of one manifest.
type replicaState struct {
	Manifest  string    `json:"manifest_sha256"`
	Databases []string  `json:"databases"`
	Gone      Selection `json:"gone,omitzero"`
}

// Selection holds species and kinds, as in the flags of a pull.
type Selection struct {
	Species []string `json:"species,omitempty"`
	Kinds   []string `json:"kinds,omitempty"`
}

// Gone returns the part of a replica's selection whose databases the publisher has removed.
func (h *holdings) Gone() Selection {
	if !h.IsReplica() {
		return Selection{}
	}
	return h.states[0].Gone
}

// holdings tells which databases of its manifest a folder holds.
type holdings struct {
	states []replicaState  // those of this manifest; empty unless the folder is a replica
	held   map[string]bool // by the first state
}

// IsReplica reports whether the manifest was pulled from another folder.
func (h *holdings) IsReplica() bool { return len(h.states) > 0 }

// Holds reports whether the folder has the file of a database that its manifest lists. Only a replica may lack one.
func (h *holdings) Holds(database string) bool { return !h.IsReplica() || h.held[database] }

func newHoldings(states ...replicaState) holdings {
	if len(states) == 0 {
		return holdings{}
	}
	return holdings{states: states, held: namesIn(states[:1])}
}

func namesIn(states []replicaState) map[string]bool {
	names := map[string]bool{}
	for _, s := range states {
		for _, name := range s.Databases {
			names[name] = true
		}
	}
	return names
}

// needed returns m without the databases that no reader of m can use. After an interrupted commit, readers of one
// manifest may have different states.
func (h *holdings) needed(m *manifest.Manifest) *manifest.Manifest {
	if !h.IsReplica() {
		return m
	}

	names := namesIn(h.states)
	part := m.Clone()
	part.Databases = slices.DeleteFunc(part.Databases, func(d manifest.Database) bool { return !names[d.Name] })
	return part
}

// readHoldings returns what a folder holds of an open manifest. A manifest that the replica's file does not describe
// was copied or loaded into the folder, and needs all its files.
func (r root) readHoldings(manifestFile *os.File) (holdings, error) {
	f, err := os.Open(r.join(replicaName))
	if errors.Is(err, fs.ErrNotExist) {
		return holdings{}, nil
	}
	if err != nil {
		return holdings{}, err
	}
	defer f.Close()

	states, err := decodeReplica(io.LimitReader(f, manifest.MaxBytes))
	if err != nil {
		return holdings{}, fmt.Errorf("%s: %w", f.Name(), err)
	}

	sum := sha256.New()
	if _, err := io.Copy(sum, io.NewSectionReader(manifestFile, 0, math.MaxInt64)); err != nil {
		return holdings{}, err
	}
	digest := hex.EncodeToString(sum.Sum(nil))

	states = slices.DeleteFunc(states, func(s replicaState) bool { return s.Manifest != digest })
	return newHoldings(states...), nil
}

func decodeReplica(r io.Reader) ([]replicaState, error) {
	var file replicaFile
	err := json.UnmarshalRead(r, &file)

	switch {
	case file.Version > replicaVersion:
		return nil, fmt.Errorf("it has version %d, and this program reads version %d: %w", file.Version,
			replicaVersion, manifest.ErrNewer)
	case err == nil && (file.Version != replicaVersion || len(file.States) == 0):
		err = errors.New("it has no valid version or no state")
	}

	if err != nil {
		return nil, fmt.Errorf("%w: delete it and run origin pull again", err)
	}
	return file.States, nil
}

// CheckOwn fails if the folder is a replica. Only its source may change it.
func (w *Writer) CheckOwn() error {
	if !w.IsReplica() {
		return nil
	}
	if w.IsArchive() {
		return fmt.Errorf("%s is an archive, which never changes: give --db the folder around it", w.root)
	}
	return fmt.Errorf("%s is a replica: change its source, and run origin pull again; its --species and --kinds select "+
		"the databases", w.root)
}

// commitReplica makes text the current manifest, byte for byte, atomically and durably. The folder must have the index
// and all databases except those that lacks names. text may be the current manifest.
func (w *Writer) commitReplica(text []byte, lacks []string, gone Selection) error {
	m, err := manifest.Decode(text)
	if err != nil {
		return fmt.Errorf("the new manifest of %s: %w", w.root, err)
	}

	state := newReplicaState(text, m, lacks)
	state.Gone = gone

	next := newHoldings(state)
	for _, f := range next.needed(m).Files() {
		if _, err := w.Stat(f); err != nil {
			return err
		}
	}

	if err := w.prepareCommit(); err != nil {
		return err
	}
	if err := w.writeReplica(append([]replicaState{state}, w.states...)); err != nil {
		return err
	}
	if err := writefile.Replace(w.join(manifest.Name), text, 0o644); err != nil {
		return err
	}
	w.current, w.holdings = m, next
	w.history = History{}

	// The commit has taken effect. A leftover state only keeps files until the next one.
	_ = w.writeReplica(next.states)
	return nil
}

func newReplicaState(text []byte, m *manifest.Manifest, lacks []string) replicaState {
	digest := sha256.Sum256(text)
	state := replicaState{Manifest: hex.EncodeToString(digest[:])}

	lacked := namesIn([]replicaState{{Databases: lacks}})
	for i := range m.Databases {
		name := m.Databases[i].Name
		if !lacked[name] {
			state.Databases = append(state.Databases, name)
		}
	}
	return state
}

func (w *Writer) writeReplica(states []replicaState) error {
	text, err := json.Marshal(replicaFile{Version: replicaVersion, States: states})
	if err != nil {
		return err
	}
	return writefile.Replace(w.join(replicaName), append(text, '\n'), 0o644)
}
