package settings

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/util/textfile"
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
		BBR           bool     `yaml:"bbr"`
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
	Replicas        originList  `yaml:"replicas"`
	Datasets        datasetList `yaml:"datasets"`
	Files           []string    `yaml:"files"`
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

		RefuseIncompleteFiles bool   `yaml:"refuse_incomplete_files"`
		FilesSize             string `yaml:"files_size"`
		FilesConnections      string `yaml:"files_connections"`
		FilesSiteConnections  string `yaml:"files_site_connections"`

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

	networkUnknown bool // see [networkLayer]
}

// A setting describes one field of a document. Its path in edge.yaml (cache.memory) determines its flag
// (--cache-memory) and its environment variable (EDGE_CACHE_MEMORY).
type setting struct {
	path  string
	value any // *string, *[]string or *bool
	kind  kind
	help  string
}

// A kind says what a setting's value is. The help shows it after the flag.
type kind string

const (
	aSwitch   kind = "bool" // pflag shows no value for this name
	aChoice   kind = "choice"
	aNumber   kind = "number"
	aSize     kind = "size"
	aDuration kind = "duration"
	aName     kind = "name"
	aFile     kind = "file"
	aFolder   kind = "folder"
	anAddress kind = "address"
	aURL      kind = "URL"

	someNames     kind = "names"
	someAddresses kind = "addresses"
	someNetworks  kind = "networks"
	someURLs      kind = "URLs"
)

func (k kind) isPath() bool { return k == aFile || k == aFolder }

// builtIn returns the document of an empty edge.yaml.
func builtIn() document {
	doc := document{Catalogue: string(edge.Auto), FastPath: true}
	doc.Listen.BBR = true
	doc.Cache.Memory = "256MiB"
	doc.Cache.RefuseIncompleteFiles = true
	doc.Cache.Shield = true
	doc.Gossip.Label = "mirrornet"
	doc.Limits.TakeTurns = true
	return doc
}

