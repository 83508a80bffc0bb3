package eventstream

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"mirrornet/pkg/protocol/status"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// network supplies a report that the test can change.
type network struct {
	mu        sync.Mutex // guards the fields below
	report    status.Report
	refused   []string
	silent    map[string]bool
	requested map[string][]time.Time
	fetches   int
	most      int // peak number of concurrent fetches
}

func newNetwork() *network {
	r := twoRegions()
	for i := range r.Nodes {
		r.Nodes[i].Figures = nil
	}
	return &network{report: r, silent: map[string]bool{}, requested: map[string][]time.Time{}}
}

func (n *network) set(change func(r *status.Report)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change(&n.report)
}

func (n *network) config() Config {
	return Config{
		Report: func() status.Report {
			n.mu.Lock()
			defer n.mu.Unlock()
			r := n.report
			r.Time = time.Now()
			r.Nodes, r.Regions, r.Origins = slices.Clone(r.Nodes), slices.Clone(r.Regions), slices.Clone(r.Origins)
			for i := range r.Origins {
				now := r.Time
				r.Origins[i].LastOK = &now // differs at every poll
			}
			return r
		},
		Refused: func() []string {
			n.mu.Lock()
			defer n.mu.Unlock()
			return n.refused
		},
		Figures: func(context.Context) status.Figures {
			return status.Figures{Hits: map[string]float64{}, Decisions: []status.Count{}}
		},
		Ask: func(ctx context.Context, node string) (*status.Figures, error) {
			n.mu.Lock()
			n.requested[node] = append(n.requested[node], time.Now())
			n.fetches++
			n.most = max(n.most, n.fetches)
			silent := n.silent[node]
			n.mu.Unlock()
			defer func() {
				n.mu.Lock()
				n.fetches--
				n.mu.Unlock()
			}()
			if silent {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			<-time.After(10 * time.Millisecond)
			return &status.Figures{Requests: 7}, nil
		},
		Operators: func() any { return map[string]string{"secret": "198.51.100.7"} },
		Detail:    func(e status.Event) string { return "secret detail of " + e.Text },
	}
}

// client is a ResponseWriter that records a stream.
type client struct {
	mu       sync.Mutex // guards the fields below
	header   http.Header
	code     int
	reports  []status.Report
	at       []time.Time
	text     strings.Builder
	beats    int
	deadline time.Time
	wait     chan struct{} // if not nil, writes block until it is closed
	err      error
	done     chan struct{}
	stop     context.CancelFunc
}

func (c *client) Header() http.Header  { return c.header }
func (c *client) WriteHeader(code int) { c.code = code }
func (c *client) Flush()               {}
func (c *client) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline = t
	return nil
}

