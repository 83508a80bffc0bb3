package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"strings"
	"sync/atomic"
	"testing"
)

// hugeSite states 50 TB for each compressed file and sends none. It has a dump, and the index of genomes of testdata.
func hugeSite(t *testing.T) (url string, downloads *atomic.Int64) {
	downloads = new(atomic.Int64)

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch name := path.Base(r.URL.Path); {
		case name == "species.json":
			http.ServeFile(w, r, "../../pkg/genome/load/organismsite/testdata/species.json")
		case name == "ape_variation_115_1":
			io.WriteString(w, `<html><a href="table.sql">s</a> <a href="transcript_variation.txt.gz">t</a></html>`)
		case name == "table.sql":
			io.WriteString(w, "CREATE TABLE transcript_variation (id int);")
		case !strings.HasSuffix(name, "gz"):
			http.NotFound(w, r)
		case r.Method == http.MethodHead:
			w.Header().Set("Content-Length", fmt.Sprint(int64(50e12)))
		default:
			downloads.Add(1)
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL, downloads
}

func TestLoadChecksTheDiskFirst(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	url, downloads := hugeSite(t)

	dumps, genome := "--from "+url+"/ape_variation_115_1/", "--genome GRCh38 --site "+url
	const files = "--annotation testdata/genome/genes.gff3 --fasta testdata/genome/genome.fa --species one --assembly v1"

	for _, c := range []struct {
		flags   string
		status  int
		want    string
		fetches bool
	}{
		{dumps, 1, "--skip-transcript-variation saves about", false},
		{dumps + " --dry-run", 0, "It downloads 50 TB.", false},
		{dumps + " --dry-run --output json", 0, `"fits":false`, false},
		{dumps + " --dry-run --output json --skip-transcript-variation", 0, `"fits":true`, false},
		{dumps + " --skip-disk-check", 1, "404", true},
		{genome, 1, "not enough disk space for", false},
		{genome + " --dry-run", 0, "The load does not fit.", false},
		{genome + " --skip-disk-check", 1, "404", true},
		{genome + " --skip-transcript-variation", 2, "--skip-transcript-variation for dumps", false},
		{files + " --dry-run", 0, "kB of disk space", false},
		{"--annotation missing.gtf --dry-run", 1, "there is no file missing.gtf", false},
	} {
		downloads.Store(0)
		target := t.TempDir() + "/data/"

		var out strings.Builder
		status := run(append([]string{"load", "--db", target}, strings.Fields(c.flags)...), &out, &out)
		if status != c.status || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: status %d, want %d and %q in:\n%s", c.flags, status, c.status, c.want, &out)
		}
		if (downloads.Load() > 0) != c.fetches {
			t.Errorf("%s: %d downloads", c.flags, downloads.Load())
		}

		if _, err := os.Stat(target); err == nil && strings.Contains(c.flags, "--dry-run") {
			t.Errorf("%s made the folder", c.flags)
		}
	}
}
