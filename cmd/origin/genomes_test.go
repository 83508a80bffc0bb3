package main

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestCommandsOnSite(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	server := httptest.NewServer(http.FileServer(http.Dir("../../pkg/genome/load/organismsite/testdata")))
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
		{"load --genome GRCh38 --gene-set refseq --xrefs mine.tsv", 1, "refseq/2026_08/geneset/genes.gtf.gz"},
		{"load --genome GRCh38 --with-alt", 1, "leave out --with-alt"},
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

func TestFlagForStaleChecksums(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())

	index, err := os.ReadFile("../../pkg/genome/load/organismsite/testdata/species.json")
	must(t, err)
	files := fstest.MapFS{"species.json": {Data: index}}

	const yeast = "GCA/000/146/045/2/community/2018_10/"
	const stale = "0123456789abcdef0123456789abcdef  "
	files[yeast+"geneset/md5sum.txt"] = &fstest.MapFile{Data: []byte(stale + "genes.gtf.gz\n")}
	files["ape/core/CHECKSUMS"] = &fstest.MapFile{Data: []byte(stale + "meta.txt.gz\n")}

	for name, text := range map[string]string{
		yeast + "geneset/genes.gtf.gz":  adviceFiles["genes.gtf"],
		yeast + "genome/unmasked.fa.gz": adviceFiles["genome.fa"],
		"ape/core/table.sql.gz":         "CREATE TABLE meta (meta_id int, species_id int, meta_key text, meta_value text);",
		"ape/core/meta.txt.gz":          "1\t\\N\tschema_version\t115\n2\t1\tspecies.production_name\tape\n",
	} {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		w.Write([]byte(text))
		w.Close()
		files[name] = &fstest.MapFile{Data: packed.Bytes()}
	}

	server := httptest.NewServer(http.FileServerFS(files))
	defer server.Close()

	const flag = " --accept-stale-checksums"
	genome := "load --genome GCA_000146045.2 --site " + server.URL + " --db " + t.TempDir() + "/"
	dumps := "load --from " + server.URL + "/ape/core/ --db " + t.TempDir() + "/"

	for _, c := range []struct {
		command string
		status  int
		want    string
	}{
		{genome, 1, "add" + flag},
		{genome + flag, 0, "md5sum.txt is stale"},
		{dumps, 1, "add" + flag},
		{dumps + flag, 0, "CHECKSUMS is stale"},
		{"load --from dumps --db " + t.TempDir() + "/" + flag, 2, "needs --genome or --from URL"},
		{"pull" + flag, 2, "unknown flag"},
	} {
		var out strings.Builder
		status := run(strings.Fields(c.command), &out, &out)
		if status != c.status || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: status %d, want %d and %q in:\n%s", c.command, status, c.status, c.want, &out)
		}
	}
}
