package data_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// generation numbers the states of a published folder. An even one is a new release, and an odd one corrects it.
type generation int

func (g generation) catalogue() *apispec.Catalogue {
	c := rig.Catalogue()
	c.Release = strconv.Itoa(100 + int(g)/2)
	c.Fingerprints = apispec.Fingerprints{"all": fmt.Sprint(g), "human": fmt.Sprint(g)}
	c.Published = &apispec.Published{Key: "K", Serial: int64(g) + 1, Databases: 1}
	c.Endpoints[0].Freshness = apispec.Freshness{MaxAge: 2, StaleWhileRevalidate: 1, StaleIfError: 3600, Negative: 1}
	c.Endpoints[1].Freshness = c.Endpoints[0].Freshness
	c.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinList, Limit: 100}
	return c
}

// header describes a response or an element of this generation.
func (g generation) header() http.Header {
	c, h := g.catalogue(), http.Header{}
	h.Set("Content-Type", apispec.JSON)
	h.Set("ETag", strconv.Quote(fmt.Sprint(g)))
	h.Set("Ensembl-Release", c.Release)
	h.Set("Ensembl-Fingerprint", c.Fingerprints.Field("human"))
	return h
}

// ServeHTTP is an origin with this generation. Each ID's result is the generation's number.
func (g generation) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPost {
		g.serveBatch(w, r)
		return
	}

	maps.Copy(w.Header(), g.header())
	switch {
	case r.Header.Get("If-None-Match") == w.Header().Get("ETag"):
		w.WriteHeader(http.StatusNotModified)
	case r.URL.Path == apispec.WellKnown:
		json.NewEncoder(w).Encode(g.catalogue())
	default:
		fmt.Fprint(w, g)
	}
}

func (g generation) serveBatch(w http.ResponseWriter, r *http.Request) {
	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)

	mode := r.Header.Get("Mirror-Elements")
	if mode == "" || mode == elements.None {
		maps.Copy(w.Header(), g.header())
		json.NewEncoder(w).Encode(slices.Repeat([]generation{g}, len(batch.IDs)))
		return
	}

	var out elements.Encoder
	for _, id := range batch.IDs {
		out.Add(elements.Result{ID: id, Header: g.header(), Body: fmt.Append(nil, g)})
	}
	out.Respond(w)
}

// changeover is the spread of generations over origins, behind nodes with real health checks.
type changeover struct {
	*rig.Network
	t      *testing.T
	stores map[region.Name]*memory.Store // the nodes of a region share one, as they share memcached
	pauses map[string]chan time.Duration // by node
	old    atomic.Pointer[rig.Edge]      // the process that hands over
}

// oldProcess is the suffix of the name of a process that hands over.
const oldProcess = "-old"

// startChangeover starts origins with generation 0, and nodes.
func startChangeover(t *testing.T, n *rig.Network, nodes, origins []string) *changeover {
	r := &changeover{Network: n, t: t, stores: map[region.Name]*memory.Store{}, pauses: map[string]chan time.Duration{}}

	n.Publish(nil)
	n.RoundTrip = func(a, b string) time.Duration {
		if rig.RegionOf(a) == rig.RegionOf(b) {
			return 2 * time.Millisecond
		}
		return 120 * time.Millisecond
	}

	for _, name := range origins {
		r.play(serves(name, 0))
	}
	for _, name := range nodes {
		n.Peer(name, nil)
		r.stores[rig.RegionOf(name)] = memory.New(memory.Config{})
	}
	for _, name := range nodes {
		r.play(starts(name))
	}

	time.Sleep(3 * time.Second)
	return r
}

// event is one step of a changeover.
type event func(*changeover)

func (r *changeover) play(events ...event) {
	for _, happen := range events {
		happen(r)
	}
}

func wait(d time.Duration) event { return func(*changeover) { time.Sleep(d) } }

// serves starts an origin, or changes its data.
func serves(origin string, g generation) event {
	return func(r *changeover) { r.Origin(origin, g.ServeHTTP) }
}

func hangs(server string) event { return func(r *changeover) { r.Server(server).Handle(rig.Hang) } }

func losesFiles(node string) event { return func(r *changeover) { r.Node(node).LoseFiles() } }

func dies(server string) event {
	return func(r *changeover) {
		if e := r.Node(server); e != nil {
			e.Kill()
		}
		r.Server(server).Kill()
	}
}

