package settings

import (
	"fmt"
	"net"
	"net/netip"
	"strings"

	"mirrornet/pkg/cli"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/region"
	"mirrornet/pkg/textfile"
)

// A reportFunc records a problem with a field.
type reportFunc func(field, format string, args ...any)

// parse converts s to a Config and returns every problem that it finds.
func (s *document) parse() (Config, cli.Problems) {
	s.clean()
	c := Config{
		Node:          s.Node,
		Region:        region.Name(s.Region),
		Regions:       s.Regions,
		State:         s.State,
		HTTP:          s.Listen.HTTP,
		Admin:         s.Admin.Listen,
		Advertise:     strings.TrimSuffix(s.Advertise, "/"),
		Memcached:     s.Cache.Memcached,
		GeoDatabase:   s.Geo.Database,
		ASNDatabase:   s.Geo.ASNDatabase,
		Join:          s.Gossip.Join,
		GossipKeyFile: s.Gossip.KeyFile,
		OriginKeyFile: s.OriginKeyFile,
		NoFastPath:    !s.FastPath,
		AccessLog:     s.AccessLog,
		Catalogue:     edge.Mode(s.Catalogue),

		OperatorKeyFile:       s.Operator.KeyFile,
		OperatorPublicKeyFile: s.Operator.PublicKeyFile,
	}
	var problems cli.Problems
	report := func(field, format string, args ...any) {
		problems = append(problems, adviseUngrouped(field+": "+fmt.Sprintf(format, args...)))
	}
	for _, f := range []struct{ path, value, example string }{{"node", s.Node, "asia-1"}, {"region", s.Region, "asia"},
		{"regions", s.Regions, "./regions"}, {"listen.http", s.Listen.HTTP, "0.0.0.0:8080"}} {
		if f.value == "" && !s.standalone() {
			report(f.path, "is required; write one like %s", f.example)
		}
	}
	if s.Listen.HTTP != "" {
		if _, port, err := net.SplitHostPort(s.Listen.HTTP); err != nil || !validPort(port) {
			report("listen.http", "%q is not an address with a port; write one like 0.0.0.0:8080", s.Listen.HTTP)
		}
	}
	s.https(&c, report)
	s.dns(&c, report)
	s.protocols(&c, report)
	s.timeouts(&c, report)
	c.Limits = s.Limits.parse(report)
	c.Tracing = s.Tracing.parse(report)
	if s.Region != "" && !c.Region.Valid() {
		report("region", "%q cannot name a region; write a lower-case name like asia", s.Region)
	}
	s.origins(&c, report)
	s.datasets(&c, report)
	s.geo(&c, report)
	s.cacheDisk(&c, report)
	s.cache(&c, report)
	s.cacheRules(&c, report)
	s.cacheNetwork(&c, report)
	c.TrustedProxies = parsePrefixes("trusted_proxies", s.TrustedProxies, report)
	s.gossip(&c, report)
	s.invite(&c, report)
	s.advertise(&c, report)
	s.admin(&c, report)
	s.accessLog(&c, report)
	for _, clash := range s.clashes() {
		report(clash.field, "%s is taken by %s; give each listener a port of its own", clash.address, clash.other)
	}
	return c, problems
}

func (s *document) cache(c *Config, report reportFunc) {
	var err error
	if c.Memory, err = parseSize(s.Cache.Memory); err != nil {
		report("cache.memory", "%v", err)
	} else if c.Memory == 0 && len(c.Memcached) == 0 && c.Disk == "" {
		report("cache.memory", "0 without cache.memcached or cache.disk leaves no cache; give one of them")
	}
	c.Memcached = nil
	for i, server := range s.Cache.Memcached {
		if err := checkMemcached(server); err != nil {
			report(fmt.Sprintf("cache.memcached[%d]", i), "%v", err)
			continue
		}
		c.Memcached = append(c.Memcached, server)
	}
}

func (s *document) advertise(c *Config, report reportFunc) {
	if s.Advertise != "" {
		if _, err := httpURL(s.Advertise); err != nil {
			report("advertise", "%v", err)
		}
	} else if host, _, err := net.SplitHostPort(s.Listen.HTTP); err == nil {
		if ip, err := netip.ParseAddr(host); err == nil && !ip.IsUnspecified() {
			c.Advertise = "http://" + s.Listen.HTTP
		} else if c.Gossip.IsValid() {
			report("advertise", "is required when listen.http names no single address; "+
				"write the URL at which other edges reach this node, like http://198.51.100.7:8080")
		}
	}
}

func (s *document) admin(c *Config, report reportFunc) {
	if s.Admin.Listen != "" {
		host, port, err := net.SplitHostPort(s.Admin.Listen)
		ip, ipErr := netip.ParseAddr(host)
		switch {
		case err != nil || !validPort(port):
			report("admin.listen", "%q is not an address with a port; write one like 127.0.0.1:9080", s.Admin.Listen)
		case s.Admin.TokenFile == "" && !(host == "localhost" || (ipErr == nil && ip.IsLoopback())):
			report("admin.token_file", "is required since admin.listen %s is not loopback; "+
				"write the path of a file that holds a long random text", s.Admin.Listen)
		}
	}
	if s.Admin.TokenFile != "" {
		token, err := ReadToken(s.Admin.TokenFile)
		if err != nil {
			report("admin.token_file", "%v", err)
		}
		c.Token, c.TokenFile = token, s.Admin.TokenFile
	}
	c.GuardReads = s.Admin.GuardReads
	if c.GuardReads && s.Admin.TokenFile == "" {
		report("admin.guard_reads",
			"needs a token; write the path of a file that holds a long random text as admin.token_file")
	}
}

// ReadToken reads the file of an admin token.
func ReadToken(file string) (string, error) {
	text, err := textfile.Read(file)
	if err != nil {
		return "", err
	}

	token := strings.TrimSpace(string(text))
	if len(token) < 16 {
		return "", fmt.Errorf("%s holds fewer than 16 characters; write a longer random text", file)
	}
	return token, nil
}
