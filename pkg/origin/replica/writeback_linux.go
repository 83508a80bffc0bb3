package replica

import (
	"os"

	"golang.org/x/sys/unix"
)

// startWriteback sends a part of a file to the disk without waiting. So the final Sync has little left to do.
func startWriteback(f *os.File, offset, length int64) {
	unix.SyncFileRange(int(f.Fd()), offset, length, unix.SYNC_FILE_RANGE_WRITE) // Sync reports any error
}
