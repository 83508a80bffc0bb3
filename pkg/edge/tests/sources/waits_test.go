package sources_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// waitRow is a row of the table "Waits" in pkg/edge/doc.go. A limit is zero if the table has none. If a row's test
// fails, the section "Slow, hung or dead" there tells which parts cause its limit.
type waitRow struct{ frozen, lost, body time.Duration }

func readWaits(t *testing.T) map[string]waitRow {
	text, err := os.ReadFile("../../doc.go")
	if err != nil {
		t.Fatal(err)
	}

	const limit = ` +([0-9.]+m?s|-)`
	rows := map[string]waitRow{}

	line := regexp.MustCompile(`(?m)^//\t([^\d\n]+?)` + limit + limit + limit + ` `)
	for _, row := range line.FindAllStringSubmatch(string(text), -1) {
		var limits [3]time.Duration
		for i := range limits {
			limits[i], _ = time.ParseDuration(row[2+i])
		}
		rows[row[1]] = waitRow{limits[0], limits[1], limits[2]}
	}
	return rows
}

// stallKind says where a source stops.
type stallKind string

const (
	frozen       stallKind = "frozen" // it reacts to nothing, not even to probes
	lost         stallKind = "lost"   // it never answers the first request for each ID with "stuck"
	withinLength stallKind = "within a body with a length"
	withinChunks stallKind = "within a chunked body"
	dripping     stallKind = "dripping"
)

// stall makes a host's handler stop.
type stall struct {
	kind    stallKind
	next    http.HandlerFunc
	selects func(*http.Request) bool // may be nil
	isEdge  bool

	seen    sync.Map
	stalled atomic.Int32
}

var stuckID = regexp.MustCompile(`stuck\d`)

func (s *stall) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var batch struct {
		IDs []string `json:"ids"`
	}
	if r.Method == http.MethodPost {
		json.NewDecoder(r.Body).Decode(&batch)
		body, _ := json.Marshal(batch)

		sent := httptest.NewRequest(r.Method, "/", strings.NewReader(string(body)))
		r.Body, r.ContentLength = sent.Body, sent.ContentLength
	}

	stalls := s.selects == nil || s.selects(r)
	if id := stuckID.FindString(fmt.Sprint(r.URL.Path, batch.IDs)); stalls && s.kind != frozen {
		_, repeated := s.seen.LoadOrStore(r.Method+id, true)
		stalls = id != "" && !repeated
	}
	if !stalls {
		s.next.ServeHTTP(w, r)
		return
	}

	s.stalled.Add(1)
	if s.kind == lost && s.isEdge {
		w.WriteHeader(http.StatusProcessing)
	}
	if s.kind == frozen || s.kind == lost {
		rig.Hang(w, r)
	}

	whole := httptest.NewRecorder()
	s.next.ServeHTTP(final{whole}, r)

	maps.Copy(w.Header(), whole.Header())
	w.Header().Set("Content-Length", strconv.Itoa(whole.Body.Len()))
	if s.kind != withinLength {
		w.Header().Del("Content-Length")
	}
	w.WriteHeader(whole.Code)

	pause := edgetest.Forever
	if s.kind == dripping {
		pause = 20 * time.Second
	}
	for whole.Body.Len() > 1 {
		edgetest.Flushing{ResponseWriter: w}.Write(whole.Body.Next(1))
		rig.Pause(r, pause)
	}
	w.Write(whole.Body.Bytes())
}

// final is a ResponseRecorder that records no interim response.
type final struct{ *httptest.ResponseRecorder }

func (f final) WriteHeader(status int) {
	if status >= 200 {
		f.ResponseRecorder.WriteHeader(status)
	}
}

// waitScene is a network in which the node "from" waits for the host "stalls".
type waitScene struct {
	*rig.Network
	from, stalls string
	selects      func(*http.Request) bool

	batchesOnly bool
	retries     bool // the second client comes at the limit, because its own request replaces the lost one
	overlaps    bool // the second client's batch only shares an ID with the first

	batchesAlsoWait time.Duration // for the same host in another role, if it is frozen
}

func probedScene(from, stalls string, nodes ...node) func(*testing.T, *rig.Network) waitScene {
	return func(t *testing.T, n *rig.Network) waitScene {
		startDelayedOrigins(n, 0, nil, nodes...)
		return waitScene{Network: n, from: from, stalls: stalls}
	}
}

