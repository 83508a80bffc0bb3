package main

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
)

func TestCommandsOnSite(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	server := httptest.NewServer(http.FileServer(http.Dir("internal/organisms/testdata")))
	defer server.Close()

	for _, c := range []struct {
		command string
		status  int
		want    string
	}{
		{"genomes yeast", 0, "GCA_000146045.2  Saccharomyces cerevisiae"},
		{"genomes human GRCh38 --output json", 0, `[{"accession":"GCA_000001405.29"`},
		{"genomes unicorn --output json", 0, "[]"},
		{"genomes unicorn", 1, "no genome matches"},
		{"load --genome human", 1, "GCA_000001405.14"},
		{"load --genome GRCh38 --gene-set 2020_01", 1, "ensembl/2026_04, ensembl/2025_12"},
		{"load --genome GRCh38 --gene-set refseq", 1, "refseq/2026_08/geneset/genes.gtf.gz"},
		{"load --genome GRCh38 --fasta a.fa", 2, "leave out --fasta"},
		{"load --genome GRCh38 --with-variants --variants a.vcf", 2, "one file of variants"},
		{"load --genome GRCh38 --from dumps", 2, "--from for dumps"},
		{"load --annotation a.gtf", 2, "--site needs --genome"},
	} {
		args := append(strings.Fields(c.command), "--site", server.URL)
		if args[0] == "load" {
			args = append(args, "--db", filepath.Join(t.TempDir(), "genomes.sqlite"))
		}

		var out strings.Builder
		status := run(args, &out, &out)
		if status != c.status || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: status %d, want %d and %q in:\n%s", c.command, status, c.status, c.want, &out)
		}
	}
}
