package health

import (
	"cmp"
	"context"
	"crypto/x509"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/wake"
)

// maxProbes limits concurrent probes. A probe of a target that drops packets holds its slot until the timeout.
const maxProbes = 512

// renewEvery is how often probes reconnect, so that they follow DNS changes.
const renewEvery = 20 * time.Second

// An unreachable target keeps its history for goneTime after its removal. Gossip removes a node that is cut off
// for half a minute, so a slowly flapping path would otherwise escape damping.
const (
	goneTime = 10 * time.Minute
	maxGone  = 1024
)

// Kind is the role of a target.
type Kind string

const (
	Edge   Kind = "edge"
	Origin Kind = "origin"
	// Entrance is a public URL or address of a region. A proxy or a stranger may respond there.
	Entrance Kind = "entrance"
)

// Target is a server to probe, identified by ID. If URL, Host, ConnectOnly, Proxied, Signed or Every changes, its
// history is reset.
type Target struct {
	ID     string // as passed to ReportFailure and ReportSuccess; a target without an ID is ignored
	Kind   Kind
	Region region.Name // edges only
	URL    string      // absolute http or https URL to GET
	Host   string      // Host header; default: the URL's authority
	// ConnectOnly makes the probe a TCP connect, for targets without a known health endpoint. After a failed or
	// overdue client request, probes send HEAD to the URL instead and accept any response.
	ConnectOnly bool
	// Proxied marks a download site for which HTTPS_PROXY or HTTP_PROXY names a proxy. Its probes take the way of an
	// edge's requests, and a ConnectOnly target always gets HEAD. Proxied has no effect with Config.Client.
	Proxied bool
	// Signed marks an origin whose probes are signed with Config.OriginKeys, so that they are free of its rate limit.
	Signed bool
	// API is the base URL of an origin whose API has a catalogue. A probe then fails if another program answers in the
	// origin's place. That always holds for an Edge.
	API string
	// HasCatalogue means that this origin serves that catalogue itself, unlike Ensembl's server.
	HasCatalogue bool
	// OnDemand limits the probes to the time from a failed or overdue client request until the target serves again.
	OnDemand bool
	// FirstProbes is the number of probes that an OnDemand target gets in any case, so that it has an RTT.
	FirstProbes int
	// Every is the time between probes. The default is Config.Interval.
	Every time.Duration
	// Idle, if longer, replaces Every once no probe or request of the same server has failed for that long.
	Idle time.Duration
	// Apart means that only the target's own failures end its idle pace, and that they end no other's. A server may have
	// dozens of such targets, which must not all hurry when it is busy.
	Apart bool
	// Unproven marks an Entrance at which no edge has responded yet. Only an edge's response is then a success, and
	// the pauses between failed probes double.
	Unproven bool
	// Steady keeps the pauses of an Unproven target from doubling.
	Steady bool
	// Patience is how long one probe at a time keeps waiting after its timeout. A target that responds in that time
	// is slow; see TargetStatus.Slow. Zero means that no probe waits.
	Patience time.Duration

	useHead bool                // this probe of a ConnectOnly target sends HEAD
	known   string              // the edge's last response, which it need not repeat
	doubt   *provenance.Foreign // see [target.doubt]
	authors *provenance.Checker // see [target.authors]; nil for a single probe
}

