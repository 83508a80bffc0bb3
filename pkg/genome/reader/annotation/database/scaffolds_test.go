package database_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/genome/genomedb/sqlwatch"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/genestore"
)

const (
	scaffolds      = 1500
	scaffoldLength = 90
)

// scaffold is a sequence of a draft genome.
type scaffold struct {
	name, bases string
	transcript  string // "" if it has none
}

// writeDraft writes a GFF3 file with its sequences. Two of three scaffolds have a gene. The last two differ only in the
// case of their names.
func writeDraft(t *testing.T) (path string, all []scaffold) {
	var genes, fasta strings.Builder
	r := rand.New(rand.NewPCG(1, 2))

	for i := range scaffolds {
		bases := make([]byte, scaffoldLength)
		for j := range bases {
			bases[j] = "ACG"[r.IntN(3)]
		}

		s := scaffold{name: fmt.Sprint("scaffold_", i), bases: string(bases)}
		if i == scaffolds-1 {
			s.name = strings.ToUpper(all[i-1].name)
		}
		if i%3 != 0 {
			s.transcript = fmt.Sprint("t", i)
			fmt.Fprintf(&genes, "%s\t.\tmRNA\t11\t70\t.\t+\t.\tID=%s\n", s.name, s.transcript)
			fmt.Fprintf(&genes, "%s\t.\tCDS\t11\t70\t.\t+\t0\tParent=%s\n", s.name, s.transcript)
		}

		fmt.Fprintf(&fasta, ">%s\n%s\n", s.name, s.bases)
		all = append(all, s)
	}

	path = filepath.Join(t.TempDir(), "draft.gff3")
	text := "##gff-version 3\n" + genes.String() + "##FASTA\n" + fasta.String()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path, all
}

// check returns an error unless a source has the scaffold's bases and transcript.
func (s scaffold) check(t *testing.T, source *database.Source) error {
	bases, err := source.Bases(t.Context(), s.name, 1, scaffoldLength+5)
	if err != nil {
		return err
	}
	if want := s.bases + "NNNNN"; bases != want {
		return fmt.Errorf("%s has the bases %s, want %s", s.name, bases, want)
	}

	found, err := source.Transcripts(t.Context(), s.name, 20, 20)
	if err != nil {
		return err
	}

	var got, want string
	for _, transcript := range found {
		got += transcript.ID + transcript.Spliced
	}
	if s.transcript != "" {
		want = s.transcript + s.bases[10:70]
	}

	if got != want {
		return fmt.Errorf("%s has the transcripts %q, want %q", s.name, got, want)
	}
	return nil
}

func countQueries(work func()) int64 {
	var queries atomic.Int64
	defer sqlwatch.Start(func(sqlwatch.Statement) { queries.Add(1) })()

	work()
	return queries.Load()
}

// The scaffolds of a draft genome share their queries, and each still gets its own data.
func TestScaffolds(t *testing.T) {
	gff3, all := writeDraft(t)

	var folder string
	if n := countQueries(func() { folder = loadGenome(t, "folder/", gff3, "") }); n > scaffolds/3 {
		t.Errorf("the load of %d scaffolds takes %d queries", scaffolds, n)
	}

	checkAll := func(t *testing.T, source *database.Source, list []scaffold) {
		for _, s := range list {
			if err := s.check(t, source); err != nil {
				t.Error(err)
				return
			}
		}
	}

	t.Run("in order", func(t *testing.T) {
		source := coldSource(t, open(t, folder), testSpecies)
		if n := countQueries(func() { checkAll(t, source, all) }); n > scaffolds/3 {
			t.Errorf("%d scaffolds take %d queries", scaffolds, n)
		}
	})

	t.Run("in any order, at the same time", func(t *testing.T) {
		source := coldSource(t, open(t, folder), testSpecies)

		var workers sync.WaitGroup
		for seed := range uint64(3) {
			var shuffled []scaffold
			for _, i := range rand.New(rand.NewPCG(seed, 2)).Perm(scaffolds) {
				shuffled = append(shuffled, all[i])
			}
			workers.Go(func() { checkAll(t, source, shuffled) })
		}
		workers.Wait()
	})

	t.Run("without stored models", func(t *testing.T) {
		checkAll(t, coldSource(t, changed(t, folder, `DELETE FROM "@.gene_model_index"`), testSpecies), all)
	})

	t.Run("a few read no whole table", func(t *testing.T) {
		source := coldSource(t, open(t, folder), testSpecies)
		defer sqlwatch.Start(func(s sqlwatch.Statement) {
			if strings.Contains(s.Query, "COUNT(*)") {
				t.Errorf("they run %s", s.Query)
			}
		})()

		checkAll(t, source, all[:20])
	})

	t.Run("a faulty one costs no other its index", func(t *testing.T) {
		faulty, _ := changed(t, folder, `UPDATE "@.dna" SET packed = x'01' WHERE place = 1002 << 24`).Resolve(testSpecies)

		var indexed []int64
		var faults []error
		err := genestore.Prepare(t.Context(), faulty.Core(), genestore.Output{
			Row: func(table string, id int64, _ []byte) error {
				if table == genestore.IndexTable {
					indexed = append(indexed, id)
				}
				return nil
			},
			Skipped: func(err error) { faults = append(faults, err) },
		})

		if err != nil || len(faults) != 1 || !strings.Contains(faults[0].Error(), "scaffold_1001") {
			t.Errorf("got %v and the faults %v, want one fault of scaffold_1001", err, faults)
		}
		if want := scaffolds*2/3 - 1; len(indexed) != want || slices.Contains(indexed, 1002) {
			t.Errorf("%d scaffolds have an index, want the %d sound ones with genes", len(indexed), want)
		}
	})

	t.Run("damage stays with its scaffold", func(t *testing.T) {
		const damaged = 1001 // its seq_region_id is one higher

		for _, statement := range []string{
			`UPDATE "@.gene_model_index" SET record = x'01' WHERE id = 1002`,
			`UPDATE "@.gene_model" SET record = x'01' WHERE id = 668`,
			`UPDATE "@.dna" SET packed = x'01' WHERE place = 1002 << 24`,
		} {
			source := coldSource(t, changed(t, folder, statement), testSpecies)

			for i, s := range all {
				if err := s.check(t, source); (err != nil) != (i == damaged) {
					t.Fatalf("after %s, %s gives %v", statement, s.name, err)
				}
			}
		}
	})
}
