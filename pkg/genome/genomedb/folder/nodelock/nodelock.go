// Package nodelock keeps the writers on a cluster's nodes apart. On GPFS, flock excludes only the processes of one
// node, while the locks of fcntl reach all. So beside its flock, a writer calls [Take], and a reader [Share].
//
// On some file systems, no lock reaches another node. There, [ReplaceIf] lets at most one of two writers commit.
package nodelock

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// name is that of the lock's file. It is not the file of the flock, because the two kinds interact on NFS and SMB.
const name = ".node-lock"

// Take locks the directory of a file on which the caller holds a flock. It does not wait, and fails only if the lock
// has another holder.
func Take(flocked *os.File) (release func(), ok bool) {
	f, isWritable, err := open(flocked)

	// A full disk may refuse the file. The flock must then do, or nobody could remove a species to free some space.
	if err != nil {
		return func() {}, true
	}

	release = func() { _ = f.Close() } // nothing was written, and the lock ends in any case

	ok = tryLock(f, isWritable)
	if !ok {
		release()
		return nil, false
	}
	return release, true
}

// IsHeld reports whether the error of flock or fcntl means that the lock has another holder. SMB says so with EACCES,
// so err must not be one of open.
func IsHeld(err error) bool {
	return errors.Is(err, syscall.EWOULDBLOCK) || errors.Is(err, syscall.EACCES)
}

// open opens the lock's file, and creates it if needed.
func open(flocked *os.File) (f *os.File, isWritable bool, err error) {
	model, err := flocked.Stat()
	if err != nil {
		return nil, false, err
	}
	path := filepath.Join(filepath.Dir(flocked.Name()), name)

	// Only a new file is given rights, so that root never gives away the target of a symbolic link.
	f, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, model.Mode().Perm())
	if err == nil {
		copyRights(f, model)
		return f, true, nil
	}

	f, err = os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrPermission) { // it belongs to another user
		f, err = os.Open(path)
		return f, false, err
	}
	return f, true, err
}

// copyRights lets all who can use the flock's file use f too, whoever has made it and under whatever umask. Otherwise
// the backup of a service's user would fail after root has written to its folder.
//
// The lock works without these rights, so each step may fail: only root can give a file away, only a member can give it
// to a group, and some file systems have fixed rights.
func copyRights(f *os.File, model fs.FileInfo) {
	const unchanged = -1
	owner := model.Sys().(*syscall.Stat_t)

	_ = f.Chmod(model.Mode().Perm())
	_ = f.Chown(unchanged, int(owner.Gid))
	_ = f.Chown(int(owner.Uid), unchanged)
}