// TargetStatus is the current status of one target.
type TargetStatus struct {
	Target Target
	State  State
	Since  time.Time // when State began
	LastOK time.Time // last successful probe or client request, if any
	Failed time.Time // last failed probe, if any
	Err    string    // the last error, until a success clears it
	// ErrStatus is the HTTP status that caused Err, or 0.
	ErrStatus int `json:",omitempty"`
	// RTT is the smoothed duration of successful probes, or 0 before the first.
	RTT time.Duration
	// LastRTT is the duration of the last successful probe, or 0 before the first.
	LastRTT time.Duration
	// Release and Tag are the Ensembl-Release and ETag headers from the last successful probe.
	Release, Tag string
	// Purges is the Answer.Purges of the last successful probe, which began at Asked.
	Purges string
	Asked  time.Time
	// Catalogue is the hash of an origin's catalogue, from the Mirror-Catalogue header. It may be empty.
	Catalogue string
	// Without lists the endpoint classes that an edge cannot serve, sorted. A recovered class stays listed until
	// its hold time ends.
	Without []string
	// NoOrigin is true if the edge reports that none of its origins responds.
	NoOrigin bool
	// SlowOrigin is true if the edge reports that all of its responding origins are slow.
	SlowOrigin bool
	// Datasets holds the same for each further dataset that an edge serves. It must not be modified.
	Datasets map[region.DatasetName]OriginReport

	// Back is true if an unreachable target has passed Config.Successes consecutive probes. This node may send
	// it requests during its hold time.
	Back bool
	// HeldUntil is when a target that passes its probes again will be Serving. It is zero unless the target only waits.
	HeldUntil time.Time
	// Drained is true if an Edge is Draining, and not because it is starting. It still serves what it is sent. The fields
	// that describe its last successful probe then describe its last response.
	Drained bool
	// Silent is true if an unreachable target accepts connections but does not respond in time.
	Silent bool
	// MayWork is true if an unreachable target accepts connections, and so may be working on a long request. It ends
	// when a probe has waited for Target.Patience in vain.
	MayWork bool
	// TimedOut is true if an unreachable target last failed by timeout, not by a refused or broken connection.
	TimedOut bool
	// Slow is true if the target misses the probes' timeout, but responds within Target.Patience. This node may send
	// it requests in any State.
	Slow bool
	// Latency is the recent response time of a Slow target, and RTT for other targets.
	Latency time.Duration

	// Instead describes the response that another program has sent to the last probe of an unreachable Edge or Origin.
	// It is nil if there was none.
	Instead *status.Foreign
	// RateLimited is true if an unreachable, Signed target has answered its last probe with 429.
	RateLimited bool

	// ForeignStatus is the HTTP status of the last response at an Entrance, unless an edge has sent it. No edge has
	// responded there since ForeignSince.
	ForeignStatus int
	ForeignSince  time.Time
	// LastForeign is the time of the last such response, even if an edge has responded since.
	LastForeign time.Time
	// WrongName is true if the last probe failed because the server has no certificate for the name.
	WrongName bool
	// NoRoute is true if the last probe of an Entrance failed, and this machine has no route to its IPv6 address.
	NoRoute bool

	settled bool // a further success would change nothing
}

// Answers reports whether this node may send requests to the target: it is Serving, Back or Slow.
func (s TargetStatus) Answers() bool { return s.State == Serving || s.Back || s.Slow }

// View is an immutable snapshot of all targets.
type View struct {
	Status map[string]TargetStatus // by Target.ID
	// Generation increases with each change that can affect routing: a target was added, removed or redefined,
	// or its State, Back, HeldUntil, Drained, Slow, Release, Tag, Catalogue, Without, NoOrigin, SlowOrigin,
	// Datasets, Instead or RateLimited changed.
	// LastOK, RTT, LastRTT and Latency do not affect it.
	Generation uint64
}

// Config configures [New].
type Config struct {
	// Targets returns the targets to probe. One goroutine calls it every Interval, and it must not block. If it
	// is nil, there are no targets.
	Targets func() []Target
	// Client optionally replaces the default probe client. Its CheckRedirect and Timeout are ignored.
	//
	// It should not use HTTP/2. A timeout closes an HTTP/1.1 connection, so the next probe dials again. A dead
	// HTTP/2 connection is reused, so a recovered host would stay unreachable.
	Client    *http.Client
	Roots     *x509.CertPool // CAs that the default client trusts; default: the system's
	Interval  time.Duration  // time between probes of one target; default 500 ms
	Fast      time.Duration  // interval after a late or failed probe, until a verdict; default 200 ms
	Timeout   time.Duration  // upper limit of a probe's timeout, which adapts to the RTT; default 2 s
	Failures  int            // consecutive failures that make a target unreachable; default 3
	Successes int            // consecutive successes needed to recover; default Failures + 1, to damp flapping
	Logger    *slog.Logger   // optional
	// OriginKeys returns the current keys for the probes of Signed targets. If it is nil or returns nil, none is signed.
	OriginKeys func() *clientsig.Keys
	// OnChange, if set, is called from one goroutine after View.Generation increases. Changes in quick
	// succession share one call.
	OnChange func()
}

// Health probes targets. Its methods are safe for concurrent use.
type Health struct {
	conf   Config
	client *http.Client
	dial   func(ctx context.Context, network, addr string) (net.Conn, error)
	slots  chan struct{}
	dirty  chan struct{} // capacity 1: OnChange is due
	view   atomic.Pointer[View]
	behind atomic.Bool // view lacks the times of some probes

	mu      sync.Mutex // guards the fields below and writes to view
	targets map[string]*target
	gone    map[string]*target // targets that were removed while unreachable
	gen     uint64
}

