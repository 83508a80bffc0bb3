package ctl

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"mirrornet/pkg/util/writefile"
)

const (
	journalFile    = ".unfinished-setup"
	journalVersion = 1
)

// A journal lets edge init or edge join be repeated after a kill. It lies in the target folder until the set-up ends.
type journal struct {
	Version int `json:"version"`
	// Command is a digest of the flags and the invitation's ID.
	Command string `json:"command"`
	// Claim proves to the inviting node that this machine was the one that redeemed the token.
	Claim []byte `json:"claim"`
	// Files holds the digests of what the command was about to write, by file name.
	Files map[string][]string `json:"files"`

	dir   string
	found bool // an earlier run left it
}

func digest(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

// readJournal returns the journal of an earlier run, or else a new one.
func readJournal(dir string) (*journal, error) {
	j := &journal{Version: journalVersion, Claim: []byte(rand.Text()), Files: map[string][]string{}, dir: dir}

	data, err := os.ReadFile(j.path())
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return j, nil
	} else if err != nil {
		return nil, err
	}

	if json.Unmarshal(data, j) != nil || j.Version != journalVersion || j.Files == nil {
		return nil, fmt.Errorf("%s is damaged or comes from a newer version; remove it", j.path())
	}
	j.found = true
	return j, nil
}

func (j *journal) path() string { return filepath.Join(j.dir, journalFile) }

func (j *journal) save() error {
	data, err := json.Marshal(j)
	if err != nil {
		return err
	}
	return writefile.Replace(j.path(), data, ownerMode)
}

// note saves that a file is about to be written.
func (j *journal) note(f newFile) error {
	j.Files[f.name] = append(j.Files[f.name], digest(f.data))
	return j.save()
}

// removeLeftovers deletes the files of an earlier run, except those that were changed since.
func (j *journal) removeLeftovers() error {
	if !j.found {
		return nil
	}

	lock, err := lockFolder(j.dir)
	if err != nil {
		return err
	}
	defer lock.Close()

	for name, digests := range j.Files {
		path := filepath.Join(j.dir, name)
		data, err := os.ReadFile(path)
		if err != nil || !filepath.IsLocal(name) || !slices.Contains(digests, digest(data)) {
			continue
		}

		if err := os.Remove(path); err != nil {
			return err
		}
	}
	clear(j.Files)

	for _, pattern := range []string{".new-*", "regions/.new-*"} { // the temporary files of package writefile
		names, _ := fs.Glob(os.DirFS(j.dir), pattern)
		for _, name := range names {
			os.Remove(filepath.Join(j.dir, name))
		}
	}
	return nil
}

// lockFolder tells a running set-up from a killed one. Closing the file ends the lock.
func lockFolder(dir string) (*os.File, error) {
	folder, err := os.Open(dir)
	if err != nil {
		return nil, err
	}

	err = syscall.Flock(int(folder.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) { // other errors come from file systems without locks
		folder.Close()
		return nil, fmt.Errorf("another edge init or edge join is writing to %s; wait for it", dir)
	}
	return folder, nil
}
