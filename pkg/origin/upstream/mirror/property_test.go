package mirror

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/standin"
)

// afterPurge is the Cache-Control with which an edge fetches a purged response.
const afterPurge = "no-cache, stale-if-error=0"

var (
	ids = []string{"ENSG00000000001", "ENSG00000000002", "ENSG00000000003", "ENSG00000000004", "ENSG00000000005",
		unknownID}

	states         = []standin.State{standin.Down, standin.Unavailable, standin.Hung}
	databaseStates = []standin.Database{standin.DatabaseHalfStopped, standin.DatabaseStopped, standin.DatabaseFrozen}
	delays         = []time.Duration{3 * time.Second, 25 * time.Second, 150 * time.Second}

	faults = []*standin.Fault{standin.DatabaseLost, standin.InternalError, standin.BadGateway, standin.ServiceUnavailable,
		standin.GatewayTimeout, standin.Banned, standin.MaintenancePage, standin.DatabaseError, standin.PerlError,
		standin.VEPCacheError, standin.SpeciesError, standin.BrokenConnection, standin.TruncatedBody}
)

// Every answer that has reached the disk stays available until its release ends, whatever the server, the disk and
// the operator do. No client hears that a stored ID does not exist, or gets the data of another release.
func TestStoredAnswersStayAvailable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rapid.SyncTest(t, func(t *rapid.T) {
			s := &story{rig: newRig(t), stored: map[storedID]bool{}}
			defer s.close()

			s.start(Config{})

			var err error
			s.disk, err = disk.Open(disk.Config{Dir: s.dir, ReadOnly: true})
			s.must(err)
			defer s.disk.Close()

			s.request(t, "", ids[:rapid.IntRange(1, 3).Draw(t, "first")])
			s.observe(t)

			actions := map[string]func(*rapid.T){
				"ask": s.askOnce, "ask together": s.askTogether, "wait": s.wait, "restart": s.restart,
				"server": s.changeServer, "fail and ask": s.failAndAsk, "recover": s.recoverServer,
				"release": s.changeRelease, "disk": s.changeDisk,
			}
			names := slices.Sorted(maps.Keys(actions))
			for range rapid.IntRange(5, 25).Draw(t, "steps") {
				actions[rapid.SampledFrom(names).Draw(t, "action")](t)
				s.observe(t)
			}

			// At the end, the folder is the only copy.
			s.kill()
			s.server.SetState(standin.Down)
			s.startAgain(t, Config{Offline: len(s.stored) > 0 && rapid.Bool().Draw(t, "offline")})
			s.request(t, "", slices.Collect(slices.Chunk(ids, 1))...)
		})
	})
}

// A story is a rig, and what the test knows about it.
type story struct {
	*rig
	disk   *disk.Store       // reads the folder past the mirror
	stored map[storedID]bool // the answers that have been seen on the disk
	latest upstream.Release  // that the folder has got
	served releases          // all that it has got
	// offered has the pinned releases that the server had. The folder gets one even if its first answer finds no room.
	offered releases
}

type storedID struct {
	release    string
	generation int
	id         string
}

// observe notes the answers on the disk, and checks that none has gone. The folder is too large for evictions.
func (s *story) observe(t *rapid.T) {
	synctest.Wait()

	before, present := s.latest, map[storedID]bool{}
	s.must(s.disk.Keys(context.Background(), func(key string) {
		response, _, found := s.disk.Get(context.Background(), key)
		if !found {
			return
		}

		_, release, _ := parseKey(key)
		s.noteRelease(release)

		var g gene
		body, _ := response.Body.Identity()
		if json.Unmarshal(body, &g) == nil && g.ID != "" {
			present[storedID{release.Name, release.Generation, g.ID}] = true
		}
	}))

	serving := s.mirror.Release()
	if s.believed() != "" {
		s.noteRelease(serving)
	} else if serving.Name == fmt.Sprint(s.release.Load()) {
		s.offered.add(serving)
	}

	for answer := range s.stored {
		// A switch deletes the answers that no check has confirmed.
		justEnded := max(before.Generation, answer.generation) < s.latest.Generation
		if !present[answer] && !justEnded {
			t.Fatalf("%v has left the disk", answer)
		}
	}
	s.stored = present
}

func (s *story) noteRelease(r upstream.Release) {
	s.served.add(r)
	if r.Generation >= s.latest.Generation {
		s.latest = r
	}
}

func drawRequest(t *rapid.T) (cacheControl string, wanted []string) {
	cacheControl = rapid.SampledFrom([]string{"", "", "no-cache", afterPurge}).Draw(t, "Cache-Control")
	count := rapid.SampledFrom([]int{1, 1, 2, 3, len(ids)}).Draw(t, "count")
	return cacheControl, rapid.Permutation(ids).Draw(t, "ids")[:count]
}

func (s *story) askOnce(t *rapid.T) {
	cacheControl, wanted := drawRequest(t)
	s.request(t, cacheControl, wanted)
}

// askTogether sends a GET for each ID at once, so that the mirror combines them, and one further request.
func (s *story) askTogether(t *rapid.T) {
	cacheControl, further := drawRequest(t)

	gets := slices.Collect(slices.Chunk(ids, 1))
	s.request(t, cacheControl, append(gets, further)...)
}

