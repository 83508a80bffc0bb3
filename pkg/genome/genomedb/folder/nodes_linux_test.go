package folder

import (
	"syscall"
	"testing"
)

// On GPFS, a Writer does not see the flock of a reader on another node.
func TestFilesStayForAReaderOnAnotherNode(t *testing.T) {
	dir := t.TempDir()
	w := lock(t, dir)
	old := put(t, w, "ape_core", "old")

	reader := open(t, dir)
	must(t, flock(reader.lock, syscall.LOCK_UN))
	put(t, w, "ape_core", "new")

	kept, err := w.Clean(t.Context(), 0)
	if _, statErr := reader.Stat(old); err != nil || statErr != nil || kept != old.Size {
		t.Fatalf("Clean kept %d bytes (%v), and the reader's file gives %v", kept, err, statErr)
	}

	must(t, reader.Close())
	_, err = w.Clean(t.Context(), 0)
	if _, statErr := w.Stat(old); err != nil || statErr == nil {
		t.Errorf("the file has outlived its reader (%v)", err)
	}
}
