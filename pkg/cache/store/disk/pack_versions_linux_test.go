package disk_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

// versionAt returns a version of one record, fetched at that minute.
func versionAt(minute int) *store.Response {
	r := storetest.Sample("<key>", 100)
	r.ResponseTime = r.ResponseTime.Add(time.Duration(minute) * time.Minute)
	r.Tags = []string{fmt.Sprint("minute ", minute)}
	return r
}

// freezePacks lets no pack be changed. That stops a write between its steps, as a kill may.
func freezePacks(t *testing.T, dir string) (thaw func()) {
	packs := filepath.Dir(packFiles(t, dir)[0])
	must(t, syscall.Mount(packs, packs, "", syscall.MS_BIND, ""))
	must(t, syscall.Mount("", packs, "", syscall.MS_BIND|syscall.MS_REMOUNT|syscall.MS_RDONLY, ""))

	return func() { must(t, syscall.Unmount(packs, syscall.MNT_DETACH)) }
}

func emptyOwnFiles(t *testing.T, dir string) {
	paths, err := filepath.Glob(filepath.Join(dir, "responses-v1/??/*"))
	must(t, err)

	for _, path := range paths {
		if !slices.Contains(packFiles(t, dir), path) {
			must(t, os.Truncate(path, 0))
		}
	}
}

func TestHalfAWriteAfterTheClockWasSetBack(t *testing.T) {
	root := smallFileSystem(t, "32m")
	if root == "" {
		return
	}

	for name, c := range map[string]struct {
		packed, files []int // the minutes of the earlier versions, in the order of their writes
		isFileDamaged bool
		written       int
		want          string
		areCopiesDead bool
	}{
		"the copy is current":   {packed: []int{0}, written: -60, want: "minute 0"},
		"a file hides the copy": {packed: []int{0}, files: []int{60}, written: -60, want: "minute 60", areCopiesDead: true},
		"a damaged file hides the copy": {packed: []int{0}, files: []int{60}, isFileDamaged: true, written: -60,
			want: "miss"},
		"a copy hides a later one": {packed: []int{120, 0}, written: 4, want: "minute 4", areCopiesDead: true},
		"both hide a later copy": {packed: []int{120, 0}, files: []int{3}, written: 4, want: "minute 4",
			areCopiesDead: true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(root, name)
			mirror := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: disk.MinBytes, Synchronous: true,
				KeepOlder: true, KeepWhenFull: true, NoEviction: true})

			wantServed := func(after, want string) {
				got := "miss"
				if r, _, ok := openReadOnly(t, dir).Get(t.Context(), "<key>"); ok {
					got = r.Tags[0]
				}
				if got != want {
					t.Errorf("after %s: got %s, want %s", after, got, want)
				}
			}

			for i, minute := range c.packed {
				batch := []*store.Response{versionAt(minute)}

				// Only the newest pack can give a block back.
				if i == len(c.packed)-1 {
					batch[0].Body = store.NewBody(storetest.Noise(1, 9000))
				}

				for _, key := range storetest.Keys(fmt.Sprint("beside ", i, " "), 9) {
					batch = append(batch, storetest.Sample(key, 100))
				}
				putTogether(t, mirror, batch...)
			}

			thaw := freezePacks(t, dir)
			for _, minute := range c.files {
				putTogether(t, mirror, versionAt(minute))
			}
			if c.isFileDamaged {
				emptyOwnFiles(t, dir)
			}
			putTogether(t, mirror, versionAt(c.written))
			wantServed("half a write", c.want)
			thaw()

			// The space of the dead copies is needed now.
			putMany(t, mirror, "filler", 50, 100_000)
			wantServed("the tier has filled", c.want)
			if c.areCopiesDead {
				wantNoTrace(t, dir, "minute 0")
			}

			mirror.Delete(t.Context(), "filler0")
			putTogether(t, mirror, versionAt(c.written))
			wantServed("a whole write", fmt.Sprint("minute ", c.written))
		})
	}
}
