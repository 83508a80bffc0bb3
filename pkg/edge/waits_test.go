package edge_test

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
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/upstream"
)

// waitRow is a row of the table in doc.go. A limit is zero if the table has none.
type waitRow struct{ frozen, lost, body time.Duration }

func readWaits(t *testing.T) map[string]waitRow {
	text, err := os.ReadFile("doc.go")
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

// stall makes a host's handler stop, once it is switched on.
type stall struct {
	kind    stallKind
	next    http.Handler
	selects func(*http.Request) bool // may be nil
	isEdge  bool

	on      atomic.Bool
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

	stalls := s.on.Load() && (s.selects == nil || s.selects(r))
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
		<-r.Context().Done()
		return
	}

	whole := httptest.NewRecorder()
	s.next.ServeHTTP(final{whole}, r)

	maps.Copy(w.Header(), whole.Header())
	w.Header().Set("Content-Length", strconv.Itoa(whole.Body.Len()))
	if s.kind != withinLength {
		w.Header().Del("Content-Length")
	}
	w.WriteHeader(whole.Code)

	for w.Write(whole.Body.Next(1)); whole.Body.Len() > 0; w.Write(whole.Body.Next(1)) {
		var drop <-chan time.Time
		if s.kind == dripping {
			drop = time.After(20 * time.Second)
		}

		select {
		case <-drop:
		case <-r.Context().Done():
			return
		}
	}
}

// waitScene is a network in which the node "from" waits for the host "stalls".
type waitScene struct {
	*lineNetwork
	from, stalls string
	selects      func(*http.Request) bool

	batchesOnly bool
	retries     bool // the second client comes at the limit, because its own request replaces the lost one
	overlaps    bool // the second client's batch only shares an ID with the first

	batchesAlsoWait time.Duration // for the same host in another role, if it is frozen
}

func probedScene(from, stalls string, nodes ...string) func(*testing.T) waitScene {
	return func(t *testing.T) waitScene {
		return waitScene{lineNetwork: newProbedNetwork(t, 0, nil, nodes...).lineNetwork, from: from, stalls: stalls}
	}
}

func mirrorScene(t *testing.T) waitScene {
	return waitScene{lineNetwork: newMirrorNetwork(t, currentMirror, nil, "europe-1:ab").lineNetwork, from: "europe-1",
		stalls: "a"}
}

// waitScenes has a scene for each row that names a source.
var waitScenes = map[string]func(*testing.T) waitScene{
	"a parent":  probedScene("oceania-1", "asia-1", "oceania-1:a", "asia-1:a"),
	"an origin": probedScene("europe-1", "a", "europe-1:ab"),
	"a mirror":  mirrorScene,

	"a sibling": func(t *testing.T) waitScene {
		scene := probedScene("europe-1", "europe-2", "europe-1:a", "europe-2:a")(t)
		scene.batchesAlsoWait = readWaits(t)["a neighbour's store"].frozen
		return scene
	},

	"another region": func(t *testing.T) waitScene {
		scene := probedScene("europe-1", "asia-1", "europe-1:c", "asia-1:a", "useast-1:a")(t) // c is no host
		scene.retries = true
		return scene
	},

	"the shield": func(t *testing.T) waitScene {
		n := newLineNetwork(t, func(c *edge.Config) { c.Copies = savedCatalogue(twoClassCatalogue()) })
		n.handlers.Store("origin", http.HandlerFunc(new(delayedOrigin).ServeHTTP))
		for _, name := range []string{"europe-1", "asia-1"} {
			n.add(name).WarmUp(t.Context(), nil)
		}

		n.placeOrigins(0)
		return waitScene{lineNetwork: n, from: "asia-1", stalls: "europe-1"}
	},

	"a neighbour's store": func(t *testing.T) waitScene {
		scene := probedScene("europe-1", "europe-2", "europe-1:a", "europe-2:a")(t)
		scene.selects = func(r *http.Request) bool { return r.Header.Get(elements.Field) == elements.Stored }
		scene.batchesOnly = true
		return scene
	},

	"another's batch": func(t *testing.T) waitScene {
		scene := mirrorScene(t)
		scene.batchesOnly, scene.overlaps = true, true
		return scene
	},

	"a renewal": func(t *testing.T) waitScene {
		scene := mirrorScene(t)
		for _, r := range waitRequests("stuck") {
			scene.ask(t.Context(), r)
		}
		for _, r := range waitRequests("other") {
			scene.ask(t.Context(), r)
		}

		time.Sleep(2 * time.Minute)
		return scene
	},

	"a mirror's server": func(t *testing.T) waitScene {
		n := newLineNetwork(t, nil)
		n.handlers.Store("server", http.HandlerFunc(new(delayedOrigin).ServeHTTP))

		var spec apispec.Catalogue
		catalogue := newFakeMirror(currentMirror).catalogue
		json.Unmarshal(catalogue, &spec)
		index, _ := apispec.NewIndex(&spec)

		server := mustURL("http://server")
		mirror := upstream.New(upstream.Config{Base: n, Catalogue: index, PerSecond: 1000,
			Mirror: &upstream.MirrorConfig{URL: server}})
		t.Cleanup(mirror.Close)

		api := http.NewServeMux()
		api.Handle("/", upstream.NewHandler(upstream.HandlerConfig{URL: server, Transport: mirror}))
		api.HandleFunc(apispec.WellKnown, func(w http.ResponseWriter, _ *http.Request) { w.Write(catalogue) })
		n.handlers.Store("a", abortable(api))

		n.addProbed(catalogue, nil, "europe-1:a")
		time.Sleep(noticeTime)
		return waitScene{lineNetwork: n, from: "europe-1", stalls: "server", retries: true}
	},
}

