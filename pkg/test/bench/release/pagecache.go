//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// limitPageCache empties the page cache of a data folder whenever the process has read allowance bytes from disk, until
// ctx ends. A container's memory limit has that effect, and this needs no control group.
func (p *process) limitPageCache(ctx context.Context, dir string, allowance int64) {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()

	emptiedAt := int64(0)
	for ctx.Err() == nil {
		<-tick.C
		read := p.bytesFromDisk()
		if read-emptiedAt > allowance {
			p.emptyPageCache(dir)
			emptiedAt = read
		}
	}
}

func (p *process) bytesFromDisk() int64 { return p.procBytes("io", "read_bytes") }

// emptyPageCache drops the databases of a folder from memory. It reports whether that includes the pages that the
// process has mapped, which needs root.
func (p *process) emptyPageCache(dir string) bool {
	err := p.pageOutDatabases()
	dropDatabases(dir)
	return err == nil
}

// dropDatabases removes the pages of a folder's databases from the page cache, unless a process has mapped them.
func dropDatabases(dir string) {
	files, _ := filepath.Glob(filepath.Join(dir, "databases", "*"))
	for _, name := range files {
		f, err := os.Open(name)
		if err == nil {
			unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // the bytes read from disk show whether it worked
			f.Close()
		}
	}
}

// pageOutDatabases makes the kernel reclaim the process's mapped pages of SQLite files.
func (p *process) pageOutDatabases() error {
	maps, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", p.Pid))
	if err != nil {
		return err
	}
	pidfd, err := unix.PidfdOpen(p.Pid, 0)
	if err != nil {
		return err
	}
	defer unix.Close(pidfd)

	for line := range strings.Lines(string(maps)) {
		if !strings.HasSuffix(line, ".sqlite\n") {
			continue
		}

		var from, to uintptr
		if _, err := fmt.Sscanf(line, "%x-%x", &from, &to); err != nil {
			return err
		}

		// The process may have closed the file since, so only a refusal is an error.
		mapping := unix.RemoteIovec{Base: from, Len: int(to - from)}
		_, _, errno := unix.Syscall6(unix.SYS_PROCESS_MADVISE, uintptr(pidfd), uintptr(unsafe.Pointer(&mapping)), 1,
			unix.MADV_PAGEOUT, 0, 0)
		if errno == unix.EPERM || errno == unix.ENOSYS {
			return errno
		}
	}
	return nil
}
