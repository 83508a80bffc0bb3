package httpcache

import (
	"cmp"
	"context"
	"errors"
	"time"

	"mirrornet/pkg/fetch"
)

// BriefWait is how long a client waits for origins that may be slow, if a stale response would do.
const BriefWait = 900 * time.Millisecond

// StageKind is the type of source that a Stage uses. Requests are collapsed separately for each kind.
// A request from another edge only uses Origins stages, so two nodes never wait for each other.
type StageKind uint8

const (
	Sibling StageKind = iota // the key's owner in this region
	Origins                  // the parent region, then the origins
	Regions                  // other regions
)

// Stage is one step of a fetch.
type Stage struct {
	Kind StageKind
	// Request is the request to send: the original, or a copy without credentials.
	Request *Request
	// WithoutCookie means that Request lacks the client's cookies, because the connection is not encrypted.
	WithoutCookie bool
	Nodes         []fetch.Source // the sibling, near replicas and the parent's nodes, or other regions' nodes
	Origins       []fetch.Source // in order of preference; they also resume a body that a cache truncated
	Reachable     []fetch.Source // the origins that can confirm a 404 or 400
	// Timeout, if not zero, shortens the wait for the origins or regions. StaleTimeout is used if Timeout is zero
	// and a stale response is available.
	Timeout, StaleTimeout time.Duration
	// PreferStale serves a stale response rather than try the origins that are not in Reachable.
	PreferStale bool

	wait time.Duration // this stage's share of Config.Timeout
}

// timeout returns the stage's own time limit, or zero.
func (st *Stage) timeout(s lookup) time.Duration {
	if st.Timeout == 0 && s.staleIfError() {
		return st.StaleTimeout
	}
	return st.Timeout
}

// origins returns the origins that are worth trying.
func (st *Stage) origins(s lookup) []fetch.Source {
	if st.PreferStale && s.staleIfError() {
		return st.Reachable
	}
	return st.Origins
}

// shielded reports whether the stage's nodes end with a shield.
func (st *Stage) shielded() bool { return len(st.Nodes) > 0 && st.Nodes[len(st.Nodes)-1].Shield }

// timeLeft returns how long the stage may take. The origins always get at least half of the total.
func (st *Stage) timeLeft(total, elapsed time.Duration, s lookup) time.Duration {
	if st.Kind == Origins {
		return max(total-elapsed, total/2)
	}
	return min(total-elapsed, cmp.Or(st.timeout(s), total))
}

// fetch tries the stages in order until one has a usable response.
func (c *Cache) fetch(ctx context.Context, p *Request, s lookup) (Result, error) {
	cfg := c.Settings()
	hint, alone := c.unshared.Get(p.collapseKey(), cfg.Now())
	alone = alone || p.rules().NoStore()
	if hint.long && p.NeedsFullBody {
		return Result{}, ErrPass
	}
	p.Backend.BeforeFetch()
	var (
		origins    Result // returned with originsErr if every stage fails
		originsErr error
		lastResort *Response // a sibling's stale response
	)
	began, stages := time.Now(), p.Backend.Stages(!alone)
	for i := range stages {
		st := &stages[i]
		if p.Overloaded && st.Kind != Sibling {
			continue
		}
		if lastResort != nil && st.Kind == Regions {
			break // the sibling's copy is as good as a local one
		}
		if st.wait = st.timeLeft(c.timeout(p), time.Since(began), s); st.wait <= 0 {
			continue
		}
		res, err := c.join(ctx, st, s, alone)
		if err == nil && st.WithoutCookie && !p.canReuse(res.Response, cfg.Now()) {
			res.Close()
			res, err = Result{}, errNext
		}
		switch {
		case err == nil && res.lastResort:
			lastResort = res.Response
		case err == nil && res.Standby && lastResort != nil:
			res.Close()
		case err == nil && c.isFinal(res.Response), errors.Is(err, ErrPass), ctx.Err() != nil:
			return res, err
		case st.Kind == Origins:
			origins, originsErr = res, err
		}
	}
	switch {
	case lastResort != nil:
		return Result{Response: lastResort}, nil
	case p.Overloaded:
		return Result{}, ErrOverloaded
	}
	return origins, originsErr
}

// isFinal reports whether f goes to the client without trying further stages.
func (c *Cache) isFinal(f *Response) bool {
	return f.FromStore || usable(f) || f.timedOut || f.Stream != nil || c.ClientLimited(f.FwdStatus)
}

func (c *Cache) isRevalidating(key string) bool {
	_, running := c.revalidating.Load(key)
	return running
}

// revalidateInBackground starts a revalidation, unless one is running for the key.
func (c *Cache) revalidateInBackground(p *Request, s lookup) {
	if _, running := c.revalidating.LoadOrStore(p.Key, true); running {
		return
	}
	started := c.Background(func(ctx context.Context) {
		defer c.revalidating.Delete(p.Key)
		span := p.span.Child("revalidate")
		defer span.End()
		ctx = span.Context(ctx)
		for _, st := range p.Backend.Stages(true) {
			// Stages after the origins have nothing better than the stored response.
			if f, err := c.share(ctx, &st, s); err == nil && !f.lastResort || st.Kind == Origins {
				return
			}
		}
	})
	if !started {
		c.revalidating.Delete(p.Key)
	}
}
