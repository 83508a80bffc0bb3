package folder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"mirrornet/pkg/genome/genomedb/folder/sharing"
	"mirrornet/pkg/protocol/manifest"
)

// probeName is the name of a link that only tests a right. Clean deletes one that is left.
const probeName = ".new-0"

// Share lets the members of a folder's group take turns at changing it, for as long as the group may write the folder
// itself. Each Writer then leaves its directories, its lock and the manifest writable for the group.
func Share(dir string) error { return sharing.Mark(dir) }

// CheckWritable fails if this user lacks a right that Commit needs. A load can then end before it does any work.
func (w *Writer) CheckWritable() error {
	for _, dir := range []string{".", manifest.DatabasesDir, retiredDir} {
		const writeAndSearch = 0o3

		err := syscall.Access(w.join(dir), writeAndSearch)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return &fs.PathError{Op: "write", Path: w.join(dir), Err: err}
		}
	}
	if w.current == nil {
		return nil
	}

	// Linux refuses a link to another user's file, unless this user may write that file.
	probe := w.join(probeName)
	_ = os.Remove(probe)
	err := os.Link(w.join(manifest.Name), probe)
	_ = os.Remove(probe)

	// Any other failure, such as a full disk, need not stop a change that frees space.
	if !errors.Is(err, fs.ErrPermission) {
		return nil
	}

	// A file system without hard links gives the same error.
	if err := CheckLinks(w.join(".")); err != nil {
		return err
	}
	return fmt.Errorf("cannot keep a hard link to the manifest: %w",
		&fs.PathError{Op: "link", Path: w.join(manifest.Name), Err: fs.ErrPermission})
}

// ErrNoLinks is the error of [CheckLinks].
var ErrNoLinks = errors.New("a data folder needs hard links")

// CheckLinks fails if a directory is on a file system without hard links, such as SMB, exFAT or gcsfuse. It links a
// file of its own, so that no right is lacking. Clean deletes the file and the link if they are left.
func CheckLinks(dir string) error {
	own, err := os.CreateTemp(dir, ".new-*")
	if err != nil {
		return nil // a failure such as a full disk need not stop a change that frees space
	}
	own.Close()
	defer os.Remove(own.Name())

	link := own.Name() + "0"
	defer os.Remove(link)

	err = os.Link(own.Name(), link)
	if errors.Is(err, syscall.EPERM) || errors.Is(err, errors.ErrUnsupported) {
		return fmt.Errorf("%w, and the file system of %s has none", ErrNoLinks, dir)
	}
	return nil
}
