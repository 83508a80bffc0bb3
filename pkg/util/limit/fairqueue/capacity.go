package fairqueue

import (
	"slices"
	"time"
)

const (
	// tolerance is the factor by which heavy clients may lengthen the server's response time.
	tolerance = 1.3
	// noise is the change of a response time that never counts as a queue.
	noise = 100 * time.Microsecond

	// A burst may use burstLimit places for burstTime. It can begin after quietTime without heavy clients.
	burstLimit = 128
	burstTime  = time.Second
	quietTime  = 2 * time.Second

	// A baseline holds for the longer of baselineLife and baselineLifeFactor times itself.
	baselineLife       = 10 * time.Second
	baselineLifeFactor = 50

	baselineSamples = 8
	loadedSamples   = 16
	firstLimit      = 32
)

// capacity estimates how many requests beyond the clients' shares a server can take without a queue of its own. Like
// TCP Vegas, it compares the response time under load with a baseline. It measures only heavy clients, so that both
// times come from the same kind of request.
type capacity struct {
	limit int

	baseline time.Duration // the median response time while no client exceeds its share
	expires  time.Time     // of baseline
	calm     []time.Duration

	loaded    []time.Duration
	extraSum  int       // of the samples in loaded
	changed   time.Time // earlier requests say nothing about limit
	burstEnds time.Time
	lastHeavy time.Time

	opening []time.Duration // response times of the requests that were ahead of the burst, and so met no queue
	recent  []time.Duration // latest response times of the burst
}

// sample describes a finished request of a client that had used its whole share.
type sample struct {
	began, ended time.Time
	extra        int // places in use beyond the shares when it began
}

// demand records that a client wants more than its share.
func (c *capacity) demand(now time.Time) {
	if now.Sub(c.lastHeavy) > quietTime {
		c.burstEnds = now.Add(burstTime)
		c.opening, c.recent = nil, nil
	}
	c.lastHeavy = now
}

// places returns the number of requests that may run beyond the shares. It is 0 while the baseline is measured.
func (c *capacity) places(now time.Time) int {
	switch {
	case now.Before(c.burstEnds):
		return max(c.limit, burstLimit)
	case now.Before(c.expires):
		return c.limit
	}

	return 0
}

// prolongBurst lets a burst go on while its requests take as long as those that were ahead of it. Measuring a baseline
// would make a class of people queue at an idle server.
func (c *capacity) prolongBurst(s sample, anyWaits bool) {
	took := s.ended.Sub(s.began)
	if s.extra == 0 || len(c.opening) == 0 {
		c.opening = keepLast(c.opening, took)
	}
	c.recent = keepLast(c.recent, took)

	usual := median(c.opening) + noise
	ratio := float64(median(c.recent)+noise) / float64(usual)
	keepsSpeed := max(ratio, 1/ratio) <= tolerance // much faster requests are of another kind, and may hide a queue

	// The requests that began with this one have not met a queue unless they are overdue.
	if overdue := s.began.Add(usual + usual/2); keepsSpeed && !anyWaits && overdue.After(c.burstEnds) {
		c.burstEnds = overdue
	}
}

// keepLast appends to a window of loadedSamples times.
func keepLast(times []time.Duration, took time.Duration) []time.Duration {
	return append(times[max(0, len(times)+1-loadedSamples):], took)
}

func (c *capacity) observe(s sample) {
	took := s.ended.Sub(s.began)
	if s.extra == 0 {
		c.observeCalm(took, s.ended)
		return
	}

	hasBaseline := s.ended.Before(c.expires)
	if !hasBaseline || s.began.Before(c.changed) {
		return
	}

	c.loaded = append(c.loaded, took)
	c.extraSum += s.extra
	if len(c.loaded) == loadedSamples {
		c.adjust(s.ended)
	}
}

func (c *capacity) observeCalm(took time.Duration, now time.Time) {
	c.calm = append(c.calm, took)
	if len(c.calm) < baselineSamples {
		return
	}

	if c.expires.IsZero() {
		c.limit = firstLimit
	}
	c.limit = max(c.limit, 1)

	c.baseline = median(c.calm)
	c.expires = now.Add(max(baselineLife, baselineLifeFactor*c.baseline))
	c.calm = c.calm[:0]
}

// adjust scales the limit by the ratio of the tolerated response time to the measured one. At a limit of 0, requests
// are calm and renew the baseline. A server that has merely become slower therefore gets its old limit back.
func (c *capacity) adjust(now time.Time) {
	tolerated := tolerance * float64(c.baseline+noise)
	ratio := min(tolerated/float64(median(c.loaded)+noise), 2)

	running := float64(Share) + float64(c.extraSum)/loadedSamples
	fitting := int(running*ratio) - Share

	if ratio < 1 {
		c.limit = max(0, min(c.limit, fitting))
	} else {
		c.limit = max(c.limit, fitting)
	}

	c.loaded = c.loaded[:0]
	c.extraSum = 0
	c.changed = now
}

func median(times []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(times))[len(times)/2]
}
