package nodelock

import (
	"os"

	"golang.org/x/sys/unix"
)

// tryLock locks a file until it is closed. It returns false only if the lock has another holder, so that a file system
// without these locks still works with flock.
func tryLock(f *os.File, isWritable bool) bool {
	if isWritable {
		err := unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
		return !IsHeld(err)
	}

	// A file that is open only for reading allows only a shared lock. That excludes the users who may write it.
	err := unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_RDLCK})
	if err != nil {
		return !IsHeld(err)
	}

	// Another user may hold a shared lock too. At least one of the two then sees the other's.
	return !HasOtherHolder(f)
}

// Share gives a reader's file a shared lock until it is closed. Where that fails, the reader's flock must do.
func Share(f *os.File) {
	_ = unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_RDLCK})
}

// HasOtherHolder reports whether a file has a lock of fcntl through another descriptor, on any node.
func HasOtherHolder(f *os.File) bool {
	other := unix.Flock_t{Type: unix.F_WRLCK}
	err := unix.FcntlFlock(f.Fd(), unix.F_OFD_GETLK, &other)
	return err == nil && other.Type != unix.F_UNLCK
}
