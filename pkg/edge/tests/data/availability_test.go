package data_test

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

var (
	availabilityCases = flag.Uint64("availability-cases", 400, "number of networks in TestWhatCanBeAnsweredIsAnswered")
	availabilitySeed  = flag.Uint64("availability-seed", 0, "seed of the first of those networks")
)

const (
	faultsSettle  = 15 * time.Second // how long the faults must be unchanged before the promise holds
	answerTimeout = 30 * time.Second // the default of timeouts.answer
	mostRepeats   = 4                // of a request at an origin that fails it
)

// The promise of availability has six parts:
//
//  1. If a node can reach an origin that has the release in use and can answer, its client gets an answer.
//  2. If a node's leading origin is not away and does not fail the request, its client gets only the data in use.
//  3. A node stores only the data that it then has in use.
//  4. A client gets another assembly only with a later release or publication, and never two versions of a species.
//  5. If a request fails, its node's list of problems has an entry. In a sound network, the list is empty.
//  6. If all regions share their origins, without a parent or a replica, one that fails a request gets it at most four
//     times.
//
// availability_exceptions_test.go lists the exceptions. With -v, the test counts the requests that each has excused.
func TestWhatCanBeAnsweredIsAnswered(t *testing.T) {
	race.SkipCostly(t)

	cases := *availabilityCases
	if testing.Short() {
		cases = 30
	}

	var counts tally
	t.Cleanup(func() { t.Log(counts.String()) })

	for i := range cases {
		seed := *availabilitySeed + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			rig.Run(t, func(t *testing.T, n *rig.Network) { playDrawnCase(t, n, seed, &counts) })
		})
	}
}

// These cases are too rare for the usual seeds. A change in how cases are drawn needs new seeds here.
func TestRareCasesOfAvailability(t *testing.T) {
	for name, seed := range map[string]uint64{
		"a region has lost the class, but its later standby has the release of maize": 270393,
		"only the standby of a region with another assembly has the one in use":       271666,
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) { playDrawnCase(t, n, seed, new(tally)) })
	}
}

func playDrawnCase(t *testing.T, n *rig.Network, seed uint64, counts *tally) {
	m := drawNetwork(t, n, seed, counts)
	m.checkSoundReports()

	for range 1 + m.random.IntN(3) {
		m.drawFault()
	}
	time.Sleep(faultsSettle)
	m.settledData = m.allDataInUse()

	var trials []*trial
	var mu sync.Mutex // guards trials
	before := m.listProblems()

	var clients sync.WaitGroup
	for _, node := range m.nodes {
		if m.isOut[node] {
			continue
		}

		for _, kind := range m.drawRequests() {
			// A later client finds the node waiting for the earlier ones' slow requests.
			delay := oneOf(m.random, 0, 0, 2200*time.Millisecond)

			clients.Go(func() {
				time.Sleep(delay)
				q := m.newTrial(node, kind)
				q.ask()
				q.checkAnswered()
				q.checkData()
				q.checkAssembly()
				q.checkRepeats()

				mu.Lock()
				defer mu.Unlock()
				trials = append(trials, q)
			})
		}
	}
	clients.Wait()

	after := m.listProblems()
	for _, q := range trials {
		q.checkReported(before[q.node], after[q.node])
	}

	if t.Failed() {
		t.Log("the case was: " + strings.Join(m.story, "; "))
	}
}

// A way leads from a client's node to an origin. via is the node that asks the origin.
type way struct{ via, origin string }

// ways is the oracle of part 1. It returns the ways that oblige the node to answer.
func (q *trial) ways() (ways []way) {
	for _, via := range q.nodes {
		for _, name := range q.originsOf[rig.RegionOf(via)] {
			o := q.origins[name]
			if q.reaches(q.node, via) && q.reaches(via, name) && o.answers(q.kind) && q.hasRelease(o.data) {
				ways = append(ways, way{via, name})
			}
		}
	}
	return ways
}

// hasRelease reports whether data has the node's release for each species of the request.
func (q *trial) hasRelease(data genomes) bool {
	differs := func(s species) bool { return data.release(s) != q.inUse[q.node].release(s) }
	return !slices.ContainsFunc(q.kind.about, differs)
}

