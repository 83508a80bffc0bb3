package settings

import (
	"cmp"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
)

// The defaults of an edge without region files. edge init proposes them too.
const (
	DefaultRegion = "local"
	DefaultHTTP   = ":8080"
	DefaultAdmin  = "127.0.0.1:9080"
	DefaultFile   = "edge.yaml"
)

// loopbackHTTP replaces DefaultHTTP for an edge that serves only its own machine.
const loopbackHTTP = "127.0.0.1:8080"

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

	// An edge at another address may be the machine's second one, so it leaves the default admin port to the first.
	hasDefaultPort := slices.Contains([]string{"", DefaultHTTP, "0.0.0.0:8080", "[::]:8080"}, doc.Listen.HTTP)
	if hasDefaultPort && len(doc.Origins)+len(doc.Files) > 0 && !adminChosen {
		doc.Admin.Listen = DefaultAdmin
	}

	doc.Node = cmp.Or(doc.Node, DefaultNode())
	doc.Region = cmp.Or(doc.Region, DefaultRegion)
	doc.Listen.HTTP = cmp.Or(doc.Listen.HTTP, doc.defaultHTTP())
}

// defaultHTTP returns the address of a single edge that has no listen.http.
func (doc *document) defaultHTTP() string {
	// The key lets the origin tell clients apart, so the operator expects those of other machines.
	if doc.OriginKeyFile != "" {
		return DefaultHTTP
	}

	// The operator expects other machines, by HTTPS or through a balancer.
	httpsHost, _, _ := net.SplitHostPort(doc.Listen.HTTPS.Listen)
	opensHTTPS := doc.Listen.HTTPS.Listen != "" && !loopback(httpsHost)
	if opensHTTPS || len(doc.Listen.ProxyProtocol) > 0 {
		return DefaultHTTP
	}

	// Other machines cannot read such sources, and the edge must not change that unasked.
	sources := slices.Concat(doc.Origins, doc.Files)
	if len(sources) > 0 && !slices.ContainsFunc(sources, isRemoteSource) {
		return loopbackHTTP
	}
	return DefaultHTTP
}

// isRemoteSource reports whether an item of origins or files names another host than loopback.
func isRemoteSource(item string) bool {
	_, address, _ := strings.Cut(item, "://") // a dataset's name may precede the URL
	address, _, _ = strings.Cut(address, "#")

	u, err := url.Parse("//" + strings.TrimSpace(address))
	if err != nil {
		return true
	}

	// A connection to 0.0.0.0 or [::] leads to loopback.
	host := strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))
	isLocal := loopback(host) || strings.HasSuffix(host, ".localhost") || net.ParseIP(host).IsUnspecified()
	return !isLocal
}

// LoadRegions reads the region files. Without a regions folder, it returns the map of a single edge.
func (c Config) LoadRegions() (*region.Map, error) {
	if c.Regions == "" {
		return region.StandaloneWith(c.Region, c.Files.Sites), nil
	}
	return region.Load(c.Regions)
}
