package main

import (
	"os"
	"strings"
	"syscall"
	"testing"
)

func TestIncompleteFolderWithoutItsSite(t *testing.T) {
	root := t.TempDir()
	writeSite(t, root)
	d := newDownloadRig(t, root)
	db := d.cache + "/115/"

	j := d.start()
	j.ask(askHuman, humanGene)
	j.end(0)
	d.site.Close()

	// The first run has the list of species, and the second must ask the site for it.
	for range 2 {
		j = d.start("--db", db)
		go j.send(t.Context(), askBases)
		j.awaitLine("connection refused")
		j.stdin.Close()
		j.awaitLine("trying to get the dna of homo_sapiens")

		j.said = ""
		must(t, j.process.Process.Signal(syscall.SIGTERM))
		j.end(0, "interrupted ("+d.from, "connection refused", "when the site works")
		must(t, os.RemoveAll(d.cache+"/.species"))
	}

	from := "--from " + d.from + "/ "
	d.from = ""
	j = d.start("--download=false", "--db", db)
	if got := j.send(t.Context(), askBases); strings.Contains(got, d.site.URL) {
		t.Errorf("got the response %s, want no private address in it", got)
	}
	j.end(0, "origin load "+from, "origin run --download "+from, "reaches the site")
}
