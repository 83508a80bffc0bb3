package compat_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/storetest"
)

// The first two of sharedTargets are stored as gzip. The third is short.
const (
	geneLookup   = "/lookup/id/ENSG00000157764"
	geneSequence = "/sequence/id/ENSG00000157764"
	geneExpanded = geneLookup + "?expand=1"
)

var sharedTargets = []string{geneSequence, geneExpanded, geneLookup}

// TestSharedMemcached lets nodes of two versions take turns on one memcached. They have no gossip key and are no
// members of one network, so memcached is all that they share.
func TestSharedMemcached(t *testing.T) { withLatest(t, compareSharedMemcached) }

func compareSharedMemcached(t *testing.T, before, now version) {
	origin, cache := freeAddress(t), storetest.Memcached(t)
	node := func(v version) *member {
		m := newMembers(t, origin, "europe-1")[0]
		m.putSettings(cache.Socket)
		m.dropGossipKey()
		m.stop = m.startEdge(v)
		return m
	}

	server := &machine{t: t, dir: t.TempDir(), origin: origin}
	stopOrigin := server.startSample(before)

	want := server.bodies(sharedTargets...)

	// A node that stops writes what it has queued.
	first := node(now)
	first.wantHits(want)
	first.stop()

	// Each version saves the catalogue under its own name, so each needs the origin once.
	old := node(before)
	old.wantHits(server.bodies(purgedLookup))
	stopOrigin()

	old.wantHits(want)
	old.stop()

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
func TestDiskAfterRollback(t *testing.T) { withLatest(t, compareRolledBackDisk) }

func compareRolledBackDisk(t *testing.T, before, now version) {
	m := newNode(t)
	stopOrigin := m.startSample(now)
	want := m.bodies(sharedTargets...)

	stop := m.startEdge(now, diskFlags...)
	m.wantHits(want)
	stop()
	stopOrigin()

	stop = m.startEdge(before, diskFlags...)
	m.wantHits(want)
	stop()

	m.startEdge(now, diskFlags...)
	m.wantHits(want)
}

// TestMirrorFolder serves a released mirror's folder while the server is down, and offline. The released version must
// then still read the folder.
func TestMirrorFolder(t *testing.T) { withLatest(t, passMirrorFolder) }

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
// takes it back.
func TestMirrorAfterRollback(t *testing.T) {
	withLatest(t, func(t *testing.T, before, now version) { passMirrorFolder(t, now, before) })
}

// TestLongBodyOnDisk answers from a body over 16 MiB that a released edge stored. It builds each release that stores
// such a body, because no archive holds one.
func TestLongBodyOnDisk(t *testing.T) {
	skipIfShort(t)
	eachStored(t, firstWithGzip, func(t *testing.T, r release, now version) { compareLongBody(t, r.build(t), now) })
}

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
	for _, v := range []version{before, now} {
		stop := m.startEdge(v, append(diskFlags, "--catalogue=none")...)
		m.wantHits(map[string]string{target: body})
		stop()
		site.Close() // only the first edge may fetch
	}
}
