package data_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// batchScene is a replicaScene whose nodes in asia have a disk tier. It outlasts their restarts.
type batchScene struct {
	*replicaScene
	disks map[string]*disk.Store
}

// tiersOver returns the tiers of a new process.
type tiersOver func(*disk.Store) tiered.Tiers

func memoryOverDisk(diskTier *disk.Store) tiered.Tiers {
	return tiered.Tiers{Memory: memory.New(memory.Config{}), Disk: diskTier}
}

func startBatchScene(t *testing.T, n *rig.Network, replica speciesOrigin, tiers tiersOver, asia ...string) batchScene {
	disks := map[string]*disk.Store{}
	for _, node := range asia {
		disks[node] = edgetest.OpenDisk(t, disk.Config{Dir: t.TempDir(), Now: n.Now})
	}

	leader := leadingOrigin
	leader.namesIDs, replica.namesIDs = true, true

	return batchScene{disks: disks, replicaScene: startReplicas(t, n, replica, func(s *replicaScene) {
		s.setOrigin("europe-origin", leader)
		s.members = append([]string{"europe-1"}, asia...)
		s.change = func(c *rig.Config) {
			if diskTier := disks[c.Node]; diskTier != nil {
				c.Tiers = tiers(diskTier)
			}
		}
	})}
}

func idList(ids string) string {
	body, _ := json.Marshal(map[string][]string{"ids": strings.Fields(ids)})
	return string(body)
}

// check compares a response with the bytes and the ETag that an origin gives the batch.
func (s batchScene) check(ids string, got *rig.Response) {
	s.t.Helper()

	origin := leadingOrigin
	origin.namesIDs = true

	var results []string
	for id := range strings.FieldsSeq(ids) {
		results = append(results, origin.element(id))
	}

	want := "[" + strings.Join(results, ",") + "]"
	if got.Status != http.StatusOK || got.Body != want || got.Header.Get("Etag") != elements.OriginTag([]byte(want)) {
		s.t.Errorf("%s: got %v with the ETag %s, want %s", ids, got, got.Header.Get("Etag"), want)
	}
}

// post sends a batch to asia-1. It checks the response, and the requests that the origins have got.
func (s batchScene) post(ids, wantAsked string, fields ...string) *rig.Response {
	s.t.Helper()

	got := s.Node("asia-1").Post("/id", idList(ids), fields...)
	s.check(ids, got)
	if asked := s.asked(); asked != wantAsked {
		s.t.Errorf("%s: fetched by %q, want %q", ids, asked, wantAsked)
	}
	return got
}

// diskStats returns the counters of a node's disk, once that has finished its writes.
func (s batchScene) diskStats(node string) disk.Stats {
	if err := s.disks[node].Flush(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	return s.disks[node].Stats()
}

// restart empties the memory of asia-1, and waits until the new process knows its origins.
func (s batchScene) restart() {
	s.Node("asia-1").Restart()
	time.Sleep(edgetest.NoticeTime)
}

func TestWhichElementsGoToTheDisk(t *testing.T) {
	onlyDisk := func(diskTier *disk.Store) tiered.Tiers { return tiered.Tiers{Disk: diskTier} }

	const wholeBatch, withElements = 1, 1 + 3
	for name, c := range map[string]struct {
		replica speciesOrigin
		tiers   tiersOver
		species string
		fields  []string
		asked   string
		records int
	}{
		"a complete replica": {leadingOrigin, memoryOverDisk, "human", nil, fromReplica, wholeBatch},
		"a partial replica":  {partialReplica, memoryOverDisk, "human", nil, fromReplica, wholeBatch},
		"what a partial replica lacks": {partialReplica, memoryOverDisk, "fish", nil, fromReplica + " " + throughShield,
			withElements},
		"no near replica":    {ordinaryStandby, memoryOverDisk, "human", nil, throughShield, withElements},
		"no tier above disk": {leadingOrigin, onlyDisk, "human", nil, fromReplica, withElements},
		"a client's refresh": {leadingOrigin, memoryOverDisk, "human", []string{"Cache-Control", "no-cache"}, fromReplica,
			withElements},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := startBatchScene(t, n, c.replica, c.tiers, "asia-1")
			ids := strings.NewReplacer("#", c.species).Replace

			s.post(ids("#.a #.b #.c"), c.asked, c.fields...)
			if got := int(s.diskStats("asia-1").Entries); got != c.records {
				t.Errorf("the disk has %d records, want %d", got, c.records)
			}

			for _, known := range []string{"#.a #.b #.c", "#.c #.a #.b", "#.b"} {
				if got := s.post(ids(known), ""); !got.IsHit() {
					t.Errorf("%s: got %v, want a hit", known, got)
				}
			}
			if got := s.Node("asia-1").Get(ids("/id/#.a")); !got.IsHit() {
				t.Errorf("the GET of an element: got %v, want a hit", got)
			}
		})
	}
}

