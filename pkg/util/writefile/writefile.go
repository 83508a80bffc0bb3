// Package writefile writes small files atomically and durably. Readers see either the old or the new content, and a
// completed write survives a crash of the machine.
package writefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Replace writes a file, replacing any existing one. It creates the directory if needed.
func Replace(path string, data []byte, perm fs.FileMode) error {
	return write(path, data, perm, os.Rename)
}

// Create writes a new file. If path exists, Create leaves it unchanged and returns an error that matches fs.ErrExist.
func Create(path string, data []byte, perm fs.FileMode) error {
	return write(path, data, perm, os.Link) // a link, unlike a rename, never replaces a file
}

// write writes data to a temporary file and calls publish to give it its final name.
func write(path string, data []byte, perm fs.FileMode, publish func(from, to string) error) error {
	dir := filepath.Dir(path)
	if err := makeFolder(dir); err != nil {
		return err
	}
	f, err := os.CreateTemp(dir, ".new-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name()) // no effect after a rename
	_, err = f.Write(data)
	if err := errors.Join(err, f.Chmod(perm), f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := publish(f.Name(), path); err != nil {
		if e, ok := errors.AsType[*os.LinkError](err); ok { // omit the temporary name from the message
			err = e.Err
		}
		return fmt.Errorf("%s: %w", path, err)
	}
	return SyncFolder(dir)
}

func makeFolder(dir string) error {
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return SyncFolder(filepath.Dir(dir))
}

// SyncFolder flushes a directory's entries to disk. It ignores file systems that do not support this.
func SyncFolder(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer d.Close()
	if err := d.Sync(); err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	return nil
}
