package gossip

import (
	"mirrornet/pkg/util/keyfile"
	"time"
)

// Distance returns the round-trip time between two nodes. If one is this node and has pinged the other, the time is
// measured. Otherwise it is estimated from coordinates. The result is 0 if the time is unknown or a equals b.
func (g *Gossip) Distance(a, b string) time.Duration {
	if a == b {
		return 0
	}
	if b == g.conf.Node {
		a, b = b, a
	}
	if a == g.conf.Node {
		if rtt := g.members.roundTrip(b); rtt > 0 {
			return rtt
		}
		a = ""
	}
	return g.coordinates.between(a, b)
}

// Keys returns the fingerprints of the current keys, starting with the encryption key. It returns nil for plaintext
// gossip.
func (g *Gossip) Keys() []string {
	if g.ring == nil {
		return nil
	}
	g.ringMu.Lock()
	defer g.ringMu.Unlock()
	var all []string
	for _, k := range g.ring.GetKeys() {
		all = append(all, keyfile.Fingerprint(k))
	}
	return all
}
