package folder

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"mirrornet/pkg/genome/genomedb/folder/nodelock"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/writefile"
)

// removalBatch returns the most files that a removal holds open. Each batch ends with a read of the whole manifest, so
// it is large. But that read needs descriptors too, and so do the clients of a replica.
func removalBatch() int {
	var files syscall.Rlimit
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files) // cannot fail for this resource

	return max(1, int(files.Cur/8))
}

// checkAlone stops the commits that other Writers have under way, and fails if one of them has committed.
func (w *Writer) checkAlone() error {
	if err := nodelock.StopReplacements(string(w.root)); err != nil {
		return err
	}
	return w.checkUnchanged()
}

// remove deletes files by their relative paths. Where no lock reaches other machines, a Writer there may commit one of
// them at any moment before its deletion. So they stay open until that is ruled out, and can be written back.
func (w *Writer) remove(paths []string) (err error) {
	held := map[string]*os.File{}
	for _, p := range paths {
		// A file that cannot be read must go all the same. Without O_NONBLOCK, opening a named pipe waits for a writer.
		if f, err := os.OpenFile(w.join(p), os.O_RDONLY|syscall.O_NONBLOCK, 0); err == nil {
			defer f.Close()
			held[p] = f
		}

		removeErr := os.Remove(w.join(p))
		if !errors.Is(removeErr, fs.ErrNotExist) { // checkAlone has removed the temporary files
			err = errors.Join(err, removeErr)
		}
	}

	aloneErr := w.checkAlone()
	if errors.Is(aloneErr, nodelock.ErrOtherWriter) {
		err = errors.Join(err, w.restoreCommitted(held))
	}
	return errors.Join(aloneErr, err)
}

// restoreCommitted writes back those of the deleted files that the manifest on the disk names.
func (w *Writer) restoreCommitted(deleted map[string]*os.File) error {
	now, err := readManifestAt(w.join(manifest.Name))
	if err != nil {
		return err
	}

	for _, f := range now.FilesAndCopies() {
		if content, ok := deleted[f.Path]; ok {
			err = errors.Join(err, restore(w.Path(f), content))
		}
	}
	return err
}

// restore writes a file under its final name, because other Writers delete temporary files. Its size tells readers
// whether it is whole.
func restore(path string, content io.Reader) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)

	// The other Writer has added it again.
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}

	_, err = io.Copy(f, content)
	return errors.Join(err, f.Chmod(0o644), f.Sync(), f.Close(), writefile.SyncFolder(filepath.Dir(path)))
}
