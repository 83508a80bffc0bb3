package purges_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/test/sim/standin"
)

// labMirror is a mirror that restarts on the same store, with or without its upstream server.
type labMirror struct {
	t       *testing.T
	network *rig.Network
	server  changingServer
	tiers   tiered.Tiers
	release upstream.Release
}

func newLabMirror(t *testing.T, n *rig.Network) *labMirror {
	m := &labMirror{t: t, network: n, tiers: tiered.Tiers{Memcached: memory.New(memory.Config{})}}
	n.Server("server").Handle(standin.New(standin.Config{Hook: m.server.respond,
		Origin: rig.Respond(http.StatusOK, `{"releases":[1]}`, "Content-Type", apispec.JSON)}).ServeHTTP)

	m.restart(false)
	return m
}

// restart returns once the edges have had time to read the new catalogue.
func (m *labMirror) restart(isOffline bool) {
	catalogue := rig.Catalogue()
	catalogue.Offline = isOffline

	index, err := apispec.NewIndex(catalogue)
	if err != nil {
		m.t.Fatal(err)
	}

	mirror := m.network.Mirror("mirror", "server", upstream.Config{Catalogue: index, Tiers: m.tiers,
		Mirror: upstream.MirrorConfig{Release: m.release, Offline: isOffline}})
	mirror.CheckRelease(m.t.Context())
	m.release = mirror.Release()

	m.network.Publish(catalogue)
	time.Sleep(15 * time.Second)
}

func TestBroadPurgeSparesAnOfflineMirror(t *testing.T) {
	all, prefix := purge.Request{All: true}, purge.Request{Prefixes: []string{"/thing"}}
	url := purge.Request{URLs: []string{"/thing/x"}}

	for name, c := range map[string]struct {
		whileOnline, whileOffline []purge.Request
		serves                    bool
	}{
		"everything":           {whileOffline: []purge.Request{all}, serves: true},
		"prefix":               {whileOffline: []purge.Request{prefix}, serves: true},
		"an earlier purge":     {whileOnline: []purge.Request{all}, serves: true},
		"URL":                  {whileOffline: []purge.Request{url}},
		"URL, then everything": {whileOffline: []purge.Request{url, all}},
		"an earlier URL":       {whileOnline: []purge.Request{url}, whileOffline: []purge.Request{prefix}},
	} {
		for method, request := range requestsForX {
			rig.RunCase(t, name+", "+method, func(t *testing.T, n *rig.Network) {
				mirror := newLabMirror(t, n)
				e := n.Edge("europe-1", edgetest.SavingPurges(t))
				request(e)
				mirror.server.edition.Store(1)

				for _, r := range c.whileOnline {
					edgetest.MustPurge(t, e, r)
				}
				mirror.restart(true)
				for _, r := range c.whileOffline {
					edgetest.MustPurge(t, e, r)
				}

				asked := n.Server("mirror").Count()
				if got := request(e); strings.Contains(got, `"edition":0`) != c.serves {
					t.Errorf("got %s, but the stored answer must serve: %v", got, c.serves)
				}
				if asked = n.Server("mirror").Count() - asked; c.serves && asked != 1 {
					t.Errorf("the emptied edge has asked the mirror %d times, want once", asked)
				}
			})
		}
	}
}

func TestPurgeReachesAMirrorThatIsNoLongerOffline(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		mirror := newLabMirror(t, n)
		e := n.Edge("europe-1", edgetest.SavingPurges(t))
		e.Get("/thing/x")
		mirror.server.edition.Store(1)

		mirror.restart(true)
		edgetest.MustPurge(t, e, purge.Request{All: true})
		mirror.restart(false)

		if got := e.Get("/thing/x").Body; !strings.Contains(got, `"edition":1`) {
			t.Errorf("got %s, want the upstream's new answer", got)
		}
	})
}
