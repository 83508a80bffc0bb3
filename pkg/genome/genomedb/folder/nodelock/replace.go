package nodelock

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"mirrornet/pkg/util/writefile"
)

// ErrOtherWriter tells that two writers have held a directory's locks at the same time.
var ErrOtherWriter = errors.New("another loader has changed the folder meanwhile, because the file system's locks do " +
	"not reach other machines: run one load at a time")

// temporaryName matches the names under which [ReplaceIf] and [writefile.Replace] write.
var temporaryName = regexp.MustCompile(`^\.new-\d+$`)

// ReplaceIf is like [writefile.Replace], but calls check at the last moment, and leaves the file unchanged if that
// fails. It needs no lock: no other call for that directory succeeds between the check and the replacement, though both
// may fail.
func ReplaceIf(path string, data []byte, perm fs.FileMode, check func() error) error {
	dir := filepath.Dir(path)

	f, err := os.CreateTemp(dir, ".new-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name()) // no effect after the rename

	_, err = f.Write(data)
	if err := errors.Join(err, f.Chmod(perm), f.Sync(), f.Close()); err != nil {
		return err
	}

	// Of two overlapping calls, at least one finds the other's temporary file, whose rename then fails.
	if err := removeTemporaries(dir, filepath.Base(f.Name())); err != nil {
		return err
	}
	if err := check(); err != nil {
		return err
	}

	err = os.Rename(f.Name(), path)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s: %w", path, ErrOtherWriter)
	}
	if err != nil {
		return err
	}
	return writefile.SyncFolder(dir)
}

// StopReplacements makes the calls of [ReplaceIf] fail that are under way in a directory.
func StopReplacements(dir string) error { return removeTemporaries(dir, "") }

func removeTemporaries(dir, except string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}

	for _, e := range entries {
		if e.Name() == except || !temporaryName.MatchString(e.Name()) {
			continue
		}

		// A file that is gone has been renamed or given up, and the caller's check sees which.
		err := os.Remove(filepath.Join(dir, e.Name()))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
