package oracle

import (
	"bytes"
	"compress/gzip"
	"encoding/json/v2"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/test/kit/tabixtest"
)

// Every genome is loaded under these names.
const species, assembly = "test_species", "Test1"

// server holds the origins of one genome under the rules of one release.
type server struct {
	release int
	// database has the transcripts, the known variants of the VCF file and the scores.
	database http.Handler
	// cache has a VEP cache with the same known variants and their frequencies, but without transcripts.
	cache http.Handler
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeFile(t *testing.T, file, text string) string {
	t.Helper()

	must(t, os.MkdirAll(filepath.Dir(file), 0o700))
	must(t, os.WriteFile(file, []byte(text), 0o600))
	return file
}

// serve loads a genome with a catalogue, and serves it until t ends. An empty catalogue needs no VEP cache.
func serve(t *testing.T, set dataSet, c *catalogue, release int) server {
	t.Helper()

	folder := t.TempDir()
	const header = "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n"
	config := load.GenomeConfig{
		DB: filepath.Join(folder, "genome.sqlite"), Annotation: set.annotation, FASTA: set.fasta,
		Species: species, Assembly: assembly, Release: release, GeneticCodes: set.codes,
	}
	if len(c.vcf) > 0 {
		config.Variants = writeFile(t, filepath.Join(folder, "known.vcf"), header+joinRows(c.vcf))
	}
	_, err := load.Genome(t.Context(), config)
	must(t, err)

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: config.DB})
	must(t, err)
	t.Cleanup(func() { registry.Close() })

	if len(c.vcf) == 0 {
		database, err := origin.New(origin.Config{Modules: askedOf(all.Modules()), Genome: registry})
		must(t, err)
		return server{release: release, database: database}
	}

	modules, err := all.WithScores(openScores(t, c))
	must(t, err)
	database, err := origin.New(origin.Config{Modules: askedOf(modules), Genome: registry})
	must(t, err)

	folders := openCache(t, set.genome, c, release)
	_, _, err = folders.Fit(registry)
	must(t, err)
	cache, err := origin.New(origin.Config{Modules: askedOf(all.Modules()), Genome: registry, VEPCache: folders})
	must(t, err)

	return server{release, database, cache}
}

// askedOf returns the modules that the tests ask. An origin tries the examples of each module as it starts.
func askedOf(modules []ensembl.Module) []ensembl.Module {
	return slices.DeleteFunc(modules, func(m ensembl.Module) bool { return m.Name != "vep" && m.Name != "overlap" })
}

func openScores(t *testing.T, c *catalogue) []*scores.Source {
	t.Helper()

	folder := t.TempDir()
	table := "#Chrom\tPos\tRef\tAlt\tScore\n" + joinRows(c.scoreTable)
	tabixtest.Write(t, filepath.Join(folder, "scores.tsv.gz"), table, 1, 2, 2)

	const settings = "Table:\n  file: scores.tsv.gz\n  ref: Ref\n  alt: Alt\n  values:\n    table_score: Score\n"
	sources, err := scores.Open(writeFile(t, filepath.Join(folder, "scores.yaml"), settings))
	must(t, err)
	t.Cleanup(func() { scores.Close(sources) })
	return sources
}

// openCache writes a VEP cache. As in Ensembl's, its known variants are indexed by their start alone.
func openCache(t *testing.T, g *genome, c *catalogue, release int) *cached.Folders {
	t.Helper()

	folder := filepath.Join(t.TempDir(), species, fmt.Sprintf("%d_%s", release, assembly))
	writeFile(t, filepath.Join(folder, "info.txt"), "var_type\ttabix\nvariation_cols\t"+cacheColumns+"\n")

	// A variant in a missing file of transcripts is refused, so each file holds an empty hash of Perl's.
	const interval = 1_000_000
	var noTranscripts bytes.Buffer
	zipper := gzip.NewWriter(&noTranscripts)
	zipper.Write([]byte("pst0\x05\x0b\x03\x00\x00\x00\x00"))
	must(t, zipper.Close())

	tables := map[*strand][]row{}
	for _, r := range c.cacheTable {
		tables[r.place.on] = append(tables[r.place.on], r)
	}
	for name, on := range g.chromosomes {
		must(t, os.Mkdir(filepath.Join(folder, name), 0o700))
		for start := 1; start <= len(on.bases); start += interval {
			writeFile(t, filepath.Join(folder, name, fmt.Sprintf("%d-%d.gz", start, start+interval-1)), noTranscripts.String())
		}
		if len(tables[on]) > 0 {
			tabixtest.Write(t, filepath.Join(folder, name, "all_vars.gz"), joinRows(tables[on]), 1, 3, 3)
		}
	}

	folders, err := cached.Open(folder, vepcache.Options{})
	must(t, err)
	return folders
}

// stream posts lines, and decodes the response to each.
func stream[T any](t *testing.T, handler http.Handler, target string, lines []string) []T {
	t.Helper()
	if len(lines) == 0 {
		return nil
	}

	body := strings.NewReader(strings.Join(lines, "\n"))
	request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, target, body)
	request.Header.Set("Accept", "application/x-ndjson")
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, request)

	text := response.Body.Bytes()
	if n := bytes.Count(text, []byte("\n")); response.Code != http.StatusOK || n != len(lines) {
		t.Fatalf("%s: status %d, %d results for %d lines: …%s", target, response.Code, n, len(lines),
			text[max(len(text)-300, 0):])
	}

	results := make([]T, 0, len(lines))
	for line := range bytes.Lines(text) {
		var result T
		must(t, json.Unmarshal(line, &result))
		results = append(results, result)
	}
	return results
}

// prediction is a result of /vep.
type prediction struct {
	Error        string         `json:"error"`
	Chromosome   string         `json:"seq_region_name"`
	Start        int            `json:"start"`
	End          int            `json:"end"`
	Strand       int            `json:"strand"`
	Alleles      string         `json:"allele_string"`
	WarningCodes []string       `json:"warning_codes"`
	Known        []knownVariant `json:"colocated_variants"`
	Transcripts  []consequence  `json:"transcript_consequences"`
	Intergenic   []consequence  `json:"intergenic_consequences"`
}

type knownVariant struct {
	ID          string                        `json:"id"`
	Frequencies map[string]map[string]float64 `json:"frequencies"` // by allele and population
}

type consequence struct {
	Transcript string   `json:"transcript_id"`
	Allele     string   `json:"variant_allele"`
	Terms      []string `json:"consequence_terms"`
	Impact     string   `json:"impact"`
	HGVSc      string   `json:"hgvsc"`
	HGVSp      string   `json:"hgvsp"`
	Score      float64  `json:"table_score"`
}

// recoding is a result of /variant_recoder.
type recoding struct {
	Error        string             `json:"error"`
	Input        string             `json:"input"`
	Warnings     []string           `json:"warnings"`
	WarningCodes []string           `json:"warning_codes"`
	Alleles      map[string]recoded `json:",embed"`
}

type recoded struct {
	IDs   []string `json:"id"`
	HGVSg []string `json:"hgvsg"`
	HGVSc []string `json:"hgvsc"`
	HGVSp []string `json:"hgvsp"`
}