func mirrorScene(t *testing.T, n *rig.Network) waitScene {
	startMirrors(n, edgetest.CurrentMirror, nil, nodeOf("europe-1", "a", "b"))
	return waitScene{Network: n, from: "europe-1", stalls: "a"}
}

// waitScenes has a scene for each row that names a source.
var waitScenes = map[string]func(*testing.T, *rig.Network) waitScene{
	"a parent":  probedScene("oceania-1", "asia-1", nodeOf("oceania-1", "a"), nodeOf("asia-1", "a")),
	"an origin": probedScene("europe-1", "a", nodeOf("europe-1", "a", "b")),
	"a mirror":  mirrorScene,

	"a sibling": func(t *testing.T, n *rig.Network) waitScene {
		scene := probedScene("europe-1", "europe-2", nodeOf("europe-1", "a"), nodeOf("europe-2", "a"))(t, n)
		scene.batchesAlsoWait = readWaits(t)["a neighbour's store"].frozen
		return scene
	},

	"another region": func(t *testing.T, n *rig.Network) waitScene {
		scene := probedScene("europe-1", "asia-1", nodeOf("europe-1", "c"), nodeOf("asia-1", "a"),
			nodeOf("useast-1", "a"))(t, n) // c is down
		scene.retries = true
		return scene
	},

	"the shield": func(t *testing.T, n *rig.Network) waitScene {
		n.Publish(edgetest.TwoClassCatalogue())
		edgetest.StartLine(t, n, nil, "europe-1", "asia-1")
		n.Origin("origin", new(delayedOrigin).ServeHTTP)

		placeOrigins(n, 0)
		return waitScene{Network: n, from: "asia-1", stalls: "europe-1"}
	},

	"a neighbour's store": func(t *testing.T, n *rig.Network) waitScene {
		scene := probedScene("europe-1", "europe-2", nodeOf("europe-1", "a"), nodeOf("europe-2", "a"))(t, n)
		scene.selects = func(r *http.Request) bool { return r.Header.Get(header.Elements) == elements.Stored }
		scene.batchesOnly = true
		return scene
	},

	"another's batch": func(t *testing.T, n *rig.Network) waitScene {
		scene := mirrorScene(t, n)
		scene.batchesOnly, scene.overlaps = true, true
		return scene
	},

	"a revalidation": func(t *testing.T, n *rig.Network) waitScene {
		scene := mirrorScene(t, n)
		for _, r := range waitRequests("stuck") {
			scene.ask(t.Context(), r)
		}
		for _, r := range waitRequests("other") {
			scene.ask(t.Context(), r)
		}

		n.Skip(2 * time.Minute)
		return scene
	},

	"a mirror's server": func(t *testing.T, n *rig.Network) waitScene {
		n.Server("server").Handle(new(delayedOrigin).ServeHTTP)

		catalogue := edgetest.NewFakeMirror(edgetest.CurrentMirror).Catalogue
		index, _ := apispec.NewIndex(catalogue)
		n.Publish(catalogue)
		n.Mirror("a", "server", upstream.Config{Catalogue: index, PerSecond: 1000})

		startProbing(n, nil, nodeOf("europe-1", "a"))
		return waitScene{Network: n, from: "europe-1", stalls: "server", retries: true}
	},
}

// otherWaits names the tests of the rows that need real sockets, or have no source that could stall.
var otherWaits = map[string]string{
	"a sibling's copy":   "edge/tests/files TestStalledSiblingHidesNoOtherCopy",
	"a download site":    "edge/filesite TestWaitersGetPlacesInOrderAndInTime",
	"memcached":          "cache/store/memcached TestStoppedDaemon",
	"a turn at an edge":  "util/limit/fairqueue TestGate",
	"a turn at a mirror": "origin/upstream TestQueueKeepsTheLimits",
	"memory":             "util/limit/budget TestWaitEndsWithRoomOrContext",
	"htslib's next seek": "transport/htslib TestPause",
	"missed purges":      "cache/purge TestDeadNodeDoesNotProlongAPause",
	"a sibling's switch": "edge/tests/data TestHungRelativeDoesNotHoldBackSiblings",
	"a mirror's release": "origin/upstream TestMissWaitsTwentySecondsForTheMachinesToAgree",
	"a burst of errors":  "origin TestSeveralSpecies",
}

