package database_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"testing"

	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/test/kit/fixture"
)

// A source that advances in order reads ahead, and caches only its first genes. Scattered calls get the same answers.
func TestReadingInOrder(t *testing.T) {
	const genes = 3000 // their sequence is longer than one queried index
	gff3 := writeGenome(t, genes)

	for _, name := range []string{"folder/", "file.sqlite"} {
		reg := open(t, loadGenome(t, name, gff3, ""))
		growth := func(work func()) int64 {
			before, _ := memory.Usage()
			work()
			after, _ := memory.Usage()
			return after - before
		}

		want := make([]contents, genes)
		scattered := growth(func() {
			s, _ := reg.Resolve(testSpecies)
			cache := &database.Cache{Memory: 1 << 30}
			for _, n := range rand.New(rand.NewPCG(1, 2)).Perm(genes) {
				source, err := cache.Source(t.Context(), reg, s, annotation.Ensembl)
				if err == nil {
					want[n], err = read(t.Context(), source, "line", n*geneSpacing+150, n*geneSpacing+600)
				}
				if err != nil || len(want[n].transcripts) != 2 {
					t.Fatalf("%s: gene %d has %d transcripts, %v", name, n, len(want[n].transcripts), err)
				}
			}
		})

		sweep := func(source *database.Source) {
			for n := range genes {
				got, err := read(t.Context(), source, "line", n*geneSpacing+150, n*geneSpacing+600)
				if err != nil || !reflect.DeepEqual(got, want[n]) {
					t.Errorf("%s: gene %d differs: %v", name, n, err)
					return
				}
			}
		}
		if inOrder := growth(func() { sweep(coldSource(t, reg, testSpecies)) }); inOrder > scattered/2 {
			t.Errorf("%s: reading in order cached %d bytes, and scattered reading %d", name, inOrder, scattered)
		}

		// The sorted parts of a shuffled list come back to each gene.
		returning := coldSource(t, reg, testSpecies)
		returning.ExpectReturns(true)
		if kept := growth(func() { sweep(returning) }); kept < scattered*3/4 {
			t.Errorf("%s: a source that expects returns cached %d bytes, and scattered reading %d", name, kept, scattered)
		}

		var workers sync.WaitGroup
		shared := coldSource(t, reg, testSpecies)
		for range 3 {
			workers.Go(func() { sweep(shared) })
		}
		workers.Wait()
	}
}

// Bases, regulatory features and motifs do not depend on what a source has read before.
func TestIntervalsInOrder(t *testing.T) {
	reg := fixture.OpenSample(t)
	around := func(s *database.Source, start int) []any {
		const length = 1500
		text, err1 := s.Bases(t.Context(), "7", start, start+length)
		features, err2 := s.Regulatory(t.Context(), "7", start, start+length)
		motifs, err3 := s.Motifs(t.Context(), "7", start, start+length)
		if err := errors.Join(err1, err2, err3); err != nil {
			t.Fatal(err)
		}
		return []any{text, features, motifs}
	}

	inOrder := coldSource(t, reg, "human")
	for start := 1; start < 420_000; start += 1400 {
		if got, want := around(inOrder, start), around(source(t, reg, "human"), start); !reflect.DeepEqual(got, want) {
			t.Fatalf("position %d has %v, want %v", start, got, want)
		}
	}
}

// One position reads only its own genes, and only the details that are asked for.
func TestReadsOnlyWhatIsAsked(t *testing.T) {
	reg := fixture.OpenSample(t)
	lean := coldSource(t, reg, "human").Only(database.Details{})

	list, err := lean.Transcripts(t.Context(), "7", 43810, 43810)
	if err != nil || len(list) == 0 {
		t.Fatalf("%d transcripts, %v", len(list), err)
	}
	for _, found := range list {
		if len(found.Domains)+len(found.SwissProt) > 0 {
			t.Errorf("%s has the domains %v and the accessions %v", found.ID, found.Domains, found.SwissProt)
		}
	}

	named, err := lean.Named(t.Context(), "ENST00000646891")
	if err != nil || len(named) != 1 || len(named[0].SwissProt) == 0 {
		t.Errorf("a named transcript lacks its accessions: %+v, %v", named, err)
	}

	list, err = lean.Only(database.Details{Domains: true}).Transcripts(t.Context(), "7", 43810, 43810)
	if err != nil || !slices.ContainsFunc(list, func(t *annotation.Transcript) bool { return len(t.Domains) > 0 }) {
		t.Errorf("no transcript has domains: %v", err)
	}

	// A request that has ended reads nothing more. It still gets what is cached.
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := lean.Transcripts(ended, "7", 43810, 43810); err != nil {
		t.Errorf("the gene was not kept: %v", err)
	}
	if _, err := lean.Transcripts(ended, "7", 1, 420_000); !errors.Is(err, context.Canceled) {
		t.Errorf("the other genes of the sequence were read too: %v", err)
	}
}
