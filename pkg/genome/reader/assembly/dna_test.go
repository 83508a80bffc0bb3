package assembly_test

import (
	"bytes"
	"database/sql"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/assembly"
)

const (
	contigLength = 3*genomedb.DNAPiece + 5
	gapLength    = 100
	lostLength   = 30 // bases at the end of the second contig that the dna table lacks
)

// longGenome loads a chromosome of a forward contig, a gap and a reverse contig into db. It returns the chromosome.
func longGenome(t testing.TB, db string) []byte {
	t.Helper()

	rnd := rand.New(rand.NewPCG(5, 6))
	var contig []byte
	for len(contig) < contigLength {
		letters := []string{"ACGT", "ACGT", "acgt", "N", "ACGTRYKMrykmn"}[rnd.IntN(5)]
		for range rnd.IntN(400) {
			contig = append(contig, letters[rnd.IntN(len(letters))])
		}
	}
	contig = contig[:contigLength]
	short := contig[:contigLength-lostLength]

	const second, end = contigLength + gapLength + 1, 2*contigLength + gapLength
	files := maps.Clone(tiny)
	files["seq_region.txt"] = fmt.Sprintf("10\t1\t1\t%d\n30\ta\t3\t%d\n31\tb\t3\t%[2]d\n", end, contigLength)
	files["assembly.txt"] = fmt.Sprintf("10\t30\t1\t%d\t1\t%[1]d\t1\n10\t31\t%d\t%d\t1\t%[1]d\t-1\n", contigLength,
		second, end)
	files["dna.txt"] = fmt.Sprintf("31\t%s\n30\t%s\n", short, contig)
	loadDump(t, files, db)

	unknown := bytes.Repeat([]byte("N"), gapLength+lostLength)
	return bytes.Join([][]byte{contig, unknown, bio.ReverseComplement(short)}, nil)
}

func loadDump(t testing.TB, files map[string]string, db string) {
	t.Helper()

	dir := t.TempDir()
	from := filepath.Join(dir, "tiny", "core")
	if err := os.MkdirAll(from, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(from, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if _, err := load.Run(t.Context(), load.Config{From: dir, DB: db}); err != nil {
		t.Fatal(err)
	}
}

// wholeChromosome opens db and returns its chromosome 1.
func wholeChromosome(t testing.TB, db string) (*assembly.Assembly, assembly.Slice) {
	t.Helper()

	a := openAssembly(t, db)
	s, err := a.Slice(t.Context(), "1", assembly.System{})
	if err != nil {
		t.Fatal(err)
	}
	return a, s
}

// An origin that follows releases must not keep the bases of the replaced ones.
func TestClosingFreesCachedBases(t *testing.T) {
	db := t.TempDir() + "/folder/"
	longGenome(t, db)
	before, _ := memory.Usage()

	var bases int64
	t.Run("open", func(t *testing.T) {
		a, s := wholeChromosome(t, db)
		opened, _ := memory.Usage()

		s.End = 100
		if _, err := a.Bases(t.Context(), s); err != nil {
			t.Fatal(err)
		}

		read, _ := memory.Usage()
		bases = read - opened
	})

	after, _ := memory.Usage()
	if bases < genomedb.DNAPiece/4 || after-before >= genomedb.DNAPiece/4 {
		t.Errorf("the read cached %d bytes, and %d are left after closing", bases, after-before)
	}
}

// A single file and a data folder return the loaded bases exactly, across pieces, contigs and gaps.
func TestStoredBasesAreExact(t *testing.T) {
	for _, name := range []string{"genome.sqlite", "folder/"} {
		db := t.TempDir() + "/" + name
		chromosome := longGenome(t, db)
		a, whole := wholeChromosome(t, db)

		rnd := rand.New(rand.NewPCG(7, 8))
		for range 150 {
			s := whole
			s.Start = 1 + rnd.Int64N(whole.End)
			s.End = min(s.Start+rnd.Int64N(1<<rnd.IntN(18)), whole.End)

			want := chromosome[s.Start-1 : s.End]
			if rnd.IntN(2) == 0 {
				s.Strand, want = -1, bio.ReverseComplement(want)
			}

			got, err := a.Bases(t.Context(), s)
			if err != nil || !bytes.Equal(got, want) {
				t.Fatalf("%s: %s: %.60s, %v; want %.60s", name, s.Name(), got, err, want)
			}

			got, err = a.AppendUpper(t.Context(), []byte("x"), s)
			if err != nil || string(got) != "x"+strings.ToUpper(string(want)) {
				t.Fatalf("%s: %s in upper case: %.60s, %v; want %.60s", name, s.Name(), got, err, want)
			}
		}
	}
}

func TestDamagedBasesAreAnError(t *testing.T) {
	dir := t.TempDir() + "/"
	longGenome(t, dir)

	files, _ := filepath.Glob(filepath.Join(dir, "databases", "*.sqlite"))
	intact, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}

	second := genomedb.DNAPlaceOf(30, genomedb.DNAPiece)
	for name, damage := range map[string]string{
		"a cut piece":     `UPDATE "tiny_core.dna" SET packed = substr(packed, 1, 1000) WHERE place = ?`,
		"a missing piece": `DELETE FROM "tiny_core.dna" WHERE place = ?`,
		"another piece": `UPDATE "tiny_core.dna" SET packed = (SELECT packed FROM "tiny_core.dna" ORDER BY place LIMIT 1)
			WHERE place = ?`,
	} {
		file := filepath.Join(t.TempDir(), "damaged.sqlite")
		if err := os.WriteFile(file, intact, 0o644); err != nil {
			t.Fatal(err)
		}
		db, err := sql.Open("sqlite", file)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := db.Exec(damage, second); err != nil {
			t.Fatal(err)
		}
		db.Close()

		a, s := wholeChromosome(t, file)
		for _, s.End = range []int64{genomedb.DNAPiece + 10, s.End} {
			if _, err := a.Bases(t.Context(), s); err == nil || !strings.Contains(err.Error(), "damaged") {
				t.Errorf("%s, reading %s: %v", name, s.Name(), err)
			}
		}
	}
}

func BenchmarkShortRead(b *testing.B) {
	for _, name := range []string{"genome.sqlite", "folder/"} {
		db := b.TempDir() + "/" + name
		longGenome(b, db)
		a, s := wholeChromosome(b, db)

		b.Run(name, func(b *testing.B) {
			var bases []byte
			for b.Loop() {
				s.Start = (s.Start+7919)%contigLength + 1
				s.End = s.Start + 149
				bases, _ = a.AppendUpper(b.Context(), bases[:0], s)
			}
		})
	}
}
