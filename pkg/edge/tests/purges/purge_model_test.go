package purges_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/rig"
)

var purgeSteps = flag.Int("purge-steps", 3000, "steps of TestNoResponseOutlivesItsPurge")

const (
	modelKeys     = 8
	modelLifetime = 100_000 // in seconds; only a purge makes a response stale
)

// floors has the oldest version of each key that a node may serve at all, and as fresh.
type floors [modelKeys]struct{ served, fresh int }

func (f *floors) raise(to floors) {
	for k := range f {
		f[k].served, f[k].fresh = max(f[k].served, to[k].served), max(f[k].fresh, to[k].fresh)
	}
}

// purgeModel is one map of versions. The origin increments a key's version before each purge of it.
type purgeModel struct {
	purgingNodes
	random  *rand.Rand
	clients sync.WaitGroup

	sendsBatches bool
	batches      int

	state    sync.Mutex // guards the fields below
	versions [modelKeys]int
	applied  [4]floors // what each node's process has confirmed or caught up with
	saved    [4]floors // what it has confirmed without a warning
	counts   map[string]int
}

func TestNoResponseOutlivesItsPurge(t *testing.T) {
	steps, counts := runPurgeModel(t, inMemcached)
	if !t.Failed() && (counts["hit"] < steps/10 || counts["confirmed"] < steps/10) {
		t.Error("too few hits or confirmations to prove anything")
	}
}

// The nodes have a real disk tier in place of memcached, and lose their state folder at each restart.
func TestNoResponseOutlivesItsPurgeOnDisk(t *testing.T) {
	race.SkipCostly(t)

	steps, counts := runPurgeModel(t, inFiles)
	if !t.Failed() && counts["disk hit"] < steps/200 {
		t.Error("too few hits on disk to prove anything")
	}
}

// Clients also send batches, whose results share files.
func TestNoResponseOutlivesItsPurgeInPacks(t *testing.T) {
	race.SkipCostly(t)

	steps, counts := runPurgeModel(t, inPacks)
	if !t.Failed() && (counts["disk hit"] < steps/200 || counts["packs"] < steps/200) {
		t.Error("too few packs or hits on disk to prove anything")
	}
}

// modelStorage says where the nodes keep responses below their memory.
type modelStorage int

const (
	inMemcached modelStorage = iota
	inFiles
	inPacks
)

func runPurgeModel(t *testing.T, storage modelStorage) (steps int, counts map[string]int) {
	steps, stepsPerSeed := *purgeSteps, 1000
	switch {
	case testing.Short() && race.Enabled:
		steps, stepsPerSeed = 400, 400
	case testing.Short():
		steps, stepsPerSeed = 1200, 400
	}

	counts = map[string]int{}
	for seed := uint64(0); int(seed)*stepsPerSeed < steps && !t.Failed(); seed++ {
		rig.RunCase(t, fmt.Sprint("seed ", seed), func(t *testing.T, n *rig.Network) {
			m := &purgeModel{random: rand.New(rand.NewPCG(seed, 1)), counts: counts}
			m.t, m.Network = t, n
			m.limits = [...]purge.LogConfig{{}, {Bytes: 700}, {Issuers: 6}}[seed%3]
			m.sendsBatches = storage == inPacks

			if m.sendsBatches {
				spec := rig.Catalogue()
				spec.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinObject,
					Limit: 100}
				n.Publish(spec)
			} else if seed%2 == 1 {
				n.Configure(rig.NoCatalogue)
			}
			if storage != inMemcached {
				m.diskTiers = t.TempDir()
			}

			m.start(seed, 5*time.Minute, m.serveVersion)
			for i := 0; i < stepsPerSeed && !t.Failed(); i++ {
				m.step()
			}
			m.clients.Wait()

			packs, _ := filepath.Glob(m.diskTiers + "/*/responses-v1/9a/9ac4ed5e7a01*")
			counts["packs"] += len(packs)
		})
	}

	t.Logf("%d steps: %v", steps, counts)
	return steps, counts
}

