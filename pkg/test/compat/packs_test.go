package compat_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// packedIDs are enough IDs of the sample to share a file.
var packedIDs = strings.Fields(`ENSG00000139618 ENSG00000184216 ENSG00000248378 ENST00000288602 ENST00000369974
	ENST00000369980 ENST00000380152 ENST00000393687 ENST00000463031 ENST00000469930 ENST00000470094 ENST00000496384`)

// lookUp returns the answers of a batch by ID, or nil after an error.
func (m *machine) lookUp(address string, ids []string) (answers map[string]any) {
	batch, _ := json.Marshal(map[string]any{"ids": ids})

	resp, body := m.send(http.MethodPost, address+"/lookup/id", string(batch))
	if resp.StatusCode == http.StatusOK {
		must(m.t, json.Unmarshal([]byte(body), &answers))
	}
	return answers
}

// wantEachID asks for each ID alone, because the edge may have stored the whole batch too.
func (m *machine) wantEachID(address string, want map[string]any) {
	m.t.Helper()

	for id, answer := range want {
		got := m.lookUp(address, []string{id})
		if !reflect.DeepEqual(got[id], answer) {
			m.t.Errorf("%s gives %v, want %v", id, got, answer)
		}
	}
}

func (m *machine) packs(folder string) []string {
	paths, err := filepath.Glob(filepath.Join(m.dir, folder, "responses-v1/9a/9ac4ed5e7a01*"))
	must(m.t, err)
	return paths
}

func (m *machine) wantOnePack(folder string) {
	m.t.Helper()

	if packs := m.packs(folder); len(packs) != 1 {
		m.t.Fatalf("%s has the packs %q, want one", folder, packs)
	}
}

// packAtEdge has a running edge write a pack, and returns the answers in it.
func (m *member) packAtEdge(ids []string) map[string]any {
	before := len(m.packs("cache"))
	m.wantHits(m.bodies(geneLookup)) // the edge has the catalogue by then
	answers := m.lookUp(m.edge, ids)

	e2e.Within(m.t, time.Minute, "the edge writes a pack", func() error {
		if packs := m.packs("cache"); len(packs) == before {
			return fmt.Errorf("it has %q", packs)
		}
		return nil
	})
	return answers
}

// killSuccessor ends the process that the last handover has started, because the test is not its parent.
func (m *member) killSuccessor() {
	handovers := regexp.MustCompile(`restarted;.*?\bpid\W+(\d+)`).FindAllStringSubmatch(m.read("edge.log"), -1)
	if len(handovers) == 0 {
		return
	}

	pid, err := strconv.Atoi(handovers[len(handovers)-1][1])
	must(m.t, err)
	must(m.t, syscall.Kill(pid, syscall.SIGKILL))
}

func TestHandoverWithPacks(t *testing.T) {
	t.Parallel()
	m, now := newNode(t), current(t)
	stopOrigin := m.startSample(now)

	m.startEdge(now, diskFlags...)
	t.Cleanup(m.killSuccessor)
	want := m.packAtEdge(packedIDs)
	stopOrigin()

	m.run(now, "restart")
	m.wantEachID(m.edge, want)

	// The new process removes a record from the pack of the old one.
	purged := packedIDs[0]
	m.run(now, "purge", "--prefix", "/lookup/id/"+purged)
	e2e.Within(t, time.Minute, "the purge reaches the pack", func() error {
		if pack := readFile(t, m.packs("cache")[0]); strings.Contains(pack, "/"+purged) {
			return fmt.Errorf("it has %s", purged)
		}
		return nil
	})

	m.run(now, "restart")
	delete(want, purged)
	m.wantEachID(m.edge, want)
	if got := m.lookUp(m.edge, []string{purged}); got != nil {
		t.Errorf("the purged %s gives %v", purged, got)
	}
}

// A released edge answers from this version's packs, and its purges hold for them.
func TestPacksOfAnEdgeAfterRollback(t *testing.T) { withLatest(t, rollBackEdgeWithPacks) }

func rollBackEdgeWithPacks(t *testing.T, before, now version) {
	m := newNode(t)
	stopOrigin := m.startSample(now)

	stop := m.startEdge(now, diskFlags...)
	want := m.packAtEdge(packedIDs)
	stop()
	stopOrigin()

	stop = m.startEdge(before, diskFlags...)
	m.wantEachID(m.edge, want)
	stop()

	stop = m.startEdge(now, diskFlags...)
	m.wantEachID(m.edge, want)
	stop()

	purged := packedIDs[0]
	stopOrigin = m.startSample(now)
	stop = m.startEdge(before, diskFlags...)
	m.wantEachID(m.edge, want)
	m.run(before, "purge", "--url", "/lookup/id/"+purged)
	stop()
	stopOrigin()

	m.startEdge(now, diskFlags...)
	delete(want, purged)
	m.wantEachID(m.edge, want)
	if got := m.lookUp(m.edge, []string{purged}); got != nil {
		t.Errorf("the purged %s gives %v", purged, got)
	}
}

// A mirror's folder may be the only copy, so a rollback and the next upgrade must lose nothing of its packs.
func TestPacksOfAMirrorAfterRollback(t *testing.T) { withLatest(t, rollBackMirrorWithPacks) }

func rollBackMirrorWithPacks(t *testing.T, before, now version) {
	server, m := newMachine(t), newMachine(t)
	server.startSample(now)
	upstream := "--upstream=http://" + server.origin

	stop := m.startMirror(before, upstream)
	single := m.bodies(sharedTargets...)
	stop()

	stop = m.startMirror(now, upstream)
	want := m.lookUp(m.origin, packedIDs)
	stop()
	m.wantOnePack("mirror")

	for _, v := range []version{before, now} {
		stop = m.startMirror(v, "--offline")
		m.wantEachID(m.origin, want)
		m.wantBodies(single)
		stop()
	}
}
