package genomes

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/sharedtest"
)

// Every genome is loaded under these names.
const species, assembly = "test_species", "Test1"

// server is an origin with one genome.
type server struct {
	*httptest.Server
	registry *genomedb.Registry
}

// serve loads a genome and serves it until t ends.
func serve(t *testing.T, annotation, fasta string) server {
	t.Helper()
	return serveRelease(t, annotation, fasta, 115)
}

func serveRelease(t *testing.T, annotation, fasta string, release int) server {
	t.Helper()

	return serveConfig(t, load.GenomeConfig{
		DB: filepath.Join(t.TempDir(), "genome.sqlite"), Annotation: annotation, FASTA: fasta,
		Species: species, Assembly: assembly, Release: release,
	})
}

func serveConfig(t *testing.T, config load.GenomeConfig) server {
	t.Helper()

	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return serveLoaded(t, config.DB)
}

func serveLoaded(t *testing.T, db string) server {
	t.Helper()
	registry := fixture.Open(t, db)

	handler, err := origin.New(origin.Config{Modules: quickModules(), Genome: registry})
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	return server{s, registry}
}

// serveReal serves an annotation of the reference data with the genome beside it.
func serveReal(t *testing.T, annotation string) server {
	t.Helper()
	t.Parallel()

	return serveLoaded(t, loadReal(t, annotation, 115))
}

// loadReal returns a single file with a real genome.
func loadReal(t *testing.T, annotation string, release int) string {
	file := realFile(t, annotation)
	name := fmt.Sprint(strings.ReplaceAll(annotation, "/", "-"), "-", release)

	return fixture.Copy(t, name, t.TempDir()+"/genome.sqlite", func(db string) error {
		report, err := load.Genome(t.Context(), load.GenomeConfig{
			DB: db, Annotation: file, FASTA: filepath.Join(filepath.Dir(file), "genome.fa.gz"),
			Species: species, Assembly: assembly, Release: release,
		})
		if err == nil && len(report.Warnings) > 0 {
			return fmt.Errorf("the load of %s warns: %+v", annotation, report.Warnings)
		}
		return err
	})
}

// realFile returns the path of a file of the real genomes.
func realFile(t *testing.T, name string) string {
	t.Helper()
	return sharedtest.Path(t, "genomes/"+name)
}

// readReal returns the unpacked text of a file of the real genomes.
func readReal(t *testing.T, name string) string {
	t.Helper()
	return readPacked(t, realFile(t, name))
}

func readPacked(t *testing.T, file string) string {
	t.Helper()

	packed, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// send returns the status and body of a response.
func (s server) send(t *testing.T, method, target string, body []byte) (int, []byte) {
	t.Helper()

	request, err := http.NewRequestWithContext(t.Context(), method, s.URL+target, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	if !request.URL.Query().Has("content-type") {
		request.Header.Set("Content-Type", "application/json")
	}
	request.Header.Set("Accept-Encoding", "identity")

	response, err := s.Client().Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, text
}

// call decodes a response, which must have status 200.
func call[T any](t *testing.T, s server, method, target string, body []byte) (value T) {
	t.Helper()

	status, text := s.send(t, method, target, body)
	if status != http.StatusOK {
		t.Fatalf("%s %s: %d %.300s", method, target, status, text)
	}
	if err := json.Unmarshal(text, &value); err != nil {
		t.Fatalf("%s %s: %v", method, target, err)
	}
	return value
}

func get[T any](t *testing.T, s server, target string) T {
	t.Helper()
	return call[T](t, s, http.MethodGet, target, nil)
}

// post sends a batch, whose elements stand in the named field.
func post[T any](t *testing.T, s server, target, field string, elements []string) T {
	t.Helper()

	body, err := json.Marshal(map[string][]string{field: elements})
	if err != nil {
		t.Fatal(err)
	}
	return call[T](t, s, http.MethodPost, target, body)
}

// expect checks the status of a response to GET, and that its body contains each of the parts.
func (s server) expect(t *testing.T, target string, want int, parts ...string) {
	t.Helper()

	status, text := s.send(t, http.MethodGet, target, nil)
	if status != want {
		t.Errorf("%s: %d %.300s; want status %d", target, status, text, want)
		return
	}
	for _, part := range parts {
		if !bytes.Contains(text, []byte(part)) {
			t.Errorf("%s: no %s in %.900s", target, part, text)
		}
	}
}

// quickModules returns all modules. Only the full size has examples, because an origin tries each as it starts.
func quickModules() []ensembl.Module {
	if !testing.Short() {
		return all.Modules()
	}
	return withoutExamples(all.Modules())
}

func withoutExamples(modules []ensembl.Module) []ensembl.Module {
	for i := range modules {
		modules[i].Endpoints = slices.Clone(modules[i].Endpoints)

		for j := range modules[i].Endpoints {
			e := &modules[i].Endpoints[j]
			e.Spec.Examples, e.Spec.Canaries, e.Elsewhere = nil, nil, nil
		}
	}
	return modules
}