type waitRequest struct{ method, target, body string }

// waitRequests returns GETs and batches. There are enough for each sibling to own some.
func waitRequests(name string) (list []waitRequest) {
	for i := range 5 {
		list = append(list, waitRequest{"GET", fmt.Sprint("/thing/", name, i), ""},
			waitRequest{"POST", "/thing", fmt.Sprintf(`{"ids":["%s%d"]}`, name, 5+i)})
	}
	return list
}

// ask reports whether a client gets a complete answer.
func (s waitScene) ask(ctx context.Context, r waitRequest) (complete bool) {
	client := s.Node(s.from).From(edgetest.Outsider)
	request := client.NewRequest(r.method, r.target, strings.NewReader(r.body), "Content-Type", apispec.JSON)

	w := client.Send(request.WithContext(ctx))
	return w.Status == http.StatusOK && w.Err == nil && json.Valid([]byte(w.Body))
}

// play stalls the source for some first clients. It checks the second clients of their URLs, and clients of other URLs.
func (s waitScene) play(t *testing.T, kind stallKind, limit time.Duration) {
	const margin = 50 * time.Millisecond

	healthy := s.Server(s.stalls).Handler()
	source := &stall{kind: kind, next: healthy, selects: s.selects, isEdge: s.Node(s.stalls) != nil}
	s.Server(s.stalls).Handle(source.ServeHTTP)

	var clients sync.WaitGroup
	expect := func(who string, r waitRequest, within time.Duration) {
		if s.batchesOnly && r.body == "" {
			return
		}
		if kind == frozen && r.body != "" {
			within += s.batchesAlsoWait
		}

		clients.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()

			began := time.Now()
			complete := s.ask(ctx, r)
			if took := time.Since(began); !complete || took > within+margin {
				t.Errorf("%s, %v: complete is %t after %s, want an answer within %s", who, r, complete, took, within)
			}
		})
	}

	for _, r := range waitRequests("stuck") {
		go s.ask(t.Context(), r)
	}
	time.Sleep(margin)

	// Only a frozen source affects other URLs.
	for _, r := range waitRequests("other") {
		expect("a client of another URL", r, map[stallKind]time.Duration{frozen: limit}[kind])
	}

	// A client that joins a chunked body before it counts as silent shares its fate.
	if (s.retries && kind != frozen) || kind == withinChunks {
		time.Sleep(limit + time.Second)
	}

	for _, r := range waitRequests("stuck") {
		if s.overlaps {
			r.body = strings.Replace(r.body, "]", `,"more"]`, 1)
		}
		if kind != dripping {
			expect("the second client", r, limit)
		}
	}

	clients.Wait()
	if source.stalled.Load() == 0 {
		t.Error("no request has met the stalled source")
	}
}

func TestEachWaitHasItsLimit(t *testing.T) {
	race.SkipCostly(t)

	rows := readWaits(t)
	if len(rows) != len(waitScenes)+len(otherWaits) {
		t.Errorf("doc.go has %d rows, want %d", len(rows), len(waitScenes)+len(otherWaits))
	}

	for name, row := range rows {
		newScene := waitScenes[name]
		if newScene == nil {
			requireTest(t, name, otherWaits[name])
			continue
		}

		for kind, limit := range map[stallKind]time.Duration{frozen: row.frozen, lost: row.lost, withinLength: row.body,
			withinChunks: row.body, dripping: row.body} {
			if limit == 0 {
				continue
			}

			rig.RunCase(t, name+", "+string(kind), func(t *testing.T, n *rig.Network) {
				newScene(t, n).play(t, kind, limit)
			})
		}
	}
}

// requireTest checks that a test exists. It is given as its package below pkg, a space and its name.
func requireTest(t *testing.T, row, test string) {
	folder, name, _ := strings.Cut(test, " ")
	files, _ := filepath.Glob(filepath.Join("../../..", folder, "*_test.go"))

	for _, file := range files {
		if text, _ := os.ReadFile(file); strings.Contains(string(text), "func "+name+"(") {
			return
		}
	}
	t.Errorf("the wait for %s has no scene, and no test %q", row, test)
}
