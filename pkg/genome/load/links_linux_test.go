package load_test

import (
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/genome/load"
)

// forbidLinks lets each hard link of this goroutine fail, as on exFAT. Its thread ends with the test.
func forbidLinks(t *testing.T) {
	runtime.LockOSThread()

	steps := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_LINKAT, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(steps)), Filter: &steps[0]}

	must(t, unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	_, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER,
		uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		t.Skipf("there is no seccomp filter: %v", errno)
	}
}

func TestWithoutHardLinksOnlyASingleFileLoads(t *testing.T) {
	skipWithDetector(t)
	forbidLinks(t)

	hasBegun := false
	c := oneCDS("1", "ATGAAATAG", "").write(t, load.GenomeConfig{DB: t.TempDir() + "/data/"})
	c.Progress = func(load.Progress) { hasBegun = true }

	_, err := load.Genome(t.Context(), c)
	if err == nil || !strings.Contains(err.Error(), "--db NAME.sqlite") || hasBegun {
		t.Errorf("got %v, and the work has begun: %t; want the remedy at once", err, hasBegun)
	}

	c.DB = t.TempDir() + "/genome.sqlite"
	mustLoadGenome(t, c)
}
