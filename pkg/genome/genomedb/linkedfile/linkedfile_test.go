package linkedfile

import (
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mirrornet/pkg/genome/format/tabix"
)

// A change that keeps size and modification time escapes Check.
func TestReadFindsHiddenChange(t *testing.T) {
	path := filepath.Join(t.TempDir(), "v.gz")
	write := func(text []byte) {
		err := tabix.Write(path, text, tabix.Columns{Sequence: 1, Start: 2})
		if err := errors.Join(err, os.Chtimes(path, time.Time{}, time.Unix(1, 0))); err != nil {
			t.Fatal(err)
		}
	}

	loaded := []byte("1\t5\tA\n")
	write(loaded)
	identity, err := Identify(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	f, err := Open(t.Context(), identity, []string{path})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	part := Part{Length: len(loaded), CRC: crc32.ChecksumIEEE(loaded)}
	if _, err := f.Read(part, nil); err != nil {
		t.Fatal(err)
	}

	f.Release()
	if f.Path() != "" {
		t.Error("Release left the file open")
	}
	if _, err := f.Read(part, nil); err != nil {
		t.Fatalf("after Release: %v", err)
	}

	// Release discards the old block. The size and the time are the same, so the digest is not compared again.
	write([]byte("1\t5\tC\n"))
	f.Release()
	text, err := f.Read(part, nil)
	if !errors.Is(err, ErrChanged) {
		t.Errorf("got %q, %v", text, err)
	}
}
