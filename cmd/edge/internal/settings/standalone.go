package settings

import (
	"cmp"
	"os"
	"strings"

	"mirrornet/pkg/region"
)

// The defaults of an edge without region files. edge init proposes them too.
const (
	DefaultRegion = "local"
	DefaultHTTP   = ":8080"
	DefaultAdmin  = "127.0.0.1:9080"
	DefaultFile   = "edge.yaml"
)

// maxNodeName is the length limit that gossip sets for node names.
const maxNodeName = 64

// DefaultNode returns this machine's hostname as a node name.
func DefaultNode() string {
	host, _ := os.Hostname()
	return NodeName(host)
}

// NodeName converts a hostname to a node name. The result starts with a letter, so it is a token in Cache-Status.
func NodeName(hostname string) string {
	words := strings.FieldsFunc(strings.ToLower(hostname), func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '.' && r != '_'
	})
	name := strings.Trim(strings.Join(words, "-"), "-._")
	if name == "" || name[0] < 'a' {
		name = "edge-" + name
	}
	return strings.TrimRight(name[:min(len(name), maxNodeName)], "-._")
}

// standalone reports whether the node can run without region files. Gossip and DNS need the regions' URLs.
func (doc *document) standalone() bool {
	return doc.Regions == "" && doc.Gossip.Listen == "" && len(doc.Gossip.Join) == 0 && doc.Listen.DNS.Listen == ""
}

// setStandaloneDefaults fills in the settings that only a network requires. adminChosen means that an empty
// admin.listen may be deliberate.
func (doc *document) setStandaloneDefaults(adminChosen bool) {
	if !doc.standalone() {
		return
	}
	// An edge on another port may be the machine's second one, so it leaves the default admin port to the first.
	if doc.Listen.HTTP == "" && len(doc.Origins)+len(doc.Files) > 0 && !adminChosen {
		doc.Admin.Listen = DefaultAdmin
	}
	doc.Node = cmp.Or(doc.Node, DefaultNode())
	doc.Region = cmp.Or(doc.Region, DefaultRegion)
	doc.Listen.HTTP = cmp.Or(doc.Listen.HTTP, DefaultHTTP)
}

// LoadRegions reads the region files. Without a regions folder, it returns the map of a single edge.
func (c Config) LoadRegions() (*region.Map, error) {
	if c.Regions == "" {
		return region.StandaloneWith(c.Region, c.Files.Sites), nil
	}
	return region.Load(c.Regions)
}
