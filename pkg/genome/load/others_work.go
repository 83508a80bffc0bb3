package load

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"mirrornet/pkg/genome/genomedb/folder/sharing"
)

// droppedPrefix begins the name of unfinished work that only waits for its deletion.
const droppedPrefix = partialDir + "-dropped-"

// dropOthersWork gives up what another user's load has left in a shared folder. This user could not finish its files.
func (c *change) dropOthersWork() error {
	if !sharing.Is(c.dir) {
		return nil
	}

	// A rename needs no right to the directory itself, so it also clears the way of work that only its owner can delete.
	if isOthers(c.path()) {
		if err := os.Rename(c.path(), filepath.Join(c.dir, droppedPrefix+rand.Text())); err != nil {
			return err
		}
	}

	dropped, _ := fs.Glob(os.DirFS(c.dir), droppedPrefix+"*")
	for _, name := range dropped {
		_ = os.RemoveAll(filepath.Join(c.dir, name)) // what stays is deleted by its owner's next load
	}
	return nil
}

// isOthers reports whether a directory holds anything that this user cannot treat as their own. It tries the rights,
// because some network file systems show one owner for all files.
func isOthers(dir string) bool {
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			const allRights = 0o7
			return syscall.Access(path, allRights)
		}

		info, err := entry.Info()
		if err != nil || !info.Mode().IsRegular() {
			return err
		}
		return os.Chmod(path, info.Mode()) // only the owner may
	})
	return errors.Is(err, fs.ErrPermission)
}
