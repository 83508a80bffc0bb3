package region

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// WithoutReplicas returns r as an announcement or an invitation may describe it. A member must not choose the origins
// of another node.
func (r Region) WithoutReplicas() Region {
	r.Replicas = nil
	return r
}

// HasReplicasKey reports whether a region file has the key replicas, even with an empty list.
func HasReplicasKey(file []byte) bool {
	p, _ := parseRegion("", "", file)
	_, has := p.at["replicas"]
	return has
}

// ReplicasAfter returns the replicas that follow a node's own origins: those of its region that origins lacks.
func (m *Map) ReplicasAfter(origins []Origin, name Name) []Origin {
	r, _ := m.Region(name)

	return slices.DeleteFunc(slices.Clone(r.Replicas), func(replica Origin) bool {
		return slices.ContainsFunc(origins, replica.SameServer)
	})
}

// SameServer reports whether o and other name one server. Virtual hosts at one address are different servers.
func (o Origin) SameServer(other Origin) bool { return o.server() == other.server() }

// server spells all names of a server alike.
func (o Origin) server() [4]string {
	authority := func(host string) string {
		u := url.URL{Host: host}
		usualPort := map[string]string{"http": "80", "https": "443"}[o.URL.Scheme]
		return strings.ToLower(u.Hostname()) + " " + cmp.Or(u.Port(), usualPort)
	}

	return [4]string{o.URL.Scheme, authority(o.URL.Host), o.URL.Path, authority(cmp.Or(o.Host, o.URL.Host))}
}

// replicas parses a region's replicas. Unlike a dataset's origins, the list may be empty.
func (d *doc) replicas(n *yaml.Node) []Origin {
	if n != nil && n.Kind == yaml.SequenceNode && len(n.Content) == 0 {
		return nil
	}
	return d.origins(n, "replicas")
}
