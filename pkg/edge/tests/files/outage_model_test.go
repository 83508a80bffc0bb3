package files_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/test/sim/standin"
)

var outageSeeds = flag.Int("outage-seeds", len(siteFailures), "number of histories in TestWhatIsStoredOutlastsAnOutage")

// The promise of a mirror network: after any history, an outage takes away nothing that is stored. Each node delivers
// every file that "edge files" lists as whole at any node, and every answer that the API's mirror gives directly.
func TestWhatIsStoredOutlastsAnOutage(t *testing.T) {
	race.SkipCostly(t)
	files, answers := 0, 0

	for seed := range *outageSeeds {
		rig.RunCase(t, fmt.Sprint("seed ", seed), func(t *testing.T, n *rig.Network) {
			m := newOutageModel(t, n, uint64(seed))
			for range 40 {
				m.step()
			}

			m.beginOutage(siteFailures[seed%len(siteFailures)])
			files += m.checkFiles()
			answers += m.checkAnswers()

			if t.Failed() {
				t.Log("the history was:\n" + strings.Join(m.history, "\n"))
			}
		})
	}

	if files == 0 || answers == 0 {
		t.Errorf("the histories have left %d files and %d answers to check", files, answers)
	}
}

// outageModel is a network in front of a download site and of a mirror of the API.
type outageModel struct {
	*changingFleet
	server  *rig.Server // behind the mirror
	random  *rand.Rand
	history []string
}

// modelThings is the number of files, and of the API's IDs.
const modelThings = 8

var modelNodes = []string{"europe-1", "europe-2", "europe-3", "asia-1", "asia-2"}

func newOutageModel(t *testing.T, n *rig.Network, seed uint64) *outageModel {
	m := &outageModel{changingFleet: newChangingFleet(t, n, 150_000), random: rand.New(rand.NewPCG(seed, 0))}
	for i := range modelThings {
		m.Paths.Store(fmt.Sprintf("/pub/%d.gz", i), "")
	}

	m.server = n.Server("server")
	m.server.Handle(standin.New(standin.Config{Origin: http.HandlerFunc(serveReleaseOne)}).ServeHTTP)

	index, err := apispec.NewIndex(rig.Catalogue())
	if err != nil {
		t.Fatal(err)
	}
	n.Mirror("mirror", "server", upstream.Config{Catalogue: index}).CheckRelease(t.Context())

	m.start("europe-1", "asia-1")
	return m
}

// serveReleaseOne is an API whose answers name their paths.
func serveReleaseOne(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", apispec.JSON)
	json.NewEncoder(w).Encode(struct {
		Path     string `json:"path"`
		Releases []int  `json:"releases"`
	}{r.URL.Path, []int{1}})
}

func (m *outageModel) note(format string, args ...any) {
	m.history = append(m.history, fmt.Sprintf(format, args...))
}

func (m *outageModel) step() {
	nodes := m.nodes()
	e, thing := nodes[m.random.IntN(len(nodes))], m.random.IntN(modelThings)
	file, answer := fmt.Sprintf("/pub/%d.gz", thing), fmt.Sprint("/thing/", thing)

	switch draw := m.random.IntN(20); {
	case draw < 7:
		r := readings[max(0, m.random.IntN(2*len(readings))-len(readings))] // mostly a download
		m.note("%s of %s at %s", r.name, file, e.Name)
		if err := m.read(e, edgetest.SitePrefix+file, r); err != nil {
			m.T.Errorf("while the site works, %v", err)
		}

	case draw < 10:
		m.note("%s at %s", answer, e.Name)
		if got := e.Get(answer); got.Status != http.StatusOK {
			m.T.Errorf("while the API works, %s at %s: got %v", answer, e.Name, got)
		}

	case draw < 11:
		m.note("%s at the mirror", answer)
		m.askMirror(answer)

	case draw < 13:
		requests := []purge.Request{{All: true}, {URLs: []string{answer}}, {Dataset: "ftp", All: true},
			{Dataset: "ftp", URLs: []string{file}}}
		request := requests[m.random.IntN(len(requests))]
		request.Soft = true

		m.note("purge %+v at %s", request, e.Name)
		edgetest.MustPurge(m.T, e, request)

	case draw < 14:
		m.note("ten minutes pass")
		m.N.Skip(10 * time.Minute)

	case draw < 15:
		m.note("the site replaces its files")
		m.Version.Store(min(m.Version.Load()+1, 9))
		m.N.Skip(2 * time.Minute)

	case draw < 16:
		m.note("%s restarts", e.Name)
		m.stop(e.Name)
		m.start(e.Name)

	default:
		m.joinOrLeave(modelNodes[m.random.IntN(len(modelNodes))])
	}
}

func (m *outageModel) joinOrLeave(name string) {
	if e := m.N.Node(name); e == nil || !e.IsAlive() {
		m.note("%s joins", name)
		m.start(name)
		return
	}

	if len(m.nodes()) > 2 {
		m.note("%s leaves", name)
		m.stop(name)
	}
}

// beginOutage takes the site and the API's server away. The health checks may or may not have noticed when it returns.
func (m *outageModel) beginOutage(failure siteFailure) {
	apiFailure := siteFailures[m.random.IntN(2)]
	wait := []time.Duration{0, 5 * time.Second, failure.noticedAfter}[m.random.IntN(3)]
	m.note("the site fails with %s, and the API with %s, for %s", failure.name, apiFailure.name, wait)

	failure.begin(m.Server)
	apiFailure.begin(m.server)
	time.Sleep(wait)
}

// checkFiles reads each whole file at each node, and returns the number of these files.
func (m *outageModel) checkFiles() int {
	holders := map[string][]string{}
	for _, e := range m.nodes() {
		list, err := e.StoredFiles(m.T.Context(), "", "/")
		if err != nil {
			m.T.Fatal(err)
		}

		for _, file := range list.Files {
			if file.Whole {
				holders[file.Path] = append(holders[file.Path], e.Name)
			}
		}
	}

	for _, target := range slices.Sorted(maps.Keys(holders)) {
		for _, e := range m.inRandomOrder() {
			if err := m.read(e, target, readings[m.random.IntN(len(readings))]); err != nil {
				m.T.Errorf("%v, although it is whole at %v", err, holders[target])
			}
		}
	}
	return len(holders)
}

// checkAnswers asks each node for each answer that the mirror gives, and returns the number of these answers.
func (m *outageModel) checkAnswers() (count int) {
	for thing := range modelThings {
		target := fmt.Sprint("/thing/", thing)
		want, ok := m.askMirror(target)
		if !ok {
			continue
		}

		count++
		for _, e := range m.inRandomOrder() {
			if got := e.Get(target); got.Status != http.StatusOK || got.Body != want {
				m.T.Errorf("%s at %s: got %v, although the mirror answers", target, e.Name, got)
			}
		}
	}
	return count
}

// inRandomOrder returns the running nodes. The first that is asked must do without the copies that the others leave.
func (m *outageModel) inRandomOrder() []*rig.Edge {
	nodes := m.nodes()
	m.random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes
}

func (m *outageModel) askMirror(target string) (body string, ok bool) {
	resp, err := m.N.Host("user").Client().Get("http://mirror" + target + "?content-type=application/json")
	if err != nil {
		m.T.Fatal(err)
	}
	defer resp.Body.Close()

	text, err := io.ReadAll(resp.Body)
	return string(text), err == nil && resp.StatusCode == http.StatusOK
}
