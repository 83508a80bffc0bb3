package goldentest

import (
	"net/http"
	"path/filepath"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/test/kit/fixture"
)

// OnTables serves a module from handwritten databases, and runs test on a single file, a data folder and, unless the
// run is short, on MariaDB. Databases maps each name to its tables, which are separated by blank lines. A table's first
// line is its definition, as in "gene (id int, name text)". Each further line is a row with "|" between its values.
func OnTables(t *testing.T, module ensembl.Module, databases map[string]string, test func(*testing.T, http.Handler)) {
	OnGenomes(t, databases, func(t *testing.T, genome *genomedb.Registry) {
		h, err := origin.New(origin.Config{Modules: []ensembl.Module{module}, Genome: genome})
		if err != nil {
			t.Fatal(err)
		}
		test(t, h)
	})
}

// OnGenomes is like [OnTables] for a test that reads the databases itself.
func OnGenomes(t *testing.T, databases map[string]string, test func(*testing.T, *genomedb.Registry)) {
	fixture.OnGenomes(t, databases, test)
}

// FolderOf loads handwritten databases into a data folder, for a test that does not depend on the kind of database.
// See [OnTables] for their format. The result is valid until t ends.
func FolderOf(t *testing.T, databases map[string]string) *genomedb.Registry {
	dumps, db := t.TempDir(), t.TempDir()+"/data/"
	for name, tables := range databases {
		fixture.WriteDump(t, filepath.Join(dumps, name), tables)
	}
	if _, err := load.Run(t.Context(), load.Config{From: dumps, DB: db}); err != nil {
		t.Fatal(err)
	}

	return fixture.Open(t, db)
}
