package goldentest

import (
	"errors"
	"testing"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/mariadbtest"
	"mirrornet/pkg/internal/testkit/fixture"
	"mirrornet/pkg/internal/testkit/sharedtest"
)

// Genome returns the Perl server's test databases in SQLite, valid until t ends. If the reference data is missing, it
// skips t.
func Genome(t testing.TB) *genomedb.Registry {
	return fixture.Open(t, fixture.Databases(t, t.TempDir()+"/genome.sqlite"))
}

// GenomeInFolder is like Genome, but uses a data folder.
func GenomeInFolder(t testing.TB) *genomedb.Registry {
	return fixture.Open(t, fixture.Databases(t, t.TempDir()))
}

// GenomeOnMariaDB is like Genome, but uses MariaDB. It also skips t in short runs and if MariaDB is not installed.
func GenomeOnMariaDB(t testing.TB) *genomedb.Registry {
	if testing.Short() {
		t.Skip("database: the test databases in MariaDB")
	}
	return loadIntoMariaDB(t)
}

func loadIntoMariaDB(t testing.TB) *genomedb.Registry {
	from := sharedtest.Path(t, "ensembl/test-genome-DBs")
	server := mariadbtest.Start(t)

	if err := errors.Join(server.LoadAll(t.Context(), from), server.LogStatements()); err != nil {
		t.Fatalf("loading the test databases into MariaDB: %v", err)
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{DSN: server.DSN()})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		err := genome.Close()
		if !testing.Short() { // MySQL 8 is a further database
			err = errors.Join(err, checkMySQL8(server))
		}
		if err != nil {
			t.Error(err)
		}
	})
	return genome
}
