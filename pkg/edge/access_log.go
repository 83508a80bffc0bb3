package edge

import (
	"bytes"
	"net/http"
	"net/netip"
	"unsafe"

	"mirrornet/pkg/lane"
	"mirrornet/pkg/observe"
)

// logsRequests reports whether an access log is on.
func (c *Config) logsRequests() bool { return c.AccessLog != nil || c.Access.Enabled() }

// logRequest logs a request that net/http served.
func (dp *dispatcher) logRequest(r *http.Request, x *exchange) {
	if dp.AccessLog != nil {
		observe.LogAccess(dp.AccessLog, x.outcome)
	}
	if !dp.Access.Enabled() {
		return
	}
	o := x.outcome
	o.Protocol, o.Referer, o.UserAgent, o.Forwarded = r.Proto, r.Referer(), r.UserAgent(), x.hops > 0
	if !o.Client.IsValid() {
		peer, _ := netip.ParseAddrPort(r.RemoteAddr)
		o.Peer = normalizeAddr(peer.Addr())
	}
	dp.Access.Log(&o)
}

// logHit logs a fast-path response without allocating.
func (al *aliases) logHit(peer netip.AddrPort, a *lane.Alias, head []byte, sent int64) {
	template := a.Data.(*aliasMetrics).outcome
	if template == nil || !al.Access.Enabled() {
		return
	}
	o := *template
	o.Start, o.Client, o.Peer, o.Bytes = al.Now(), al.clients.at(peer), normalizeAddr(peer.Addr()), sent
	o.Country = al.Locator.Locate(o.Client).Country
	o.Target, o.Protocol, o.Referer, o.UserAgent = loggedFields(head)
	al.Access.Log(&o)
}

// loggedFields reads a request head that the lane has validated. The results share the memory of head.
func loggedFields(head []byte) (target, protocol, referer, userAgent string) {
	text := func(b []byte) string {
		b = bytes.Trim(b, " \t\r")
		return unsafe.String(unsafe.SliceData(b), len(b))
	}
	line, head, _ := bytes.Cut(head, []byte("\n"))
	last := bytes.LastIndexByte(line, ' ')
	target, protocol = text(line[bytes.IndexByte(line, ' '):last]), text(line[last:])
	for len(head) > 0 {
		switch line, head, _ = bytes.Cut(head, []byte("\n")); {
		case referer == "" && hasPrefixFold(line, "referer:"):
			referer = text(line[len("referer:"):])
		case userAgent == "" && hasPrefixFold(line, "user-agent:"):
			userAgent = text(line[len("user-agent:"):])
		}
	}
	return target, protocol, referer, userAgent
}