func (doc *document) all() []setting {
	return append([]setting{
		{"node", &doc.Node, aName, "name of this node, unique in the network"},
		{"region", &doc.Region, aName, "region that this node belongs to"},
		{"regions", &doc.Regions, aFolder, "folder of the region files"},
		{"state", &doc.State, aFolder,
			"folder that keeps the known nodes, the endpoint catalogue and drains across restarts"},
		{"listen.http", &doc.Listen.HTTP, anAddress, "address of the public HTTP listener"},
		{"listen.https.listen", &doc.Listen.HTTPS.Listen, anAddress,
			"address of the public HTTPS listener; empty disables it"},
		{"listen.https.cert_file", &doc.Listen.HTTPS.CertFile, aFile,
			"PEM file with the certificate and its chain, reloaded when it changes"},
		{"listen.https.key_file", &doc.Listen.HTTPS.KeyFile, aFile, "PEM file with the certificate's private key"},
		{"listen.https.acme.email", &doc.Listen.HTTPS.ACME.Email, anAddress,
			"contact address for the certificate authority; enables automatic certificates and accepts its terms"},
		{"listen.https.acme.directory", &doc.Listen.HTTPS.ACME.Directory, aURL,
			"ACME directory URL; default Let's Encrypt"},
		{"listen.https.acme.ca_file", &doc.Listen.HTTPS.ACME.CAFile, aFile,
			"PEM file with extra certificate authorities for HTTPS to the ACME directory"},
		{"listen.https.acme.eab_key_id", &doc.Listen.HTTPS.ACME.EABKeyID, aName, "key ID for external account binding"},
		{"listen.https.acme.eab_key_file", &doc.Listen.HTTPS.ACME.EABKeyFile, aFile,
			"file with the HMAC key for external account binding"},
		{"listen.https.acme.profile", &doc.Listen.HTTPS.ACME.Profile, aName, "certificate profile, such as shortlived"},
		{"listen.http3", &doc.Listen.HTTP3, aChoice, "serve HTTP/3 on the HTTPS port: auto (default), true or false"},
		{"listen.http3_port", &doc.Listen.HTTP3Port, aNumber,
			"public UDP port of HTTP/3; default the public HTTPS port"},
		{"listen.proxy_protocol", &doc.Listen.ProxyProtocol, someNetworks,
			"networks whose PROXY protocol header is trusted"},
		{"listen.bbr", &doc.Listen.BBR, aSwitch, "send long responses with BBR, if the host has that congestion control"},
		{"admin.listen", &doc.Admin.Listen, anAddress,
			"address of the admin listener, which takes commands and serves Prometheus metrics at /metrics; default " +
				DefaultAdmin + " for a single edge on the default port without --config, otherwise off"},
		{"admin.token_file", &doc.Admin.TokenFile, aFile,
			"file with the admin token; default: one that the node makes, and that its commands find"},
		{"admin.guard_reads", &doc.Admin.GuardReads, aSwitch,
			"require the admin token for reads too, except /livez and /readyz"},
		{"advertise", &doc.Advertise, aURL,
			"URL at which other edges reach this node; for https, they must trust its certificate"},
		{"advertise_ca_file", &doc.AdvertiseCAFile, aFile,
			"PEM file with extra certificate authorities for HTTPS to edges and origins"},
		{"addresses", &doc.Addresses, someAddresses, "public IP addresses of this node, for DNS and redirects"},
		{"origins", (*[]string)(&doc.Origins), someURLs,
			"URLs of the origins, in order of preference; options may follow a URL: " +
				"#host=H, #path_prefix=/P, #health_path=/P and #timeout=5s"},
		{"replicas", (*[]string)(&doc.Replicas), someURLs,
			"URLs of this node's own replicas, which follow the origins, with the same options"},
		{"datasets", (*[]string)(&doc.Datasets), someURLs,
			"this node's own origins for datasets of network.yaml, each as NAME=URL, with the options of origins"},
		{"files", &doc.Files, someURLs,
			"download site for a single edge to serve at /, or with --origins at /datasets/ftp/; NAME=URL adds a site"},
		{"origin_key_file", &doc.OriginKeyFile, aFile,
			"file with the keys of origin serve --edge-key-file; lets origins limit each client instead of this node"},
		{"catalogue", &doc.Catalogue, aChoice,
			"auto (default) derives cache keys from the origin's endpoint catalogue; none caches any HTTP API"},
		{"cache.memory", &doc.Cache.Memory, aSize, "size of the in-memory cache; default 256MiB, 0 disables it"},
		{"cache.memcached", &doc.Cache.Memcached, someAddresses,
			"memcached servers, each host:port or a Unix socket path"},
		{"cache.disk", &doc.Cache.Disk, aFolder, "folder for a cache on disk, which survives restarts"},
		{"cache.disk_size", &doc.Cache.DiskSize, aSize, "size of the cache on disk; default 10GiB"},
		{"cache.files_size", &doc.Cache.FilesSize, aSize,
			"further disk space for the files of mirrored sites; default the size of the cache on disk"},
		{"cache.files_connections", &doc.Cache.FilesConnections, aNumber,
			"connections to a mirrored site that one download reads from; default 8"},
		{"cache.files_site_connections", &doc.Cache.FilesSiteConnections, aNumber,
			"connections to a mirrored site for all downloads together; default 20, 0 lifts the limit"},
		{"cache.max_object", &doc.Cache.MaxObject, aSize,
			"largest body to store; default half of the disk tier, or 16MiB"},
		{"cache.spill", &doc.Cache.Spill, aSize, "disk space for the responses of slow clients; default 16GiB"},
		{"cache.ignore_query", &doc.Cache.IgnoreQuery, someNames,
			"query parameters to remove from requests, like fbclid,utm_*"},
		{"cache.purge_from", &doc.Cache.PurgeFrom, someNetworks,
			"networks that may send PURGE requests, with catalogue none"},
		{"cache.refuse_incomplete_files", &doc.Cache.RefuseIncompleteFiles, aSwitch,
			"in an outage, refuse to open a file of which only parts are stored"},
		{"cache.shield", &doc.Cache.Shield, aSwitch, "send misses through the region nearest to the origin"},
		{"cache.shield_detour", &doc.Cache.ShieldDetour, aDuration,
			"delay that the shield may add to a miss; default 400ms"},
		{"cache.warm_time", &doc.Cache.WarmTime, aDuration,
			"time to copy other nodes' entries at start; default 10s, 0 disables it"},
		{"cache.warm_bandwidth", &doc.Cache.WarmBandwidth, aSize, "bytes per second for copying entries; default 16MiB"},
		{"geo.database", &doc.Geo.Database, aFile, "GeoIP City or Country database, for locating clients"},
		{"geo.update", &doc.Geo.Update, aChoice,
			"source of GeoIP downloads, which supersede geo.database: dbip, dbip-country or a URL"},
		{"geo.asn_database", &doc.Geo.ASNDatabase, aFile, "GeoIP ASN database, for asns rules in region files"},
		{"gossip.listen", &doc.Gossip.Listen, anAddress,
			"address of the gossip listener; empty runs the node standalone"},
		{"gossip.advertise", &doc.Gossip.Advertise, anAddress,
			"gossip address that other nodes connect to; behind NAT, the public one; default: that of its listener"},
		{"gossip.join", &doc.Gossip.Join, someAddresses,
			"gossip addresses of other nodes; a DNS name expands to all its addresses"},
		{"gossip.key_file", &doc.Gossip.KeyFile, aFile,
			"file with gossip keys, one per line; required unless gossip is on loopback"},
		{"gossip.label", &doc.Gossip.Label, aName, "name of the network, the same on all nodes; default mirrornet"},
		{"gossip.allow", &doc.Gossip.Allow, someNetworks,
			"networks to accept gossip from, including this node's; default all"},
		{"invite.listen", &doc.Invite.Listen, anAddress,
			"address of the TLS listener for edge join; default port 7947 on the gossip address"},
		{"gossip.leave_at_stop", &doc.Gossip.LeaveAtStop, aSwitch,
			"leave the network for good at a graceful stop; for nodes that an autoscaler removes"},
		{"trusted_proxies", &doc.TrustedProxies, someNetworks, "networks whose X-Forwarded-For header is trusted"},
		{"tracing.endpoint", &doc.Tracing.Endpoint, aURL,
			"URL of an OTLP/HTTP receiver for traces; empty disables tracing"},
		{"tracing.sample_ratio", &doc.Tracing.SampleRatio, aNumber,
			"share of requests to trace, from 0 to 1; default 0.01"},
		{"tracing.headers_file", &doc.Tracing.HeadersFile, aFile, "file with headers for the receiver, one per line"},
		{"tracing.trusted", &doc.Tracing.Trusted, someNetworks, "networks of clients whose traces are continued"},
		{"fast_path", &doc.FastPath, aSwitch, "serve plain GET and HEAD requests with less work"},
		{"access_log", &doc.AccessLog, aSwitch, "log every request but successful health checks"},
		{"access_log_file", &doc.AccessLogFile, aFile,
			"file of the access log, reopened on SIGHUP; needs --access-log; default standard output"},
		{"access_log_format", &doc.AccessLogFormat, aChoice,
			"format of the access log: json (default) or combined, as nginx writes it"},
	}, slices.Concat(doc.Operator.all(), doc.Limits.all(), doc.Timeouts.all(), doc.Listen.DNS.all())...)
}

var toHyphens = strings.NewReplacer(".", "-", "_", "-")

// Flag returns the name of a setting's flag, without its dashes.
func Flag(path string) string { return toHyphens.Replace(path) }

func (s setting) flag() string { return Flag(s.path) }

func (s setting) env() string {
	return "EDGE_" + strings.ToUpper(strings.ReplaceAll(s.path, ".", "_"))
}

// set parses a value from a flag or the environment. Commas or spaces separate list items.
func (s setting) set(text string) error {
	text = textfile.Value(text)
	switch v := s.value.(type) {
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
