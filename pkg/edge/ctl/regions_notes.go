package ctl

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/writefile"
)

const (
	// notesFile is hidden, so that it is not read as a region's file.
	notesFile    = ".exported.json"
	notesVersion = 1
)

// exportNotes record the network's files on which a folder is based. They tell an edit from an outdated copy:
//
//	the folder's file   the network's file   export     apply
//	as noted            changed              replaces   refuses
//	edited              as noted             keeps      sends
//	edited              changed              keeps      warns and sends
//
// The zero value stands for a folder without notes, all of whose files count as edited.
type exportNotes struct {
	Version int `json:"version"`
	// Revision and Keys identify the network. Revision is empty before the first one.
	Revision revision.ID       `json:"revision,omitempty"`
	Keys     revision.Keys     `json:"operator_keys,omitempty"`
	Hashes   map[string]string `json:"files"` // by the names in [revision.Files]
}

func newNotes(o revision.Overview, id revision.ID, files revision.Files) exportNotes {
	notes := exportNotes{Version: notesVersion, Revision: id, Keys: o.Trust.Keys, Hashes: map[string]string{}}
	for name, text := range files {
		notes.Hashes[name] = digest([]byte(text))
	}
	return notes
}

// readNotes returns a folder's notes, and whether it has any. Those of another or a lost network count for nothing,
// because the folder may then be the only copy of that network's files.
func readNotes(cl *client, dir string, o revision.Overview) (notes exportNotes, found bool, err error) {
	path := filepath.Join(dir, notesFile)
	data, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return exportNotes{}, false, nil
	}

	if err == nil {
		notes, err = parseNotes(data)
	}
	if err != nil {
		return exportNotes{}, true, fmt.Errorf("cannot read the notes of the export in %s: %w; delete that file, and "+
			"check the folder with edge regions apply --dry-run", path, err)
	}

	notes, err = notes.sharedWith(cl, o)
	return notes, true, err
}

func parseNotes(data []byte) (notes exportNotes, err error) {
	if err := json.Unmarshal(data, &notes); err != nil {
		return exportNotes{}, err
	}
	if notes.Version != notesVersion {
		return exportNotes{}, fmt.Errorf("they have the format %d instead of %d", notes.Version, notesVersion)
	}
	return notes, nil
}

// sharedWith returns the notes of the latest files from which both the folder and the network descend. So a file counts
// as edited if the network's history lacks its text, because the folder may have the only copy.
func (n exportNotes) sharedWith(cl *client, o revision.Overview) (exportNotes, error) {
	id, isShared := n.sharedRevision(o)
	if !isShared {
		return exportNotes{}, nil
	}
	if id == n.Revision {
		return n, nil
	}

	record, err := fetchRevision(cl, o, o.Verifier(), string(id))
	if err != nil {
		return exportNotes{}, err
	}
	return newNotes(o, id, record.Revision.Files), nil
}

// sharedRevision returns the latest revision from which both the folder and the network descend.
func (n exportNotes) sharedRevision(o revision.Overview) (id revision.ID, found bool) {
	// Without a revision, nothing tells a changed network from one that was restored from a backup.
	if len(o.History) == 0 {
		return "", false
	}

	listed := map[revision.ID]revision.Entry{}
	for _, e := range o.History {
		listed[e.ID] = e
	}

	// The changes of a lost revision are not part of the network.
	id = n.Revision
	for listed[id].Fate == revision.Lost {
		id = listed[id].Parent
	}
	if _, isListed := listed[id]; isListed {
		return id, true
	}

	if !slices.ContainsFunc(n.Keys, o.AllKeys().Has) {
		return "", false
	}

	oldest := o.History[0]
	for listed[oldest.Parent].ID != "" {
		oldest = listed[oldest.Parent]
	}

	// The first revision has the files that the network had before it.
	if oldest.Parent == "" {
		return oldest.ID, n.Revision == ""
	}

	// The history has dropped its oldest entries.
	return n.Revision, numberOf(n.Revision) < numberOf(oldest.ID)
}

// numberOf returns 0 for the time before the first revision.
func numberOf(id revision.ID) int {
	digits, _, _ := strings.Cut(string(id), "-")
	number, _ := strconv.Atoi(digits)
	return number
}

func (n exportNotes) write(dir string) error {
	data, err := json.MarshalIndent(n, "", "  ")
	if err != nil {
		return err
	}
	return writefile.Replace(filepath.Join(dir, notesFile), append(data, '\n'), 0o644)
}

// have reports whether text is the noted version of a file.
func (n exportNotes) have(name, text string) bool { return n.Hashes[name] == digest([]byte(text)) }

// checkNothingUndone returns an error if an apply of the files would undo a change although nobody has asked for that.
// Announced regions are left out, because their files are no operator's work.
func (n exportNotes) checkNothingUndone(files revision.Files, base *revision.Base, warnings io.Writer) error {
	if n.Hashes == nil {
		return nil
	}

	var problems []error
	for _, name := range slices.Sorted(maps.Keys(base.Files)) {
		current := base.Files[name]
		text, inFolder := files[name]
		_, noted := n.Hashes[name]

		switch {
		case text == current || n.have(name, current):
		case !inFolder && !noted: // it may have come through git, and been deleted on purpose
			fmt.Fprintf(warnings, "warning: %s has been added to the network since the export; the folder lacks it, so "+
				"the region is removed\n", name)
		case inFolder && n.have(name, text):
			problems = append(problems, fmt.Errorf("%s has changed in the network since the export", name))
		default:
			fmt.Fprintf(warnings, "warning: %s has changed both in the folder and in the network; the folder wins\n", name)
		}
	}

	if base.Current.ID == "" {
		return errors.Join(problems...)
	}

	for _, removed := range base.Current.Revision.Removed {
		name := revision.FileName(removed)
		if files.Has(removed) && n.have(name, files[name]) {
			problems = append(problems, fmt.Errorf("%s has been removed from the network since the export; delete it", name))
		}
	}
	return errors.Join(problems...)
}
