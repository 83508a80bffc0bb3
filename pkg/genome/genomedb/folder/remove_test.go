package folder

import (
	"errors"
	"os"
	"strconv"
	"syscall"
	"testing"

	"mirrornet/pkg/genome/genomedb/folder/nodelock"
)

// A Clean has chosen two files. Before it deletes them, a Writer that its locks do not reach commits one.
func TestRemovalKeepsWhatAnotherWriterHasCommitted(t *testing.T) {
	dir := t.TempDir()
	cleaner := lock(t, dir)
	put(t, cleaner, "ape_core", "ape")
	leftover := add(t, cleaner, "cat_core", "cat").File

	must(t, errors.Join(os.Remove(cleaner.join(".lock")), os.Remove(cleaner.join(".node-lock"))))
	other := lock(t, dir)
	committed := put(t, other, "dog_core", "dog")

	if err := cleaner.remove([]string{leftover.Path, committed.Path}); !errors.Is(err, nodelock.ErrOtherWriter) {
		t.Errorf("the removal gives %v, want %v", err, nodelock.ErrOtherWriter)
	}
	if _, err := other.Stat(leftover); err == nil {
		t.Error("the leftover is back")
	}
	wantAfterClean(t, other, 0, "ape", "dog")
}

func TestCleanHasMoreLeftoversThanDescriptors(t *testing.T) {
	const descriptors = 40

	w := lock(t, t.TempDir())
	put(t, w, "ape_core", "ape")
	for i := range 2 * descriptors {
		add(t, w, "cat_core", strconv.Itoa(i))
	}

	var usual syscall.Rlimit
	must(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &usual))
	must(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: descriptors, Max: usual.Max}))
	defer syscall.Setrlimit(syscall.RLIMIT_NOFILE, &usual)

	wantAfterClean(t, w, 0, "ape")
}

func TestCleanRemovesANamedPipe(t *testing.T) {
	w := lock(t, t.TempDir())
	put(t, w, "ape_core", "ape")

	leftover := w.Path(add(t, w, "cat_core", "cat").File)
	must(t, errors.Join(os.Remove(leftover), syscall.Mkfifo(leftover, 0o644)))

	wantAfterClean(t, w, 0, "ape")
}
