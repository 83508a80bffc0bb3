package load

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTakenWorkIsSafeFromItsOwner(t *testing.T) {
	pages := strings.Repeat("p", pageSize)

	for name, c := range map[string]struct {
		salvage    salvager
		open       map[string]string // the owner goes on writing these
		closed     map[string]string
		isReleased bool
		want       map[string]string
	}{
		"unfinished tables": {salvage: salvageTables, closed: map[string]string{"state.json": `{"Pages": 1}`},
			open: map[string]string{fileName: pages + "unsaved"}, want: map[string]string{fileName: pages}},
		"a sealed file": {salvage: salvageTables, want: map[string]string{fileName: "whole"},
			closed: map[string]string{"state.json": `{"Sealed": 5}`, fileName: "whole"}},
		"a file that is too short": {salvage: salvageTables,
			closed: map[string]string{"state.json": `{"Pages": 2}`, fileName: pages}},
		"downloads": {salvage: salvageDownloads, closed: map[string]string{"a": "whole"},
			open: map[string]string{"b.part": "half", "b.part.json": "{}"},
			want: map[string]string{"a": "whole", "b.part": "half", "b.part.json": "{}"}},
		"released work needs no copy": {isReleased: true, closed: map[string]string{"b.part": "half"},
			want: map[string]string{"b.part": "half"}},
	} {
		t.Run(name, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			path := filepath.Join(t.TempDir(), "cat_core")
			first, second := ownWork{owner: rand.Text()}, ownWork{owner: rand.Text()}

			lost, err := first.take(t.Context(), path, c.salvage)
			check(err)
			check(os.Mkdir(lost, 0o755))

			for name, text := range c.closed {
				check(os.WriteFile(filepath.Join(lost, name), []byte(text), 0o644))
			}
			var open []*os.File
			for name, text := range c.open {
				f, err := os.Create(filepath.Join(lost, name))
				check(err)
				defer f.Close()

				_, err = f.WriteString(text)
				check(err)
				open = append(open, f)
			}
			if c.isReleased {
				first.release()
			}

			own, err := second.take(t.Context(), path, c.salvage)
			check(err)
			for _, f := range open {
				check(f.Truncate(0))
			}
			first.release()

			for name, want := range c.want {
				if got, err := os.ReadFile(filepath.Join(own, name)); string(got) != want {
					t.Errorf("%s has %.20q, want %.20q: %v", name, got, want, err)
				}
			}
			if left := workOn(path); len(left) != min(len(c.want), 1) {
				t.Errorf("the directories are %q", left)
			}
		})
	}
}
