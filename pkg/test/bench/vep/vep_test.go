//go:build linux

package main

import (
	"bufio"
	"bytes"
	"io"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/sharedtest"
)

// The engine and the server produce identical output, and the generated data covers the common consequences.
func TestSmallRun(t *testing.T) {
	r := &rig{dir: t.TempDir(), genome: generate(1, 700_000)}
	r.changes = r.genome.variants(1, 3000)
	if err := r.genome.writeCore(r.dir); err != nil {
		t.Fatal(err)
	}
	db := filepath.Join(r.dir, "genes.sqlite")
	if _, err := load.Run(t.Context(), load.Config{From: r.file(coreDatabase), DB: db, AllowMissing: true}); err != nil {
		t.Fatal(err)
	}
	var lines bytes.Buffer
	r.genome.writeVCF(&lines, r.changes, 1)
	if err := file(r.dir, "all.vcf", func(w *bufio.Writer) { w.Write(lines.Bytes()) }); err != nil {
		t.Fatal(err)
	}
	var alone bytes.Buffer
	if err := engine(t.Context(), db, r.file("all.vcf"), &alone); err != nil {
		t.Fatal(err)
	}
	if n := bytes.Count(alone.Bytes(), []byte{'\n'}); n != len(r.changes) {
		t.Errorf("%d results for %d variants", n, len(r.changes))
	}
	for _, want := range []string{"missense_variant", "synonymous_variant", "frameshift_variant", "splice_donor_variant",
		"intron_variant", "3_prime_UTR_variant",
		"non_coding_transcript_exon_variant", "NMD_transcript_variant", "upstream_gene_variant", "intergenic_variant",
		":p.", "fsTer"} {
		if !strings.Contains(alone.String(), want) {
			t.Errorf("no variant has %s", want)
		}
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	defer genome.Close()
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: genome})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(h)
	defer server.Close()
	r.addr = strings.TrimPrefix(server.URL, "http://")
	_, variants, _ := strings.Cut(lines.String(), "INFO\n")
	response, err := r.post(t.Context(), strings.NewReader(variants))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Close()
	if served, err := io.ReadAll(response); err != nil || !bytes.Equal(served, alone.Bytes()) {
		t.Errorf("the server wrote %d bytes, the engine %d: %v", len(served), alone.Len(), err)
	}
}

// Each program writes a record for each line of each job.
func TestRealVariants(t *testing.T) {
	if testing.Short() {
		t.Skip("benchmark: a small run")
	}
	if err := harness.Need("bcftools", "bcftools"); err != nil {
		t.Skip(err)
	}

	program := filepath.Join(t.TempDir(), "origin")
	e2e.Build(t, e2e.Root(t), filepath.Dir(program))

	var out strings.Builder
	err := bench(t.Context(), options{origin: program, baseline: program, real: sharedtest.Path(t, "genomes/human-chr22"),
		onlyReal: true, copies: 2, rounds: 1}, &out)
	if err != nil || strings.Count(out.String(), "are the same") != len(jobs(0, 0)) {
		t.Errorf("%v\n%s", err, out.String())
	}
}
