package load_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

// Nearly all rows have one type, so that index suits only a search without a better one.
func TestPlansAvoidUnselectiveIndexes(t *testing.T) {
	skipWithDetector(t)

	var rows strings.Builder
	for i := range 300_000 {
		fmt.Fprintf(&rows, "%d\trs%[1]d\t%d\n", i+1, i/299_000)
	}
	from := tree(t, map[string]string{"x_variation_115_1/v.txt": rows.String(), "x_variation_115_1/table.sql": `
		CREATE TABLE v (id int, name varchar(20), type int, PRIMARY KEY (id), KEY (name), KEY (type),
			KEY (type, id));`})
	db := filepath.Join(t.TempDir(), "g.db")
	if _, err := load.Run(t.Context(), load.Config{From: from, DB: db}); err != nil {
		t.Fatal(err)
	}
	r, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for condition, want := range map[string]string{
		"type = 0 AND name IN ('a'" + strings.Repeat(", 'b'", 511) + ")": "(name=?)",
		"type IN (1, 2, 3)": "(type=?)",
	} {
		plan := fmt.Sprint(values(t, r.Databases()[0], "EXPLAIN QUERY PLAN SELECT * FROM {v} WHERE "+condition))
		if !strings.Contains(plan, want) {
			t.Errorf("%.30s: the plan is %s, want %s", condition, plan, want)
		}
	}
}
