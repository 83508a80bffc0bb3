package compat_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// TestPublisherWithArchives runs a replica and an edge of the latest release beside a publisher with archives.
func TestPublisherWithArchives(t *testing.T) { withLatest(t, followArchives) }

func followArchives(t *testing.T, before, now version) {
	m := newMachine(t)
	m.edge, m.admin = freeAddress(t), freeAddress(t)
	m.loadNamed(before, "first")
	m.publish(before)

	m.startOrigin(now, "--db", "data/", "--offer")
	m.execute(now.origin, "data", "archive", "paper", "--db", "data/")

	// The released edge knows no kind: archive, so the dataset names the origin's path.
	m.put("regions/network.yaml", fmt.Sprintf("canonical: [http://rest.localhost]\nhome: europe\n"+
		"datasets: {paper: {origins: ['http://%s/datasets/paper']}}\n", m.origin))
	m.put("regions/europe.yaml", "url: http://europe.localhost\nlocation: {lat: 52, lon: 0}\n")
	m.put("edge.yaml", fmt.Sprintf("node: europe-1\nregion: europe\nregions: regions\norigins: ['http://%s']\n"+
		"listen: {http: '%s'}\nadmin: {listen: '%s'}\n", m.origin, m.edge, m.admin))
	m.startEdge(before)

	// Both replicas pull through that edge.
	released := m.follow(before, "http://"+m.edge+"/data/", "released/")
	holder := m.follow(now, "http://"+m.edge+"/data/", "holder/", "--archives", "all")

	m.loadNamed(now, "second")
	m.publish(now)
	m.awaitNamed("second", m.origin, m.edge, released, holder)
	m.awaitNamed("first", m.origin+"/datasets/paper", m.edge+"/datasets/paper")
	m.awaitArchive(holder+"/datasets/paper", "first")

	if _, err := os.Stat(filepath.Join(m.dir, "released", "archives")); err == nil {
		t.Error("the released replica has archives")
	}

	// A load of the released program leaves the archive whole, and that program can read it.
	m.loadNamed(before, "third")
	m.execute(now.origin, "data", "verify", "--db", "data/")
	m.execute(before.origin, "data", "verify", "--db", "data/archives/paper/")
	m.awaitNamed("first", m.origin+"/datasets/paper")
}

// awaitArchive is like awaitNamed for a replica, which refuses an archive until it has pulled that.
func (m *machine) awaitArchive(address, name string) {
	m.t.Helper()

	e2e.Within(m.t, time.Minute, address+" is served", func() error {
		if resp, body := m.send(http.MethodGet, address+"/info/ping", ""); resp.StatusCode != http.StatusOK {
			return errors.New(body)
		}
		return nil
	})
	m.awaitNamed(name, address)
}
