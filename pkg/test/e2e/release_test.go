package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/editedsample"
)

// writeRelease writes a genome file whose gene descriptions contain the release number.
func writeRelease(t *testing.T, file string, release int) {
	t.Helper()
	editedsample.Write(t, file, editedsample.SetRelease(release), editedsample.MarkGenes(strconv.Itoa(release)))
}

// TestReleaseSwitch replaces the genome file while two nodes of one region are under load. No request may fail, and
// each body must match its Ensembl-Release header.
func TestReleaseSwitch(t *testing.T) {
	t.Parallel()

	requests := int64(2000)
	if testing.Short() {
		requests = 100
	}

	db := filepath.Join(t.TempDir(), "genome.sqlite")
	writeRelease(t, db, 115)
	n := Start(t, "-db", db)
	startSecondNode(t, n)

	const gene = "/lookup/id/ENSG00000157764"
	switchTo := func(release int, ports ...int) {
		writeRelease(t, db+".new", release)
		if err := os.Rename(db+".new", db); err != nil {
			t.Fatal(err)
		}

		want := n.awaitHeader(t, "Ensembl-Release", strconv.Itoa(release), origin, gene).Text
		for _, port := range ports {
			n.awaitHeader(t, "Ensembl-Release", strconv.Itoa(release), port, gene)
			n.awaitHit(t, port, gene, "", want)
		}
	}

	before := n.Get(origin, "/.well-known/catalogue.json").Header.Get("ETag")
	edges := []int{europe, asia, useast, second}

	// An edge that has the old response gives the new one only after it has switched.
	for _, port := range edges {
		n.awaitHit(t, port, gene, "", n.Get(origin, gene).Text)
	}

	await, stop := keepAsking(t, 8, func(worker, round int) { askForAnyRelease(t, n, worker, round) })
	await(requests)
	switchTo(116, edges...)
	await(requests)
	stop()

	if after := n.Get(origin, "/.well-known/catalogue.json").Header.Get("ETag"); after == before {
		t.Error("the catalogue did not change")
	}
	for _, port := range edges { // responses of the old release must not be reused
		for range 2 {
			for _, target := range []string{gene, "/lookup/symbol/homo_sapiens/BRCA2", "/info/data", "/nothing"} {
				if r := n.Get(port, target); r.Header.Get("Ensembl-Release") != "116" {
					t.Errorf("%s on %d: release %q, want 116", target, port, r.Header.Get("Ensembl-Release"))
				}
			}
		}
	}

	// Without misses, the edges learn of a release from their health probes.
	switchTo(117, europe, second)

	// An invalid file changes nothing.
	if err := os.WriteFile(db+".bad", []byte("no database"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(db+".bad", db); err != nil {
		t.Fatal(err)
	}
	Within(t, time.Minute, "the invalid file is logged", func() error {
		if !strings.Contains(n.output.String()+logs(n), "the new release is not used") {
			return fmt.Errorf("not in the log")
		}
		return nil
	})
	if r := n.Get(origin, "/lookup/id/ENSG00000139618"); r.StatusCode != http.StatusOK ||
		r.Header.Get("Ensembl-Release") != "117" {
		t.Errorf("after an invalid file: %d, release %s", r.StatusCode, r.Header.Get("Ensembl-Release"))
	}
}

// askForAnyRelease sends one request of a mix, and compares the body's release with that of the header.
func askForAnyRelease(t *testing.T, n *Network, worker, round int) {
	port := []int{europe, second}[(round+worker)%2]
	method, target, body := http.MethodGet, "/lookup/id/ENSG00000157764", ""

	switch round % 8 {
	case 1:
		target = "/lookup/symbol/homo_sapiens/BRCA2"
	case 2:
		target = "/lookup/id/ENSG00000139618?expand=1"
	case 3:
		method, target, body = http.MethodPost, "/lookup/id", `{"ids": ["ENSG00000157764"]}`
	case 4: // always a miss
		target += fmt.Sprintf("?x=%d-%d", worker, round)
	case 5: // a mix of hits and misses
		target += fmt.Sprint("?y=", round%200)
	}

	r, err := n.Ask(method, port, target, body, "Content-Type", "application/json")
	if err != nil {
		t.Errorf("%s: %v", target, err)
		return
	}

	release := r.Header.Get("Ensembl-Release")
	if r.StatusCode != http.StatusOK || !strings.Contains(r.Text, "gene of "+release) {
		t.Errorf("%s on %d: %d, release %q, %s, %.300s", target, port, r.StatusCode, release, r.CacheStatus(), r.Text)
	}
}

// logs returns the contents of all log files.
func logs(n *Network) string {
	var all strings.Builder
	files, _ := filepath.Glob(filepath.Join(n.Dir, "log", "*.log"))
	for _, f := range files {
		text, _ := os.ReadFile(f)
		all.Write(text)
	}
	return all.String()
}
