package database

import (
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
)

func TestCopiesOfAGeneDoNotCount(t *testing.T) {
	itself := func(s *assembly.Sequence) *assembly.Sequence { return s }

	for names, want := range map[string]string{
		"LRG_1 17":                  "17",
		"LRG_1 LRG_2":               "LRG_1",
		"chrY chrX":                 "chrX",
		"NC_000023.11 NC_000024.10": "NC_000023.11",
		"1 Y":                       "1 Y",
		"X X Y":                     "X X",
	} {
		var all []*assembly.Sequence
		for i, name := range strings.Fields(names) {
			system := &assembly.CoordSystem{Name: "chromosome"}
			if strings.HasPrefix(name, "LRG") {
				system.Name = "lrg"
			}
			all = append(all, &assembly.Sequence{ID: int64(i), Name: name, System: system})
		}

		var kept []string
		for _, s := range withoutCopies(&assembly.Assembly{}, all, itself) {
			kept = append(kept, s.Name)
		}
		if got := strings.Join(kept, " "); got != want {
			t.Errorf("of %s, %s count; want %s", names, got, want)
		}
	}
}
