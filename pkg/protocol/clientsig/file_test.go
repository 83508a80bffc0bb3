package clientsig

import (
	"bytes"
	"encoding/base64"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestFileFollowsItsKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		secret := func(b byte) []byte { return bytes.Repeat([]byte{b}, 32) }
		line := func(b byte) string { return base64.StdEncoding.EncodeToString(secret(b)) + "\n" }

		// Kubernetes replaces a link.
		path := filepath.Join(t.TempDir(), "key")
		replace := func(text string) {
			target := filepath.Join(t.TempDir(), "key")
			os.WriteFile(target, []byte(text), 0o600)
			os.Symlink(target, path+".new")
			if err := os.Rename(path+".new", path); err != nil {
				t.Fatal(err)
			}
		}

		replace(line(1))
		f, err := OpenFile(path)
		if err != nil {
			t.Fatal(err)
		}
		go f.Follow(t.Context(), slog.New(slog.DiscardHandler))

		accepts := func(b byte) bool {
			keys, _ := New([][]byte{secret(b)})
			_, err := f.Verify(keys.Sign(netip.Addr{}, time.Now()), time.Now())
			return err == nil
		}

		for length := range len(line(2)) - 1 {
			replace(line(2)[:length])
			time.Sleep(2 * overlap)
			if !accepts(1) {
				t.Fatalf("a file with %d bytes of a new key dropped the key", length)
			}
		}

		os.Remove(path)
		if f.Reload() == nil || !accepts(1) {
			t.Error("a missing file is no error, or dropped the key")
		}

		replace(line(2))
		if !accepts(2) || !accepts(1) || accepts(3) {
			t.Error("directly after a change, exactly the old and the new key must verify")
		}

		replace(line(3) + line(4))
		time.Sleep(2 * overlap)
		if !bytes.Equal(f.Secret(), secret(3)) || accepts(2) || accepts(1) {
			t.Error("the new key does not sign, or an old one still verifies")
		}
	})
}