func (c *client) Write(b []byte) (int, error) {
	c.mu.Lock()
	wait, until := c.wait, c.deadline
	c.mu.Unlock()
	if wait != nil {
		select {
		case <-wait:
		case <-time.After(time.Until(until)):
			return 0, errors.New("timeout")
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.code == 0 {
		c.code = 200
	}
	c.text.Write(b)
	if string(b) == ":\n\n" {
		c.beats++
		return len(b), nil
	}
	for line := range strings.Lines(string(b)) {
		if data, ok := strings.CutPrefix(line, "data: "); ok {
			var r status.Report
			if c.err = json.Unmarshal([]byte(data), &r); c.err == nil {
				c.reports, c.at = append(c.reports, r), append(c.at, time.Now())
			}
		}
	}
	return len(b), nil
}

func locked[T any](c *client, f func() T) T {
	c.mu.Lock()
	defer c.mu.Unlock()
	return f()
}

func (c *client) last() status.Report {
	return locked(c, func() status.Report { return c.reports[len(c.reports)-1] })
}
func (c *client) lastAt() time.Time { return locked(c, func() time.Time { return c.at[len(c.at)-1] }) }
func (c *client) count() int        { return locked(c, func() int { return len(c.reports) }) }
func (c *client) heartbeats() int   { return locked(c, func() int { return c.beats }) }
func (c *client) body() string      { return locked(c, c.text.String) }
func (c *client) noDeadline() bool  { return locked(c, c.deadline.IsZero) }

// watch opens a stream. The client's done channel is closed when the stream ends.
func watch(t *testing.T, h http.Handler, wait chan struct{}) *client {
	ctx, stop := context.WithCancel(t.Context())
	c := &client{header: http.Header{}, wait: wait, done: make(chan struct{}), stop: stop}
	go func() {
		defer close(c.done)
		h.ServeHTTP(c, httptest.NewRequestWithContext(ctx, "GET", "/-/events", nil))
	}()
	return c
}

// running starts a Hub under synctest and waits for it to settle.
func running(t *testing.T, n *network, change ...func(*Config)) (h *Hub, stop func()) {
	c := n.config()
	for _, f := range change {
		f(&c)
	}
	h = New(c)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- h.Run(ctx) }()
	synctest.Sleep(settle + 1500*time.Millisecond) // ends between two polls
	return h, func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}

func TestWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		n.report.Origins = []status.Origin{{Order: 1, State: "serving"}}
		h, stop := running(t, n, func(c *Config) { c.FiguresEvery = time.Hour })
		c := watch(t, h.Events(), nil)
		synctest.Wait()
		if c.code != 200 || c.header.Get("Content-Type") != "text/event-stream" ||
			c.header.Get("Cache-Control") != "no-store" ||
			c.header.Get("X-Accel-Buffering") != "no" || c.header.Get("Access-Control-Allow-Origin") != "*" {
			t.Errorf("%d %v", c.code, c.header)
		}
		if c.count() != 1 || !strings.HasPrefix(c.body(), "event: report\nid: ") || c.last().Nodes[0].Figures == nil ||
			c.last().Nodes[1].Figures == nil {
			t.Fatalf("%d reports: %s", c.count(), c.body())
		}
		if len(c.last().Events) != 0 {
			t.Errorf("events before anything happened: %+v", c.last().Events)
		}
		// Without changes, only heartbeats are sent.
		synctest.Sleep(time.Minute)
		if c.count() != 1 || c.heartbeats() < 29 || c.heartbeats() > 30 {
			t.Errorf("%d reports, %d beats in a minute without news", c.count(), c.heartbeats())
		}
		// A change is sent at the next poll, or sooner after Notice.
		for i, told := range []bool{false, true} {
			begin := time.Now()
			state := []string{"unreachable", "serving"}[i]
			n.set(func(r *status.Report) { r.Nodes[0].State = state })
			if told {
				h.Notice()
			}
			synctest.Sleep(2 * time.Second)
			if took := c.lastAt().Sub(begin); c.count() != i+2 || took > pollInterval || told && took > minPollInterval ||
				took < 0 {
				t.Errorf("%d reports, the last after %v", c.count(), took)
			}
			if e := c.last().Events; len(e) != i+1 || e[0].Seq != uint64(i+1) || e[0].Node != "asia-1" ||
				e[0].To != state || c.last().Nodes[0].State != state {
				t.Errorf("%+v", e)
			}
		}
		// Frequent notices cause at most four polls a second.
		before := c.count()
		for i := range 1000 {
			n.set(func(r *status.Report) { r.Regions[0].Why = fmt.Sprint(i) })
			h.Notice()
			synctest.Sleep(time.Millisecond)
		}
		if got := c.count() - before; got < 2 || got > 6 {
			t.Errorf("%d reports in a second", got)
		}
		// Shutdown sends a final report and ends the stream.
		n.set(func(r *status.Report) { r.State = "draining" })
		stop()
		<-c.done
		if c.last().State != "draining" || !c.noDeadline() {
			t.Errorf("the last report says %s, no deadline: %v", c.last().State, c.noDeadline())
		}
		w := httptest.NewRecorder()
		h.Events().ServeHTTP(w, httptest.NewRequest("GET", "/-/events", nil))
		if w.Code != 503 || w.Header().Get("Retry-After") == "" {
			t.Errorf("after the end: %d %v", w.Code, w.Header())
		}
	})
}

