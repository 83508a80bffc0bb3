package upstream

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/wake"
)

// Ensembl's responses name no release. So a response is known to be of a release only when a later check has named it.
// A pinned mirror waits for that check. Any other mirror stores the response at once, and deletes it if the release
// ends first, because a mirror may be pinned to that release afterwards.

const (
	// confirmInterval is the time between the checks of a pinned mirror that has further requests to send.
	confirmInterval = time.Second
	// maxUnconfirmed limits the keys that are remembered while checks fail.
	maxUnconfirmed = 1 << 17
)

var errUnconfirmed = temporary(http.StatusServiceUnavailable,
	"the upstream API does not name its release, and the mirror is pinned to one")

// awaitNextCheck reports whether a check that began after the call has got an answer.
func (f *follower) awaitNextCheck(ctx context.Context) bool {
	t := f.transport
	called := t.now()

	last := f.checks.last()
	running, next := last.running, last.began.Add(confirmInterval)

	if running != nil && !f.announcing.Load() && await(ctx, running, t.Timeout()) != nil {
		return false
	}

	// Many responses share one check, so the checks take little of the rate limit.
	if t.sender.queue.Waiting()+t.sender.queue.Running() > 0 {
		wake.After(ctx, min(next.Sub(t.now()), confirmInterval))
	}

	f.await(ctx, t.now().Sub(called), t.Timeout())
	return ctx.Err() == nil && !f.failed.Load()
}

// unconfirmedStore remembers the keys that were stored since the last check.
type unconfirmedStore struct {
	store.Store

	mu   sync.Mutex
	puts []put // oldest first
}

type put struct {
	key string
	at  time.Time
}

func (s *unconfirmedStore) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	s.remember(r.Key)
	s.Store.Put(ctx, r, keep)
}

func (s *unconfirmedStore) remember(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.puts = append(s.puts[max(0, len(s.puts)-maxUnconfirmed):], put{key, time.Now()})
}

// Group implements [store.Grouper].
func (s *unconfirmedStore) Group() (_ store.Store, finish func()) {
	group, finish := store.Group(s.Store)
	return unconfirmedGroup{group, s}, finish
}

type unconfirmedGroup struct {
	store.Store
	all *unconfirmedStore
}

func (g unconfirmedGroup) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	g.all.remember(r.Key)
	g.Store.Put(ctx, r, keep)
}

// confirm forgets the keys that were stored before a check was sent.
func (s *unconfirmedStore) confirm(sent time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.puts = slices.DeleteFunc(s.puts, func(p put) bool { return !p.at.After(sent) })
}

// take returns the remembered keys, and forgets them.
func (s *unconfirmedStore) take() []put {
	s.mu.Lock()
	defer s.mu.Unlock()

	puts := s.puts
	s.puts = nil
	return puts
}
