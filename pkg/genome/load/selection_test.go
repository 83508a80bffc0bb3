package load

import (
	"os"
	"path/filepath"
	"testing"
)

func TestSheepIsTheReferenceBreedOfEachRelease(t *testing.T) {
	for want, other := range map[string]string{
		"ovis_aries_core_116_3":             "ovis_aries_texel_core_116_31",
		"ovis_aries_rambouillet_core_104_1": "ovis_aries_core_104_31",
	} {
		root := t.TempDir()
		for _, name := range []string{want, other} {
			dir := filepath.Join(root, name)
			if err := os.Mkdir(dir, 0o700); err != nil {
				t.Fatal(err)
			}

			for file, text := range map[string]string{"table.sql": "CREATE TABLE meta (meta_id int);", "meta.txt": "1\n"} {
				if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}

		sheep, err := newSelection(Config{Species: []string{"sheep"}})
		if err != nil {
			t.Fatal(err)
		}

		found, err := newLoader(Config{}).sources(t.Context(), root, sheep)
		if err != nil || len(found) != 1 || found[0].entry.Name != want {
			t.Errorf("found %v, %v; want %s", found, err, want)
		}
	}
}
