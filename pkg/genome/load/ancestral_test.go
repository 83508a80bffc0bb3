package load_test

import (
	"path/filepath"
	"slices"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

// An ancestral database replaces only that of its own division.
func TestAncestralDatabases(t *testing.T) {
	db := filepath.Join(t.TempDir(), "g.db")
	names := []string{"ensembl_ancestral_114", "ensembl_ancestral_115", "ensembl_ancestral_plants_62_115"}
	for _, name := range names {
		from := tree(t, map[string]string{name + "/table.sql": "CREATE TABLE x (id int);", name + "/x.txt": ""})
		if _, err := load.Run(t.Context(), load.Config{From: from, DB: db, Kinds: []string{"ancestral"}}); err != nil {
			t.Fatal(err)
		}
	}
	r, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	var got []string
	for _, d := range r.Databases() {
		got = append(got, d.Name)
	}
	if !slices.Equal(got, names[1:]) || len(r.Species()) != 1 {
		t.Errorf("%d species with the databases %q, want one with %q", len(r.Species()), got, names[1:])
	}
}
