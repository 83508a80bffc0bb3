package compat_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// loadNamed loads a genome whose gene has a name into the folder data.
func (m *machine) loadNamed(v version, name string) {
	m.put("genome.fa", ">1\nATGAGAATATAA\n")
	m.put("genes.gtf", "1\ts\texon\t1\t12\t.\t+\t.\tgene_id \"G1\"; transcript_id \"T1\"; gene_name \""+name+"\";\n")
	m.execute(v.origin, strings.Fields("load --species yeti --assembly v1 --annotation genes.gtf --fasta genome.fa "+
		"--db data/")...)
}

// awaitNamed waits until some origins serve the gene with a name.
func (m *machine) awaitNamed(name string, addresses ...string) {
	m.t.Helper()

	for _, address := range addresses {
		e2e.Within(m.t, time.Minute, fmt.Sprint(address, " serves ", name), func() error {
			if body := m.get(address + "/lookup/id/G1?content-type=application/json"); !strings.Contains(body, name) {
				return errors.New(body)
			}
			return nil
		})
	}
}

// follow starts a replica of a source, and returns its address.
func (m *machine) follow(v version, source, db string, flags ...string) (address string) {
	address = freeAddress(m.t)
	m.start("http://"+address+"/-/healthz", v.origin, append([]string{"serve", "--listen", address, "--db", db,
		"--follow", source, "--public-key", "publish.pub", "--follow-interval", "200ms"}, flags...)...)
	return address
}

// TestRollbackOfAReleasedFolder rolls out and takes back a release in a folder that the latest release has published.
// A replica of that release follows both steps.
func TestRollbackOfAReleasedFolder(t *testing.T) { withLatest(t, rollBackData) }

func rollBackData(t *testing.T, before, now version) {
	m := newMachine(t)
	m.loadNamed(before, "first")
	m.publish(before)

	listFiles := func() string { return m.execute("sh", "-c", "find data -type f -exec cksum {} + | sort") }
	files := listFiles()

	m.startOrigin(now, "--db", "data/", "--offer")
	replica := m.follow(before, "http://"+m.origin+"/data/", "replica/")
	m.awaitNamed("first", m.origin, replica)
	m.execute(now.origin, "data", "history", "--db", "data/")
	if got := listFiles(); got != files {
		t.Errorf("this version has changed the folder from\n%s\nto\n%s", files, got)
	}

	m.loadNamed(now, "second")
	e2e.Within(t, time.Minute, "the origin notices the load", func() error {
		if !strings.Contains(m.read(filepath.Base(now.origin)+".log"), "unpublished") {
			return errors.New("its log does not say so")
		}
		return nil
	})
	m.awaitNamed("first", m.origin, replica)

	m.publish(now)
	m.awaitNamed("second", m.origin, replica)

	m.execute(now.origin, "data", "rollback", "--db", "data/", "--key-file", "publish.key")
	m.awaitNamed("first", m.origin, replica)

	// After a downgrade, the released program takes the folder over, and this version can take it back.
	m.loadNamed(before, "third")
	m.publish(before)
	m.awaitNamed("third", m.origin, replica)
	m.execute(now.origin, "data", "verify", "--db", "data/")
}

// TestOriginThatFollowsItsPublisher serves a second folder that follows the loaded one. A release is taken back by
// publishing a copy of hard links, which the latest release or this version has made.
func TestOriginThatFollowsItsPublisher(t *testing.T) { withLatest(t, swapFolders) }

func swapFolders(t *testing.T, before, now version) {
	m := newMachine(t)
	m.loadNamed(before, "first")
	m.publish(before)
	live := m.follow(now, "data/", "live/", "--offer")

	for i, name := range []string{"second", "third"} {
		m.execute("sh", "-c", "rm -rf data-old data-bad && cp -al data data-old")
		m.loadNamed(now, name)
		m.awaitNamed("first", live)

		m.publish(now)
		m.awaitNamed(name, live)

		// An operator takes so long that the clock has passed all earlier serials.
		m.execute("sh", "-c", "mv data data-bad && mv data-old data")
		m.execute(now.origin, "publish", "--db", "data/", "--key-file", "publish.key", "--serial",
			fmt.Sprint(time.Now().Unix()+int64(1000*(i+1))))
		m.awaitNamed("first", live)
	}
}
