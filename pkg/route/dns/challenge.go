package dns

import (
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

const (
	// challengeLabel is the first label of a DNS-01 record, in wire form (RFC 8555 §8.4).
	challengeLabel = "\x0f_acme-challenge"
	// challengeTTL is short, so that a retry does not meet the previous value in the CA's resolver.
	challengeTTL = time.Second
)

// A challenge holds the TXT values that prove control of a hostname.
type challenge struct {
	host   string
	zone   *zone
	values []string
}

// public reports whether n is a hostname of the network, of a region or of a dataset.
func (n *entry) public() bool { return n != nil && (n.kind == shared || n.kind == regional) }

// refreshChallenges adopts the pending challenges of the network's hostnames.
func (s *Server) refreshChallenges() {
	if s.Challenges == nil {
		return
	}
	names, byName := s.current.Load().names, map[string]challenge{}
	for host, values := range s.Challenges() {
		if wire, ok := wireName(host); ok && names[wire].public() && len(values) > 0 {
			byName[challengeLabel+wire] = challenge{host, names[wire].zone, values}
		}
	}
	s.challenges.Store(&byName)
}

// ServedChallenges returns the part of Config.Challenges that is visible to queries. The values are read-only.
func (s *Server) ServedChallenges() map[string][]string {
	served := map[string][]string{}
	if byName := s.challenges.Load(); byName != nil {
		for _, c := range *byName {
			served[c.host] = c.values
		}
	}
	return served
}

// Hostnames returns the sorted hostnames of the network, its regions and its datasets. They include those of announced
// regions that have left.
func (s *Server) Hostnames() (hosts []string) {
	for wire, n := range s.current.Load().names {
		if n.public() {
			hosts = append(hosts, strings.TrimSuffix(textName(wire), "."))
		}
	}
	slices.Sort(hosts)
	return hosts
}

// resolveChallenge fills in r and returns true if the name has a pending challenge. It hides the name's alias for all
// types, because a CNAME cannot coexist with other records.
func (w *worker) resolveChallenge(r *response, lower []byte) bool {
	byName := w.challenges.Load()
	if byName == nil {
		return false
	}
	c, ok := (*byName)[string(lower)]
	if !ok {
		return false
	}
	r.Authoritative = true
	if r.q.qtype != dns.TypeTXT && r.q.qtype != dns.TypeANY {
		r.Ns = append(r.Ns, w.soa(r, c.zone))
		return true
	}
	for _, value := range c.values {
		r.add(&dns.TXT{Hdr: r.header(dns.TypeTXT, challengeTTL), Txt: []string{value}})
	}
	return true
}
