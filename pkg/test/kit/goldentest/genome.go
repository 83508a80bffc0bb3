package goldentest

import (
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/test/kit/fixture"
)

// Genome returns the Perl server's test databases in SQLite, valid until t ends. If the reference data is missing, it
// skips t.
func Genome(t testing.TB) *genomedb.Registry { return fixture.OpenDatabases(t) }

// GenomeInFolder is like Genome, but uses a data folder.
func GenomeInFolder(t testing.TB) *genomedb.Registry {
	return fixture.Open(t, fixture.Databases(t, t.TempDir()))
}

// GenomeOnMariaDB is like Genome, but uses MariaDB. It also skips t in short runs and if MariaDB is not installed.
func GenomeOnMariaDB(t testing.TB) *genomedb.Registry { return fixture.OpenOnMariaDB(t) }
