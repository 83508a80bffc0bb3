package cachekeys

import (
	"database/sql"
	"errors"
	"path/filepath"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/sharedtest"
)

// sampleFile returns a copy of the sample genome, after these SQL statements.
func sampleFile(t testing.TB, changes ...string) string {
	file := fixture.Sample(t, filepath.Join(t.TempDir(), "sample.sqlite"))

	for _, change := range changes {
		db, err := sql.Open("sqlite", file)
		must(t, err)
		_, err = db.Exec(change)
		must(t, errors.Join(err, db.Close()))
	}
	return file
}

// testDatabases returns Ensembl's test databases, or the sample genome if they are missing.
func testDatabases(t testing.TB) *genomedb.Registry {
	if _, found := sharedtest.Find(t, "ensembl/test-genome-DBs"); !found {
		t.Log("Ensembl's test databases are missing; using the sample genome")
		return fixture.OpenSample(t)
	}
	return fixture.Open(t, fixture.Databases(t, filepath.Join(t.TempDir(), "genome.sqlite")))
}