// leaderServes is the oracle of part 2. An origin whose probes are late is away.
func (q *trial) leaderServes() bool {
	o := q.origins[q.leader]
	return o != nil && q.reaches(q.node, q.leader) && o.probeDelay == 0 && o.answers(q.kind)
}

func (q *trial) isAnswered() bool {
	results := resultPattern.FindAllString(q.got.Body, -1)
	return q.got.Status == http.StatusOK && q.got.Err == nil && len(results) == len(q.kind.about)
}

func (q *trial) checkAnswered() {
	ways := q.ways()
	if len(ways) == 0 {
		q.counts.add(unanswerable)
		return
	}

	if q.isAnswered() {
		q.counts.add(answered)
		return
	}

	// The request counts for the exception that has closed its last way.
	for _, e := range exceptions {
		ways = slices.DeleteFunc(ways, func(w way) bool { return e.closes(q, w) })
		if len(ways) == 0 {
			q.counts.add(e.name)
			return
		}
	}
	q.t.Errorf("%s: got %v, although %v can answer; %s", q, q.got, ways, q.itinerary())
}

func (q *trial) checkData() {
	if !q.leaderServes() {
		return
	}

	// The request itself may have made the node switch.
	if q.inUse[q.node].gives(q.got.Body) || q.dataInUse(q.node).gives(q.got.Body) {
		return
	}

	for _, e := range otherDataExceptions {
		if e.applies(q) {
			q.counts.add(e.name)
			return
		}
	}
	q.t.Errorf("%s: got %v, although the leading origin %s serves; %s", q, q.got, q.leader, q.itinerary())
}

// checkAssembly checks part 4, which has no exceptions.
func (q *trial) checkAssembly() {
	inUse, seen := q.inUse[q.node], map[species]string{}

	for _, match := range resultPattern.FindAllStringSubmatch(q.got.Body, -1) {
		result, s := match[0], species(match[1])
		if cmp.Or(seen[s], result) != result {
			q.t.Errorf("%s: got two versions of %s in %v; %s", q, s, q.got, q.itinerary())
		}
		seen[s] = result

		isLaterSource := func(g genomes) bool {
			isLaterPublication := q.isPublished && slices.Index(genomeHistory, g) > slices.Index(genomeHistory, inUse)
			return g.result(s) == result && (isLaterPublication || g.release(s) > inUse.release(s))
		}
		if match[3] != inUse.assembly(s) && !slices.ContainsFunc(genomeHistory, isLaterSource) {
			q.t.Errorf("%s: got another assembly of %s in %v; %s", q, s, q.got, q.itinerary())
		}
	}
}

// checkRepeats checks part 6, which has no exceptions.
func (q *trial) checkRepeats() {
	if !q.sharesOrigins() {
		return
	}

	for name, o := range q.origins {
		count := len(o.visitsOf(q.name()))
		if count == 0 || o.lostClass != q.kind.class || q.isOut[name] {
			continue
		}

		q.counts.add(failedTimes(count))
		if count > mostRepeats {
			q.t.Errorf("%s: %s has failed it %d times, want at most %d; %s", q, name, count, mostRepeats, q.itinerary())
		}
	}
}

// sharesOrigins reports whether all regions list the same origins, and none has a parent or a replica.
func (m *faultyNetwork) sharesOrigins() bool {
	for home, origins := range m.originsOf {
		r, _ := m.n.Map().Region(home)
		if r.Parent != "" || !slices.Equal(origins, m.originsOf["europe"]) {
			return false
		}
	}
	return true
}

// watchedStore checks part 3.
type watchedStore struct {
	store.Store
	network *faultyNetwork
	node    string
}

func (s watchedStore) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	body, err := r.Body.Identity()
	if err != nil {
		s.network.t.Errorf("%s stores %s without a readable body: %v", s.node, r.Key, err)
	}

	inUse, earlier := s.network.dataInUse(s.node), s.network.settledData[s.node]
	switch {
	case inUse.gives(string(body)):
	case earlier.gives(string(body)):
		s.network.counts.add(storedAfterSwitch)
	default:
		s.network.t.Errorf("%s has %v in use, and stores %s as %s", s.node, inUse, body, r.Key)
	}
	s.Store.Put(ctx, r, keep)
}

