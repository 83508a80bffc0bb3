package input

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The cases of testdata/records.json run on the command and on the page, in cmd/origin.

var writtenGenotype = regexp.MustCompile(`^[/|]?(?:\.|\d+)(?:[/|](?:\.|\d+))*$`)

func FuzzGenotype(f *testing.F) {
	for text := range strings.FieldsSeq("0/1 2|1 . ./2 |1|0 0/1/2 1/ // 01-Jan 99999999999999999999") {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		got, isGenotype := appendGenotype(nil, text, []int{2})
		if isGenotype != writtenGenotype.MatchString(text) || isGenotype == (len(got) == 0) {
			t.Fatalf("%q gives %q, %v", text, got, isGenotype)
		}
		if !isGenotype {
			return
		}

		written := strings.FieldsFunc(text, func(r rune) bool { return r == '/' || r == '|' })
		alleles := strings.Split(string(got), "/")
		if len(alleles) != len(written) || !slices.IsSorted(alleles) {
			t.Errorf("%q gives %q, want as many alleles, in order", text, got)
		}
	})
}
