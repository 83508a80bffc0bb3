package compat_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/store/storetest"
)

// firstWithGzip is the first release that reads gzip records, and that stores bodies over 16 MiB.
const firstWithGzip = "0.4.0"

// The first two of sharedTargets are stored as gzip. The third is short.
const (
	geneSequence = "/sequence/id/ENSG00000157764"
	geneExpanded = geneLookup + "?expand=1"
)

var sharedTargets = []string{geneSequence, geneExpanded, geneLookup}

// TestSharedMemcached lets nodes of two versions take turns on one memcached. They are no members of one network, so
// memcached is all that they share.
func TestSharedMemcached(t *testing.T) { eachRelease(t, compareSharedMemcached) }

func compareSharedMemcached(t *testing.T, before, now version) {
	origin, cache := freeAddress(t), storetest.Memcached(t)
	node := func(v version) *member {
		m := newMembers(t, origin, "europe-1")[0]
		m.putSettings(cache.Socket)
		m.stop = m.startEdge(v)
		return m
	}

	server := &machine{t: t, dir: t.TempDir()}
	startOrigin := func() (stop func()) { return server.startSample(before, origin) }
	stopOrigin := startOrigin()

	// A version without gzip meets more unreadable records than would open its breaker.
	targets := slices.Clone(sharedTargets)
	for n := 1; n <= 6; n++ {
		targets = append(targets, fmt.Sprintf("%s?expand_3prime=%d", geneSequence, n))
	}
	want := server.bodies(origin, targets)

	// A node that stops writes what it has queued.
	first := node(now)
	first.wantHits(want)
	first.stop()
	stopOrigin()

	old := node(before)
	if before.predates(firstWithGzip) {
		old.wantHits(map[string]string{geneLookup: want[geneLookup]})
		stopOrigin = startOrigin()
	}
	old.wantHits(want)

	_, metrics := old.get(old.admin + "/metrics")
	metForeign := regexp.MustCompile(`(?m)^mirrornet_store_foreign\S* [1-9]`).MatchString(metrics)
	if metForeign != before.predates(firstWithGzip) {
		t.Errorf("the released version has met a record that it cannot read: %v\n%s", metForeign, metrics)
	}
	old.stop()
	stopOrigin()

	log, err := os.ReadFile(filepath.Join(old.dir, "edge.log"))
	if err != nil || strings.Contains(string(log), "without it") {
		t.Errorf("the released version's breaker has opened: %v\n%s", err, log)
	}

	// Only memcached can answer now. This version leaves its records readable for the other.
	current := node(now)
	for range 3 {
		current.wantHits(want)
	}
	old = node(before)
	old.wantHits(want)
	stopTogether([]*member{current, old})
}

// TestDiskAfterRollback gives this version's disk tier to a released edge, and then takes it back.
func TestDiskAfterRollback(t *testing.T) {
	eachReleaseFrom(t, firstWithFolders, compareRolledBackDisk)
}

func compareRolledBackDisk(t *testing.T, before, now version) {
	m := newMembers(t, freeAddress(t), "europe-1")[0]
	serve := func(v version) (stop func()) {
		return m.start("http://"+m.edge+"/-/healthz", v.edge, "serve", "--config", "edge.yaml",
			"--cache-disk=cache", "--cache-disk-size=64MiB")
	}

	stopOrigin := m.start("http://"+m.origin+"/info/ping", now.origin, "serve", "--listen", m.origin)
	want := m.bodies(m.origin, sharedTargets)

	stop := serve(now)
	m.wantHits(want)
	stop()

	// Only a version without gzip may fetch the responses again.
	if !before.predates(firstWithGzip) {
		stopOrigin()
	}

	stop = serve(before)
	m.wantHits(want)
	stop()
	stopOrigin()

	serve(now)
	m.wantHits(want)
}

// TestMirrorAfterRollback gives this version's mirror folder to a released version while the server is down, and then
// takes it back. Versions without gzip delete what they cannot read, so docs/upgrade.md gives them a copy.
func TestMirrorAfterRollback(t *testing.T) {
	eachReleaseFrom(t, firstWithGzip, func(t *testing.T, before, now version) { passMirrorFolder(t, now, before) })
}

// TestLongBodyOnDisk answers from a body over 16 MiB that a released edge stored. That edge must then still read it.
func TestLongBodyOnDisk(t *testing.T) { eachReleaseFrom(t, firstWithGzip, compareLongBody) }

func compareLongBody(t *testing.T, before, now version) {
	const target = "/genome.fa"
	body := strings.Repeat("GATTACA\n", 17<<20/8)

	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		w.Header().Set("ETag", `"first"`)
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader(body))
	}))
	defer site.Close()

	m := newMembers(t, site.Listener.Addr().String(), "europe-1")[0]
	for _, v := range []version{before, now, before} {
		stop := m.start("http://"+m.edge+"/-/healthz", v.edge, "serve", "--config", "edge.yaml",
			"--catalogue=none", "--cache-disk=cache", "--cache-disk-size=64MiB")
		m.wantHits(map[string]string{target: body})
		stop()
		site.Close() // only the first edge may fetch
	}
}

// wantHits requests each target until it is a hit. Every response with status 200 must have the right body.
func (m *machine) wantHits(want map[string]string) {
	m.t.Helper()

	for target, body := range want {
		mirrortest.Within(m.t, 30*time.Second, target+" is a hit", func() error {
			resp, err := http.Get("http://" + m.edge + target)
			if err != nil {
				return err
			}
			defer resp.Body.Close()

			got, err := io.ReadAll(resp.Body)
			if resp.StatusCode == http.StatusOK && (err != nil || string(got) != body) {
				m.t.Fatalf("%s gives %v and\n%.2000s\nwant\n%.2000s", target, err, got, body)
			}

			status := resp.Header.Get("Cache-Status")
			if resp.StatusCode != http.StatusOK || !strings.Contains(status, "; hit") {
				return fmt.Errorf("%s with Cache-Status %q", resp.Status, status)
			}
			return nil
		})
	}
}
