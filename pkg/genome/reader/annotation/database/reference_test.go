package database_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/sharedtest"
)

// The tables of the test databases yield the same transcripts as the test VEP cache and as the stored models.
func TestTablesMatchOtherSources(t *testing.T) {
	folder := fixture.Open(t, fixture.Databases(t, t.TempDir()))

	for name, genome := range map[string]func(testing.TB) *genomedb.Registry{"SQLite": fixture.OpenDatabases,
		"MariaDB": fixture.OpenOnMariaDB} {
		t.Run(name, func(t *testing.T) {
			tables := genome(t)
			t.Run("VEP cache", func(t *testing.T) { matchesVEPCache(t, tables) })
			t.Run("stored models", func(t *testing.T) { matchesStoredModels(t, tables, folder) })
		})
	}
}

func matchesVEPCache(t *testing.T, reg *genomedb.Registry) {
	folders, err := cached.Open(sharedtest.Path(t, "ensembl/test-genome-DBs/testdata/vep/homo_sapiens"),
		vepcache.Options{})
	if err != nil {
		t.Fatal(err)
	}
	human := source(t, reg, "human")
	cache, _, err := folders.Source("homo_sapiens", "GRCh37", annotation.Ensembl, human.Bases)
	if err != nil {
		t.Fatal(err)
	}
	both := 0
	for _, chromosome := range []string{"4", "6", "7", "8"} {
		want, err := cache.Transcripts(t.Context(), chromosome, 1, 200_000_000)
		if err != nil {
			t.Fatal(err)
		}
		got, err := human.Transcripts(t.Context(), chromosome, 1, 200_000_000)
		if err != nil {
			t.Fatal(err)
		}
		for _, w := range want {
			i := slices.IndexFunc(got, func(g *annotation.Transcript) bool { return g.ID == w.ID })
			if i < 0 {
				continue
			}
			both++
			if diff := gocmp.Diff(comparable(w, got[i]), comparable(got[i], w)); diff != "" {
				t.Errorf("%s differs from the cache (-) in the database (+):\n%s", w.ID, diff)
			}
		}
	}
	if both != 18 {
		t.Errorf("%d transcripts are in both, want 18", both)
	}
}

// comparable clears the fields in which the two data sets differ. The release 86 cache has no versions, few attributes,
// and N in UTRs. The database has N in gaps, different phenotypes, and one source for all transcripts.
func comparable(t, other *annotation.Transcript) any {
	c, e := *t, *t.Transcript
	c.Prepared, c.Predictions, c.Attributes, c.GeneVersion, c.Phenotype, c.Source = nil, nil, nil, 0, false, ""
	e.Version, e.ProteinVersion = 0, 0
	e.Spliced, e.Protein = mask(e.Spliced, other.Spliced, 'N'), mask(e.Protein, other.Protein, 'X')
	switch t.GeneID { // renamed between the two releases
	case "ENSG00000243439":
		c.Symbol, c.SymbolSource, c.HGNC = "", "", ""
	case "ENSG00000112699":
		c.CCDS, c.SwissProt, c.TrEMBL = "", nil, nil
	}
	c.Domains = slices.SortedFunc(slices.Values(t.Domains), func(a, b annotation.Domain) int {
		return cmp.Or(strings.Compare(a.ID, b.ID), a.Start-b.Start)
	})
	return struct {
		Engine effect.Transcript
		Rest   annotation.Transcript
	}{e, c}
}

// mask hides the positions that are unknown in other.
func mask(s, other string, unknown byte) string {
	b := []byte(s)
	for i := range b {
		if len(other) == len(s) && other[i] == unknown {
			b[i] = unknown
		}
	}
	return string(b)
}
