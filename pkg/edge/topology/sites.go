package topology

import (
	"hash/crc32"
	"net"
	"os"
	"slices"

	"mirrornet/pkg/transport/fetch"
)

// machine tells apart the sites that nodes reach by loopback.
var machine, _ = os.Hostname()

// identifySites returns a number that is equal at nodes that list the same sites, in any order. It is 0 without a site.
func identifySites(origins []originState) (id uint32) {
	for _, o := range origins {
		name, host := o.source.Name, o.source.URL.Hostname()
		if host == "localhost" || net.ParseIP(host).IsLoopback() {
			name += machine
		}
		if o.treatedAsSite {
			id += crc32.ChecksumIEEE([]byte(name))
		}
	}
	return id
}

// SitesBehind identifies the sites at which a request to a source ends. It is 0 if none is known.
func (snap *Snapshot) SitesBehind(s fetch.Source) uint32 {
	switch {
	case s.Kind == fetch.Origin:
		return snap.sites
	case snap.Dataset == "":
		return snap.facts[s.Name].Sites
	}
	return snap.announced[s.Name].Sites
}

// LacksOrigin reports whether all origins of a node fail their probes. An origin stands for this node.
func (snap *Snapshot) LacksOrigin(s fetch.Source) bool {
	if s.Kind == fetch.Origin {
		return snap.ownOrigins().None
	}
	return snap.noOrigin(Member{Node: s.Name})
}

// Spares returns the sources that have working origins, and other ones than a waiting source has.
func (snap *Snapshot) Spares(sources []fetch.Source, waiting fetch.Source) []fetch.Source {
	return slices.DeleteFunc(slices.Clone(sources), func(s fetch.Source) bool {
		return snap.LacksOrigin(s) || snap.SitesBehind(s) == snap.SitesBehind(waiting)
	})
}
