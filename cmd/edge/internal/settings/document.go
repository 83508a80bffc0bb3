package settings

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"mirrornet/pkg/textfile"
)

// document holds the settings as written, in the shape of edge.yaml.
type document struct {
	Node    string `yaml:"node"`
	Region  string `yaml:"region"`
	Regions string `yaml:"regions"`
	State   string `yaml:"state"`
	Listen  struct {
		HTTP  string `yaml:"http"`
		HTTPS struct {
			Listen   string       `yaml:"listen"`
			CertFile string       `yaml:"cert_file"`
			KeyFile  string       `yaml:"key_file"`
			ACME     acmeSettings `yaml:"acme"`
		} `yaml:"https"`
		DNS dnsSettings `yaml:"dns"`

		HTTP3         string   `yaml:"http3"`
		HTTP3Port     string   `yaml:"http3_port"`
		ProxyProtocol []string `yaml:"proxy_protocol"`
	} `yaml:"listen"`
	Admin struct {
		Listen     string `yaml:"listen"`
		TokenFile  string `yaml:"token_file"`
		GuardReads bool   `yaml:"guard_reads"`
	} `yaml:"admin"`
	Advertise       string      `yaml:"advertise"`
	AdvertiseCAFile string      `yaml:"advertise_ca_file"`
	Addresses       []string    `yaml:"addresses"`
	Origins         originList  `yaml:"origins"`
	Datasets        datasetList `yaml:"datasets"`
	OriginKeyFile   string      `yaml:"origin_key_file"`
	Catalogue       string      `yaml:"catalogue"`
	Cache           struct {
		Memory      string   `yaml:"memory"`
		Memcached   []string `yaml:"memcached"`
		Disk        string   `yaml:"disk"`
		DiskSize    string   `yaml:"disk_size"`
		MaxObject   string   `yaml:"max_object"`
		Spill       string   `yaml:"spill"`
		IgnoreQuery []string `yaml:"ignore_query"`
		PurgeFrom   []string `yaml:"purge_from"`

		Shield        bool   `yaml:"shield"`
		ShieldDetour  string `yaml:"shield_detour"`
		WarmTime      string `yaml:"warm_time"`
		WarmBandwidth string `yaml:"warm_bandwidth"`
	} `yaml:"cache"`
	Geo struct {
		Database    string `yaml:"database"`
		ASNDatabase string `yaml:"asn_database"`
		Update      string `yaml:"update"`
	} `yaml:"geo"`
	Gossip struct {
		Listen    string   `yaml:"listen"`
		Advertise string   `yaml:"advertise"`
		Join      []string `yaml:"join"`
		KeyFile   string   `yaml:"key_file"`
		Label     string   `yaml:"label"`
		Allow     []string `yaml:"allow"`

		LeaveAtStop bool `yaml:"leave_at_stop"`
	} `yaml:"gossip"`
	Invite struct {
		Listen string `yaml:"listen"`
	} `yaml:"invite"`
	Operator        operatorSettings `yaml:"operator"`
	Limits          limitSettings    `yaml:"limits"`
	TrustedProxies  []string         `yaml:"trusted_proxies"`
	FastPath        bool             `yaml:"fast_path"`
	AccessLog       bool             `yaml:"access_log"`
	AccessLogFile   string           `yaml:"access_log_file"`
	AccessLogFormat string           `yaml:"access_log_format"`
	Timeouts        timeoutSettings  `yaml:"timeouts"`
	Tracing         tracingSettings  `yaml:"tracing"`
}

// A setting describes one field of a document. Its path in edge.yaml (cache.memory) determines its flag
// (--cache-memory) and its environment variable (EDGE_CACHE_MEMORY).
type setting struct {
	path  string
	value any  // *string, *[]string or *bool
	file  bool // the value is a file path
	help  string
}