func TestCompleteReplicaSavesTheReadsOfTheDisk(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startBatchScene(t, n, leadingOrigin, memoryOverDisk, "asia-1")
		missesOf := func(ids string) uint64 {
			before := s.diskStats("asia-1").Misses
			s.post(ids, fromReplica)
			return s.diskStats("asia-1").Misses - before
		}

		if one, four := missesOf("human.a"), missesOf("human.b human.c human.d human.e"); four != one {
			t.Errorf("the disk was read %d times for four elements, and %d times for one", four, one)
		}
	})
}

// A partial replica may lack the elements, and the disk saves their long way.
func TestPartialReplicaComesAfterTheDisk(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startBatchScene(t, n, partialReplica, memoryOverDisk, "asia-1")
		s.post("fish.a fish.b", fromReplica+" "+throughShield)

		s.restart()
		s.post("fish.b fish.a", "")
	})
}

func TestPurgeOfAReplicasElement(t *testing.T) {
	for _, soft := range []bool{false, true} {
		rig.RunCase(t, fmt.Sprint("soft=", soft), func(t *testing.T, n *rig.Network) {
			s := startBatchScene(t, n, leadingOrigin, memoryOverDisk, "asia-1")

			for _, ids := range []string{"human.a human.b human.c", "human.c human.b human.a"} {
				s.Node("asia-1").Post("/id", idList("human.a human.b human.c"))
				s.asked()
				edgetest.MustPurge(t, s.Node("asia-1"), purge.Request{Tags: []string{"id:human.b"}, Soft: soft})

				const want = "2 store + 0 peer + 1 origin"
				if got := s.post(ids, fromReplica); !strings.Contains(got.CacheStatus(), want) {
					t.Errorf("%s: got %v, want %s", ids, got, want)
				}
			}
		})
	}
}

func TestEightClientsAskTheReplicaOnce(t *testing.T) {
	for name, batches := range map[string][]string{
		"one batch":  {"human.a human.b human.c"},
		"two orders": {"human.a human.b human.c", "human.c human.b human.a"},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := startBatchScene(t, n, leadingOrigin, memoryOverDisk, "asia-1")

			responses := make([]chan *rig.Response, 8)
			for i := range responses {
				responses[i] = make(chan *rig.Response, 1)
				go func() { responses[i] <- s.Node("asia-1").Post("/id", idList(batches[i%len(batches)])) }()
			}

			for i, response := range responses {
				s.check(batches[i%len(batches)], <-response)
			}
			if asked := s.asked(); asked != fromReplica {
				t.Errorf("fetched by %q, want %q", asked, fromReplica)
			}
		})
	}
}

func TestSiblingsKeepAReplicasElementsOffTheirDisks(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startBatchScene(t, n, leadingOrigin, memoryOverDisk, "asia-1", "asia-2")

		const batches = 12
		owners := map[string]int{}
		for i := range batches {
			ids := fmt.Sprintf("human.a%[1]d human.b%[1]d human.c%[1]d", i)
			s.check(ids, s.Node("asia-1").Post("/id", idList(ids)))
			owners[s.asked()]++
		}

		if len(owners) != 2 || owners[fromReplica] == 0 || owners["asia-2>asia-replica"] == 0 {
			t.Errorf("fetched by %v, want one fetch for each batch, and some by each node", owners)
		}
		if own, sibling := s.diskStats("asia-1").Entries, s.diskStats("asia-2").Entries; own != batches || sibling != 0 {
			t.Errorf("the disks have %d and %d records, want %d and 0", own, sibling, batches)
		}

		for i := range batches {
			s.post(fmt.Sprintf("human.c%[1]d human.a%[1]d", i), "")
		}
	})
}

func TestBatchesAfterTheReplicaDies(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startBatchScene(t, n, leadingOrigin, memoryOverDisk, "asia-1")
		s.post("human.a human.b", fromReplica)

		s.Server("asia-replica").Kill()
		time.Sleep(time.Millisecond) // the ends of connections arrive
		s.post("human.b human.a", "")
		s.post("human.c human.d", throughShield)

		// The disk has the whole batches, and the elements that have come the long way.
		s.restart()
		s.post("human.a human.b", "")
		s.post("human.d human.c", "")
		s.post("human.a human.c", throughShield)
	})
}

// The node has not noticed the outage yet, and so begins without its disk.
func TestDiskServesBatchesWhenTheReplicaAndTheOriginDie(t *testing.T) {
	for name, age := range map[string]time.Duration{"fresh": 0, "expired": 2 * time.Minute} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := startBatchScene(t, n, leadingOrigin, memoryOverDisk, "asia-1")
			s.post("human.a human.b", fromReplica)
			s.post("human.c human.d", fromReplica, "Cache-Control", "no-cache") // these elements go to the disk

			n.Skip(age)
			s.restart()
			s.Server("asia-replica").Kill()
			s.Server("europe-origin").Kill()

			s.post("human.d human.c", "")
			s.post("human.a human.b", "")

			// The client gets an error, and no batch that lacks an element.
			if got := s.Node("asia-1").Post("/id", idList("human.a human.c")); got.Status < http.StatusInternalServerError {
				t.Errorf("got %v, want an error", got)
			}
		})
	}
}
