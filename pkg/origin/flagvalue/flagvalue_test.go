package flagvalue

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/util/bytesize"
)

// The flags with a syntax of their own read back what they have accepted.
func FuzzFlagValues(f *testing.F) {
	for _, text := range []string{"500MiB", "999999999999999 TB", "human, mouse"} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		var size, again Size
		if size.Set(text) == nil && (size <= 0 || size > bytesize.Max) {
			t.Errorf("accepted the size %d", size)
		}
		if size > 0 && size < 1e15 && (again.Set(size.String()) != nil || again != size) {
			t.Errorf("the size %d reads back as %d", size, again)
		}

		var names []string
		if SplitInto(&names)(text) == nil && (len(names) != strings.Count(text, ",")+1 || slices.Contains(names, "")) {
			t.Errorf("the names are %q", names)
		}
	})
}
