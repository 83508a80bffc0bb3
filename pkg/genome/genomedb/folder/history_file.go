package folder

import (
	"bytes"
	"crypto/sha256"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"mirrornet/pkg/genome/genomedb/folder/sharing"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/writefile"
)

const (
	// historyName lies among the replaced manifests, as the kept ones do. So a program that knows no history deletes
	// it together with the files that it names, and spares those that an origin serves.
	historyName = retiredDir + "/history.json"
	// historyVersion is the format of that file.
	historyVersion = 1
	// versionWithSpared replaces it while a release is spared. A program that reads only version 1 would delete that.
	versionWithSpared = 2
)

// historyFile is the content of historyName. It cannot be replaced together with the signature, so a publication
// stores both the old and the new state.
type historyFile struct {
	Version int            `json:"version"`
	States  []historyState `json:"states"`
}

// historyState is a stored [History]. It names each release by the digest of its manifest.
type historyState struct {
	Signature string               `json:"signature"`
	Published string               `json:"published,omitempty"` // empty if the publication keeps no history
	Previous  []string             `json:"previous,omitempty"`
	Withdrawn []string             `json:"withdrawn,omitempty"`
	Spared    []string             `json:"spared,omitempty"`
	Dates     map[string]time.Time `json:"dates,omitempty"` // by digest
	Trimmed   bool                 `json:"trimmed,omitzero"`
	Changed   time.Time            `json:"changed,omitzero"`
}

var digestForm = regexp.MustCompile(`^[0-9a-f]{16}$`)

func digest(content []byte) string {
	sum := sha256.Sum256(content)
	return fmt.Sprintf("%x", sum[:8])
}

// keptPath returns the path of the manifest with a digest.
func keptPath(digest string) string { return retiredDir + "/kept-" + digest + ".json" }

// Stamp holds the two small files that decide what a folder has published. Stamps can be compared with ==.
type Stamp struct{ signature, history string }

// ReadStamp returns the Stamp of a folder. That of a folder without a signature or a history is zero.
func ReadStamp(dir string) (Stamp, error) {
	// The signature is read first, because the history's file learns of each signature before the folder gets it.
	signature, err := os.ReadFile(filepath.Join(dir, manifest.SignatureName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Stamp{}, err
	}

	// A directory that others may not search has no history, because makeRetiredDir would have opened it to them.
	path := filepath.Join(dir, historyName)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrPermission) {
		return Stamp{signature: string(signature)}, nil
	}

	history, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Stamp{}, err
	}
	return Stamp{string(signature), string(history)}, nil
}

// state returns the stored state that applies. There is none if another program has signed the folder since.
func (s Stamp) state() (_ historyState, found bool, _ error) {
	if s.history == "" {
		return historyState{}, false, nil
	}

	var file historyFile
	err := json.Unmarshal([]byte(s.history), &file)
	switch {
	case file.Version > versionWithSpared:
		return historyState{}, false, fmt.Errorf("it has version %d, and this program reads version %d: %w",
			file.Version, versionWithSpared, manifest.ErrNewer)
	case err != nil:
		return historyState{}, false, err
	case file.Version < historyVersion:
		return historyState{}, false, errors.New("it has no valid version")
	}

	signature := digest([]byte(s.signature))
	i := slices.IndexFunc(file.States, func(state historyState) bool { return state.Signature == signature })
	if i < 0 {
		return historyState{}, false, nil
	}

	state := file.States[i]
	for _, name := range state.digests() {
		if !digestForm.MatchString(name) {
			return historyState{}, false, fmt.Errorf("%q names no manifest", name)
		}
	}
	return state, true, nil
}

// digests lists the releases. A spared one may occur twice.
func (s historyState) digests() []string {
	if s.Published == "" {
		return nil
	}
	return slices.Concat([]string{s.Published}, s.Previous, s.Withdrawn, s.Spared)
}

// explainHistory adds the remedy to an error in a folder's history.
func (r root) explainHistory(err error) error {
	if errors.Is(err, manifest.ErrNewer) || errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%s: %w", r.join(historyName), err)
	}
	return fmt.Errorf("%s: %w: restore the folder, or delete that file, which gives up the kept releases and lets "+
		"an origin serve the unpublished loads", r.join(historyName), err)
}

// readHistory returns the history of a folder that is no replica.
func (r root) readHistory(stamp Stamp) (History, error) {
	state, found, err := stamp.state()
	if err != nil {
		return History{}, r.explainHistory(err)
	}

	h := History{signature: digest([]byte(stamp.signature)), isStored: found, isTrimmed: state.Trimmed,
		changed: state.Changed}
	if !found {
		h.Published, err = r.unrecordedPublication(stamp)
		return h, err
	}

	releases := map[string]*Release{}
	for _, name := range state.digests() {
		release, err := r.readRelease(keptPath(name))
		if err != nil {
			return History{}, r.explainHistory(err)
		}

		// The file's own time is lost in a copy of the folder, but not every version has recorded the date.
		if date, isRecorded := state.Dates[name]; isRecorded {
			release.Date = date
		}
		releases[name] = release
	}

	if len(releases) > 0 {
		h.Published = releases[state.Published]
		h.Previous = lookUp(releases, state.Previous)
		h.Withdrawn = lookUp(releases, state.Withdrawn)
		h.Spared = lookUp(releases, state.Spared)
	}
	return h, nil
}

