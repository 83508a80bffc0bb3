package database_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/test/kit/fixture"
)

// Names that were looked up together have the transcripts that each has alone.
func TestLocate(t *testing.T) {
	reg := fixture.OpenSample(t)
	names := []string{"ENST00000288602", "ENST00000288602.5", "ENST00000288602.4", "ENSP00000288602", "ENSG00000157764",
		"BRAF", "braf", "Z90001", "wibble", ""}

	together := coldSource(t, reg, "human")
	located := together.Locate(t.Context(), names)

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if again := together.Locate(ended, names); !reflect.DeepEqual(again, located) {
		t.Errorf("the cache has %v, want %v", again, located)
	}

	for _, name := range names {
		got, err1 := together.Named(t.Context(), name)
		want, err2 := coldSource(t, reg, "human").Named(t.Context(), name)
		if err := errors.Join(err1, err2); err != nil || len(got) != len(want) {
			t.Fatalf("%q has %d transcripts (%v), want %d", name, len(got), err, len(want))
		}

		for i := range want {
			if got[i].ID != want[i].ID {
				t.Errorf("%q has %s, want %s", name, got[i].ID, want[i].ID)
			}
		}
		if at, isFound := located[name]; isFound != (len(want) > 0) || (isFound && at.Sequence != want[0].Sequence) {
			t.Errorf("%q with %d transcripts is at %v", name, len(want), at)
		}
	}
}

// Each ID of a list has the variants that it has alone.
func TestManyIDsAtOnce(t *testing.T) {
	d := loadDense(t, 1, "known.vcf")
	store, _ := openStore(t)

	names := []string{"rs999999", "rs0"}
	for _, i := range d.random.Perm(len(d.variants))[:300] {
		if name := d.variants[i].Names[0]; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	calls := 0
	err := store.EachNamed(t.Context(), names, func(name string, got []vcfstore.Variant) error {
		calls++
		want, err := store.Named(t.Context(), name)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s has %v, and alone %v", name, got, want)
		}
		return err
	})
	if err != nil || calls != len(names)-2 {
		t.Errorf("%d of %d names were found: %v", calls, len(names)-2, err)
	}

	// Whichever name comes first in the file, the client reads of the first in its list.
	err = store.EachNamed(t.Context(), names, func(name string, _ []vcfstore.Variant) error { return errors.New(name) })
	if err == nil || err.Error() != names[2] {
		t.Errorf("the error is %v, want that of %s", err, names[2])
	}
}

// An ID that is in thousands of chunks is refused, also within a list.
func TestIDInEveryChunk(t *testing.T) {
	const sequences = 2010 // a chunk lies on one sequence
	var genome, known strings.Builder
	known.WriteString("##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n")
	for n := range sequences {
		fmt.Fprintf(&genome, ">s%d\nACGTACGTAC\n", n)
		fmt.Fprintf(&known, "s%d\t1\tall\tA\tC\t.\t.\t.\ns%[1]d\t2\tid%[1]d\tC\tA\t.\t.\t.\n", n)
	}

	t.Chdir(t.TempDir())
	err := errors.Join(os.WriteFile("known.vcf", []byte(known.String()), 0o600),
		os.WriteFile("genome.fa", []byte(genome.String()), 0o600),
		os.WriteFile("genes.gtf", []byte("s1\tx\texon\t1\t9\t.\t+\t.\tgene_id \"g\"; transcript_id \"t\";\n"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	_, err = load.Genome(t.Context(), load.GenomeConfig{DB: "genome.sqlite", Species: "homo_sapiens", Assembly: "Lab1",
		Annotation: "genes.gtf", FASTA: "genome.fa", Variants: "known.vcf"})
	if err != nil {
		t.Fatal(err)
	}

	store, _ := openStore(t)
	var found []string
	err = store.EachNamed(t.Context(), []string{"id2005", "all", "id7"}, func(name string, _ []vcfstore.Variant) error {
		found = append(found, name)
		return nil
	})
	if err == nil || !strings.Contains(err.Error(), "'all'") || !slices.Contains(found, "id2005") {
		t.Errorf("found %v with the error %v", found, err)
	}
}
