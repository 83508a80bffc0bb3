package compat_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/store/storetest"
)

// The first two of sharedTargets are stored as gzip. The third is short.
const (
	geneLookup   = "/lookup/id/ENSG00000157764"
	geneSequence = "/sequence/id/ENSG00000157764"
	geneExpanded = geneLookup + "?expand=1"
)

var sharedTargets = []string{geneSequence, geneExpanded, geneLookup}

// TestSharedMemcached lets nodes of two versions take turns on one memcached. They are no members of one network, so
// memcached is all that they share.
func TestSharedMemcached(t *testing.T) { eachRelease(t, firstRelease, compareSharedMemcached) }

func compareSharedMemcached(t *testing.T, before, now version) {
	origin, cache := freeAddress(t), storetest.Memcached(t)
	node := func(v version) *member {
		m := newMembers(t, origin, "europe-1")[0]
		m.putSettings(cache.Socket)
		m.stop = m.startEdge(v)
		return m
	}

	server := &machine{t: t, dir: t.TempDir(), origin: origin}
	stopOrigin := server.startSample(before)

	// A version without gzip meets more unreadable records than would open its breaker.
	targets := slices.Clone(sharedTargets)
	for n := 1; n <= 6; n++ {
		targets = append(targets, fmt.Sprintf("%s?expand_3prime=%d", geneSequence, n))
	}
	want := server.bodies(targets...)

	// A node that stops writes what it has queued.
	first := node(now)
	first.wantHits(want)
	first.stop()
	stopOrigin()

	old := node(before)
	if before.predates(firstWithGzip) {
		old.wantHits(map[string]string{geneLookup: want[geneLookup]})
		stopOrigin = server.startSample(before)
	}
	old.wantHits(want)

	metrics := old.get(old.admin + "/metrics")
	metForeign := regexp.MustCompile(`(?m)^mirrornet_store_foreign\S* [1-9]`).MatchString(metrics)
	if metForeign != before.predates(firstWithGzip) {
		t.Errorf("the released version has met a record that it cannot read: %v\n%s", metForeign, metrics)
	}
	old.stop()
	stopOrigin()

	if log := old.read("edge.log"); strings.Contains(log, "without it") {
		t.Errorf("the released version's breaker has opened:\n%s", log)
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
	eachRelease(t, firstWithFolders, compareRolledBackDisk)
}

func compareRolledBackDisk(t *testing.T, before, now version) {
	m := newNode(t)
	stopOrigin := m.startSample(now)
	want := m.bodies(sharedTargets...)

	stop := m.startEdge(now, diskFlags...)
	m.wantHits(want)
	stop()

	// Only a version without gzip may fetch the responses again.
	if !before.predates(firstWithGzip) {
		stopOrigin()
	}

	stop = m.startEdge(before, diskFlags...)
	m.wantHits(want)
	stop()
	stopOrigin()

	m.startEdge(now, diskFlags...)
	m.wantHits(want)
}

// TestMirrorFolder serves a released mirror's folder while the server is down, and offline. The released version must
// then still read the folder.
func TestMirrorFolder(t *testing.T) { eachRelease(t, firstWithFolders, passMirrorFolder) }

// passMirrorFolder lets one version fill a mirror's folder. The other version serves it, and then the first again.
func passMirrorFolder(t *testing.T, writer, reader version) {
	server := newMachine(t)
	stopServer := server.startSample(writer)

	m := newMachine(t)
	upstream := "--upstream=http://" + server.origin

	stop := m.startMirror(writer, upstream)
	want := m.bodies(sharedTargets...)
	stop()
	stopServer()

	for _, run := range []struct {
		version version
		source  string
	}{{reader, upstream}, {reader, "--offline"}, {writer, "--offline"}} {
		stop = m.startMirror(run.version, run.source)
		m.wantBodies(want)
		stop()
	}
}

// TestMirrorAfterRollback gives this version's mirror folder to a released version while the server is down, and then
// takes it back. Versions without gzip delete what they cannot read, so docs/upgrade.md gives them a copy.
func TestMirrorAfterRollback(t *testing.T) {
	eachRelease(t, firstWithGzip, func(t *testing.T, before, now version) { passMirrorFolder(t, now, before) })
}

// TestLongBodyOnDisk answers from a body over 16 MiB that a released edge stored. That edge must then still read it.
func TestLongBodyOnDisk(t *testing.T) { eachRelease(t, firstWithGzip, compareLongBody) }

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
		stop := m.startEdge(v, append(diskFlags, "--catalogue=none")...)
		m.wantHits(map[string]string{target: body})
		stop()
		site.Close() // only the first edge may fetch
	}
}