// New figures are sent every figuresEvery, or together with another change.
func TestFiguresAreThrottled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, count := newNetwork(), 0.0
		h, stop := running(t, n, func(c *Config) {
			c.FiguresEvery = 100 * time.Millisecond
			c.Figures = func(context.Context) status.Figures {
				count++
				return status.Figures{Requests: count}
			}
		})
		defer stop()
		c := watch(t, h.Events(), nil)
		synctest.Wait()
		before := c.count()
		synctest.Sleep(time.Minute)
		if got := c.count() - before; got < 14 || got > 16 {
			t.Errorf("%d reports in a minute", got)
		}
		own := func() float64 {
			r := c.last()
			return r.Nodes[slices.IndexFunc(r.Nodes, func(n status.Node) bool { return n.Self })].Figures.Requests
		}
		before, shown := c.count(), own()
		n.set(func(r *status.Report) { r.Nodes[0].State = "unreachable" })
		h.Notice()
		synctest.Sleep(minPollInterval)
		if c.count() != before+1 || own() <= shown {
			t.Errorf("%d reports of a change, with the figures of %v after %v", c.count()-before, own(), shown)
		}
		c.stop()
		<-c.done
	})
}

// Operator-only data is in neither the public stream nor the public report.
func TestOperatorDataIsPrivate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		h, stop := running(t, n)
		defer stop()
		public, operators := watch(t, h.Events(), nil), watch(t, h.OperatorEvents(), nil)
		n.mu.Lock()
		n.refused = []string{"secret/asia.yaml:1:2: a mistake"}
		n.report.Regions[0].State, n.report.Regions[0].Drained = "draining", "until 14:05 UTC"
		n.mu.Unlock()
		synctest.Sleep(2 * time.Second)
		all, err := json.Marshal(h.Complete(n.config().Report()))
		if err != nil {
			t.Fatal(err)
		}
		for where, text := range map[string]string{"the stream": public.body(), "the report": string(all)} {
			if strings.Contains(text, "secret") || strings.Contains(text, "operators") {
				t.Errorf("%s says %s", where, text)
			}
			if !strings.Contains(text, "rejected its region files (1 error)") ||
				!strings.Contains(text, "asia is drained until 14:05 UTC") || !strings.Contains(text, `"refused":1`) {
				t.Errorf("%s does not describe the event: %s", where, text)
			}
		}
		if text := operators.body(); !strings.Contains(text, "secret detail of asia is drained") ||
			!strings.Contains(text, `"operators":{"secret":"198.51.100.7"}`) {
			t.Errorf("operators: %s", text)
		}
		if operators.header.Get("Access-Control-Allow-Origin") != "" {
			t.Error("the operators' stream allows cross-origin reads")
		}
		if r := h.Operators(n.config().Report()); len(r.Events) != 2 || r.Events[0].Detail == "" {
			t.Errorf("%+v", r.Events)
		}
		public.stop()
		operators.stop()
		<-public.done
		<-operators.done
	})
}

func TestEventsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		h, stop := running(t, n)
		defer stop()
		var first []status.Event
		for i := range maxEvents + 5 {
			n.set(func(r *status.Report) { r.Nodes[0].Revision = fmt.Sprint("r", i+2) })
			synctest.Sleep(time.Second)
			if i == 0 {
				first = h.Complete(n.config().Report()).Events
			}
		}
		synctest.Wait()
		e := h.Complete(n.config().Report()).Events
		if len(e) != maxEvents || e[0].Seq != maxEvents+5 || e[maxEvents-1].Seq != 6 || len(first) != 1 || first[0].Seq != 1 {
			t.Errorf("%d events, %d to %d; at first %+v", len(e), e[0].Seq, e[len(e)-1].Seq, first)
		}
	})
}

// BenchmarkPoll measures one poll in a network of 300 nodes.
func BenchmarkPoll(b *testing.B) {
	n := newNetwork()
	f := status.Figures{Hits: map[string]float64{"lane": 0.5, "memory": 0.4, "memcached": 0.1},
		Decisions: make([]status.Count, 5), Origins: make([]status.Origin, 2)}
	for i := range 300 {
		own := f
		n.report.Nodes = append(n.report.Nodes, status.Node{Name: fmt.Sprint("africa-", i), Region: "africa",
			Membership: "alive", State: "serving", Figures: &own})
	}
	c := n.config()
	h := New(c)
	seen := h.poll(nil, false, false)
	b.Run("same", func(b *testing.B) {
		for b.Loop() {
			seen = h.poll(seen, true, false)
		}
	})
	b.Run("written", func(b *testing.B) {
		size := 0
		for b.Loop() {
			seen = h.poll(seen, true, true)
			size = len(h.newest.Load().public())
		}
		b.ReportMetric(float64(size), "B/report")
	})
}