// target holds the state of one watched Target.
type target struct {
	Target
	server server
	stop   context.CancelFunc
	wake   chan struct{} // capacity 1: a client request or another class failed

	// Guarded by Health.mu.
	machine                 machine
	resultCount             int // probe results so far
	rtt, lastRTT            time.Duration
	lastGoodStart           time.Time // start of the last successful probe
	lastGoodArrival         time.Time // arrival of the last timely, successful response
	release, tag, catalogue string
	process                 string    // the edge's Answer.Process
	lastBody, purges        string    // the edge's last response, and its Answer.Purges
	troubled                time.Time // last failure of any target at the server
	lost                    Losses
	noOrigin, slowOrigin    bool
	datasets                datasetHealth
	slowness                slowness
	entrance                entranceState
	noOverlapUntil          time.Time     // no probes overlap before this time
	hurried                 bool          // another class has timed out, so the next probe is due
	suspect                 bool          // a successful connect no longer proves health
	connected               bool          // the last probe got a connection
	hung                    bool          // a patient probe got no response, and nothing has succeeded since
	timedOut                bool          // the last failure was a timeout
	rateLimited             bool          // the last probe got 429
	slowestHead             time.Duration // longest time of a timely HEAD probe; 0 if unknown
	left                    time.Time     // when it moved to Health.gone

	authors *provenance.Checker // of this probe alone, because another path of the server may have marks that it lacks
	instead *provenance.Foreign // has come for the last probe
	doubt   *provenance.Foreign // has come for a client request, and no probe has succeeded since
}

// New returns a Health. Probing starts with [Health.Run].
func New(c Config) *Health {
	if c.Targets == nil {
		c.Targets = func() []Target { return nil }
	}
	setDefault(&c.Interval, 500*time.Millisecond)
	setDefault(&c.Fast, 200*time.Millisecond)
	setDefault(&c.Timeout, 2*time.Second)
	if c.Failures <= 0 {
		c.Failures = 3
	}
	if c.Successes <= 0 {
		c.Successes = c.Failures + 1
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.OriginKeys == nil {
		c.OriginKeys = func() *clientsig.Keys { return nil }
	}
	if c.OnChange == nil {
		c.OnChange = func() {}
	}

	h := &Health{
		conf:    c,
		client:  probeClient(c.Client, c.Roots),
		dial:    (&net.Dialer{}).DialContext,
		slots:   make(chan struct{}, maxProbes),
		dirty:   make(chan struct{}, 1),
		targets: map[string]*target{},
		gone:    map[string]*target{},
	}
	if given, ok := h.client.Transport.(*http.Transport); ok && given.DialContext != nil {
		h.dial = given.DialContext // all probes of a target take the same way
	}

	h.view.Store(&View{Status: map[string]TargetStatus{}})
	return h
}

func setDefault(d *time.Duration, value time.Duration) {
	if *d <= 0 {
		*d = value
	}
}

// Run probes until ctx ends, waits for its goroutines and returns nil. Call it only once.
func (h *Health) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-h.dirty:
				h.conf.OnChange()
			}
		}
	})

	tick := time.NewTicker(h.conf.Interval)
	defer tick.Stop()
	renewed := time.Now()
	for {
		if now := time.Now(); now.Sub(renewed) >= renewEvery && h.conf.Client == nil {
			renewed = now
			h.client.CloseIdleConnections()
		}

		h.reconcile(ctx, &wg, h.conf.Targets(), time.Now())
		select {
		case <-tick.C:
			continue
		case <-ctx.Done():
		}
		break
	}

	wg.Wait()
	if h.conf.Client == nil {
		h.client.CloseIdleConnections()
	}
	return nil
}

// reconcile starts and stops watchers so that they match want.
func (h *Health) reconcile(ctx context.Context, wg *sync.WaitGroup, want []Target, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()

	seen := make(map[string]bool, len(want))
	changed := false
	for _, w := range want {
		if w.ID == "" || seen[w.ID] {
			continue
		}
		seen[w.ID] = true

		have := h.targets[w.ID]
		if have != nil {
			if have.Target == w {
				continue
			}
			changed = true
			if have.sameProbe(w) {
				have.Target = w
				have.wakeWatcher()
				continue
			}
			have.stop()
		}

		changed = true
		watched, stop := context.WithCancel(ctx)
		t := &target{
			Target:  w,
			server:  serverOf(w),
			stop:    stop,
			wake:    make(chan struct{}, 1),
			machine: newMachine(h.rulesOf(w), now),
			authors: new(provenance.Checker),
		}
		if old := h.gone[w.ID]; old != nil && old.sameProbe(w) {
			t.machine, t.process = old.machine.resumed(), old.process
		}

		h.inheritSlowness(t)
		delete(h.gone, w.ID)
		h.targets[w.ID] = t
		wg.Go(func() { h.watch(watched, t, w) })
	}

	for id, t := range h.targets {
		if !seen[id] {
			t.stop()
			delete(h.targets, id)
			changed = true
			if t.machine.state == Unreachable && len(h.gone) < maxGone {
				t.left = now
				h.gone[id] = t
			}
		}
	}

	maps.DeleteFunc(h.gone, func(_ string, t *target) bool { return now.Sub(t.left) > goneTime })

	if changed {
		h.publish(true)
	}
}

