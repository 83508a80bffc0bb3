package lists

import (
	"io"
	"slices"
	"strings"
	"testing"
)

func TestRepeatedValuesGo(t *testing.T) {
	for name, c := range map[string]struct{ got, want []string }{
		"SortedSet":  {SortedSet([]string{"b", "a", "b"}), []string{"a", "b"}},
		"DistinctBy": {DistinctBy([]string{"b", "A", "B", "a"}, strings.ToLower), []string{"b", "A"}},
		"AppendNew":  {AppendNew([]string{"b"}, "a", "b", "a"), []string{"b", "a"}},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s gives %q, want %q", name, c.got, c.want)
		}
	}
}

func TestEachStopsAtTheFirstError(t *testing.T) {
	calls := 0
	err := Each([]error{nil, io.EOF, nil}, func(err error) error {
		calls++
		return err
	})
	if err != io.EOF || calls != 2 {
		t.Errorf("got %v after %d calls, want EOF after 2", err, calls)
	}
}
