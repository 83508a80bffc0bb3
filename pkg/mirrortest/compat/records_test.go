package compat_test

import (
	"fmt"
	"io"
	"net/http"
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

// This version stores the first two as gzip, which no released version reads. The third is short.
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
	startOrigin := func() (stop func()) {
		return server.start("http://"+origin+"/info/ping", before.origin, "serve", "--listen", origin)
	}
	stopOrigin := startOrigin()

	// The released version meets more unreadable records than would open its breaker.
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
	old.wantHits(map[string]string{geneLookup: want[geneLookup]})
	stopOrigin = startOrigin()
	old.wantHits(want)

	_, metrics := old.get(old.admin + "/metrics")
	if !regexp.MustCompile(`(?m)^mirrornet_store_foreign\S* [1-9]`).MatchString(metrics) {
		t.Errorf("the released version has met no record with gzip:\n%s", metrics)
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

	stop = serve(before)
	m.wantHits(want)
	stop()
	stopOrigin()

	serve(now)
	m.wantHits(want)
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
				m.t.Fatalf("%s gives %v and\n%s\nwant\n%s", target, err, got, body)
			}

			status := resp.Header.Get("Cache-Status")
			if resp.StatusCode != http.StatusOK || !strings.Contains(status, "; hit") {
				return fmt.Errorf("%s with Cache-Status %q", resp.Status, status)
			}
			return nil
		})
	}
}
