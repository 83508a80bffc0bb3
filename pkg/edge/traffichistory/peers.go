package traffichistory

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"
)

const (
	// fetchDelay gives the other nodes time to take their samples.
	fetchDelay   = 500 * time.Millisecond
	fetchTimeout = 3 * time.Second
	// maxFetches limits the requests per step. In a larger network, the nodes take turns.
	maxFetches = 64
	// idleEvery is the interval between fetches from one node of an idle network. It must be below maxLag.
	idleEvery = 5 * sampleEvery
	// overlap is the period that is fetched twice. It covers clock differences and a stopping process's last samples.
	overlap = 45 * time.Second
	// repairEvery is the interval between full copies. They supply samples of nodes that are gone or out of reach.
	repairEvery   = 15 * time.Minute
	repairTimeout = 30 * time.Second
)

// peer records the fetches from one node.
type peer struct{ tried, succeeded time.Time }

// follow copies the samples of the other nodes until ctx is done.
func (s *Store) follow(ctx context.Context) {
	var repairs sync.WaitGroup
	defer repairs.Wait()
	repairs.Go(func() { s.repair(ctx) })
	var peers map[string]*peer
	for nextStep(ctx, fetchDelay) {
		urls, before := slices.Compact(slices.Sorted(slices.Values(s.cfg.Peers()))), peers
		peers = map[string]*peer{}
		for _, u := range urls {
			peers[u] = before[u]
			if peers[u] == nil {
				peers[u] = new(peer)
			}
		}
		if s.Idle() {
			urls = slices.DeleteFunc(urls, func(u string) bool { return time.Since(peers[u].succeeded) < idleEvery-fetchDelay })
		}

		slices.SortFunc(urls, func(a, b string) int { return peers[a].tried.Compare(peers[b].tried) })
		var fetches sync.WaitGroup
		for _, u := range urls[:min(len(urls), maxFetches)] {
			fetches.Go(func() {
				p := peers[u]
				p.tried = time.Now()
				if s.fetch(ctx, u, strconv.FormatInt(max(0, p.succeeded.Add(-overlap).UnixMilli()), 10), fetchTimeout) {
					p.succeeded = p.tried
				}
			})
		}
		fetches.Wait()
	}
}

// Idle reports whether nobody has read a report for a minute, and no node gets a request a second. A node that is
// killed then has little traffic to lose.
func (s *Store) Idle() bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	hasTraffic := func(p sample) bool { return float64(p.Counts[requests]) >= sampleEvery.Seconds() }
	for _, r := range s.runs {
		if slices.ContainsFunc(after(r.Samples[0], time.Now().Add(-maxLag).UnixMilli()), hasTraffic) {
			return false
		}
	}
	return time.Since(s.read) > time.Minute
}

// repair fetches everything that a random node has. The first copies follow each other quickly, because that node may
// have just started too.
func (s *Store) repair(ctx context.Context) {
	for due, wait := time.Now(), sampleEvery; nextStep(ctx, fetchDelay); {
		urls := s.cfg.Peers()
		if len(urls) > 0 && time.Now().After(due) && s.fetch(ctx, urls[rand.N(len(urls))], "all", repairTimeout) {
			wait = min(3*wait, repairEvery)
			due = time.Now().Add(wait)
		}
	}
}

// fetch merges samples from a node and reports whether it succeeded. See [Store.ServeHTTP] for the selection.
func (s *Store) fetch(ctx context.Context, base, selection string, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := s.mergeURL(ctx, base+"/-/status.json?own&samples="+selection)
	if err != nil {
		s.cfg.Logger.Debug("failed to fetch a node's traffic history", "url", base, "error", err)
	}
	return err == nil
}

func (s *Store) mergeURL(ctx context.Context, url string) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := s.cfg.Transport.RoundTrip(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	switch response.Header.Get("Content-Type") {
	case plainCopy:
		return s.merge(response.Body)
	case compressedCopy:
		return s.mergeCompressed(response.Body)
	}
	return fmt.Errorf("the response (%s) holds no samples", response.Status)
}