// serveVersion responds with the version at the start of the request. Key 0 is slow, and key 1 does not exist.
func (m *purgeModel) serveVersion(w http.ResponseWriter, r *http.Request) {
	if m.sendsBatches && r.Method == http.MethodPost {
		m.serveBatch(w, r)
		return
	}

	body, _ := io.ReadAll(r.Body)
	_, name, _ := strings.Cut(r.URL.Path+string(body), "k")
	key := int(name[0] - '0')
	m.state.Lock()
	version := strconv.Itoa(m.versions[key])
	m.state.Unlock()
	h := w.Header()
	h.Set("Cache-Control", fmt.Sprint("max-age=", modelLifetime))
	h.Set("ETag", strconv.Quote(version))
	h.Set("Vary", "Accept")
	if key == 0 {
		time.Sleep(600 * time.Millisecond)
	}
	if r.Header.Get("If-None-Match") == h.Get("ETag") {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	h.Set("Content-Length", strconv.Itoa(len(version)))
	h.Set("Surrogate-Key", fmt.Sprint("things group", key%4))
	if r.Method == http.MethodGet {
		h.Set("Cache-Tag", fmt.Sprint("thing, id:k", key))
	}
	if key == 1 {
		w.WriteHeader(http.StatusNotFound)
	}
	io.WriteString(w, version)
}

// serveBatch gives each key the response to its GET. Any other ID gets 0.
func (m *purgeModel) serveBatch(w http.ResponseWriter, r *http.Request) {
	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)

	var separate elements.Encoder
	joined := map[string]int{}

	m.state.Lock()
	for _, id := range batch.IDs {
		h := http.Header{"Content-Type": {apispec.JSON}, "Cache-Control": {fmt.Sprint("max-age=", modelLifetime)}}

		joined[id] = 0
		if id[0] == 'k' {
			key := int(id[1] - '0')
			joined[id] = m.versions[key]
			h.Set("Surrogate-Key", fmt.Sprint("things group", key%4))
			h.Set("Cache-Tag", "thing, id:"+id)
		}

		h.Set("ETag", fmt.Sprintf(`"%d"`, joined[id]))
		separate.Add(elements.Result{ID: id, Header: h, Body: fmt.Append(nil, joined[id])})
	}
	m.state.Unlock()

	if mode := r.Header.Get(header.Elements); mode == elements.Part || mode == elements.Whole {
		separate.Respond(w)
		return
	}
	w.Header().Set("Cache-Control", "no-store")
	json.NewEncoder(w).Encode(joined)
}

// fetchBatch asks for the keys that exist, with enough new IDs that any fetched key gets into a pack.
func (m *purgeModel) fetchBatch(i int) {
	m.batches++
	ids := []string{"k0", "k2", "k3", "k4", "k5", "k6", "k7"}
	for n := range 8 {
		ids = append(ids, fmt.Sprint("new", m.batches, "-", n))
	}
	body, _ := json.Marshal(map[string]any{"ids": ids})

	m.state.Lock()
	floor, p := m.applied[i], m.Node(m.nodes[i].name)
	m.state.Unlock()

	m.clients.Go(func() {
		w := p.Post("/thing", string(body), "Accept", apispec.JSON)
		if w.Status >= 500 || !p.IsAlive() {
			return
		}

		var versions map[string]int
		err := json.Unmarshal([]byte(w.Body), &versions)
		for key := range modelKeys {
			version, isThere := versions[fmt.Sprint("k", key)]
			if key != 1 && (err != nil || !isThere || version < floor[key].served) {
				m.t.Errorf("stale: %s served %s, with k%d below %+v: %v", p.Node, w.Body, key, floor[key], w.Header)
			}
		}
	})
}

func (m *purgeModel) step() {
	i := m.random.IntN(len(m.nodes))
	switch n, dice := m.nodes[i], m.random.IntN(100); {
	case dice < 78:
		m.fetch(i)
	case dice < 88:
		m.purge(i)
	case dice < 90:
		m.crash(i)
	case dice < 93:
		n.side.Store(m.random.Int32N(2))
	case dice < 96:
		n.noOrigin.Store(m.random.IntN(3) == 0)
	case dice < 98:
		n.memcached.broken.Store(m.random.IntN(3) == 0)
	case dice < 99:
		m.nodes[2].disk.broken.Store(m.random.IntN(2) == 0)
	default:
		m.heal()
	}
	time.Sleep(time.Duration(m.random.IntN(40_000)) * time.Microsecond)
}

