package compat_test

import "testing"

// firstWithFolders is the first release that has data folders, a mirror's folder, a disk tier and revisions.
const firstWithFolders = "0.3.0"

const geneLookup = "/lookup/id/ENSG00000157764"

// TestDataFolder serves a data folder that a released version wrote.
func TestDataFolder(t *testing.T) { eachReleaseFrom(t, firstWithFolders, compareDataFolder) }

func compareDataFolder(t *testing.T, before, now version) {
	m := newMachine(t, before)
	targets := []string{geneLookup, "/sequence/id/ENSG00000157764"}

	stop := m.startConverted(before)
	want := m.bodies(m.origin, targets)
	stop()

	m.start("http://"+m.origin+"/info/ping", now.origin, "serve", "--listen", m.origin, "--db", "data")
	m.wantBodies(m.origin, want)
}

// TestMirrorFolder serves a released mirror's folder while the server is down, and offline. The released version must
// then still read the folder.
func TestMirrorFolder(t *testing.T) { eachReleaseFrom(t, firstWithFolders, passMirrorFolder) }

// passMirrorFolder lets one version fill a mirror's folder. The other version serves it, and then the first again.
func passMirrorFolder(t *testing.T, writer, reader version) {
	server := &machine{t: t, dir: t.TempDir(), origin: freeAddress(t)}
	stopServer := server.start("http://"+server.origin+"/info/ping", writer.origin, "serve", "--listen", server.origin)

	m := &machine{t: t, dir: t.TempDir(), origin: freeAddress(t)}
	upstream := "--upstream=http://" + server.origin
	serve := func(v version, source string) (stop func()) {
		return m.start("http://"+m.origin+geneLookup, v.origin, "serve", "--listen", m.origin,
			"--cache-dir=mirror", source)
	}

	stop := serve(writer, upstream)
	want := m.bodies(m.origin, sharedTargets)
	stop()
	stopServer()

	for _, run := range []struct {
		version version
		source  string
	}{{reader, upstream}, {reader, "--offline"}, {writer, "--offline"}} {
		stop = serve(run.version, run.source)
		m.wantBodies(m.origin, want)
		stop()
	}
}

// TestDiskTier answers from a released edge's disk tier, without an origin and without memcached.
func TestDiskTier(t *testing.T) { eachReleaseFrom(t, firstWithFolders, compareDiskTier) }

func compareDiskTier(t *testing.T, before, now version) {
	m := newMembers(t, freeAddress(t), "europe-1")[0]
	serve := func(v version) (stop func()) {
		return m.start("http://"+m.edge+"/-/healthz", v.edge, "serve", "--config", "edge.yaml",
			"--cache-disk=cache", "--cache-disk-size=64MiB")
	}

	stopOrigin := m.startSample(before, m.origin)
	stopEdge := serve(before)
	want := m.bodies(m.edge, sharedTargets)
	m.wantHits(want)
	stopEdge()
	stopOrigin()

	serve(now)
	m.wantBodies(m.edge, want)
}

// bodies returns a server's responses, by target.
func (m *machine) bodies(address string, targets []string) map[string]string {
	all := map[string]string{}
	for _, target := range targets {
		_, all[target] = m.get(address + target)
	}
	return all
}

func (m *machine) wantBodies(address string, want map[string]string) {
	m.t.Helper()
	for target, body := range want {
		_, got := m.get(address + target)
		if got != body {
			m.t.Errorf("%s gives\n%s\nwant\n%s", target, got, body)
		}
	}
}
