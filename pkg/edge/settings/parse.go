package settings

import (
	"fmt"
	"net"
	"net/netip"
	"strings"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/admintoken"
	"mirrornet/pkg/protocol/region"
)

// A reportFunc records a problem with a field.
type reportFunc func(field, format string, args ...any)

// parse converts doc to a Config and returns the problems of the settings that matter. doc must be clean.
func (doc *document) parse(matters func(path string) bool) (Config, Errors) {
	doc.setACMEListener()
	written := *doc
	doc.fillEmpty()

	c := Config{
		Node:          doc.Node,
		Region:        region.Name(doc.Region),
		Regions:       doc.Regions,
		State:         doc.State,
		HTTP:          doc.Listen.HTTP,
		Admin:         doc.Admin.Listen,
		Advertise:     strings.TrimSuffix(doc.Advertise, "/"),
		Memcached:     doc.Cache.Memcached,
		GeoDatabase:   doc.Geo.Database,
		ASNDatabase:   doc.Geo.ASNDatabase,
		Join:          doc.Gossip.Join,
		GossipKeyFile: doc.Gossip.KeyFile,
		OriginKeyFile: doc.OriginKeyFile,
		NoFastPath:    !doc.FastPath,
		NoBBR:         !doc.Listen.BBR,
		AccessLog:     doc.AccessLog,
		Catalogue:     edge.Mode(doc.Catalogue),

		OperatorKeyFile:       doc.Operator.KeyFile,
		OperatorPublicKeyFile: doc.Operator.PublicKeyFile,

		values:          written.values(),
		answerSet:       written.Timeouts.Answer != "",
		unsafeAnswerSet: written.Timeouts.UnsafeAnswer != "",
	}
	var problems Errors
	report := func(field, format string, args ...any) {
		if e := Errorf(field, format, args...); matters(e.Path) {
			problems = append(problems, e)
		}
	}
	for _, f := range []struct{ path, value, example string }{{"node", doc.Node, "asia-1"},
		{"region", doc.Region, "asia"},
		{"regions", doc.Regions, "./regions"}, {"listen.http", doc.Listen.HTTP, "0.0.0.0:8080"}} {
		if f.value == "" && !doc.standalone() {
			report(f.path, "is required; write one like %s", f.example)
		}
	}
	if doc.Listen.HTTP != "" {
		if _, port, err := net.SplitHostPort(doc.Listen.HTTP); err != nil || !validPort(port) {
			report("listen.http", "%q is not an address with a port; write one like 0.0.0.0:8080", doc.Listen.HTTP)
		}
	}
	doc.https(&c, report)
	doc.dns(&c, report)
	doc.protocols(&c, report)
	c.Timeouts = doc.Timeouts.parse(report)
	c.Limits = doc.Limits.parse(report)
	c.Tracing = doc.Tracing.parse(report)
	if doc.Region != "" && !c.Region.Valid() {
		report("region", "%q cannot name a region; write a lower-case name like asia", doc.Region)
	}
	doc.files(&c, report)
	doc.origins(&c, report)
	doc.datasets(&c, report)
	doc.geo(&c, report)
	doc.cacheDisk(&c, written.Cache.DiskSize != "", report)
	doc.cacheFiles(&c, report)
	doc.cache(&c, report)
	doc.cacheRules(&c, report)
	doc.cacheNetwork(&c, report)
	c.TrustedProxies = parsePrefixes("trusted_proxies", doc.TrustedProxies, report)
	doc.gossip(&c, report)
	doc.invite(&c, report)
	doc.advertise(&c, report)
	doc.admin(&c, report)
	doc.accessLog(&c, report)
	for _, clash := range doc.clashes() {
		report(clash.field, "%s is taken by %s; give each listener a port of its own", clash.address, named(clash.other))
	}
	return c, problems
}

func (doc *document) cache(c *Config, report reportFunc) {
	var err error
	if c.Memory, err = parseSize(doc.Cache.Memory); err != nil {
		report("cache.memory", "%v", err)
	} else if c.Memory == 0 && len(c.Memcached) == 0 && c.Disk == "" {
		report("cache.memory", "0 without %s or %s leaves no cache; give one of them",
			named("cache.memcached"), named("cache.disk"))
	}
	c.Memcached = nil
	for i, server := range doc.Cache.Memcached {
		if err := checkMemcached(server); err != nil {
			report(fmt.Sprintf("cache.memcached[%d]", i), "%v", err)
			continue
		}
		c.Memcached = append(c.Memcached, server)
	}
}

func (doc *document) advertise(c *Config, report reportFunc) {
	if doc.Advertise != "" {
		if _, err := httpURL(doc.Advertise); err != nil {
			report("advertise", "%v", err)
		}
	} else if host, _, err := net.SplitHostPort(doc.Listen.HTTP); err == nil {
		if ip, err := netip.ParseAddr(host); err == nil && !ip.IsUnspecified() {
			c.Advertise = "http://" + doc.Listen.HTTP
		} else if c.Gossip.IsValid() {
			report("advertise", "is required when %s names no single address; "+
				"write the URL at which other edges reach this node, like http://198.51.100.7:8080", named("listen.http"))
		}
	}
}

func (doc *document) admin(c *Config, report reportFunc) {
	if doc.Admin.Listen != "" {
		if _, port, err := net.SplitHostPort(doc.Admin.Listen); err != nil || !validPort(port) {
			report("admin.listen", "%q is not an address with a port; write one like 127.0.0.1:9080", doc.Admin.Listen)
		}
	}
	if doc.Admin.TokenFile != "" {
		token, err := admintoken.Read(doc.Admin.TokenFile)
		if err != nil {
			report("admin.token_file", "%v", err)
		}
		c.Token, c.TokenFile = token, doc.Admin.TokenFile
	}
	c.GuardReads = doc.Admin.GuardReads
}
