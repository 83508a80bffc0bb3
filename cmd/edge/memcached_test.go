package main

import (
	"fmt"
	"net/http"
	"testing"

	"mirrornet/pkg/test/kit/storetest"
)

// Two nodes have no other tier than one memcached.
func TestSiblingsShareSealedItemsAcrossARotation(t *testing.T) {
	parallel(t)
	cache := storetest.Memcached(t)

	f := newFleet(t)
	f.keyFile = gossipKeyFile(t)

	europe, asia := f.prepare(t, "europe", twoRegionFiles), f.prepare(t, "asia", twoRegionFiles)
	for _, r := range f.nodes {
		r.config.Memory = 0
		r.config.Memcached = []string{cache.Socket}
		r.run()
	}

	ask := func(r *testNode, path, directive string) error {
		q, _ := http.NewRequest("GET", "http://"+r.config.HTTP+path, nil)
		q.Host = "shared.test"
		q.Header.Set("Cache-Control", directive)
		return expectHello(oneShot.Do(q))
	}
	wantShared := func(path string) {
		asia.eventually(path+" is shared", func() error {
			must(t, ask(europe, path, "max-age=600"))
			return ask(asia, path, "only-if-cached")
		})
	}
	wantShared("/before")

	rotated, failure := make(chan struct{}), make(chan error)
	go func() {
		var err error
		for i := 0; err == nil; i++ {
			select {
			case <-rotated:
				failure <- nil
				return
			default:
				err = ask(f.nodes[i%2], fmt.Sprint("/during/", i%7), "max-age=600")
			}
		}
		failure <- err
	}()

	europe.expectAlive(2)
	asia.expectAlive(2)
	europe.expectOutput("Confirmed by 2 of 2 nodes", "keys", "rotate", "gossip", "--yes")
	close(rotated)
	if err := <-failure; err != nil {
		t.Errorf("a request failed during the rotation: %v", err)
	}

	wantShared("/after")
	if ask(asia, "/before", "only-if-cached") == nil {
		t.Error("an item of the retired key is still accepted")
	}
}