// delaysCatalogue makes an origin's catalogue take five seconds. Other responses stay quick.
func delaysCatalogue(origin string) event {
	return func(r *changeover) {
		quick := r.Server(origin).Handler()

		r.Origin(origin, func(w http.ResponseWriter, request *http.Request) {
			if request.URL.Path == apispec.WellKnown {
				rig.Pause(request, 5*time.Second)
			}
			quick(w, request)
		})
	}
}

// freezes makes a node miss its own ticks for a minute. From then on, only clients reach it.
func freezes(node string) event {
	return func(r *changeover) {
		r.play(hangs(node))
		r.pauses[node] <- time.Minute
		time.Sleep(time.Minute)
	}
}

func starts(node string) event {
	return func(r *changeover) {
		purges := purge.New(purge.Config{Self: rollout.Peer{Node: node}, Peers: func() []rollout.Peer { return nil }})

		e := r.Edge(node, rig.Probing, func(c *rig.Config) {
			c.Tiers.Memory, c.Purges = r.stores[c.Region], purges
			c.OriginOptions = slices.Repeat([]topology.OriginOptions{{HealthPath: "/thing/a"}}, len(c.Origins))
			c.Relatives = func() (string, []rollout.Peer) { return r.relatives(node, purges) }
		})

		pauses := make(chan time.Duration)
		r.pauses[node] = pauses
		e.Go(func(ctx context.Context) error { return keepAwake(ctx, purges, pauses) })
	}
}

// handsOver starts a second process of a node. Each has a listener for the other.
func handsOver(node string) event {
	return func(r *changeover) {
		r.old.Store(r.Node(node))
		r.Server(node + oldProcess).Handle(r.Node(node).RelativeHandler().ServeHTTP)

		r.play(starts(node))
		r.Server(node + "-new").Handle(r.Node(node).RelativeHandler().ServeHTTP)
	}
}

// relatives returns the name of the process that has these purges, and the node's other process.
func (r *changeover) relatives(node string, purges *purge.Network) (self string, others []rollout.Peer) {
	old := r.old.Load()
	if old == nil || old.Name != node {
		return node, nil
	}

	self, other := node+"-new", node+oldProcess
	if old.Purges == purges {
		self, other = other, self
	}
	return self, []rollout.Peer{{Node: other, URL: "http://" + other}}
}

// keepAwake replaces purges.Run, which cannot be paused.
func keepAwake(ctx context.Context, purges *purge.Network, pauses <-chan time.Duration) error {
	for ctx.Err() == nil {
		purges.Wait(ctx)

		select {
		case length := <-pauses:
			time.Sleep(length)
		case <-time.After(250 * time.Millisecond):
		case <-ctx.Done():
		}
	}
	return nil
}

// gives checks the generation that a node serves for some IDs.
func gives(node string, want generation, ids ...string) event {
	return func(r *changeover) {
		if w, g := r.get(node, ids...); w.Status != http.StatusOK || g != want {
			r.t.Fatalf("%s at %s: got %v, want generation %d", ids, node, w, want)
		}
	}
}

func refuses(node string, ids ...string) event {
	return func(r *changeover) {
		if w, _ := r.get(node, ids...); w.Status != http.StatusServiceUnavailable {
			r.t.Fatalf("%s at %s: got %v, want 503", ids, node, w)
		}
	}
}

// get asks a node for one ID, or for a batch. If the node is killed before it responds, the status is zero.
func (r *changeover) get(node string, ids ...string) (w *rig.Response, g generation) {
	e := r.Node(node)
	if strings.HasSuffix(node, oldProcess) {
		e = r.old.Load()
	}

	switch body, _ := json.Marshal(map[string][]string{"ids": ids}); {
	case !e.IsAlive():
	case len(ids) == 1:
		w = e.From(edgetest.Outsider).Get("/thing/" + ids[0])
	default:
		w = e.From(edgetest.Outsider).Post("/thing", string(body))
	}
	if !e.IsAlive() {
		return new(rig.Response), 0
	}

	results := slices.Compact(strings.Split(strings.Trim(w.Body, "[]\n"), ","))
	if w.Status == http.StatusOK && len(results) > 1 {
		r.t.Errorf("%s mixes generations in the batch %s: %v", node, ids, w)
	}

	number, _ := strconv.Atoi(results[0])
	return w, generation(number)
}
