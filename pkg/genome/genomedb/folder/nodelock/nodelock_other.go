//go:build !linux

package nodelock

import "os"

// tryLock takes no lock. The portable locks of fcntl belong to a process, and end when it closes any copy of the file.
func tryLock(*os.File, bool) bool { return true }

// Share takes no lock either.
func Share(*os.File) {}

// HasOtherHolder reports false.
func HasOtherHolder(*os.File) bool { return false }