func (h *Health) rulesOf(t Target) rules {
	return rules{
		failureLimit:    h.conf.Failures,
		successesNeeded: h.conf.Successes,
		connectOnly:     t.ConnectOnly,
		damping:         damped,
	}
}

// sameProbe reports whether w is probed like t, so that t's history stays valid.
func (t *target) sameProbe(w Target) bool {
	sameWay := t.URL == w.URL && t.Host == w.Host && t.Proxied == w.Proxied
	return sameWay && t.ConnectOnly == w.ConnectOnly && t.Signed == w.Signed && t.Every == w.Every
}

// step feeds s to t's machine and logs a state change. It reports whether State, Back or HeldUntil changed.
// The caller holds h.mu.
func (h *Health) step(t *target, s sample, now time.Time) (changed bool) {
	from, back := t.machine.state, t.machine.progress.back
	held := t.machine.heldUntil()
	if !t.machine.step(s, now) {
		return back != t.machine.progress.back || !held.Equal(t.machine.heldUntil())
	}

	if !t.slowness.slow() { // a slow target is in use, whatever the machine's state
		h.logState(t, string(t.machine.state), string(from), "err", t.machine.err)
	}
	return true
}

// logState logs a state change with one detail.
func (h *Health) logState(t *target, state, was, key, value string) {
	level := slog.LevelInfo
	if state == string(Unreachable) || state == slowState {
		level = slog.LevelWarn
	}

	h.conf.Logger.Log(context.Background(), level, "health: "+state,
		"target", t.ID, "kind", string(t.Kind), "region", string(t.Region), "was", was, key, value)
}

// publish stores a new View. The caller holds h.mu.
func (h *Health) publish(changed bool) {
	if changed {
		h.gen++
	}
	v := &View{Status: make(map[string]TargetStatus, len(h.targets)), Generation: h.gen}
	for id, t := range h.targets {
		v.Status[id] = t.status()
	}
	h.view.Store(v)
	h.behind.Store(false)

	if changed {
		wake.Signal(h.dirty)
	}
}

// publishProbe publishes after a probe. Most probes change only times, and each View is a copy of all targets, so those
// are left to the next call of View. The caller holds h.mu.
func (h *Health) publishProbe(t *target, changed bool) {
	if changed || h.view.Load().Status[t.ID].settled != t.machine.settled() {
		h.publish(changed)
		return
	}
	h.behind.Store(true)
}

func (t *target) status() TargetStatus {
	m := &t.machine
	return TargetStatus{
		Target: t.Target, State: m.state, Since: m.since, LastOK: m.lastOK, Failed: m.lastFailedProbe, Err: m.err,
		ErrStatus: m.errStatus,
		RTT:       t.rtt, Release: t.release, Tag: t.tag, Catalogue: t.catalogue, Without: t.lost.Now(), NoOrigin: t.noOrigin,
		Back: m.progress.back, Slow: t.slowness.slow(), Latency: max(t.rtt, t.slowness.latency),
		MayWork: t.Patience > 0 && m.state == Unreachable && t.connected && !t.hung,
		Silent:  t.connected && t.timedOut && m.state == Unreachable, TimedOut: t.timedOut &&
			m.state == Unreachable, settled: m.settled(), Datasets: t.datasets.current, LastRTT: t.lastRTT,
		Purges: t.purges, Asked: t.lastGoodStart, SlowOrigin: t.slowOrigin,
		ForeignStatus: t.entrance.foreignStatus, ForeignSince: t.entrance.foreignSince,
		LastForeign: t.entrance.lastForeign, WrongName: t.entrance.wrongName, Instead: t.describeInstead(),
		NoRoute: t.entrance.noRoute, Drained: t.isDrained(), HeldUntil: m.heldUntil(), RateLimited: t.isRateLimited(),
	}
}

// View returns the current snapshot, which is never nil. The first call after a probe takes a lock and builds it.
// Other calls cost two atomic loads.
func (h *Health) View() *View {
	if !h.behind.Load() {
		return h.view.Load()
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	if h.behind.Load() {
		h.publish(false)
	}
	return h.view.Load()
}