// request sends requests at the same time, and checks the responses.
func (s *story) request(t *rapid.T, cacheControl string, requests ...[]string) {
	before := s.mirror.Release()

	var running sync.WaitGroup
	responses := make([]*httptest.ResponseRecorder, len(requests))
	for i, wanted := range requests {
		running.Go(func() { responses[i] = ask(s.mirror, cacheControl, wanted...) })
	}
	running.Wait()

	ended := s.mirror.Release().Generation != before.Generation || cacheControl == afterPurge
	isStored := func(id string) bool { return !ended && s.stored[storedID{before.Name, before.Generation, id}] }

	for i, w := range responses {
		wanted := requests[i]
		t.Logf("%v: %d %s %s", wanted, w.Code, w.Header().Get("Cache-Status"), w.Body)

		lacksOne := slices.ContainsFunc(wanted, func(id string) bool { return !isStored(id) })
		if w.Code != http.StatusOK && !lacksOne {
			t.Fatalf("%v is stored, and got %d %s", wanted, w.Code, w.Body)
		}

		rejected := w.Code == http.StatusBadRequest || w.Code == http.StatusNotFound
		if w.Code != http.StatusOK && !rejected {
			continue
		}

		genes := readGenes(w, wanted)
		for _, id := range wanted {
			if genes[id] != nil {
				checkRelease(t, *genes[id], w.Header().Get(header.Release))
			} else if isStored(id) {
				t.Fatalf("%s is stored, and was not found: %d %s", id, w.Code, w.Body)
			}
		}
	}
}

// readGenes returns the IDs that a response has.
func readGenes(w *httptest.ResponseRecorder, wanted []string) map[string]*gene {
	body := w.Body.String()
	if len(wanted) == 1 {
		body = fmt.Sprintf(`{%q:%s}`, wanted[0], body)
	}

	var genes map[string]*gene
	json.Unmarshal([]byte(body), &genes) // an error has no genes
	maps.DeleteFunc(genes, func(id string, g *gene) bool { return g == nil || g.ID != id })
	return genes
}

// checkRelease allows for a mirror without a pin that has not yet noticed the server's switch.
func checkRelease(t *rapid.T, g gene, label string) {
	if label != g.Release && label != g.Believed {
		t.Fatalf("%+v was served as release %q", g, label)
	}
}

func (s *story) wait(t *rapid.T) {
	times := []time.Duration{time.Second, 6 * time.Second, 20 * time.Second, lifetime + time.Second, 3 * lifetime}
	time.Sleep(rapid.SampledFrom(times).Draw(t, "time"))
}

func (s *story) restart(t *rapid.T) {
	if rapid.Bool().Draw(t, "killed") {
		s.kill()
	}
	s.shutDown()
	s.observe(t)

	if rapid.Bool().Draw(t, "lost mirror.json") {
		s.remove(mirrorFile)
	}
	time.Sleep(rapid.SampledFrom([]time.Duration{0, 400 * 24 * time.Hour}).Draw(t, "stopped for"))

	s.startAgain(t, Config{Pinned: rapid.SampledFrom([]string{"", "", "", "115", "116"}).Draw(t, "pinned")})
}

// startAgain checks that the mirror finds its release, and leaves it only for the server's.
func (s *story) startAgain(t *rapid.T, c Config) {
	s.start(c)
	got := s.mirror.Release()

	kept := compareReleases(got, s.latest) == 0 || (compareReleases(got, s.latest) > 0 && s.offered.has(got))
	followed := got.Name == fmt.Sprint(s.release.Load()) && got.Generation > s.latest.Generation
	switch {
	case c.Pinned != "" && got.Name != c.Pinned:
		t.Fatalf("a mirror that is pinned to %s serves %+v", c.Pinned, got)
	case c.Pinned == "" && !kept && !followed:
		t.Fatalf("the mirror went from %+v to %+v", s.latest, got)
	}

	// A later generation of the release may have come and gone within one step.
	known, wasServed := s.served.find(c.Pinned)
	found := known.Generation <= got.Generation && got.Generation <= s.latest.Generation
	if c.Pinned != "" && wasServed && !found && !s.offered.has(got) {
		t.Fatalf("the pinned mirror has %+v, and the folder %+v", got, known)
	}
}

func (s *story) changeServer(t *rapid.T) {
	switch rapid.SampledFrom([]string{"database", "state", "faults", "delay"}).Draw(t, "failure") {
	case "database":
		s.server.SetDatabase(rapid.SampledFrom(databaseStates).Draw(t, "database"))
	case "state":
		s.server.SetState(rapid.SampledFrom(states).Draw(t, "state"))
	case "faults":
		fault := faults[rapid.IntRange(0, len(faults)-1).Draw(t, "fault")]
		s.server.FailNext(slices.Repeat([]*standin.Fault{fault}, rapid.IntRange(1, 12).Draw(t, "times"))...)
	case "delay":
		s.server.SetDelay(rapid.SampledFrom(delays).Draw(t, "delay"))
	}
}

// failAndAsk sends a request before the mirror's checks have noticed the failure.
func (s *story) failAndAsk(t *rapid.T) {
	s.changeServer(t)
	s.askOnce(t)
}

func (s *story) recoverServer(*rapid.T) {
	s.server.SetState(standin.Up)
	s.server.SetDatabase(standin.DatabaseUp)
	s.server.SetDelay(usualDelay)
}

// changeRelease makes the server go on, or roll back.
func (s *story) changeRelease(t *rapid.T) {
	synctest.Wait()
	s.setRelease(rapid.IntRange(115, 117).Draw(t, "release"))
}

func (s *story) changeDisk(t *rapid.T) {
	change := rapid.SampledFrom([]string{"full", "full", "free", mirrorFile, "*/usage", "."}).Draw(t, "disk")

	switch change {
	case "full", "free":
		s.setFull(change == "full")
	case ".":
		s.remove(change)
		clear(s.stored)
		time.Sleep(time.Second)
	default: // a file to delete
		s.remove(change)
	}
}
