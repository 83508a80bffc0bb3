package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/bench/internal/harness"
	"mirrornet/pkg/internal/testkit/testproc"
)

const (
	thinkTime = 2 * time.Millisecond // between two requests of the ordinary client
	// storedResponses is the number of large responses that are cached before the crowd arrives.
	storedResponses = 50
	// arrivingAtOnce is the number of the crowd's clients that wait for their response header at one time.
	arrivingAtOnce = 50
	// finishEvery selects the downloads that are read to their end after the measurement. It is prime, so that they
	// include every kind.
	finishEvery = 23
	maxSettling = 20 * time.Second
)

// measure runs the scenario for one HTTP version.
func measure(ctx context.Context, version string, edgeFlags []string) (res result, err error) {
	r := &rig{version: version}
	defer r.close()
	if err := r.start(ctx, edgeFlags); err != nil {
		return res, err
	}

	c, err := r.newClient(0)
	if err != nil {
		return res, err
	}
	defer c.close()

	for i := range storedResponses {
		if _, err := c.get(ctx, fmt.Sprint("/large/stored/", i), r.large); err != nil {
			return res, err
		}
	}

	user := &ordinary{client: c, want: r.small}
	res.alone = user.during(ctx, func() { harness.Pause(ctx, *duration) })

	others := newCrowd(ctx, r)
	defer others.leave()

	began := time.Now()
	res.arriving = user.during(ctx, others.arrive)
	res.arrival = time.Since(began)

	res.beside = user.during(ctx, func() { harness.Pause(ctx, *duration) })
	res.cached, res.spilled = isCached(ctx, c, r.large), r.spilled()

	res.crowdErrors = others.finish()
	res.flooded, res.refused = others.flooded.Load(), others.refused.Load()
	if ctx.Err() != nil {
		return res, ctx.Err()
	}

	res.peak, err = testproc.PeakMemory(r.edge.Pid)
	return res, err
}

// isCached reports whether a new large response becomes a hit within three requests.
func isCached(ctx context.Context, c *client, want []byte) bool {
	for range 3 {
		status, err := c.get(ctx, "/large/new", want)
		if err == nil && strings.Contains(status, "; hit") {
			return true
		}
		harness.Pause(ctx, 100*time.Millisecond) // a response is stored after it is sent
	}
	return false
}

// ordinary is a client that alternates between a hit and a miss.
type ordinary struct {
	client *client
	want   []byte
	missed int
}

type samples struct {
	hits, misses []time.Duration
	errors       []error
}

func (s samples) count() int { return len(s.hits) + len(s.misses) + len(s.errors) }

// during sends requests until wait returns.
func (o *ordinary) during(ctx context.Context, wait func()) (s samples) {
	waiting, stop := context.WithCancel(ctx)
	go func() {
		defer stop()
		wait()
	}()

	timed := func(path string, times *[]time.Duration) {
		harness.Pause(ctx, thinkTime)

		began := time.Now()
		if _, err := o.client.get(ctx, path, o.want); err != nil {
			s.errors = append(s.errors, err)
		} else {
			*times = append(*times, time.Since(began))
		}
	}

	for waiting.Err() == nil {
		o.missed++
		timed("/small/popular", &s.hits)
		timed(fmt.Sprint("/small/ordinary/", o.missed), &s.misses)
	}
	return s
}

// crowd is the paused downloads, the slow readers and the flooding client.
type crowd struct {
	rig     *rig
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup

	finishing context.Context // done once the measurement is over
	hurry     context.CancelFunc
	finished  sync.WaitGroup // the downloads that are read to their end

	flooded, refused atomic.Int64

	mu     sync.Mutex // guards errors
	errors []error
}

func newCrowd(ctx context.Context, r *rig) *crowd {
	c := &crowd{rig: r}
	c.ctx, c.cancel = context.WithCancel(ctx)
	c.finishing, c.hurry = context.WithCancel(c.ctx)
	return c
}

// arrive starts all clients. It returns when the edge has stopped reading ahead for them.
func (c *crowd) arrive() {
	var begun sync.WaitGroup
	turns := make(chan struct{}, arrivingAtOnce)
	for i := range *paused + *slow {
		turns <- struct{}{}
		begun.Add(1)
		c.start(i, sync.OnceFunc(func() {
			<-turns
			begun.Done()
		}))
	}
	begun.Wait()

	end := time.Now().Add(maxSettling)
	for before := int64(-1); time.Now().Before(end) && harness.Pause(c.ctx, time.Second); {
		now := c.rig.spilled()
		if now <= before {
			break
		}
		before = now
	}

	c.running.Go(c.flood)
}

// start runs the download with the given number. It calls begun when the header has arrived.
func (c *crowd) start(number int, begun func()) {
	toEnd := number%finishEvery == 0
	if toEnd {
		c.finished.Add(1)
	}

	c.running.Go(func() {
		defer begun()
		if toEnd {
			defer c.finished.Done()
		}
		c.report(c.download(number, toEnd, begun))
	})
}

func (c *crowd) report(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if err != nil && c.ctx.Err() == nil {
		c.errors = append(c.errors, err)
	}
}

// download reads a large response slowly or not at all. Half are misses, a quarter plain hits and a quarter gzip hits.
func (c *crowd) download(number int, toEnd bool, begun func()) error {
	client, err := c.rig.newClient(2 + number)
	if err != nil {
		return err
	}
	defer client.close()

	path, coding := fmt.Sprint("/large/missing/", number), ""
	if number%2 == 1 {
		path = fmt.Sprint("/large/stored/", number/4%storedResponses)
	}
	if number%4 == 3 {
		coding = "gzip"
	}

	resp, err := client.open(c.ctx, path, coding)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	begun()

	body := &throttle{body: resp.Body, paused: number < *paused, until: c.ctx}
	if toEnd {
		body.until = c.finishing
	}
	return check(body, resp.Header.Get("Content-Encoding"), c.rig.large)
}

// throttle reads at the slow readers' rate, or not at all, until a context is done.
type throttle struct {
	body   io.Reader
	paused bool
	until  context.Context
}

func (t *throttle) Read(p []byte) (int, error) {
	if t.paused {
		<-t.until.Done()
	}
	if t.until.Err() != nil {
		return t.body.Read(p)
	}

	n, err := t.body.Read(p[:min(len(p), max(1, *rate/2))])
	harness.Pause(t.until, time.Duration(n)*time.Second/time.Duration(*rate))
	return n, err
}

// flood sends misses from one address until the measurement is over.
func (c *crowd) flood() {
	client, err := c.rig.newClient(1)
	if err != nil {
		c.report(err)
		return
	}
	defer client.close()

	var senders sync.WaitGroup
	for range *flood {
		senders.Go(func() {
			for c.finishing.Err() == nil {
				_, err := client.get(c.ctx, fmt.Sprint("/small/flood/", c.flooded.Add(1)), c.rig.small)
				if err != nil && c.finishing.Err() == nil {
					c.refused.Add(1)
				}
			}
		})
	}
	senders.Wait()
}

// finish lets some downloads run to their end, and returns the errors of all downloads.
func (c *crowd) finish() []error {
	c.hurry()

	late := time.AfterFunc(3*requestTimeout, func() {
		c.report(fmt.Errorf("a resumed download did not end within %s", 3*requestTimeout))
		c.cancel()
	})
	c.finished.Wait()
	late.Stop()

	c.leave()
	return c.errors
}

func (c *crowd) leave() {
	c.cancel()
	c.running.Wait()
}