func (s *document) all() []setting {
	return append([]setting{
		{"node", &s.Node, false, "name of this node, unique in the network"},
		{"region", &s.Region, false, "region that this node belongs to"},
		{"regions", &s.Regions, true, "folder of the region files"},
		{"state", &s.State, true, "folder that keeps the known nodes, the endpoint catalogue and drains across restarts"},
		{"listen.http", &s.Listen.HTTP, false, "address of the public HTTP listener"},
		{"listen.https.listen", &s.Listen.HTTPS.Listen, false, "address of the public HTTPS listener; empty disables it"},
		{"listen.https.cert_file", &s.Listen.HTTPS.CertFile, true,
			"PEM file with the certificate and its chain, reloaded when it changes"},
		{"listen.https.key_file", &s.Listen.HTTPS.KeyFile, true, "PEM file with the certificate's private key"},
		{"listen.https.acme.email", &s.Listen.HTTPS.ACME.Email, false,
			"contact address for the certificate authority; enables automatic certificates and accepts its terms"},
		{"listen.https.acme.directory", &s.Listen.HTTPS.ACME.Directory, false, "ACME directory URL; default Let's Encrypt"},
		{"listen.https.acme.ca_file", &s.Listen.HTTPS.ACME.CAFile, true,
			"PEM file with extra certificate authorities for HTTPS to the ACME directory"},
		{"listen.https.acme.eab_key_id", &s.Listen.HTTPS.ACME.EABKeyID, false, "key ID for external account binding"},
		{"listen.https.acme.eab_key_file", &s.Listen.HTTPS.ACME.EABKeyFile, true, "file with that binding's HMAC key"},
		{"listen.https.acme.profile", &s.Listen.HTTPS.ACME.Profile, false, "certificate profile, such as shortlived"},
		{"listen.http3", &s.Listen.HTTP3, false, "serve HTTP/3 on the HTTPS port: auto (default), true or false"},
		{"listen.http3_port", &s.Listen.HTTP3Port, false, "public UDP port of HTTP/3; default the public HTTPS port"},
		{"listen.proxy_protocol", &s.Listen.ProxyProtocol, false, "networks whose PROXY protocol header is trusted"},
		{"admin.listen", &s.Admin.Listen, false, "address of the admin listener; empty disables it"},
		{"admin.token_file", &s.Admin.TokenFile, true,
			"file with the admin token; required unless the admin listener is on loopback"},
		{"admin.guard_reads", &s.Admin.GuardReads, false, "require the admin token for reads too, except /livez and /readyz"},
		{"advertise", &s.Advertise, false,
			"URL at which other edges reach this node; for https, they must trust its certificate"},
		{"advertise_ca_file", &s.AdvertiseCAFile, true,
			"PEM file with extra certificate authorities for HTTPS to edges and origins"},
		{"addresses", &s.Addresses, false, "public IP addresses of this node, for DNS and redirects"},
		{"origins", (*[]string)(&s.Origins), false,
			"URLs of the origins, in order of preference; options: URL#host=H#path_prefix=/P#health_path=/P#timeout=5s"},
		{"datasets", (*[]string)(&s.Datasets), false,
			"this node's own origins for datasets of network.yaml, each as NAME=URL, with the options of origins"},
		{"origin_key_file", &s.OriginKeyFile, true,
			"file with the keys of origin serve --edge-key-file; lets origins limit each client instead of this node"},
		{"catalogue", &s.Catalogue, false,
			"auto (default) derives cache keys from the origin's endpoint catalogue; none caches any HTTP API"},
		{"cache.memory", &s.Cache.Memory, false, "size of the in-memory cache; default 256MiB, 0 disables it"},
		{"cache.memcached", &s.Cache.Memcached, false, "memcached servers, each host:port or a Unix socket path"},
		{"cache.disk", &s.Cache.Disk, true, "folder for a cache on disk, which survives restarts"},
		{"cache.disk_size", &s.Cache.DiskSize, false, "size of the cache on disk; default 10GiB"},
		{"cache.max_object", &s.Cache.MaxObject, false, "largest body to store; default half of the disk tier, or 16MiB"},
		{"cache.spill", &s.Cache.Spill, false, "disk space for the responses of slow clients; default 16GiB"},
		{"cache.ignore_query", &s.Cache.IgnoreQuery, false, "query parameters to remove from requests, like fbclid,utm_*"},
		{"cache.purge_from", &s.Cache.PurgeFrom, false, "networks that may send PURGE requests, with catalogue none"},
		{"cache.shield", &s.Cache.Shield, false, "send misses through the region nearest to the origin; default true"},
		{"cache.shield_detour", &s.Cache.ShieldDetour, false, "delay that this may add to a miss; default 400ms"},
		{"cache.warm_time", &s.Cache.WarmTime, false, "time to copy other nodes' entries at start; default 10s, 0 disables it"},
		{"cache.warm_bandwidth", &s.Cache.WarmBandwidth, false, "bytes per second for copying entries; default 16MiB"},
		{"geo.database", &s.Geo.Database, true, "GeoIP City or Country database, for locating clients"},
		{"geo.update", &s.Geo.Update, false, "source that keeps the GeoIP database current: dbip, dbip-country or a URL"},
		{"geo.asn_database", &s.Geo.ASNDatabase, true, "GeoIP ASN database, for asns rules in region files"},
		{"gossip.listen", &s.Gossip.Listen, false, "address of the gossip listener; empty runs the node standalone"},
		{"gossip.advertise", &s.Gossip.Advertise, false, "gossip address that other nodes connect to; default gossip.listen"},
		{"gossip.join", &s.Gossip.Join, false, "gossip addresses of other nodes; a DNS name expands to all its addresses"},
		{"gossip.key_file", &s.Gossip.KeyFile, true,
			"file with gossip keys, one per line; required unless gossip is on loopback"},
		{"gossip.label", &s.Gossip.Label, false, "name of the network, the same on all nodes; default mirrornet"},
		{"gossip.allow", &s.Gossip.Allow, false, "networks to accept gossip from, including this node's; default all"},
		{"invite.listen", &s.Invite.Listen, false,
			"address of the TLS listener for edge join; default port 7947 on the gossip address"},
		{"gossip.leave_at_stop", &s.Gossip.LeaveAtStop, false,
			"leave the network for good at a graceful stop; for nodes that an autoscaler removes"},
		{"trusted_proxies", &s.TrustedProxies, false, "networks whose X-Forwarded-For header is trusted"},
		{"tracing.endpoint", &s.Tracing.Endpoint, false, "URL of an OTLP/HTTP receiver for traces; empty disables tracing"},
		{"tracing.sample_ratio", &s.Tracing.SampleRatio, false, "share of requests to trace, from 0 to 1; default 0.01"},
		{"tracing.headers_file", &s.Tracing.HeadersFile, true, "file with headers for the receiver, one per line"},
		{"tracing.trusted", &s.Tracing.Trusted, false, "networks of clients whose traces are continued"},
		{"fast_path", &s.FastPath, false, "serve plain GET and HEAD requests with less work; default true"},
		{"access_log", &s.AccessLog, false, "log every request"},
		{"access_log_file", &s.AccessLogFile, true, "file of the access log, reopened on SIGHUP; default standard output"},
		{"access_log_format", &s.AccessLogFormat, false, "format of the access log: json (default) or combined"},
	}, slices.Concat(s.Operator.all(), s.Limits.all(), s.Timeouts.all(), s.Listen.DNS.all())...)
}

func (f setting) flag() string { return strings.NewReplacer(".", "-", "_", "-").Replace(f.path) }

func (f setting) env() string {
	return "EDGE_" + strings.ToUpper(strings.ReplaceAll(f.path, ".", "_"))
}

// set parses a value from a flag or the environment. Commas or spaces separate list items.
func (f setting) set(text string) error {
	text = textfile.Value(text)
	switch v := f.value.(type) {
	case *string:
		*v = text
	case *[]string:
		*v = strings.FieldsFunc(text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	case *bool:
		b, ok := parseBool(text)
		if !ok {
			return fmt.Errorf("%q is not a boolean; write true or false", text)
		}
		*v = b
	}
	return nil
}
