package published

import (
	"maps"
	"path/filepath"
	"testing"
)

func FuzzArchivesIn(f *testing.F) {
	f.Add("serial:1\tarchive:e115=00ff\tarchive:../x=00\tarchive:all=00\tarchive:b\thashed")

	f.Fuzz(func(t *testing.T, comment string) {
		listed := ArchivesIn(comment)
		for name := range listed {
			if !filepath.IsLocal(name) || name != filepath.Base(name) || name[0] == '.' {
				t.Errorf("%q passes as a name", name)
			}
		}

		if again := ArchivesIn(listed.Fields()); !maps.Equal(again, listed) {
			t.Errorf("%v is read back as %v", listed, again)
		}
	})
}