// otherWaits names the tests of the rows that need real sockets, or have no source that could stall.
var otherWaits = map[string]string{
	"memcached":          "store TestStoppedDaemon",
	"a turn at an edge":  "internal/turns TestGate",
	"a turn at a mirror": "upstream TestQueueKeepsTheLimits",
	"memory":             "internal/budget TestWaitEndsWithRoomOrContext",
	"missed purges":      "purge TestDeadNodeDoesNotProlongAPause",
	"a sibling's switch": "edge TestHungRelativeDoesNotHoldBackSiblings",
	"a mirror's release": "upstream TestMissWaitsTwentySecondsForTheMachinesToAgree",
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
	defer func() { _ = recover() }() // the response was aborted

	request := httptest.NewRequestWithContext(ctx, r.method, r.target, strings.NewReader(r.body))
	request.Host = string(regionOf(s.from)) + ".test"
	request.Header.Set("Content-Type", apispec.JSON)

	w := httptest.NewRecorder()
	s.nodes[s.from].edge.ServeHTTP(final{w}, request)
	return w.Code == http.StatusOK && json.Valid(w.Body.Bytes()) && w.Body.Len() > 0
}

// play stalls the source for some first clients. It checks the second clients of their URLs, and clients of other URLs.
func (s waitScene) play(t *testing.T, kind stallKind, limit time.Duration) {
	const margin = 50 * time.Millisecond

	for name, node := range s.nodes {
		s.handlers.Store(name, abortable(node.edge))
	}

	healthy, _ := s.handlers.Load(s.stalls)
	source := &stall{kind: kind, next: healthy.(http.HandlerFunc), selects: s.selects, isEdge: s.nodes[s.stalls] != nil}
	source.on.Store(true)
	s.handlers.Store(s.stalls, http.HandlerFunc(source.ServeHTTP))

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
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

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

			t.Run(name+", "+string(kind), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					t.Cleanup(func() { time.Sleep(15 * time.Minute) }) // fetches without clients end
					newScene(t).play(t, kind, limit)
				})
			})
		}
	}
}

// requireTest checks that a test exists. It is given as its package below pkg, a space and its name.
func requireTest(t *testing.T, row, test string) {
	folder, name, _ := strings.Cut(test, " ")
	files, _ := filepath.Glob(filepath.Join("..", folder, "*_test.go"))

	for _, file := range files {
		if text, _ := os.ReadFile(file); strings.Contains(string(text), "func "+name+"(") {
			return
		}
	}
	t.Errorf("the wait for %s has no scene, and no test %q", row, test)
}
