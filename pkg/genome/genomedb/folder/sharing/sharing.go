// Package sharing lets the members of a group take turns at changing one data folder.
//
// A folder is shared while it has the mark of [Mark] and its group may write it. Whatever a colleague's load must change
// in it then gets the group's right to write, whatever the umask. Otherwise one user could lock out all others. That
// gives the group no new power, because it can replace each entry of the folder anyway.
package sharing

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

const (
	markName = ".shared"

	groupWrites fs.FileMode = 0o020
	groupUses   fs.FileMode = 0o070
)

// Mark shares a folder, if its group may write it.
func Mark(dir string) error {
	info, err := os.Stat(dir)
	if err != nil || info.Mode()&groupWrites == 0 {
		return err
	}

	// New files then get the folder's group, not their user's. Only the folder's owner can arrange that.
	if info.Mode()&fs.ModeSetgid == 0 {
		_ = os.Chmod(dir, info.Mode()|fs.ModeSetgid)
	}

	mark, err := os.OpenFile(filepath.Join(dir, markName), os.O_RDONLY|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	return mark.Close()
}

// Is reports whether a folder is shared.
func Is(dir string) bool {
	if _, err := os.Lstat(filepath.Join(dir, markName)); err != nil {
		return false
	}

	info, err := os.Stat(dir)
	return err == nil && info.Mode()&groupWrites != 0
}

// covers reports whether a path lies in a shared folder.
func covers(path string) bool {
	parent := filepath.Dir(path)
	return parent != path && (Is(parent) || covers(parent))
}

// FileMode returns the mode for a file that colleagues must lock or link to. Both can need the right to write.
func FileMode(path string) fs.FileMode {
	if covers(path) {
		return 0o664
	}
	return 0o644
}

// MkdirAll is like [os.MkdirAll] with the mode 0o755. In a shared folder, the group may write the new directories.
func MkdirAll(path string) error {
	path = filepath.Clean(path)
	if !covers(path) {
		return os.MkdirAll(path, 0o755)
	}

	if err := MkdirAll(filepath.Dir(path)); err != nil {
		return err
	}

	err := os.Mkdir(path, 0o775)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}

	info, err := os.Stat(path)
	if err != nil || info.Mode()&groupUses == groupUses {
		return err
	}
	return os.Chmod(path, info.Mode()|groupUses)
}
