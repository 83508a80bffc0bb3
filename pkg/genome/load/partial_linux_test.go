package load

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"syscall"
	"testing"
)

// NFS keeps a deleted file under another name while it is open, and refuses to delete that. A mount point does the same.
func TestPartialIsRemovedAfterItsLocks(t *testing.T) {
	runtime.LockOSThread() // the thread and its mounts end with the test
	if err := syscall.Unshare(syscall.CLONE_NEWNS); err != nil {
		t.Skipf("a mount namespace needs root: %v", err)
	}
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		t.Skipf("cannot keep mounts private: %v", err)
	}

	p, err := openPartial(t.TempDir() + "/one.sqlite")
	if err != nil {
		t.Fatal(err)
	}

	kept := p.path(".nfs0001")
	if err := errors.Join(os.Mkdir(kept, 0o755), syscall.Mount("tmpfs", kept, "tmpfs", 0, "")); err != nil {
		t.Fatal(err)
	}
	unlock := p.unlock
	p.unlock = func() error { return errors.Join(unlock(), syscall.Unmount(kept, 0), os.Remove(kept)) }

	if err := p.close(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(p.dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s is left", p.dir)
	}
}
