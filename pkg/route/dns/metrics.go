package dns

import (
	"sync/atomic"

	"github.com/miekg/dns"
)

// counts holds one worker's counters. Separate counters avoid contention between cores.
type counts struct {
	queries   [len(types) + 1][2]atomic.Uint64 // by type; over UDP, TCP
	answers   [len(rcodes) + 1]atomic.Uint64
	ignored   atomic.Uint64
	sentToTCP atomic.Uint64
	dropped   atomic.Uint64
	truncated atomic.Uint64
	panics    atomic.Uint64
	_         [64]byte
}

// The types and response codes that have their own metric label. The rest are labelled "other".
var (
	types = [...]uint16{dns.TypeA, dns.TypeAAAA, dns.TypeNS, dns.TypeSOA, dns.TypeANY, dns.TypeHTTPS, dns.TypeTXT,
		dns.TypeCAA}
	rcodes = [...]int{dns.RcodeSuccess, dns.RcodeFormatError, dns.RcodeServerFailure, dns.RcodeNameError,
		dns.RcodeNotImplemented, dns.RcodeRefused, dns.RcodeBadVers}
)

func (c *counts) query(qtype uint16, asked bool, rcode int, tcp bool) {
	i, over := len(types), 0
	for j, t := range types {
		if asked && t == qtype {
			i = j
		}
	}
	if tcp {
		over = 1
	}
	c.queries[i][over].Add(1)
	i = len(rcodes)
	for j, r := range rcodes {
		if r == rcode {
			i = j
		}
	}
	c.answers[i].Add(1)
}

// Counters is a metrics registry. Each metric has a name, a help text, constant labels and a function that returns its
// value.
type Counters interface {
	Counter(name, help string, labels map[string]string, value func() float64)
	Gauge(name, help string, labels map[string]string, value func() float64)
}

// Publish registers the Server's metrics.
func (s *Server) Publish(to Counters) {
	sum := func(of func(*counts) *atomic.Uint64) func() float64 {
		return func() (n float64) {
			for i := range s.counts {
				n += float64(of(&s.counts[i]).Load())
			}
			return n
		}
	}

	for i := range len(types) + 1 {
		for over, transport := range [2]string{"udp", "tcp"} {
			label := "other"
			if i < len(types) {
				label = dns.TypeToString[types[i]]
			}
			to.Counter("mirrornet_dns_queries_total", "DNS queries that were answered, by type.", map[string]string{
				"type": label, "transport": transport,
			},
				sum(func(c *counts) *atomic.Uint64 { return &c.queries[i][over] }))
		}
	}

	for i := range len(rcodes) + 1 {
		label := "other"
		if i < len(rcodes) {
			label = rcodeName(rcodes[i])
		}
		to.Counter("mirrornet_dns_answers_total", "DNS answers, by response code.", map[string]string{"rcode": label},
			sum(func(c *counts) *atomic.Uint64 { return &c.answers[i] }))
	}

	const limited = "DNS queries over the rate limit: sent to TCP or dropped."
	to.Counter("mirrornet_dns_limited_total", limited, map[string]string{"result": "tcp"},
		sum(func(c *counts) *atomic.Uint64 { return &c.sentToTCP }))
	to.Counter("mirrornet_dns_limited_total", limited, map[string]string{"result": "none"},
		sum(func(c *counts) *atomic.Uint64 { return &c.dropped }))

	to.Counter("mirrornet_dns_truncated_total", "DNS responses truncated to fit UDP.", nil,
		sum(func(c *counts) *atomic.Uint64 { return &c.truncated }))
	to.Counter("mirrornet_dns_ignored_total", "Packets that were not DNS queries.", nil,
		sum(func(c *counts) *atomic.Uint64 { return &c.ignored }))
	to.Counter("mirrornet_dns_panics_total", "DNS queries that caused a panic.", nil,
		sum(func(c *counts) *atomic.Uint64 { return &c.panics }))
	to.Gauge("mirrornet_dns_connections", "DNS clients connected over TCP.", nil, func() float64 {
		return float64(s.connections.Load())
	})
}

// rcodeName returns the name of a response code. miekg/dns calls 16 BADSIG, which applies only to TSIG records.
func rcodeName(rcode int) string {
	if rcode == dns.RcodeBadVers {
		return "BADVERS"
	}
	return dns.RcodeToString[rcode]
}
