// Package stableids lists a genome's stable IDs for tests of large batches.
package stableids

import (
	"testing"

	"mirrornet/pkg/genome/genomedb"
)

// First returns count distinct IDs, first without and then with their versions.
func First(t testing.TB, registry *genomedb.Registry, count int) (ids []string) {
	t.Helper()
	add := func(scan func(...any) error) error {
		ids = append(ids, "")
		return scan(&ids[len(ids)-1])
	}
	for _, column := range []string{"stable_id", "stable_id || '.' || version"} {
		for _, table := range []string{"gene", "transcript", "translation", "exon"} {
			for _, species := range registry.Species() {
				db, _ := species.Database("core")
				query := "SELECT DISTINCT " + column + " FROM {" + table + "} WHERE " + column + " <> '' ORDER BY 1"
				if err := db.Each(t.Context(), query, nil, add); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	if len(ids) < count {
		t.Fatalf("the genome has %d IDs, want %d", len(ids), count)
	}
	return ids[:count]
}
