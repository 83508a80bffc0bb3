package edge

import (
	"errors"
	"net/http"
	"net/netip"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// warnEvery is the minimum interval between log lines for the same hop error.
const warnEvery = time.Minute

// verifyHop checks the Mirror-Hop header of a request from another edge. A valid signature only supplies the client's
// address and scheme. Without one, the sender is served as an ordinary client. CDN-Loop needs no signature,
// because it can only prevent forwarding.
func (dp *dispatcher) verifyHop(r *http.Request, ex *exchange) {
	fields := r.Header[header.Hop]
	if len(fields) == 0 {
		return
	}
	ex.waits = r.ProtoAtLeast(1, 1) // the sender's timeout applies even if verification fails

	currentKeys := dp.hopKeys
	if currentKeys == nil {
		dp.metrics.Hop("unsigned")
		return
	}
	keys, field := currentKeys(), fields[0]
	if len(fields) > 1 {
		field = ""
	}
	hop, err := keys.Verify(field, fetch.AskedOf(r), ex.start)
	if errors.Is(err, fetch.ErrHopUnsigned) && keys.None() && fromLoopback(r) {
		err = nil
	}
	if err != nil {
		dp.rejectHop(r, ex, err)
		return
	}
	dp.metrics.Hop("believed")
	ex.hop, ex.hops = hop, max(ex.hops, 1)
	if hop.Client.IsValid() {
		ex.client = hop.Client
	}
}

// maxHops returns how many edges the request may have passed. The hop to a shield is extra, because it is the last.
func (ex *exchange) maxHops() int {
	if ex.lastHop {
		return fetch.MaxHops + 1
	}
	return fetch.MaxHops
}

// rejectHop counts an invalid hop and logs it at a limited rate.
func (dp *dispatcher) rejectHop(r *http.Request, ex *exchange, err error) {
	result, about := "form", r.RemoteAddr
	skew, isSkewed := errors.AsType[*fetch.SkewError](err)

	switch {
	case isSkewed:
		result, about = "clock", skew.Node
	case errors.Is(err, fetch.ErrHopUnsigned):
		result = "unsigned"
	case errors.Is(err, fetch.ErrHopSignature):
		result = "signature"
	}
	dp.metrics.Hop(result)

	key := result
	if skew != nil { // the name is signed, so the number of keys is bounded
		key += " " + skew.Node
	}
	if _, logged := dp.warned.Get(key, ex.start); logged {
		return
	}
	dp.warned.Put(key, true, ex.start.Add(warnEvery), ex.start)
	if skew != nil {
		dp.logger.Warn("ignored a hop signature because the clocks differ; set the clock on both nodes", "node", about,
			"ahead", skew.By)
		return
	}
	dp.logger.Warn("ignored an invalid hop signature; if the sender is an edge, its gossip key file differs", "from",
		about, "why", err)
}

func fromLoopback(r *http.Request) bool {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	return err == nil && peer.Addr().Unmap().IsLoopback()
}
