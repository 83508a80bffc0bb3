package route

import (
	"strings"
	"time"

	"mirrornet/pkg/protocol/region"
)

// A Router makes decisions for one World. It is immutable except for its order cache, and safe for concurrent
// use.
type Router struct {
	world  World
	plan   *plan
	states []state // by index of region
}

// state is a region's health and load in one World.
type state struct {
	status
	region  *region.Region // shared with the Map
	seeds   seeds
	nodeRTT time.Duration // from this node; 0 if unknown

	able             bool // it serves, and is neither draining nor retired
	hasAccessProblem bool // some clients may be unable to connect to it; see chooser.whyCannotConnect
}

type status = Status

// Compile returns a Router for w.
func Compile(w World) *Router { return (*Router)(nil).Recompile(w) }

// Recompile returns a Router for w. If Map and Self are unchanged, it shares r's order cache. r may be nil.
func (r *Router) Recompile(w World) *Router {
	n := &Router{world: w}
	if r != nil && r.plan.m == w.Map && r.world.Self == w.Self {
		n.plan = r.plan
	} else {
		n.plan = newPlan(w.Map, w.Self)
	}
	n.states = make([]state, len(n.plan.regions))
	for i := range n.states {
		g, s := &n.plan.regions[i], &n.states[i]
		*s = state{status: w.status(g.Name), region: g, seeds: n.plan.seeds[i], nodeRTT: w.RTT[g.Name]}
		s.able = s.Serving && s.Draining == "" && g.State != region.Draining && g.State != region.Retired
		s.hasAccessProblem = s.Closed || s.NoV4 || s.NoV6 || s.ObstacleV4 != "" || s.ObstacleV6 != ""
	}

	n.dropCommonObstacle(func(s *state) *string { return &s.ObstacleV4 })
	n.dropCommonObstacle(func(s *state) *string { return &s.ObstacleV6 })
	return n
}

// dropCommonObstacle ignores a family's obstacles if they leave out all regions. A client of that family has reached
// this region all the same, as through a proxy. A region that cannot serve proxies such a client instead.
func (r *Router) dropCommonObstacle(obstacle func(*state) *string) {
	for i := range r.states {
		s := &r.states[i]
		takesClient := s.able && *obstacle(s) == ""
		proxiesClient := !s.able && i == r.plan.self
		if takesClient || proxiesClient {
			return
		}
	}

	for i := range r.states {
		*obstacle(&r.states[i]) = ""
	}
}

// AllServing returns a Router that decides as if no region were down, draining or overloaded. Retired regions stay
// excluded.
func (r *Router) AllServing() *Router {
	w := r.world
	w.Isolated = false
	w.Status = make(map[region.Name]Status, len(r.states))
	for _, s := range r.states {
		w.Status[s.region.Name] = Status{Serving: true}
	}

	all := r.Recompile(w)
	for i := range all.states {
		all.states[i].able = all.states[i].region.State != region.Retired
	}
	return all
}

// status returns a region's status. This node's region counts as serving by default.
func (w *World) status(name region.Name) Status {
	st, known := w.Status[name]
	if !known && name == w.Self {
		st = Status{Serving: true, Why: "this node", Nodes: 1}
	}
	return st
}

// Decide routes a request. The result is deterministic. It redirects or proxies only to a region that is
// confirmed serving. If no region can serve, this node does. Decide allocates only when the location is not in
// the order cache.
func (r *Router) Decide(q Query) Decision {
	c := chooser{r: r, q: q}
	c.prepare()
	return c.decide()
}

// Way returns Decide(q).Way() at a lower cost. It reads neither the host nor the method.
func (r *Router) Way(q Query) uint32 {
	c := chooser{r: r, q: q}
	c.prepare()

	chosen, shedder, overtaken := c.choose()
	return way(int32(chosen), int32(shedder), int32(overtaken))
}

// Explain is Decide with its reasons.
func (r *Router) Explain(q Query) Explanation {
	c := chooser{r: r, q: q}
	c.prepare()
	d := c.decide()
	return Explanation{d, c.candidates(d)}
}

// prepare normalises the client's address and finds its order and block.
func (c *chooser) prepare() {
	c.q.Client = c.q.Client.Unmap().WithZone("")
	c.order, c.block = c.r.plan.order(c.q.Client, &c.q.Place), blockOf(c.q.Client)
}

func (c *chooser) decide() Decision {
	r := c.r
	chosen, shedder, overtaken := c.choose()
	d := Decision{router: r, method: c.q.Method, class: c.q.Class, named: -1, chosen: int32(chosen),
		shedder: int32(shedder), overtaken: int32(overtaken)}
	kind, named := r.world.Map.ByHost(hostname(c.q.Host))
	d.HostKind = kind
	var to int
	switch {
	case kind == region.Canonical:
		d.Action, to, d.why = c.canonical(chosen)
		if d.Action == Redirect && c.keepsHostname() {
			d.Action, to, d.why = c.datasetHostname()
		}
	case kind == region.Unknown:
		d.Action, to, d.why = c.regional(r.plan.self)
	default:
		d.Action, to, d.why = c.regional(r.plan.index(named))
		d.named = int32(r.plan.index(named))
	}
	d.Region = r.world.Self
	if to >= 0 {
		d.Region, d.URL = r.plan.regions[to].Name, r.plan.regions[to].URL
	}
	if chosen >= 0 {
		d.Nearest = r.plan.regions[chosen].Name
	}
	return d
}

// hostname strips the port and brackets from a Host header.
func hostname(host string) string {
	if rest, ok := strings.CutPrefix(host, "["); ok {
		host, _, _ = strings.Cut(rest, "]")
		return host
	}
	host, _, _ = strings.Cut(host, ":")
	return host
}
