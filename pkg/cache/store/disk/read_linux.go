package disk

import (
	"unsafe"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/util/limit/budget"
)

// cacheAccess returns how the file system of dir can be read without waiting for a disk or a server.
func cacheAccess(dir string) readAccess {
	var info unix.Statfs_t
	if unix.Statfs(dir, &info) != nil {
		return mayBlock
	}

	switch uint32(info.Type) {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC:
		return pageCache
	case unix.TMPFS_MAGIC:
		return inMemory
	}
	return mayBlock
}

const (
	// resolveCached is RESOLVE_CACHED of openat2(2).
	resolveCached = 0x20
	// maxCachedRead limits the buffer that is wasted if the content is not cached.
	maxCachedRead = budget.FreeRead
)

// readCached reads up to length bytes of a file from the kernel's caches, and never waits for the disk. That saves the
// switch to another goroutine. It returns errNotCached if an ordinary read must do the work.
//
// The calls cannot block, so they bypass the scheduler. An ordinary one would wake its monitor thread.
func readCached(path string, access readAccess, offset, length int) (data []byte, used int64, err error) {
	how := unix.OpenHow{Flags: unix.O_RDONLY | unix.O_CLOEXEC | unix.O_NOFOLLOW | unix.O_NONBLOCK | unix.O_NOATIME}
	readFlags := 0
	if access == pageCache { // tmpfs never waits. It refuses RWF_NOWAIT, and does not cache the absence of a file.
		how.Resolve, readFlags = resolveCached, unix.RWF_NOWAIT
	}

	name, here := append(append(make([]byte, 0, 256), path...), 0), unix.AT_FDCWD
	fd, _, errno := unix.RawSyscall6(unix.SYS_OPENAT2, uintptr(here), uintptr(unsafe.Pointer(&name[0])),
		uintptr(unsafe.Pointer(&how)), unix.SizeofOpenHow, 0, 0)
	if errno == unix.ENOENT {
		return nil, 0, errno
	}
	if errno != 0 {
		return nil, 0, errNotCached
	}
	defer unix.RawSyscall(unix.SYS_CLOSE, fd, 0, 0)

	var info unix.Stat_t
	_, _, errno = unix.RawSyscall(unix.SYS_FSTAT, fd, uintptr(unsafe.Pointer(&info)), 0)
	size := min(int64(length), info.Size-int64(offset))
	if errno != 0 || !usageFrom(&info).regular || size <= 0 || size > maxCachedRead {
		return nil, 0, errNotCached
	}

	data = make([]byte, size)
	into := unix.Iovec{Base: &data[0]}
	into.SetLen(len(data))

	n, _, errno := unix.RawSyscall6(unix.SYS_PREADV2, fd, uintptr(unsafe.Pointer(&into)), 1, uintptr(offset), 0,
		uintptr(readFlags))
	if errno != 0 || int(n) != len(data) {
		return nil, 0, errNotCached
	}
	return data, info.Mtim.Nano(), nil
}
