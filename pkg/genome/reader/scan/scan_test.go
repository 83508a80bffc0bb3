package scan_test

import (
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/scan"
	"mirrornet/pkg/test/kit/fixture"
)

const inserted = 3*scan.Batch + 100

// denseFeatures adds many simple features to chromosome 7. More than a batch of them begin at one base. One in 20 is
// long, up to 100 kb.
var denseFeatures = fmt.Sprintf(`INSERT INTO {simple_feature} (simple_feature_id, seq_region_id, seq_region_start,
		seq_region_end, seq_region_strand, display_label, analysis_id, score)
	WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d),
		p AS (SELECT i, IIF(i <= %d, 200000, 1 + i * 7919 %% 390000) AS s FROM n)
	SELECT 1000000 + i, (SELECT MIN(seq_region_id) FROM {seq_region} WHERE name = '7'),
		s, s + IIF(i %% 20 = 1, i * 104729 %% 100000 >> i %% 7, i * 31 %% 7), 1, 'dense', 1, 0 FROM p`,
	inserted, scan.Batch+10)

// edit runs statements on the human core database of a file, and opens it.
func edit(t *testing.T, file string, statements ...string) *genomedb.Database {
	t.Helper()
	db, err := sql.Open("sqlite", file+"?_pragma=synchronous(OFF)")
	if err != nil {
		t.Fatal(err)
	}

	names := strings.NewReplacer("{", `"homo_sapiens_core_115_38.`, "}", `"`)
	_, err = db.ExecContext(t.Context(), names.Replace(strings.Join(statements, ";")))
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}

	reg, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { reg.Close() })

	human, _ := reg.Resolve("human")
	return human.Core()
}

// TestRows: batches hold every row of one query over the whole place once, in order. That holds with and without the
// index of long features, and whatever meta_coord states as the longest.
func TestRows(t *testing.T) {
	file := fixture.Sample(t, filepath.Join(t.TempDir(), "dense.sqlite"))

	const longest = "UPDATE {meta_coord} SET max_length = %s WHERE table_name = 'simple_feature'"
	for _, step := range []struct {
		name       string
		statements []string
	}{
		{"indexed", []string{denseFeatures, fmt.Sprintf(longest, "NULL")}},
		{"indexed and understated", []string{fmt.Sprintf(longest, "30000")}},
		{"read back", []string{"DROP INDEX {simple_feature.mirrornet_length_idx}"}},
		{"cached", []string{fmt.Sprintf(longest, "100000000")}},
	} {
		t.Run(step.name, func(t *testing.T) { testRows(t, edit(t, file, step.statements...), step.name == "indexed") })
	}
}

// testRows compares short slices, and also slices of several batches if large is true.
func testRows(t *testing.T, db *genomedb.Database, large bool) {
	a, err := assembly.New(t.Context(), db)
	if err != nil {
		t.Fatal(err)
	}
	on, err := a.Find(t.Context(), "7", nil)
	if err != nil {
		t.Fatal(err)
	}

	intervals := []assembly.Slice{{On: on, Start: 202_000, End: 202_000, Strand: 1},
		{On: on, Start: 260_000, End: 261_000, Strand: 1}}
	if large {
		intervals = append(intervals, assembly.Slice{On: on, Start: 1, End: on.Length, Strand: 1},
			assembly.Slice{On: on, Start: 200_002, End: 200_100, Strand: 1},
			assembly.Slice{On: on, Start: 150_000, End: 200_000, Strand: -1})
	}

	for _, byStart := range []bool{true, false} {
		for _, slice := range intervals {
			places, err := a.Places(t.Context(), slice, db, "simple_feature")
			if err != nil || len(places) != 1 {
				t.Fatalf("%d places, %v", len(places), err)
			}
			var want, got []scan.Position
			read := func(scanRow func(...any) error) (row, at scan.Position, keep bool, err error) {
				err = scanRow(&at.Start, &at.End, &at.Key)
				return at, at, at.Key%5 != 0, err
			}
			const text = "SELECT x.seq_region_start, x.seq_region_end, x.simple_feature_id FROM {simple_feature} x WHERE"
			err = db.Each(t.Context(), text+places[0].Where(), places[0].Args(), func(scanRow func(...any) error) error {
				row, _, keep, err := read(scanRow)
				if keep {
					want = append(want, row)
				}
				return err
			})
			if err != nil {
				t.Fatal(err)
			}
			slices.SortFunc(want, func(a, b scan.Position) int {
				if byStart {
					return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.Key, b.Key))
				}
				return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End), cmp.Compare(a.Key, b.Key))
			})
			err = scan.Rows(t.Context(), db, places[0], scan.Query{Select: text, Key: "simple_feature_id",
				ByStart: byStart}, read, func(batch []scan.Position) error {
				if len(batch) > scan.Batch {
					t.Errorf("a batch of %d rows", len(batch))
				}
				got = append(got, batch...)
				return nil
			})
			if err != nil || len(want) == 0 || !slices.Equal(got, want) {
				t.Errorf("%s, by start %t: %d rows, want %d, or another order; %v", slice.Name(), byStart, len(got), len(want), err)
			}
		}
	}
}
