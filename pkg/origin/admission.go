package origin

import (
	"context"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
)

// admission limits concurrency. One endpoint may use at most half of the capacity. Canaries have their own pool, so
// that health probes succeed under load.
type admission struct {
	all       pool
	endpoints map[string]pool // by endpoint ID
	canaries  pool

	workerLimit int // Config.Workers
	activity    *activity

	memory       *budget.Budget
	waitingBytes atomic.Int64 // of the responses that wait for memory

	processShort func() bool                     // Config.MemoryShort
	gates        map[string]*fairqueue.Semaphore // by endpoint ID; see permit.start
}

// pool limits the requests in progress, and those of them that are computing.
type pool struct {
	slots   *slots
	workers *fairqueue.Semaphore
}

func newPool(requests, workers int) pool {
	return pool{
		slots:   &slots{limit: max(requests, 1), byClient: map[fairqueue.Client]int{}, inShares: map[fairqueue.Network]int{}},
		workers: fairqueue.NewSemaphore(max(workers, 1)),
	}
}

// slots counts the requests in progress. A client with few of them may exceed the limit by a quarter, so that one
// client or network cannot shut out the others.
type slots struct {
	limit int

	mu       sync.Mutex
	used     int
	byClient map[fairqueue.Client]int
	inShares map[fairqueue.Network]int // the requests that are within their clients' shares
}

func (s *slots) tryTake(client fairqueue.Client) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	limit := s.limit
	inShare := s.byClient[client] < fairqueue.Share
	if inShare && s.inShares[client.Network()] < fairqueue.NetworkShare {
		limit += limit / 4
	}
	if s.used >= limit {
		return false
	}

	s.used++
	s.byClient[client]++
	if inShare {
		s.inShares[client.Network()]++
	}
	return true
}

func (s *slots) release(client fairqueue.Client) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.used--
	s.byClient[client]--
	if s.byClient[client] == 0 {
		delete(s.byClient, client)
	}

	network := client.Network()
	if s.byClient[client] < fairqueue.Share {
		s.inShares[network]--
	}
	if s.inShares[network] == 0 {
		delete(s.inShares, network)
	}
}

const canarySlots = 64

func newAdmission(cfg Config, endpoints []apispec.Endpoint) *admission {
	a := &admission{
		all:       newPool(cfg.MaxConcurrent, cfg.Workers),
		endpoints: make(map[string]pool, len(endpoints)),
		canaries:  newPool(canarySlots, max(2, runtime.GOMAXPROCS(0))),
		memory:    &cfg.Budget.memory,

		activity:     &cfg.Budget.activity,
		workerLimit:  cfg.Workers,
		processShort: cfg.MemoryShort,
		gates:        make(map[string]*fairqueue.Semaphore, len(endpoints)),
	}
	for i := range endpoints {
		a.endpoints[endpoints[i].ID] = newPool((cfg.MaxConcurrent+1)/2, (cfg.Workers+1)/2)
		a.gates[endpoints[i].ID] = fairqueue.NewSemaphore(1)
	}
	return a
}

// fullStatus returns the status for a request that finds no slot. A mirror's slots are the places of its queue, and
// scripts for Ensembl retry only after a 429.
func (cfg *Config) fullStatus() int {
	if _, mirrors := cfg.mirror(); mirrors {
		return http.StatusTooManyRequests
	}

	return http.StatusServiceUnavailable
}

// pools returns the pools that a request needs, in the order in which it takes them.
func (a *admission) pools(id string, canary bool) []pool {
	if canary {
		return []pool{a.canaries}
	}

	own, matched := a.endpoints[id]
	if !matched {
		return []pool{a.all}
	}

	return []pool{own, a.all}
}

// enter takes a slot without waiting and reports whether one was free. If so, the caller must call leave.
func (a *admission) enter(id string, canary bool, client fairqueue.Client) bool {
	pools := a.pools(id, canary)

	for i, p := range pools {
		if p.slots.tryTake(client) {
			continue
		}

		for _, taken := range pools[:i] {
			taken.slots.release(client)
		}
		return false
	}

	return true
}

func (a *admission) leave(id string, canary bool, client fairqueue.Client) {
	for _, p := range a.pools(id, canary) {
		p.slots.release(client)
	}
}

// permit is a request's claim on a worker. It can be released and taken again.
type permit struct {
	admission *admission
	id        string
	canary    bool

	client   fairqueue.Client
	held     []pool
	computes bool // it holds a worker of each of its pools
}

// take waits for a worker. Clients take turns.
func (p *permit) take(ctx context.Context) error {
	p.client = fairqueue.ClientFrom(ctx)
	pools := p.admission.pools(p.id, p.canary)

	for i, next := range pools {
		if err := next.workers.Acquire(ctx, p.client); err != nil {
			p.leave()
			return err
		}
		p.held = pools[:i+1]
	}

	p.computes = true
	p.admission.activity.computing.Add(1)
	return nil
}

// leave releases the worker, if the permit holds one.
func (p *permit) leave() {
	if p.computes {
		p.computes = false
		p.admission.activity.computing.Add(-1)
	}

	for _, held := range slices.Backward(p.held) {
		held.workers.Release(p.client)
	}
	p.held = nil
}
