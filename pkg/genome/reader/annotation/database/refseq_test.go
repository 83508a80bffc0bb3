package database_test

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	_ "modernc.org/sqlite"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/test/kit/fixture"
)

// withRefSeq returns the sample genome plus an otherfeatures database, copied from core, with RefSeq accessions.
func withRefSeq(t *testing.T) *genomedb.Registry {
	file := fixture.Sample(t, filepath.Join(t.TempDir(), "sample.sqlite"))
	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	const core, other = "homo_sapiens_core_115_38", "homo_sapiens_otherfeatures_115_38"
	rows, err := db.Query("SELECT name FROM sqlite_master WHERE type = 'table' AND name LIKE ?", core+".%")
	if err != nil {
		t.Fatal(err)
	}
	var tables []string
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			t.Fatal(err)
		}
		tables = append(tables, name)
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	var todo []string
	for _, table := range tables {
		todo = append(todo, fmt.Sprintf(`CREATE TABLE "%s" AS SELECT * FROM "%s"`, strings.Replace(table, core, other, 1),
			table))
	}
	todo = append(todo,
		fmt.Sprintf(`UPDATE "%s.transcript" SET stable_id = 'NM_004333.6', version = NULL, display_xref_id = NULL WHERE stable_id = 'ENST00000288602'`, other),
		fmt.Sprintf(`UPDATE "%s.transcript" SET stable_id = 'NM_004333.10', version = NULL, display_xref_id = NULL WHERE stable_id = 'ENST00000646891'`, other),
		fmt.Sprintf(`INSERT INTO "%[1]s" SELECT '%[2]s', owner, 'otherfeatures', schema_version, format FROM "%[1]s" WHERE name = '%[3]s'`, genomedb.CatalogueTable, other, core))
	for _, statement := range todo {
		if _, err := db.Exec(statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
	reg, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { reg.Close() })
	return reg
}

// If otherfeatures is loaded, RefSeq accessions resolve to RefSeq transcripts.
func TestRefSeqNames(t *testing.T) {
	reg := withRefSeq(t)
	human, _ := reg.Resolve("human")
	var kept database.Cache
	for _, of := range []annotation.Collection{annotation.Ensembl, annotation.RefSeq} {
		s, err := kept.Source(t.Context(), reg, human, of)
		if err != nil {
			t.Fatal(err)
		}
		for name, want := range map[string]string{
			"NM_004333.6":     "NM_004333.6",
			"NM_004333":       "NM_004333.10",
			"NM_004333.7":     "",
			"ENST00000288602": "ENST00000288602", // only in core
		} {
			found, err := s.Named(t.Context(), name)
			got := ""
			for _, f := range found {
				got += f.ID
			}
			if err != nil || got != want {
				t.Errorf("in collection %d %s is %q, %v; want %q", of, name, got, err, want)
			}
		}
	}
}
