package biomart_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/biomart"
	"mirrornet/pkg/origin/ensembl/homology"
	"mirrornet/pkg/origin/ensembl/sequence"
	"mirrornet/pkg/origin/ensembl/xrefs"
	"mirrornet/pkg/test/kit/mariadbtest"
	"mirrornet/pkg/test/kit/sharedtest"
)

// TestReferenceDatabases runs queries on the Perl server's test databases.
func TestReferenceDatabases(t *testing.T) {
	dumps := extendedDumps(t)

	run := func(t *testing.T, config genomedb.Config) {
		r := openReference(t, config)

		t.Run("external IDs", r.compareExternalIDs)
		t.Run("GO terms", r.compareGOTerms)
		t.Run("homologues", r.compareHomologues)
		t.Run("sequences", r.compareSequences)
		t.Run("usual queries", r.checkUsualQueries)
		t.Run("refused queries", r.checkRefusedQueries)
	}

	t.Run("SQLite", func(t *testing.T) {
		db := filepath.Join(t.TempDir(), "genome.sqlite")
		if _, err := load.Run(t.Context(), load.Config{From: dumps, DB: db}); err != nil {
			t.Fatal(err)
		}
		run(t, genomedb.Config{SQLite: db})
	})

	t.Run("MariaDB", func(t *testing.T) {
		if testing.Short() {
			t.Skip("database: the same queries on MariaDB")
		}

		server := mariadbtest.Start(t)
		if err := server.LoadAll(t.Context(), dumps); err != nil {
			t.Fatal(err)
		}
		run(t, genomedb.Config{DSN: server.DSN()})
	})
}

