// Package settings reads an edge's configuration from network.yaml's defaults, edge.yaml, the environment and flags.
//
// [Read] parses the values, [Check] also validates the files that they name, and [Config.Warnings] finds likely
// mistakes. table.go declares each setting, and CONTRIBUTING.md says what else a new one needs.
package settings

import (
	"crypto/x509"
	"net/netip"
	"net/url"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/geoip/geoupdate"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/observe/tracing"
)

// Config is the parsed configuration of a node. edge serve --help-all describes each setting.
type Config struct {
	Node            string
	Region          region.Name
	Regions, State  string
	HTTP            string
	HTTPS           string // listen address; empty disables HTTPS
	CertFile        string
	CertKeyFile     string
	ACME            ACME
	Roots           *x509.CertPool // nil means the system's certificate authorities
	DNS             DNS
	Addresses       []netip.Addr
	Admin, Token    string
	TokenFile       string
	GuardReads      bool
	Advertise       string
	Origins         []*url.URL               // followed by the node's own replicas
	OriginOptions   []topology.OriginOptions // by index in Origins
	Catalogue       edge.Mode
	Memory          int64 // bytes; 0 disables the memory tier
	MaxObject       int64 // bytes; 0 means the default
	Spill           int64 // bytes; -1 means none
	IgnoreQuery     []string
	ShieldDetour    time.Duration // 0 disables shielding
	WarmTime        time.Duration // 0 disables warm starts
	WarmBandwidth   int64         // bytes per second
	Memcached       []string
	Disk            string // folder; empty disables the disk tier
	DiskSize        int64  // bytes
	Files           Files
	GeoDatabase     string // with GeoUpdate, the place of the download
	GeoInitial      string // geo.database, if the download has another place
	GeoUpdate       geoupdate.Source
	ASNDatabase     string
	Gossip          netip.AddrPort // listen address; the zero value disables gossip
	GossipAdvertise netip.AddrPort // the zero value means Gossip
	Label           string
	Allow           []netip.Prefix // empty allows all networks
	Join            []string
	InviteListen    netip.AddrPort // the zero value means the gossip address
	GossipKeyFile   string
	LeaveAtStop     bool
	OriginKeyFile   string
	HTTP3           HTTP3
	ProxyProtocol   []netip.Prefix
	PurgeFrom       []netip.Prefix
	Limits          edge.Limits
	TrustedProxies  []netip.Prefix
	NoFastPath      bool
	NoBBR           bool
	AccessLog       bool
	AccessLogFile   string // empty means standard output
	AccessLogFormat observe.Format
	Timeouts        Timeouts
	Tracing         tracing.Settings

	// DatasetOrigins replaces the origins that network.yaml gives a dataset.
	DatasetOrigins map[region.DatasetName][]region.Origin

	OperatorKeyFile       string // the private key; a node never reads it
	OperatorPublicKeyFile string

	File    string // path of edge.yaml, if any
	naming  Naming // Flags if the command has a flag for each setting, and read no file
	own     *ownSettings
	network region.Defaults   // all of them, also those that the node does not take
	sources map[string]string // maps a setting's path to the variable or the key of network.yaml that set it
	values  map[string]string // each setting as written, by path

	ownReplicas int // how many of the last Origins come from the setting replicas

	answerSet, unsafeAnswerSet bool // these Timeouts are not defaults

	RefuseIncompleteFiles bool
}

// Read merges the built-in defaults, those of network.yaml, the file, the environment and the flags, in rising order of
// precedence. The file name may be empty. flags maps flag names to their values.
//
// An error is of type [Errors]. Even then the Config holds the valid settings, so that checks can continue.
func Read(file string, lookupEnv func(string) (string, bool), flags map[string]string) (Config, error) {
	own, err := readOwn(file, lookupEnv, flags)
	if err != nil {
		return Config{File: file}, err
	}
	return own.withSavedNetwork()
}

// Listeners describes the public listeners in one line.
func (c Config) Listeners() string { return "http " + c.HTTP + c.httpsText() + c.dnsText() }
