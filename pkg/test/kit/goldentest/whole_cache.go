package goldentest

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/test/kit/sharedtest"
)

const (
	cacheFolder   = "ensembl/test-genome-DBs/testdata/vep"
	cacheInterval = 1_000_000 // the bases of one file
)

// missingFile matches the sequence and the interval in an error about a missing file.
var missingFile = regexp.MustCompile(lacksTranscripts + ` of ([\w.]+):(\d+)-(\d+)`)

// WithWholeCache replays the records for which rep has errors about missing files of the VEP cache, with stand-ins
// for those files. So the Perl server's answers for the refused variants are compared too.
func WithWholeCache(t *testing.T, modules []ensembl.Module, rep Report) Report {
	t.Helper()

	original, folder := sharedtest.Path(t, cacheFolder), t.TempDir()
	if err := os.CopyFS(folder, os.DirFS(original)); err != nil {
		t.Fatal(err)
	}

	isRefused, gaps := map[string]bool{}, map[[3]string]bool{}
	for _, a := range rep.answers {
		for _, m := range missingFile.FindAllStringSubmatch(a.text, -1) {
			isRefused[a.record] = true
			gaps[[3]string(m[1:])] = true
		}
	}

	for gap := range gaps {
		start, _ := strconv.Atoi(gap[1])
		end, _ := strconv.Atoi(gap[2])

		for _, kind := range []string{"", "_refseq", "_merged"} {
			cache := "/homo_sapiens" + kind + "/86_GRCh37"
			fillGap(t, original+cache, folder+cache, gap[0], start, end)
		}
	}
	return runWithCache(t, modules, GenomeInFolder(t), folder, func(r Record) bool { return isRefused[r.ID] })
}

// fillGap gives a cache the files of an interval. A whole cache repeats a transcript in each file that it reaches
// into, so each is a copy of an adjacent one, if there is any.
func fillGap(t *testing.T, original, filled, sequence string, start, end int) {
	name := func(start int) string { return fmt.Sprintf("%s/%d-%d.gz", sequence, start, start+cacheInterval-1) }

	for ; start <= end; start += cacheInterval {
		content := emptyFile()
		for _, at := range []int{start - cacheInterval, start + cacheInterval, start} {
			if found, err := os.ReadFile(filepath.Join(original, name(at))); err == nil {
				content = found
			}
		}

		file := filepath.Join(filled, name(start))
		err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, content, 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}
}

// emptyFile returns a file of the cache that holds an empty hash of Perl's.
func emptyFile() []byte {
	var file bytes.Buffer
	zipper := gzip.NewWriter(&file)
	zipper.Write([]byte("pst0\x05\x0b\x03\x00\x00\x00\x00"))
	zipper.Close()
	return file.Bytes()
}