// dataInUse asks a node which data it serves.
func (m *faultyNetwork) dataInUse(node string) genomes {
	var c apispec.Catalogue
	if err := json.Unmarshal([]byte(m.n.Node(node).Get(apispec.WellKnown).Body), &c); err != nil {
		m.t.Errorf("%s has no catalogue: %v", node, err)
	}

	place, _ := strconv.Atoi(c.Fingerprints[apispec.AllData])
	return genomeHistory[place]
}

func (m *faultyNetwork) allDataInUse() map[string]genomes {
	byNode := map[string]genomes{}
	for _, node := range m.nodes {
		byNode[node] = m.dataInUse(node)
	}
	return byNode
}

// leadingOrigin asks a node which origin leads. It returns "" if none does.
func (m *faultyNetwork) leadingOrigin(node string) string {
	for _, o := range m.n.Node(node).Status().Origins {
		if o.Role == status.Leading {
			return m.originsOf[rig.RegionOf(node)][o.Order-1]
		}
	}
	return ""
}

// A requestKind is one way to ask about species.
type requestKind struct {
	form  requestForm
	class string // of the endpoint
	about []species
}

type requestForm int

const (
	single requestForm = iota
	batch
	martQuery
)

// drawRequests returns a request of each form.
func (m *faultyNetwork) drawRequests() []requestKind {
	one := func() species { return oneOf(m.random, human, maize) }
	return []requestKind{
		{single, "thing", []species{one()}},
		{batch, "thing", []species{one(), one()}},
		{martQuery, "biomart", []species{one()}},
	}
}

// A trial is one client's request, with the state of the network before it.
type trial struct {
	*faultyNetwork
	node string
	kind requestKind

	inUse  map[string]genomes // by node
	leader string

	began  time.Time
	got    *rig.Response
	visits []visit // at all origins, in the order of their start
}

func (m *faultyNetwork) newTrial(node string, kind requestKind) *trial {
	return &trial{faultyNetwork: m, node: node, kind: kind, leader: m.leadingOrigin(node), inUse: m.allDataInUse()}
}

// name is part of the request's IDs, so that no store has them and the origins can tell whose they are.
func (q *trial) name() string { return fmt.Sprintf("%s_%d", q.node, q.kind.form) }

func (q *trial) String() string {
	form := map[requestForm]string{single: "GET", batch: "batch", martQuery: "BioMart"}[q.kind.form]
	return fmt.Sprintf("%s for %v at %s, which has %v in use", form, q.kind.about, q.node, q.inUse[q.node])
}

func (q *trial) ask() {
	client := q.n.Node(q.node).From(edgetest.Outsider)
	id := func(i int) string { return fmt.Sprintf("%s_%s_%d", q.kind.about[i], q.name(), i) }

	q.began = time.Now()
	switch q.kind.form {
	case single:
		q.got = client.Get("/thing/" + id(0))
	case batch:
		q.got = client.Post("/thing", fmt.Sprintf(`{"ids":[%q,%q]}`, id(0), id(1)))
	case martQuery:
		query := `<Query><Dataset name="` + id(0) + `"><Attribute name="a"/></Dataset></Query>`
		q.got = client.Get(martquery.ServicePath + "?query=" + url.QueryEscape(query))
	}

	for _, o := range q.origins {
		q.visits = append(q.visits, o.visitsOf(q.name())...)
	}
	slices.SortFunc(q.visits, func(a, b visit) int { return a.from.Compare(b.from) })
}

// itinerary tells which origins have held the request.
func (q *trial) itinerary() string {
	var visits []string
	for _, v := range q.visits {
		visits = append(visits, fmt.Sprintf("%s for %s from %s to %s", v.origin, v.sender, v.from.Sub(q.began),
			v.to.Sub(q.began)))
	}
	return "it was at " + cmp.Or(strings.Join(visits, ", "), "no origin")
}
