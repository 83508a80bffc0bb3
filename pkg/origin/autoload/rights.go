package autoload

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"mirrornet/pkg/genome/genomedb/folder"
)

// Who may add to a folder of the cache:
//
//	the folder                                        its group may write it
//	has its first data                                if the umask of the user who made it allows that
//	has no data yet, in a cache that a group shares   always, so that a failed first load locks nobody out
//
// All that a load makes in a folder follows the folder's own rights; see [folder.Share].

const (
	groupWrites = 0o020
	groupUses   = 0o070
)

// makeFolder creates the order's folder if needed. It changes the umask, which only a loader's own process may do.
func (l *loader) makeFolder() error {
	if !l.InCache {
		return os.MkdirAll(l.Dir, 0o777)
	}

	umask := syscall.Umask(0)
	syscall.Umask(umask)

	_, err := os.Stat(l.Dir)
	isAbsent := errors.Is(err, fs.ErrNotExist)
	if isAbsent && isGroupsCache(filepath.Dir(filepath.Clean(l.Dir))) {
		l.withheld = fs.FileMode(umask & groupUses)
		syscall.Umask(umask &^ groupUses)
	}
	if err := os.MkdirAll(l.Dir, 0o777); err != nil {
		return err
	}

	info, err := os.Stat(l.Dir)
	if err != nil || info.Mode()&groupWrites == 0 {
		return err
	}

	// The group's rights are then there from each file's creation on, wherever the load is killed.
	syscall.Umask(umask &^ groupUses)
	return folder.Share(l.Dir)
}

// isGroupsCache reports whether a group may write a cache, and is given the new folders in it.
func isGroupsCache(dir string) bool {
	const needed = fs.ModeSetgid | groupWrites

	info, err := os.Stat(dir)
	return err == nil && info.Mode()&needed == needed
}

// applyUmask takes back the rights that a new folder had only until its first data. If that fails, the group keeps a
// right that it has to the whole cache anyway.
func (l *loader) applyUmask() {
	if l.withheld == 0 {
		return
	}

	_ = filepath.Walk(l.Dir, func(path string, info fs.FileInfo, err error) error {
		switch {
		case err != nil:
			return nil
		case info.IsDir():
			_ = os.Chmod(path, info.Mode()&^l.withheld)
		case info.Mode().IsRegular(): // data files are readable under any umask
			_ = os.Chmod(path, info.Mode()&^(l.withheld&groupWrites))
		}
		return nil
	})
}
