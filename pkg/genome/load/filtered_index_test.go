package load_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/longfeature"
)

// The loader writes partial indexes itself, so SQLite must agree with each entry.
func TestPartialIndexes(t *testing.T) {
	const position = 3_000_000_000

	// For each length, one feature just reaches the position and one just misses it.
	var features strings.Builder
	var want []int64
	for i, length := range []int64{2_999_999_998, 1_000_000_000, 999_999_999, 10_000, 9_999, 1_001, 1_000, 999, 0, -1} {
		fmt.Fprintf(&features, "%d\t1\t%d\t%d\n", 2*i+1, position-length, position)
		fmt.Fprintf(&features, "%d\t1\t%d\t%d\n", 2*i+2, position-length-1, position-1)
		if length > 1000 {
			want = append(want, int64(2*i+1))
		}
	}
	features.WriteString("100\t1\t\\N\t5000\n")

	from := tree(t, map[string]string{
		"x_variation_115_1/table.sql": `
			CREATE TABLE phenotype_feature (id int, seq_region_id int, seq_region_start int unsigned,
				seq_region_end int unsigned, PRIMARY KEY (id));
			CREATE TABLE transcript_variation (feature_stable_id varchar(20), cds_start int, cds_end int);
			CREATE TABLE phenotype_feature_attrib (attrib_type_id int, value varchar(20));`,
		"x_variation_115_1/phenotype_feature_attrib.txt": "1\tb,c\n1\tA,D\n1\ta\n0\t\\N\n0\ta\\0,\n0\t,\n",
		"x_variation_115_1/phenotype_feature.txt":        features.String(),
		"x_variation_115_1/transcript_variation.txt":     "b\t1\t\\N\nB2\t\\N\t\\N\nC\t\\N\t7\na\t0\t0\nA\t2\t2\n",
	})
	file := filepath.Join(t.TempDir(), "g.db")
	if _, err := load.Run(t.Context(), load.Config{From: from, DB: file}); err != nil {
		t.Fatal(err)
	}

	r, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	db := r.Databases()[0]

	for query, want := range map[string]string{
		"PRAGMA integrity_check": "ok",
		`SELECT group_concat(feature_stable_id) FROM {transcript_variation}
			INDEXED BY "x_variation_115_1.transcript_variation.mirrornet_coding_idx"
			WHERE cds_start > 0 OR cds_end > 0`: "A,b,C",
	} {
		var got string
		if err := db.QueryRow(t.Context(), query).Scan(&got); err != nil || got != want {
			t.Errorf("%s: %q, %v; want %q", query, got, err, want)
		}
	}

	search := longfeature.Search{Table: "phenotype_feature", Key: "id", Sequence: 1, Position: position}
	long, first, err := search.Run(t.Context(), db)
	if err != nil || first != position-1000 || !slices.Equal(longfeature.IDs(long), want) {
		t.Errorf("long features %v before %d, %v; want the IDs %v", long, first, err, want)
	}
}