func (m *purgeModel) fetch(i int) {
	key, p := m.random.IntN(modelKeys), m.Node(m.nodes[i].name)
	target, body, accept := fmt.Sprint("/thing/k", key), "", apispec.JSON
	switch m.random.IntN(8) {
	case 0:
		accept = apispec.Plain
	case 1:
		target = fmt.Sprint("/thing/%6B", key)
	case 2:
		if m.sendsBatches {
			m.fetchBatch(i)
			return
		}
		target, body = "/thing", fmt.Sprintf(`{"ids":["k%d"]}`, key)
	}
	m.state.Lock()
	floor := m.applied[i][key]
	m.state.Unlock()
	m.clients.Go(func() {
		var w *rig.Response
		if body == "" {
			w = p.Get(target, "Accept", accept)
		} else {
			w = p.Post(target, body, "Accept", accept)
		}
		if w.Status >= 500 || !p.IsAlive() {
			return
		}
		version, err := strconv.Atoi(w.Body)
		age, _ := strconv.Atoi(w.Header.Get("Age"))
		if err != nil || version < floor.served || version < floor.fresh && age < modelLifetime {
			m.t.Errorf("stale: %s served version %s of %s%s below %+v: %v", p.Node, w.Body, target, body, floor, w.Header)
		}
		m.state.Lock()
		defer m.state.Unlock()
		if strings.Contains(w.Header.Get("Server-Timing"), "disk") {
			m.counts["disk hit"]++
		}
		switch {
		case age >= modelLifetime:
			m.counts["served as stale"]++
		case w.IsHit():
			m.counts["hit"]++
		default:
			m.counts["fetched"]++
		}
	})
}

func (m *purgeModel) purge(i int) {
	key, r := m.random.IntN(modelKeys), purge.Request{Soft: m.random.IntN(2) == 0}
	keys := []int{key}
	switch dice := m.random.IntN(41); dice / 10 {
	case 0:
		r.URLs = []string{fmt.Sprint("http://rest.test/thing/k", key)}
	case 1:
		r.Tags = []string{fmt.Sprint("id:k", key)}
	case 2:
		r.Prefixes = []string{fmt.Sprint("/thing/k", key)}
	case 3:
		r.Tags, keys = []string{fmt.Sprint("group", key%4)}, []int{key % 4, key%4 + 4}
	default:
		r.All, keys = true, m.random.Perm(modelKeys)
	}
	var after floors
	m.state.Lock()
	defer m.state.Unlock()
	for _, k := range keys {
		m.versions[k] += min(1, m.random.IntN(4)) // an unchanged version leads to a 304
		if after[k].fresh = m.versions[k]; !r.Soft {
			after[k].served = m.versions[k]
		}
	}
	var before []*rig.Edge
	for _, n := range m.nodes {
		before = append(before, m.Node(n.name))
	}
	m.clients.Go(func() {
		receipt, err := before[i].Purge(m.t.Context(), r)
		if err != nil {
			m.t.Error(err)
		}
		m.state.Lock()
		defer m.state.Unlock()
		for _, result := range receipt.Nodes {
			m.counts[string(result.State)]++
			for j, p := range before {
				if p.Node == result.Node && result.State == rollout.Confirmed && p.IsAlive() {
					if m.applied[j].raise(after); result.Detail == "" {
						m.saved[j].raise(after)
					}
				}
			}
		}
	})
}

// crash restarts a node. From its first request, it must honour its saved purges and those of the nodes it reaches.
func (m *purgeModel) crash(i int) {
	n := m.nodes[i]
	if i != 0 { // only the first node's disk always has the log
		n.memcached.broken.Store(false)
	}
	m.state.Lock()
	m.counts["restarts"]++
	m.applied[i] = m.saved[i]
	for j, other := range m.nodes {
		if other.side.Load() == n.side.Load() {
			m.applied[i].raise(m.applied[j])
		}
	}
	n.unmount()
	m.Node(n.name).Kill()
	m.state.Unlock()

	m.startProcess(n)
	for range 4 {
		m.fetch(i)
	}
	time.Sleep(2 * maxWireDelay) // the network stays as it is during the catch-up
}

// heal ends the partition. After one heartbeat, every node must honour every purge, even if its issuer has died.
func (m *purgeModel) heal() {
	var all floors
	m.state.Lock()
	for i, n := range m.nodes {
		n.side.Store(0)
		all.raise(m.applied[i])
	}
	m.state.Unlock()
	time.Sleep(time.Second + 8*maxWireDelay)
	m.state.Lock()
	defer m.state.Unlock()
	for i := range m.nodes {
		m.applied[i].raise(all)
	}
}