// extendedDumps returns a folder with the test databases of human, compara and the ontologies. It adds what a release
// has and they lack: a mouse, the terms of human's GO accessions, a predicted mRNA, and homologues of a coding gene.
func extendedDumps(t *testing.T) string {
	from := sharedtest.Path(t, "ensembl/test-genome-DBs")
	to := t.TempDir()

	// copyDump replaces each old text by the new one that follows it, and appends rows to tables.
	copyDump := func(source, target string, added map[string]string, oldNew ...string) {
		files, err := os.ReadDir(filepath.Join(from, source))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(filepath.Join(to, target), 0o755); err != nil {
			t.Fatal(err)
		}

		for _, file := range files {
			text, err := os.ReadFile(filepath.Join(from, source, file.Name()))
			if err != nil {
				t.Fatal(err)
			}
			edited := strings.NewReplacer(oldNew...).Replace(string(text)) + added[file.Name()]
			if err := os.WriteFile(filepath.Join(to, target, file.Name()), []byte(edited), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}

	predicted := map[string]string{
		"xref.txt":        "9000001\t1806\tXM_000001\tXM_000001.1\t1\t\\N\tDIRECT\t\n",
		"object_xref.txt": "19000001\t1384969\tTranscript\t9000001\t\\N\t\\N\n",
	}
	copyDump("homo_sapiens/core", "homo_sapiens/core", predicted)

	// The mouse is a renamed human. Its symbols come from MGI.
	copyDump("homo_sapiens/core", "mus_musculus/core", predicted,
		"ENSG00000176515", "ENSMUSG00000088524", "ENSG0", "ENSMUSG0", "ENST0", "ENSMUST0", "ENSP0", "ENSMUSP0",
		"ENSE0", "ENSMUSE0", "homo_sapiens", "mus_musculus", "Homo_sapiens", "Mus_musculus", "Homo sapiens",
		"Mus musculus", "species.alias\t", "species.alias\tnot ", "\thuman\n", "\tmouse\n", "\tHuman\n", "\tMouse\n",
		"taxonomy_id\t9606", "taxonomy_id\t10090", "FOXQ1", "Foxq1",
		"\tHGNC\t", "\tMGI\t", "HGNC Symbol", "MGI Symbol", "\tMGI\t", "\tHGNC\t", "MGI Symbol", "HGNC Symbol")

	// FOXQ1 takes the place of BRCA2, and a small RNA that of a paralogue. The core database has neither of those.
	copyDump("homology/compara", "multi/compara", nil, "ENSG00000139618", "ENSG00000164379",
		"ENSMUSG00000041147", "ENSMUSG00000164379", "ENSG00000238707", "ENSG00000238438")

	xrefRows, err := os.ReadFile(filepath.Join(from, "homo_sapiens/core/xref.txt"))
	if err != nil {
		t.Fatal(err)
	}
	var terms, closure strings.Builder
	seen := map[string]bool{}
	for line := range strings.Lines(string(xrefRows)) {
		fields := strings.Split(line, "\t")
		if len(fields) < 6 || !strings.HasPrefix(fields[2], "GO:") || seen[fields[2]] {
			continue
		}
		seen[fields[2]] = true

		id := 100_000 + len(seen)
		fmt.Fprintf(&terms, "%d\t3\t\\N\t%s\t%s\t\"About %[3]s.\" []\t0\t0\n", id, fields[2], fields[5])
		fmt.Fprintf(&closure, "%d\t%[1]d\t%[1]d\t\\N\t0\t3\t0\n", id)
	}
	copyDump("multi/ontology", "multi/ontology", map[string]string{
		"term.txt": terms.String(), "closure.txt": closure.String(),
	})

	return to
}

// reference is an origin with the mart and the endpoints that serve the same data.
type reference struct{ http.Handler }

func openReference(t *testing.T, config genomedb.Config) reference {
	t.Helper()

	genome, err := genomedb.Open(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })

	modules := []ensembl.Module{biomart.Module(), xrefs.Module(), homology.Module(), sequence.Module()}
	handler, err := origin.New(origin.Config{Modules: modules, Genome: genome})
	if err != nil {
		t.Fatal(err)
	}
	return reference{handler}
}

func (r reference) get(target string) (status int, body string) {
	w := httptest.NewRecorder()
	r.ServeHTTP(w, httptest.NewRequest(http.MethodGet, target, nil))
	return w.Code, w.Body.String()
}

// decode reads a JSON response, whose target must have a query string.
func (r reference) decode(t *testing.T, target string, value any) {
	t.Helper()

	status, body := r.get(target + "&content-type=application/json")
	if err := json.Unmarshal([]byte(body), value); err != nil || status != http.StatusOK {
		t.Fatalf("%s: status %d, %.300s", target, status, body)
	}
}

// selection is one dataset of a query. Attributes and filters are separated by spaces. A filter is NAME=VALUES, or
// the bare name of a boolean filter.
type selection struct{ species, attributes, filters string }

// ask returns the response to a query with a header and unique rows.
func (r reference) ask(t *testing.T, selections ...selection) string {
	t.Helper()

	query := `<Query formatter="TSV" header="1" uniqueRows="1" completionStamp="1">`
	for _, s := range selections {
		query += fmt.Sprintf(`<Dataset name="%s_gene_ensembl">`, s.species)
		for name := range strings.FieldsSeq(s.attributes) {
			query += fmt.Sprintf(`<Attribute name="%s"/>`, name)
		}
		for filter := range strings.FieldsSeq(s.filters) {
			name, values, hasValues := strings.Cut(filter, "=")
			if hasValues {
				query += fmt.Sprintf(`<Filter name="%s" value="%s"/>`, name, values)
			} else {
				query += fmt.Sprintf(`<Filter name="%s" excluded="0"/>`, name)
			}
		}
		query += "</Dataset>"
	}

	status, body := r.get("/biomart/martservice?query=" + url.QueryEscape(query+"</Query>"))
	if status != http.StatusOK {
		t.Fatalf("%v: status %d, %.300s", selections, status, body)
	}
	return body
}

// table returns the header and the rows of a query, which must succeed.
func (r reference) table(t *testing.T, selections ...selection) (header string, rows []string) {
	t.Helper()

	body := r.ask(t, selections...)
	text, complete := strings.CutSuffix(body, "\n[success]\n")
	if !complete {
		t.Fatalf("%v: %.400s", selections, body)
	}

	lines := strings.Split(text, "\n")
	return lines[0], lines[1:]
}

func (r reference) humanRows(t *testing.T, attributes, filters string) []string {
	t.Helper()

	_, rows := r.table(t, selection{"hsapiens", attributes, filters})
	return rows
}

// displayNames returns the display name of each of a dataset's "attributes" or "filters".
func (r reference) displayNames(kind, species string) map[string]string {
	_, body := r.get("/biomart/martservice?type=" + kind + "&dataset=" + species + "_gene_ensembl")

	names := map[string]string{}
	for line := range strings.Lines(body) {
		fields := strings.Split(line, "\t")
		if len(fields) > 1 {
			names[fields[0]] = fields[1]
		}
	}
	return names
}

// requireRows fails t unless got has each distinct row of want once, and no other.
func requireRows(t *testing.T, what string, got, want []string) {
	t.Helper()

	got = slices.Sorted(slices.Values(got))
	want = slices.Compact(slices.Sorted(slices.Values(want)))
	if len(want) == 0 {
		t.Errorf("%s: nothing to compare", what)
	}
	if slices.Equal(got, want) {
		return
	}

	only := func(in, notIn []string) []string {
		rows := slices.DeleteFunc(slices.Clone(in), func(row string) bool {
			_, found := slices.BinarySearch(notIn, row)
			return found
		})
		return rows[:min(len(rows), 4)]
	}
	t.Errorf("%s: %d rows, want %d\nunexpected: %.200q\nmissing: %.200q", what, len(got), len(want),
		only(got, want), only(want, got))
}
