package dns

import (
	"context"
	"log/slog"
	"net/netip"
	"time"

	"github.com/miekg/dns"
)

// A worker serves one query at a time and reuses its buffers.
type worker struct {
	*Server
	counts   *counts
	query    query
	response response
	records  records
	lower    [maxName + 1]byte
	out      []byte
}

func (s *Server) worker(c *counts) *worker {
	return &worker{Server: s, counts: c, out: make([]byte, 2048)}
}

// admission is what the rate limit does with a query.
type admission uint8

const (
	admitted  admission = iota // it gets a full response
	sentToTCP                  // it gets a truncated response without answers, but with a new cookie if it had one
	dropped                    // it gets no response
)

// respond returns the response to a packet, or nil if none is to be sent. The result is valid until the next call.
// The sender's address from may be spoofed, unless the query came over TCP or has a valid cookie.
func (w *worker) respond(packet []byte, from netip.Addr, tcp bool, now time.Time) []byte {
	q, r := &w.query, &w.response
	rcode, deservesReply := q.parse(packet)
	if !deservesReply {
		w.counts.ignored.Add(1)
		return nil
	}

	verdict := w.admit(from, tcp, now)
	if verdict == dropped {
		w.counts.dropped.Add(1)
		return nil
	}

	r.reset(q, rcode)
	switch {
	case verdict == sentToTCP:
		w.counts.sentToTCP.Add(1)
		r.Truncated = true
	case rcode != dns.RcodeSuccess:
		// The query is malformed or unsupported, and the sender gets only the error.
	case q.question == nil:
		// The sender only asks for a cookie.
	default:
		w.resolve(r, from)
	}
	if q.edns {
		r.Extra = append(r.Extra, w.opt(r, from, now))
	}

	out, err := w.pack(r, tcp)
	if err != nil {
		w.Logger.Error("dns: cannot encode a response", "name", r.name, "error", err)
		return nil
	}

	w.counts.query(q.qtype, q.question != nil, r.Rcode, tcp)
	if w.Logger.Enabled(context.Background(), slog.LevelDebug) {
		w.log(r, from, tcp, len(out))
	}
	return out
}

// admit counts the parsed query against the rate limit of its sender's block. The limit protects a victim whose
// address an attacker has spoofed.
func (w *worker) admit(from netip.Addr, tcp bool, now time.Time) admission {
	q := &w.query

	// TCP or a valid cookie proves that the address is not spoofed.
	if tcp {
		return admitted
	}
	if q.cookie != nil && w.cookies.good(q.cookie, from, now) {
		return admitted
	}

	withinLimit := w.limit.Load().take(from, now)
	if withinLimit {
		return admitted
	}

	// Real resolvers may share the victim's block, so some queries get a small response that makes them retry over TCP.
	// The ID serves as a coin: half of a resolver's random IDs are odd. An attacker can choose odd IDs only, and then
	// has every query answered in this way.
	if q.id%2 == 1 {
		return sentToTCP
	}
	return dropped
}

func (w *worker) log(r *response, from netip.Addr, tcp bool, size int) {
	attrs := []any{
		"client", from.String(), "name", r.name, "type", dns.Type(r.q.qtype).String(),
		"rcode", rcodeName(r.Rcode), "tcp", tcp, "bytes", size,
	}
	if s := r.q.subnet; s.bits > 0 {
		attrs = append(attrs, "subnet", netip.PrefixFrom(s.addr, int(s.bits)).String(), "scope", r.scope)
	}
	w.Logger.Debug("dns query", attrs...)
}
