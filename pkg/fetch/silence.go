package fetch

import (
	"sync"
	"time"
)

const (
	// An origin that has a request and sends no response at all for this long counts as silent.
	silence = 2 * time.Second
	// probeAfter is how long an origin may be quiet before a health check is triggered.
	probeAfter = time.Second
	// trialEvery is how often a silent origin is retried, together with the next source.
	trialEvery = 5 * time.Second
)

// originTracker detects silent origins: origins that accept requests and never respond. Health checks miss them,
// because an origin may pass its checks and hang on other requests.
type originTracker struct {
	mu sync.Mutex // guards the field below
	of map[string]*originActivity
}

type originActivity struct {
	heard       time.Time // last response header
	sent        time.Time // last body data
	silent      bool
	tried       time.Time // last trial
	losingSince time.Time // hedges have won every request since then; zero after a response
	latency     latency
}

// origin returns an origin's record. The caller holds t.mu.
func (t *originTracker) origin(name string) *originActivity {
	o := t.of[name]
	if o == nil {
		if t.of == nil {
			t.of = map[string]*originActivity{}
		}
		o = &originActivity{}
		t.of[name] = o
	}
	return o
}

func (t *originTracker) answered(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := t.origin(name)
	o.heard = time.Now()
	o.silent = false
	o.losingSince = time.Time{}
}

// lastHeard returns the time of the origin's last response header.
func (t *originTracker) lastHeard(name string) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.origin(name).heard
}

// sending records that the origin sent body data. This shows that the origin runs, but not that it serves new
// requests.
func (t *originTracker) sending(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.origin(name).sent = time.Now()
}

// respondedSince reports whether the origin has sent anything since start.
func (t *originTracker) respondedSince(name string, start time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := t.of[name]
	return o != nil && (o.heard.After(start) || o.sent.After(start))
}

// Works reports whether the origin sent any data in the last two seconds. If connections to such an origin time
// out, it is overloaded rather than down.
func (c *Client) Works(name string) bool {
	return c.silent.respondedSince(name, time.Now().Add(-silence))
}

// note records that a request that started at since is still waiting. It reports whether the origin is silent.
func (t *originTracker) note(name string, since time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := t.origin(name)
	if o.heard.After(since) {
		return false
	}
	if !o.silent {
		o.silent, o.tried = true, time.Now()
	}
	return true
}

// order moves silent origins to the end. Once per trialEvery, a repeatable request keeps a silent origin first.
// Then trial is true, and the caller tries the first two sources together.
func (t *originTracker) order(sources []Source, repeatable bool, now time.Time) (ordered []Source, trial bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(sources) < 2 || len(t.of) == 0 {
		return sources, false
	}

	isSilent := func(src Source) bool {
		o := t.of[src.Name]
		return src.Kind == Origin && src.Patience == 0 && o != nil && o.silent
	}

	var silent []Source
	for _, src := range sources {
		if isSilent(src) {
			silent = append(silent, src)
		}
	}
	if len(silent) == 0 || len(silent) == len(sources) {
		return sources, false
	}
	if o := t.of[sources[0].Name]; repeatable && sources[0].Name == silent[0].Name && now.Sub(o.tried) >= trialEvery {
		o.tried = now
		return sources, true
	}
	for _, src := range sources {
		if !isSilent(src) {
			ordered = append(ordered, src)
		}
	}
	return append(ordered, silent...), false
}
