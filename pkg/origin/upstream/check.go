package upstream

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"sync"
	"time"

	"mirrornet/pkg/origin/upstream/monitor"
	"mirrornet/pkg/origin/upstream/verdict"
	"mirrornet/pkg/protocol/apispec"
)

const (
	pingPath = "/info/ping"
	// A check of an API that was up consists of up to checkPings pings.
	checkPings = 3
	pingEvery  = time.Second
	// probeAgain is how long a probe waits before it tries a second request beside the first.
	probeAgain = 10 * time.Second
)

// checker runs one check at a time, such as the pings that tell whether the API is down.
type checker struct {
	mu sync.Mutex
	lastCheck
}

type lastCheck struct {
	running      chan struct{} // closed when it ends; nil after that
	began, ended time.Time
}

func (c *checker) last() lastCheck {
	c.mu.Lock()
	defer c.mu.Unlock()

	return c.lastCheck
}

// start runs a check if none is running and one is due. It returns the running check, or nil.
func (c *checker) start(now time.Time, isDue func(lastCheck) bool, check func()) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.running != nil || !isDue(c.lastCheck) {
		return c.running
	}

	done := make(chan struct{})
	c.began, c.running = now, done
	go func() {
		check()

		c.mu.Lock()
		defer c.mu.Unlock()
		c.running, c.ended = nil, time.Now()
		close(done)
	}()
	return done
}

// admit returns an error while the API is unreachable. A request then starts the next check, and briefly waits for it.
func (s *sender) admit(ctx context.Context, j *job) error {
	if !s.monitor.Unreachable() {
		return nil
	}

	if err := await(ctx, s.startCheck(j.request.URL, pingEvery), pingEvery); err != nil {
		return err
	}
	if !s.monitor.Unreachable() {
		return nil
	}
	return s.down.Load()
}

// await waits for the end of a check, for at most limit. The check may be nil.
func await(ctx context.Context, check <-chan struct{}, limit time.Duration) error {
	if check == nil {
		return nil
	}

	select {
	case <-check:
	case <-time.After(limit):
	case <-ctx.Done():
		return context.Cause(ctx)
	}

	return nil
}

// startCheck starts a check of the API, unless one is running or has ended within maxAge. It returns the check, or nil.
func (s *sender) startCheck(server *url.URL, maxAge time.Duration) <-chan struct{} {
	isDue := func(last lastCheck) bool { return time.Since(last.ended) >= maxAge }
	return s.pings.start(time.Now(), isDue, func() { s.check(server) })
}

// check pings the API, and tells the monitor if that fails.
func (s *sender) check(server *url.URL) {
	began := time.Now()
	o, failed := s.ping(server)

	for n := 1; failed && n < checkPings && s.monitor.WorthRetrying(""); n++ {
		// One ping may have been lost with its connection. Otherwise a slow failure is evidence enough.
		lostOnce := n == 1 && !errors.Is(o.err, context.DeadlineExceeded)
		if !lostOnce && time.Since(began) >= probeAgain {
			break
		}

		time.Sleep(pingEvery)
		o, failed = s.ping(server)
	}
	if !failed {
		return
	}

	down := o.failure()
	if down == nil || down.retryAfter > 0 {
		down = temporary(http.StatusServiceUnavailable,
			"the upstream API is down, so only its stored answers are served: "+o.reason())
	}

	s.down.Store(down)

	lost := s.monitor.PingsFailed(began, o.reason(), o.verdict != verdict.DatabaseError)
	if lost {
		s.queue.Reject(down)
		s.location.forget()
	}
}

// ping asks the API for pingPath. A refusal is no failure.
func (s *sender) ping(server *url.URL) (_ outcome, failed bool) {
	o, err := s.probe(s.lifetime, func() *job {
		ping := ownJob(server, http.MethodGet, &url.URL{Path: pingPath})
		ping.kind, ping.urgent = monitor.Ping, true
		ping.endpoint, ping.format = "ping", apispec.JSON
		return ping
	})
	o.discard()

	return o, err == nil && o.failed() && s.lifetime.Err() == nil
}

// probe sends a small request, and waits for its answer as long as for any other. That request may be stuck on a dead
// connection, so further ones are tried beside it, one at a time.
func (s *sender) probe(ctx context.Context, newJob func() *job) (outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()

	type result struct {
		outcome
		err error
	}
	send := func(ctx context.Context) <-chan result {
		done := make(chan result, 1)
		go func() {
			o, err := s.run(ctx, newJob())
			done <- result{o, err}
		}()
		return done
	}

	tick := time.NewTicker(probeAgain)
	defer tick.Stop()

	first := send(ctx)
	var further <-chan result
	giveUp := func() {}

	for {
		select {
		case got := <-first:
			return got.outcome, got.err
		case got := <-further:
			if got.err == nil { // it was sent
				return got.outcome, nil
			}
		case <-tick.C:
			giveUp()
			brief, stop := context.WithCancel(ctx)
			further, giveUp = send(brief), stop
		}
	}
}

// ownJob returns a job of the sender's own, which asks a server for JSON once.
func ownJob(server *url.URL, method string, target *url.URL) *job {
	target.Scheme = server.Scheme
	target.Host = server.Host
	target.User = server.User
	header := http.Header{"Accept": {apispec.JSON}, "User-Agent": {"mirrornet"}}

	return &job{request: &http.Request{Method: method, URL: target, Header: header}, buffered: true, attempts: 1,
		arrival: time.Now()}
}
