package httpcache

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/internal/turns"
)

// CombinedDetail is the detail in Cache-Status with which a mirror says that it fetched a response along with others.
const CombinedDetail = "combined"

// Combined reports whether the source of a fetched response sent [CombinedDetail].
func (f *Response) Combined() bool {
	return f != nil && slices.ContainsFunc(f.EarlierHops["Cache-Status"], func(member string) bool {
		return strings.Contains(member, "; detail="+CombinedDetail)
	})
}

// fetchTurn is a request's permission to fetch.
type fetchTurn struct {
	turn  turns.Turn
	cache *Cache // nil unless the request has put key into Cache.fetching
	key   string
}

// awaitTurn waits for the client's turn. A request that will share another's fetch needs none. It does not share a
// place in a queue, so that no client waits behind another's requests.
func (c *Cache) awaitTurn(ctx context.Context, p *Request) (fetchTurn, error) {
	_, running := c.fetching.Load(p.Key)
	if running && c.mayShare(p) {
		return fetchTurn{}, nil
	}

	turn, err := p.Backend.AwaitTurn(ctx)
	if err != nil {
		return fetchTurn{}, err
	}

	if _, running := c.fetching.LoadOrStore(p.Key, true); running {
		return fetchTurn{turn: turn}, nil
	}
	return fetchTurn{turn: turn, cache: c, key: p.Key}, nil
}

// mayShare reports whether a request can join a flight for its key.
func (c *Cache) mayShare(p *Request) bool {
	_, alone := c.unshared.Get(p.collapseKey(), c.Settings().Now())
	return !alone && !p.rules().NoStore()
}

// finish ends the turn, given the result of its fetch.
func (t fetchTurn) finish(res Result, err error) {
	if res.Combined() {
		t.turn.ReleaseWaiters()
	}
	if t.cache != nil {
		t.cache.fetching.Delete(t.key)
	}
	t.turn.Leave(err == nil && !res.Hit)
}
