package ontology_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/ontology"
)

// openOntology loads an ontology database with the rows of some tables. Each | is a tab.
func openOntology(t *testing.T, tables map[string]string) *genomedb.Registry {
	dump := filepath.Join(t.TempDir(), "multi", "ontology")
	schema, err := os.ReadFile("../../sample/ontology.sql")
	err = errors.Join(err, os.MkdirAll(dump, 0o755), os.WriteFile(filepath.Join(dump, "table.sql"), schema, 0o644))

	tables["meta"] = "1|schema_version|115|1\n"
	for name, rows := range tables {
		text := strings.ReplaceAll(rows, "|", "\t")
		err = errors.Join(err, os.WriteFile(filepath.Join(dump, name+".txt"), []byte(text), 0o644))
	}
	if err != nil {
		t.Fatal(err)
	}

	db := t.TempDir()
	if _, err := load.Run(t.Context(), load.Config{From: dump, DB: db, AllowMissing: true}); err != nil {
		t.Fatal(err)
	}

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { registry.Close() })
	return registry
}

func TestGO(t *testing.T) {
	registry := openOntology(t, map[string]string{
		"ontology": "1|GO|molecular_function|\\N\n2|SO|sequence|\\N\n",
		"term": "1|1|\\N|GO:0000001|binding|Binds.|1|0\n2|1|\\N|GO:0000002|DNA binding|\\N|0|0\n" +
			"3|1|\\N|GO:0000003|rDNA binding|\\N|0|0\n4|2|\\N|SO:0000001|binding|\\N|0|0\n",
		"alt_id":  "1|3|GO:0000009\n2|3|GO:0000001\n",
		"closure": "1|2|1|2|1|1|1\n2|3|1|2|2|1|1\n3|3|2|3|1|1|1\n4|4|1|4|1|2|1\n",
	})

	g, err := ontology.OpenGO(t.Context(), registry)
	if err != nil {
		t.Fatal(err)
	}

	for accession, want := range map[string]ontology.GOTerm{
		"go:0000001": {Accession: "GO:0000001", Name: "binding", Namespace: "molecular_function", Definition: "Binds."},
		"GO:0000009": {Accession: "GO:0000003", Name: "rDNA binding", Namespace: "molecular_function"},
		"SO:0000001": {},
	} {
		got, found := g.Term(accession)
		if got != want || found != (want.Name != "") {
			t.Errorf("%s is %+v, %v", accession, got, found)
		}
	}

	for terms, want := range map[string]string{
		"binding":             "GO:0000001 GO:0000002 GO:0000003 GO:0000009",
		"dna BINDING,unknown": "GO:0000002 GO:0000003 GO:0000009",
		"GO:0000009":          "GO:0000003 GO:0000009",
		"SO:0000001":          "",
	} {
		got, err := g.WithDescendants(t.Context(), strings.Split(terms, ","))
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s gives %v, %v; want %s", terms, got, err, want)
		}
	}
}

func TestOntologyWithoutGO(t *testing.T) {
	registry := openOntology(t, map[string]string{
		"ontology": "2|SO|sequence|\\N\n",
		"term":     "4|2|\\N|SO:0000001|region|\\N|0|0\n",
	})

	_, err := ontology.OpenGO(t.Context(), registry)

	var refusal *genomedb.Refusal
	if !errors.As(err, &refusal) || !strings.Contains(refusal.Message, "--kinds ontology") {
		t.Errorf("error %v", err)
	}
}
