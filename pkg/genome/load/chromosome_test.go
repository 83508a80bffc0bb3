package load_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/packeddna"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

const dnaSchema = `CREATE TABLE dna (seq_region_id int unsigned NOT NULL, sequence longtext NOT NULL,
	PRIMARY KEY (seq_region_id));`

func randomBases(length int) string {
	random := rand.New(rand.NewPCG(uint64(length), 1))

	bases := make([]byte, length)
	for i := range bases {
		bases[i] = "ACGT"[random.IntN(4)]
	}
	return string(bases)
}

// dnaDump returns the configuration for a dump with this dna table. Other rows could have 1 MB.
func dnaDump(t *testing.T, db, rows string) load.Config {
	from := tree(t, map[string]string{
		"ape/core/table.sql": tinySchema + dnaSchema, "ape/core/meta.txt": tinyMeta, "ape/core/dna.txt": rows,
	})
	return load.Config{From: from, DB: db, AllowMissing: true, MaxRow: 1 << 20, Memory: 1 << 20}
}

// storedBases joins the pieces of a sequence that has length bases.
func storedBases(t *testing.T, path string, id int64, length int) string {
	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: path})
	if err != nil {
		t.Fatal(err)
	}
	defer registry.Close()
	db := registry.Databases()[0]

	column, packed := "sequence", strings.HasSuffix(path, "/")
	if packed {
		column = packeddna.Column
	}

	var bases []byte
	query := "SELECT place, " + column + " FROM {dna} WHERE place >= ? AND place < ? ORDER BY place"
	places := []any{genomedb.DNAPlaceOf(id, 0), genomedb.DNAPlaceOf(id+1, 0)}

	err = db.Each(t.Context(), query, places, func(scan func(...any) error) error {
		var place int64
		var stored []byte
		if err := scan(&place, &stored); err != nil {
			return err
		}
		if place != genomedb.DNAPlaceOf(id, int64(len(bases))) {
			return fmt.Errorf("base %d is at %d", len(bases), place)
		}

		if packed {
			piece, err := packeddna.Parse(place, stored)
			if err != nil {
				return err
			}
			stored = make([]byte, min(genomedb.DNAPiece, length-len(bases)))
			piece.Copy(stored, 0)
		}
		bases = append(bases, stored...)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return string(bases)
}

func TestRowsOfWholeChromosomes(t *testing.T) {
	skipWithDetector(t)

	long, round := randomBases(3_000_017), randomBases(128*genomedb.DNAPiece)
	want := map[int64]string{1: long, 2: "ACGT", 3: round}

	for order, rows := range map[string]string{
		"sorted":   "1\t" + long + "\n2\tACGT\n3\t" + round + "\n",
		"unsorted": "3\t" + round + "\n1\t" + long + "\n2\tACGT\n",
	} {
		file, folder, converted := filepath.Join(t.TempDir(), "g.db"), newFolder(t), newFolder(t)

		for _, db := range []string{file, folder} {
			report, err := load.Run(t.Context(), dnaDump(t, db, rows))
			if err != nil {
				t.Fatal(err)
			}

			metaRows := strings.Count(tinyMeta, "\n")
			if report.Databases[0].Rows != int64(3+metaRows) || report.TextBytes != int64(len(rows)+len(tinyMeta)) {
				t.Errorf("%s: report %+v", order, report)
			}
		}
		mustConvert(t, load.ConvertConfig{From: file, DB: converted})

		for _, db := range []string{file, folder, converted} {
			for id, bases := range want {
				if storedBases(t, db, id, len(bases)) != bases {
					t.Errorf("%s: sequence %d differs in %s", order, id, db)
				}
			}
		}
	}
}

func TestChromosomeIsNeverInMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("size: the memory of rows of 34 MiB")
	}

	skipWithDetector(t)

	allocated := func(db string, megabytes int) int64 {
		config := dnaDump(t, db, "1\t"+strings.Repeat("ACGTTGCA", megabytes<<17)+"\n")

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, err := load.Run(t.Context(), config); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		return int64(after.TotalAlloc-before.TotalAlloc) >> 20
	}

	for _, name := range []string{"/g.db", "/data/"} {
		short, long := allocated(t.TempDir()+name, 2), allocated(t.TempDir()+name, 34)
		if long > short+8 {
			t.Errorf("%s: a row of 2 MiB allocates %d MiB, and one of 34 MiB %d", name, short, long)
		}
	}
}

func TestBrokenChromosomeRows(t *testing.T) {
	long := randomBases(700_000)

	for want, rows := range map[string]string{
		"dna.txt:3: rows repeat the primary key (seq_region_id) 1 of line 1": fmt.Sprintf("1\t%s\n2\tA\n1\t%[1]s\n", long),

		"dna.txt:2: a NUL byte":                          "1\t" + long + "\n2\t" + long + "\x00" + long + "\n",
		"dna.txt:1: 3 fields":                            "1\t" + long + "\tA\n",
		"dna.txt:1: every row ends in a carriage return": "1\t" + long + "\r\n2\t" + long + "\r\n",
	} {
		_, err := load.Run(t.Context(), dnaDump(t, newFolder(t), rows))
		wantError(t, err, want)
	}
}
