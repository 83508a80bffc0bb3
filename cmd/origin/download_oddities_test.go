package main

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
)

// writeOldReleases adds mouse to the site in the forms of earlier releases, and with damage.
func writeOldReleases(t *testing.T, root string) {
	copyAs := func(release string) (dir string) {
		dir = root + "/pub/release-" + release + "/mysql/mus_musculus_core_" + release + "_39/"
		must(t, os.CopyFS(dir, os.DirFS(root+"/pub/release-115/mysql/mus_musculus_core_115_39")))

		meta, err := os.ReadFile(dir + "meta.txt")
		must(t, err)
		must(t, os.WriteFile(dir+"meta.txt", bytes.ReplaceAll(meta, []byte("\t115"), []byte("\t"+release)), 0o644))
		return dir
	}

	dir := copyAs("89")
	packed, err := os.ReadFile("testdata/empty.txt.gz.bz2")
	must(t, err)
	must(t, os.Remove(dir+"karyotype.txt"))
	must(t, os.WriteFile(dir+"karyotype.txt.gz.bz2", packed, 0o644))

	must(t, os.Truncate(copyAs("100")+"exon_transcript.txt", 0))

	dir = copyAs("101")
	var empty bytes.Buffer
	must(t, gzip.NewWriter(&empty).Close())
	must(t, os.Remove(dir+"xref.txt"))
	must(t, os.WriteFile(dir+"xref.txt.gz", empty.Bytes(), 0o644))
	must(t, os.WriteFile(dir+"CHECKSUMS", []byte("00001 7 xref.txt.gz\n"), 0o644))

	must(t, os.Remove(copyAs("102")+"gene.txt"))
}

func odditiesAreLoadedOrNamed(d *downloadRig) {
	in := func(release, request string) string { return strings.Replace(request, "e115", "e"+release, 1) }

	j := d.start()
	j.ask(in("89", askMouse), mouseGene)
	j.ask(in("89", askMart("mmusculus", "hsapiens_homolog_ensembl_gene")), "403 ", "release 90")
	j.ask(in("100", askMouse), mouseGene)
	j.ask(in("100", askMouse+"?expand=1"), "403 ", "exon_transcript", "damaged")
	j.ask(in("101", askMouse), "200 OK")
	j.ask(in("102", askMouse), "403 ", "no file for gene")
	j.ask(in("103", askMouse), "403 ", "404")
	j.end(0, "stale", "table xref")

	for _, useless := range []string{"again", "--accept", "--allow", "leave out"} {
		if strings.Contains(j.said, useless) {
			d.Errorf("the advice %q cannot help here:\n%s", useless, j.said)
		}
	}
}

func refusingSiteIsWaitedFor(d *downloadRig) {
	var isOpen atomic.Bool
	d.onGenes.Store(new(func(w http.ResponseWriter, _ *http.Request) bool {
		if !isOpen.Load() {
			panic(http.ErrAbortHandler)
		}
		return false
	}))

	j := d.start()
	go j.send(d.Context(), askMouse)
	j.awaitLine("waiting for the site")

	isOpen.Store(true)
	j.ask(askMouse, mouseGene)
	j.end(0)
}
