// Package editedsample writes variations of the sample genome, for tests that must tell one origin's data from
// another's.
package editedsample

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"testing"

	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/test/kit/fixture"
)

// Write writes the sample genome to a file, and runs SQL statements on it.
func Write(t testing.TB, file string, statements ...string) {
	t.Helper()

	fixture.Sample(t, file)

	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	for _, statement := range statements {
		if _, err := db.Exec(statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
}

// File is like [Write] for a temporary file, and returns its path.
func File(t testing.TB, statements ...string) string {
	t.Helper()

	file := filepath.Join(t.TempDir(), "genome.sqlite")
	Write(t, file, statements...)
	return file
}

// SetRelease returns the statement that gives all databases a release number.
func SetRelease(release int) string {
	return fmt.Sprintf(`UPDATE "mirrornet.databases" SET schema_version = %d`, release)
}

// MarkGenes returns the statement that makes Description(mark) the description of all human genes.
func MarkGenes(mark string) string {
	return fmt.Sprintf(`UPDATE "homo_sapiens_core_%d_38.gene" SET description = '%s'`, sample.Release, Description(mark))
}

// Description returns the description of the genes after MarkGenes(mark).
func Description(mark string) string { return "gene of " + mark }
