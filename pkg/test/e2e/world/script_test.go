//go:build linux

package world

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"
)

const (
	scripts = 1000
	// scriptPause is the retry delay of the example programs in package snippet. It exceeds the default DNS TTL of 20
	// s.
	scriptPause = 25 * time.Second
)

// regionalName kills a region while scripts use its hostname through resolvers that honour the shipped TTL. A failed
// script retries once: half on the same name, half on the canonical name.
func regionalName(r *round) {
	victim := sites[1+r.n%(len(sites)-1)].region
	clients := make([]*client, len(homes))
	for i, h := range homes {
		at := &resolver{w: r.World, at: r.clients[i], kept: map[string]kept{}}
		c := &client{t: r.t, home: h, host: r.clients[i], kind: regional, number: 3*len(homes) + i, near: at, far: at}
		c.http = &http.Client{Timeout: answerTime, Transport: &http.Transport{DialContext: c.dial, DisableKeepAlives: true}}
		clients[i] = c
	}
	_, its := r.clientsOf(victim)
	decisions := r.watch(r.except(victim), its)
	var (
		wg     sync.WaitGroup
		mu     sync.Mutex // guards the fields below
		again  int
		lost   []error
		broken time.Time
		mend   func()
	)
	for n := range scripts {
		if n == scripts/5 {
			mu.Lock()
			broken = time.Now()
			mu.Unlock()
			mend = r.kill(r.in(victim), r.n%2 == 1)
			r.t.expecting(without(victim))
		}
		wg.Go(func() {
			c, name := clients[n%len(clients)], siteOf(victim).host()
			_, _, err := c.exchange(context.Background(), name, n)
			if err == nil {
				return
			}
			wait(scriptPause)
			if n/len(clients)%2 == 1 {
				name = canonical
			}
			_, _, err = c.exchange(context.Background(), name, n)
			mu.Lock()
			defer mu.Unlock()
			if again++; err != nil {
				lost = append(lost, fmt.Errorf("%s after the break, %s client: %w", short(time.Since(broken)), c.home.continent,
					err))
			}
		})
		wait(40 * time.Millisecond)
	}
	wg.Wait()
	named, by := lastNamed(decisions(), victim, broken)
	r.logf("%s, last named after %s, by %s: of %d scripts, %d had to ask again, and %d failed",
		victim, short(named), by, scripts, again, len(lost))
	if len(lost) > 0 {
		r.failf("%d of %d scripts failed: %v", len(lost), scripts, lost[0])
	}
	if again == 0 {
		r.failf("no script met the loss of %s", victim)
	}
	r.recover(mend)
}
