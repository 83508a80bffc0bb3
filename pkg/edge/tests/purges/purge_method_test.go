package purges_test

import (
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/rig"
)

// reconfigurePurge allows PURGE from the networks. Loopback is a trusted proxy if there are several.
func reconfigurePurge(t *testing.T, e *rig.Edge, networks ...string) {
	next := edge.Settings{Origins: e.Origins}
	for _, network := range networks {
		next.PurgeFrom = append(next.PurgeFrom, netip.MustParsePrefix(network))
	}
	if len(networks) > 1 {
		next.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	}
	if err := e.Reconfigure(next); err != nil {
		t.Fatal(err)
	}
}

func TestPurgeMethod(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "PURGE" {
				http.Error(w, "from the origin", http.StatusMethodNotAllowed)
				return
			}
			w.Header().Set("Cache-Control", "max-age=600")
			w.Header().Set("Surrogate-Key", "red green")
		})
		const local, proxied, page = "127.0.0.0/8", "127.0.0.0/8 10.0.0.0/8", "/a%20b?c=1"
		for _, tt := range []struct {
			networks, target, header, value string
			status                          int
			body, next                      string
		}{
			{"", page, "Accept", "*/*", 405, "from the origin", "; hit"},
			{local, page, "Accept", "*/*", 200, `"confirmed"`, "miss"},
			{local, "/", "Accept", "*/*", 200, `"confirmed"`, "; hit"},
			{local, "/", "Surrogate-Key", "blue green", 200, `"confirmed"`, "miss"},
			{local, "/", "Cache-Tag", "blue,red", 200, `"confirmed"`, "miss"},
			{local, page, "Cache-Tag", "blue", 200, `"confirmed"`, "; hit"},
			{local, page, "Soft-Purge", "1", 200, `"confirmed"`, "fwd=stale"},
			{local, page, "Soft-Purge", "maybe", 400, "write 1 or 0", "; hit"},
			{local, page, "Cache-Tag", " , ", 400, "the tag is empty", "; hit"},
			{local, page, "Cdn-Loop", "mirrornet", 403, "another edge", "; hit"},
			{local, page, "X-Forwarded-For", "127.0.0.1", 403, "trusted_proxies", "; hit"},
			{proxied, page, "X-Forwarded-For", "10.0.0.1", 200, `"confirmed"`, "miss"},
			{proxied, page, "X-Forwarded-For", "10.0.0.1, 192.0.2.1", 403, "from 192.0.2.1", "; hit"},
			{"10.0.0.0/8 ::1/128", page, "X-Forwarded-For", "10.0.0.1", 403, "from 127.0.0.1", "; hit"},
		} {
			reconfigurePurge(t, e, strings.Fields(tt.networks)...)
			e.Get(page)
			w := e.Do("PURGE", tt.target, "", tt.header, tt.value)
			next := e.Get(page).CacheStatus()
			if w.Status != tt.status || !strings.Contains(w.Body, tt.body) || !strings.Contains(next, tt.next) {
				t.Errorf("%+v: got %d %s, then %s", tt, w.Status, w.Body, next)
			}
		}
	})
}
