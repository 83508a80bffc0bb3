package nodelock

import (
	"os"
	"syscall"
	"testing"
)

func openFile(t *testing.T, path string, flags int) *os.File {
	t.Helper()
	f, err := os.OpenFile(path, flags|os.O_CREATE, 0o644)
	must(t, err)
	t.Cleanup(func() { f.Close() })
	return f
}

func TestUsersExcludeEachOtherWithAnyRights(t *testing.T) {
	for _, first := range []int{os.O_RDWR, os.O_RDONLY} {
		for _, second := range []int{os.O_RDWR, os.O_RDONLY} {
			path := t.TempDir() + "/" + name
			holder, waiter := openFile(t, path, first), openFile(t, path, second)

			gotFirst := tryLock(holder, first == os.O_RDWR)
			gotMeanwhile := tryLock(waiter, second == os.O_RDWR)
			must(t, holder.Close())
			gotAfterwards := tryLock(waiter, second == os.O_RDWR)

			if !gotFirst || gotMeanwhile || !gotAfterwards {
				t.Errorf("flags %d and %d: locked first %t, meanwhile %t, afterwards %t", first, second, gotFirst,
					gotMeanwhile, gotAfterwards)
			}
		}
	}
}

func TestFileGetsTheRightsOfTheOtherLock(t *testing.T) {
	dir := t.TempDir()
	flocked := openFile(t, dir+"/.lock", os.O_RDWR)
	must(t, flocked.Chmod(0o664))
	_ = flocked.Chown(5001, 5000) // without root, the test compares only the modes

	defer syscall.Umask(syscall.Umask(0o077))
	release, ok := Take(flocked)
	if !ok {
		t.Fatal("a new lock has a holder")
	}
	defer release()

	var got, want syscall.Stat_t
	must(t, syscall.Stat(dir+"/"+name, &got))
	must(t, syscall.Stat(flocked.Name(), &want))
	if got.Mode != want.Mode || got.Uid != want.Uid || got.Gid != want.Gid {
		t.Errorf("got %o of %d:%d, want %o of %d:%d", got.Mode, got.Uid, got.Gid, want.Mode, want.Uid, want.Gid)
	}
}

func TestOnlyAHolderRefuses(t *testing.T) {
	dir := t.TempDir()
	must(t, os.Mkdir(dir+"/"+name, 0o755))

	release, ok := Take(openFile(t, dir+"/.lock", os.O_RDWR))
	if !ok {
		t.Fatal("a lock that cannot be opened has refused the writer")
	}
	release()
}

func TestErrorsOfAHeldLock(t *testing.T) {
	for err, want := range map[error]bool{syscall.EAGAIN: true, syscall.EACCES: true, syscall.ENOLCK: false, nil: false} {
		if IsHeld(err) != want {
			t.Errorf("IsHeld(%v) is %t", err, !want)
		}
	}
}
