package health

import (
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/header"
)

var (
	signedOrigin = Target{ID: "origin", Kind: Origin, URL: "http://origin/info/ping", Signed: true}
	unsignedSite = Target{ID: "site", Kind: Origin, URL: "http://site/README"}
)

func TestProbesAreSignedWithTheCurrentKey(t *testing.T) {
	var current atomic.Pointer[clientsig.Keys]

	run(t, Config{OriginKeys: current.Load}, func(f *fixture) {
		var atOrigin, atSite atomic.Value
		for host, seen := range map[string]*atomic.Value{"origin": &atOrigin, "site": &atSite} {
			f.net.set(host, func(r *http.Request) (*http.Response, error) {
				seen.Store(r.Header.Get(header.Probe))
				return respond(http.StatusOK, "{}")(r)
			})
		}

		time.Sleep(time.Second)
		if got := atOrigin.Load(); got != "" {
			f.t.Errorf("without a key, the origin got %q", got)
		}

		for _, secret := range []string{"the first key of the network", "the key after a rotation"} {
			keys, err := clientsig.New([][]byte{[]byte(secret)})
			if err != nil {
				f.t.Fatal(err)
			}
			current.Store(keys)
			time.Sleep(2 * clientsig.Window)

			client, err := keys.Verify(atOrigin.Load().(string), time.Now())
			if err != nil || client.IsValid() {
				f.t.Errorf("%s: the probe names the client %v, with the error %v", secret, client, err)
			}
			if got := atSite.Load(); got != "" {
				f.t.Errorf("%s: the site got %q", secret, got)
			}
		}
	}, signedOrigin, unsignedSite)
}

func TestOriginThatLimitsItsProbes(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.until("origin", Serving, time.Second)

		for _, status := range []int{429, 500, 429, 200} {
			before := f.View().Generation
			f.net.set("origin", respond(status, "{}"))
			f.net.set("site", respond(status, "{}"))
			time.Sleep(10 * time.Second)

			view := f.View()
			if got := view.Status["origin"]; got.RateLimited != (status == 429) || view.Generation == before {
				f.t.Errorf("status %d: generation %d after %d, %+v", status, view.Generation, before, got)
			}
			if view.Status["site"].RateLimited {
				f.t.Errorf("status %d: the site counts as limited, although no key would help there", status)
			}
		}
	}, signedOrigin, unsignedSite)
}
