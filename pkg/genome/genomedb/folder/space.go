package folder

import (
	"path/filepath"
	"syscall"
)

// FreeSpace returns the bytes that a file at path may take, or -1. The path need not exist.
func FreeSpace(path string) int64 {
	var system syscall.Statfs_t
	for syscall.Statfs(path, &system) != nil {
		parent := filepath.Dir(filepath.Clean(path))
		if parent == path {
			return -1
		}
		path = parent
	}

	if system.Blocks == 0 { // as in some network file systems
		return -1
	}
	return int64(system.Bavail) * int64(system.Bsize)
}
