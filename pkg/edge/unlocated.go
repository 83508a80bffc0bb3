package edge

import (
	"net/http"
	"net/netip"

	"mirrornet/pkg/route/unlocated"
)

// Unlocated returns the share of recent requests whose client has no location, and the likely cause. Both are zero
// unless that is over 90% of at least 200 requests. The cause holds addresses, so only operators may see it.
func (e *Edge) Unlocated() (share float64, cause unlocated.Cause) {
	known := unlocated.Routing{Map: e.topology.Snapshot().Map, Locate: e.deps.Locator.Locate, Trusted: e.clients.isProxy}
	return e.clients.watch.Judge(known, e.deps.Now())
}

// watchSender notes who sent a request, if it is a client's. An open network page refreshes itself with part=live.
func (dp *dispatcher) watchSender(r *http.Request, ex *exchange) {
	if dp.clients.watch.Paused() || ex.hops > 0 || isNodePath(r.URL.Path) {
		return
	}
	if isPage(r.URL.Path) && r.URL.Query().Get("part") == "live" {
		return
	}

	from := unlocated.Sender{Addr: ex.client, Role: unlocated.Peer}
	if ex.viaProxy && ex.client.IsValid() {
		from.Role = unlocated.Named
	} else if ex.viaProxy {
		from = unlocated.Sender{Addr: parseAddress(r.RemoteAddr), Role: unlocated.Proxy}
	}

	dp.clients.watch.Add(from, r.Header, ex.start)
}

// watchSender notes who got a hit of the fast path. The fast path gives port 0 to a client that a proxy has named.
func (al *aliases) watchSender(peer netip.AddrPort, head []byte) {
	from := unlocated.Sender{Addr: normalizeAddr(peer.Addr()), Role: unlocated.Peer}
	if peer.Port() == 0 {
		from.Role = unlocated.Named
	} else if al.clients.trustsPeer(peer) {
		from.Role = unlocated.Proxy
	}

	al.clients.watch.AddHead(from, head, al.now())
}
