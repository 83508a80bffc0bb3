package edge

import (
	"bytes"
	"net/http"
	"net/netip"
	"unsafe"

	"mirrornet/pkg/transport/fastpath"
)

// logRequest logs a request that net/http served.
func (dp *dispatcher) logRequest(r *http.Request, ex *exchange) {
	// Nodes and balancers probe several times a second. Their lines would fill the disk, and count as users.
	hasSucceeded := ex.outcome.Status == http.StatusOK || ex.outcome.Status == http.StatusNoContent
	if r.URL.Path == HealthPath && hasSucceeded {
		return
	}

	o := ex.outcome
	o.Protocol = r.Proto
	o.Referer = cutForLog(r.Referer())
	o.UserAgent = cutForLog(r.UserAgent())

	if !o.Client.IsValid() {
		peer, _ := netip.ParseAddrPort(r.RemoteAddr)
		o.Peer = normalizeAddr(peer.Addr())
	}
	dp.access.Log(&o)
}

// logResponse notes the sender of a fast-path response, and logs the response without allocating.
func (al *aliases) logResponse(hit *fastpath.Hit) {
	if !al.clients.watch.Paused() {
		al.watchSender(hit.Client, hit.Head)
	}

	template := hit.Alias.Data.(*aliasMetrics).outcome
	if template == nil || !al.access.Enabled() {
		return
	}
	o := *template
	o.Start = al.now()
	o.Client = al.clients.at(hit.Client)
	o.Peer = normalizeAddr(hit.Client.Addr())
	o.Bytes = hit.Bytes
	o.Country = al.locator.Locate(o.Client).Country
	o.Target, o.Protocol, o.Referer = loggedFields(hit.Head)
	o.UserAgent = cutForLog(asString(hit.UserAgent))
	al.access.Log(&o)
}

// loggedFields reads a request head that the fast path has validated. The results share the memory of head.
func loggedFields(head []byte) (target, protocol, referer string) {
	text := func(b []byte) string { return asString(bytes.Trim(b, " \t\r")) }

	line, head, _ := bytes.Cut(head, []byte("\n"))
	last := bytes.LastIndexByte(line, ' ')
	target, protocol = text(line[bytes.IndexByte(line, ' '):last]), text(line[last:])
	for len(head) > 0 && referer == "" {
		line, head, _ = bytes.Cut(head, []byte("\n"))
		if hasPrefixFold(line, "referer:") {
			referer = text(line[len("referer:"):])
		}
	}
	return target, protocol, cutForLog(referer)
}

// asString returns a part of a fast-path request without a copy. The result must not outlive the request.
func asString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// maxLogged is the number of bytes that are logged of a header field, so that a client cannot fill the disk with it.
const maxLogged = 512

func cutForLog(value string) string { return value[:min(len(value), maxLogged)] }
