package disk

import "golang.org/x/sys/unix"

// This file decides how much of its file system the disk tier may take.

// fileSystem is the state of the tier's file system.
type fileSystem struct {
	size, free         int64 // in bytes, without what is reserved for root
	inodes, freeInodes int64
}

func (f diskFolder) fileSystem() (_ fileSystem, known bool) {
	var info unix.Statfs_t
	if unix.Statfs(f.root, &info) != nil || info.Blocks == 0 {
		return fileSystem{}, false
	}

	block := int64(info.Bsize)
	used, free := int64(info.Blocks-info.Bfree)*block, int64(info.Bavail)*block
	return fileSystem{size: used + free, free: free, inodes: int64(info.Files), freeInodes: int64(info.Ffree)}, true
}

// isShortOfInodes reports whether records of one block would use up the inodes before the space. That is never so on
// XFS and ZFS, which make inodes from free space, and so state fewer in all as they fill.
func (s fileSystem) isShortOfInodes() bool {
	return s.inodes > 0 && s.freeInodes >= 0 && s.freeInodes < s.free/diskBlock
}

// spare returns the space by which the tier may grow. It leaves some blocks and inodes for logs and the node's state.
func (s fileSystem) spare() int64 {
	beyondMargin := func(free, all int64) int64 { return max(0, free-min(all/50, 256<<20)) }

	if s.isShortOfInodes() {
		return min(beyondMargin(s.free, s.size), beyondMargin(s.freeInodes*diskBlock, s.inodes*diskBlock))
	}
	return beyondMargin(s.free, s.size)
}

// limitOnDisk lowers a limit of the tier to the size at which its file system makes it evict.
func (w *diskWriter) limitOnDisk(limit int64) int64 {
	if w.config.KeepWhenFull {
		return w.shareOfDisk(limit)
	}
	return w.roomOnDisk(limit)
}

// roomOnDisk lowers a limit of the tier to what the file system has room for.
func (w *diskWriter) roomOnDisk(limit int64) int64 {
	system, known := w.folder.fileSystem()
	if !known {
		return limit
	}
	return min(limit, max(0, w.ledger.bytes()+system.spare()-w.config.Headroom))
}

// shareOfDisk lowers a limit of the tier to nine tenths of the file system, however much of that others use.
func (w *diskWriter) shareOfDisk(limit int64) int64 {
	system, known := w.folder.fileSystem()
	if !known {
		return limit
	}

	// A dataset of ZFS shrinks when others fill its pool.
	w.diskSize = max(w.diskSize, system.size)
	limit = min(limit, w.diskSize/10*9)

	if !system.isShortOfInodes() {
		return limit
	}

	unusedInodes := system.inodes/10*9 - w.ledger.inodes()
	return min(limit, max(0, w.ledger.bytes()+unusedInodes*diskBlock))
}

// isCrowdedOut reports whether a tier that keeps its records has no room on its file system for more bytes.
func (w *diskWriter) isCrowdedOut(bytes int64) bool {
	if !w.config.KeepWhenFull {
		return false
	}

	// A record needs one inode, whatever its size.
	system, known := w.folder.fileSystem()
	return known && (system.spare() < diskBlock || system.free < bytes)
}