// unrecordedPublication returns the current manifest if it was published here, and otherwise nil. That begins the
// history of a folder that lacks the history's file, such as a backup without hidden files.
func (r root) unrecordedPublication(stamp Stamp) (*Release, error) {
	if stamp.signature == "" {
		return nil, nil
	}

	current, err := r.readRelease(manifest.Name)
	if err != nil || !bytes.Equal(r.signatureOf(current.text), []byte(stamp.signature)) {
		return nil, err
	}

	// A former replica has a signature but no compressed copies. Its owner has never published, and may have no key.
	isCompressed := slices.ContainsFunc(current.Files(), r.hasCompressed)
	if !isCompressed {
		return nil, nil
	}
	return current, nil
}

func (r root) readRelease(path string) (*Release, error) {
	text, err := os.ReadFile(r.join(path))
	if err != nil {
		return nil, err
	}

	m, err := manifest.Decode(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.join(path), err)
	}
	return &Release{m, r.modTimeOf(path), text}, nil
}

// modTimeOf returns the time at which a file of the folder was written, or the present if that is unknown.
func (r root) modTimeOf(path string) time.Time {
	info, err := os.Stat(r.join(path))
	if err != nil {
		return time.Now()
	}
	return info.ModTime()
}

// History reads the folder's history as it is now. A replica has none.
func (s *Snapshot) History() (History, error) {
	if s.IsReplica() {
		return History{}, nil
	}

	for {
		stamp, err := ReadStamp(string(s.root))
		if err != nil {
			return History{}, err
		}

		h, err := s.readHistory(stamp)
		if s.stillHas(stamp) {
			return h, err
		}
	}
}

// stillHas reports whether no Writer has changed the folder's stamp.
func (r root) stillHas(stamp Stamp) bool {
	now, err := ReadStamp(string(r))
	return err == nil && now == stamp
}

// storeHistory makes h the folder's history. Each of later applies once the folder has its signature.
func (w *Writer) storeHistory(h History, later ...History) error {
	if err := w.makeRetiredDir(); err != nil {
		return err
	}

	// A return to a release without databases would serve nothing.
	isEmpty := func(r *Release) bool { return len(r.Databases) == 0 }

	all := append([]History{h}, later...)
	file := historyFile{Version: historyVersion}
	for i := range all {
		one := &all[i]
		one.Previous = slices.DeleteFunc(slices.Clone(one.Previous), isEmpty)
		one.Withdrawn = slices.DeleteFunc(slices.Clone(one.Withdrawn), isEmpty)
		one.Spared = slices.DeleteFunc(slices.Clone(one.Spared), isEmpty)
		one.isStored = true

		if len(one.Spared) > 0 {
			file.Version = versionWithSpared
		}

		for _, r := range one.Releases() {
			if err := w.storeRelease(r); err != nil {
				return err
			}
		}
		file.States = append(file.States, one.state())
	}

	text, err := json.Marshal(file, json.Deterministic(true))
	if err != nil {
		return err
	}

	// Where no lock reaches other machines, a Writer there may have stored a later history.
	if err := w.checkUnchanged(); err != nil {
		return err
	}

	path := w.join(historyName)
	if err := writefile.Replace(path, append(text, '\n'), sharing.FileMode(path)); err != nil {
		return err
	}
	w.history = all[0]
	return nil
}

// makeRetiredDir lets all users read the directory, whatever the umask, as they may read the manifest. An origin often
// has another user than the publisher, and must find the history.
func (w *Writer) makeRetiredDir() error {
	const othersRead = 0o055

	dir := w.join(retiredDir)
	if err := sharing.MkdirAll(dir); err != nil {
		return err
	}

	info, err := os.Stat(dir)
	if err != nil || info.Mode()&othersRead == othersRead {
		return err
	}

	_ = os.Chmod(dir, info.Mode()|othersRead) // some file systems have fixed rights
	return nil
}

// storeRelease writes the manifest of a kept release. It leaves an existing one alone, because readers lock that.
func (w *Writer) storeRelease(r *Release) error {
	path := w.join(keptPath(digest(r.text)))
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return writefile.Replace(path, r.text, sharing.FileMode(path))
}

func (h History) state() historyState {
	digests := func(releases []*Release) (names []string) {
		for _, r := range releases {
			names = append(names, digest(r.text))
		}
		return names
	}

	s := historyState{Signature: h.signature}
	if h.Published == nil {
		return s
	}

	s.Published = digest(h.Published.text)
	s.Previous, s.Withdrawn = digests(h.Previous), digests(h.Withdrawn)
	s.Spared = digests(h.Spared)
	s.Trimmed, s.Changed = h.isTrimmed, h.changed

	s.Dates = map[string]time.Time{}
	for _, r := range h.Releases() {
		s.Dates[digest(r.text)] = r.Date.UTC().Truncate(time.Second)
	}
	return s
}

// paths lists the files that store the history.
func (h History) paths() (paths []string) {
	if !h.isStored {
		return nil
	}

	for _, name := range h.state().digests() {
		paths = append(paths, keptPath(name))
	}
	return append(paths, historyName)
}
