package goldentest

import (
	"context"
	"errors"
	"os"
	"sync"
	"testing"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/genomedb/mariadbtest"
	"mirrornet/pkg/internal/testkit/sharedtest"
)

// sharedGenome keeps the test databases open while any test uses them, because loading takes seconds.
type sharedGenome struct {
	mu       sync.Mutex
	users    int
	open     func(from, dir string) (*genomedb.Registry, func() error, error)
	dir      string
	registry *genomedb.Registry
	end      func() error
}

var (
	onFile   = sharedGenome{open: loadInto("genome.sqlite")}
	inFolder = sharedGenome{open: loadInto("data/")}
	onServer = sharedGenome{open: openServer}
)

// Genome returns the Perl server's test databases in SQLite, valid until t ends. If the reference data is missing, it
// skips t.
func Genome(t testing.TB) *genomedb.Registry { return onFile.use(t) }

// GenomeInFolder is like Genome, but uses a data folder.
func GenomeInFolder(t testing.TB) *genomedb.Registry { return inFolder.use(t) }

// GenomeOnMariaDB is like Genome, but uses MariaDB. It also skips t in short runs and if MariaDB is not installed.
func GenomeOnMariaDB(t testing.TB) *genomedb.Registry {
	if testing.Short() {
		t.Skip("long: loads the test databases into MariaDB; run by make test-all")
	}
	if why := mariadbtest.Missing(); why != "" {
		t.Skip(why)
	}
	return onServer.use(t)
}

func (g *sharedGenome) use(t testing.TB) *genomedb.Registry {
	from := sharedtest.Path(t, "ensembl/test-genome-DBs")

	g.mu.Lock()
	defer g.mu.Unlock()
	if g.users == 0 {
		var err error
		if g.dir, err = os.MkdirTemp("", "mirrornet-golden-"); err != nil {
			t.Fatal(err)
		}
		if g.registry, g.end, err = g.open(from, g.dir); err != nil {
			os.RemoveAll(g.dir)
			t.Fatal(err)
		}
	}

	g.users++
	t.Cleanup(func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.users--
		if g.users == 0 {
			if err := g.registry.Close(); err != nil {
				t.Error(err)
			}
			if err := g.end(); err != nil {
				t.Error(err)
			}
			os.RemoveAll(g.dir)
		}
	})

	return g.registry
}

// loadInto returns a function that loads dumps into a single file or data folder of that name, and opens it.
func loadInto(name string) func(from, dir string) (*genomedb.Registry, func() error, error) {
	return func(from, dir string) (*genomedb.Registry, func() error, error) {
		ctx := context.Background()
		db := dir + "/" + name
		if _, err := load.Run(ctx, load.Config{From: from, DB: db}); err != nil {
			return nil, nil, err
		}

		r, err := genomedb.Open(ctx, genomedb.Config{SQLite: db})
		return r, func() error { return nil }, err
	}
}

func openServer(from, _ string) (*genomedb.Registry, func() error, error) {
	ctx := context.Background()
	s, err := mariadbtest.Launch()
	if err != nil {
		return nil, nil, err
	}
	if err = s.LoadAll(ctx, from); err == nil {
		err = s.LogStatements()
	}
	if err == nil {
		var r *genomedb.Registry
		if r, err = genomedb.Open(ctx, genomedb.Config{DSN: s.DSN()}); err == nil {
			return r, func() error {
				defer s.Stop()
				return checkMySQL8(s)
			}, nil
		}
	}
	s.Stop()
	return nil, nil, errors.Join(errors.New("loading the test databases into MariaDB"), err)
}
