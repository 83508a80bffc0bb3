package vepcache

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// Each interval in a folder's listing has a file there.
func FuzzFileNames(f *testing.F) {
	f.Add("1-1000000.gz/1000001-2000000_var.gz/1-1000000_reg.gz/all_vars.gz")
	f.Add("0-1000000.gz/+1-1000000.gz/9223372036854775807-0.gz")

	f.Fuzz(func(t *testing.T, list string) {
		names := strings.Split(list, "/")
		folder := fstest.MapFS{}
		for _, name := range names {
			if name != "." && fs.ValidPath(name) {
				folder[name] = &fstest.MapFile{}
			}
		}

		entries, err := folder.ReadDir(".")
		if err != nil {
			t.Fatal(err)
		}

		c := &Cache{interval: 1_000_000}
		for part, intervals := range c.listingOf(entries).intervals {
			for _, n := range intervals {
				if n < 0 || !slices.Contains(names, c.file(n, part)) {
					t.Errorf("interval %d of part %q has no file", n, part)
				}
			}
		}
	})
}
