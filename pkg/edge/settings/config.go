// Package settings reads an edge's configuration from edge.yaml, the environment and flags.
//
// [Read] parses the values, [Check] also validates the files that they name, and [Config.Warnings] finds likely
// mistakes. To add a setting, extend document.go, Config, parse.go, and serveGroups in
// cmd/edge/serve.go.
package settings

import (
	"crypto/x509"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/geoip/geoupdate"
	"mirrornet/pkg/util/cli"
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
	Origins         []*url.URL
	OriginOptions   []topology.OriginOptions // by index in Origins
	Catalogue       edge.Mode
	Memory          int64 // bytes; 0 disables the memory tier
	MaxObject       int64 // bytes; 0 means the default
	Spill           int64 // bytes; 0 means the default, and -1 none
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

	File      string            // path of edge.yaml, if any
	flagsOnly bool              // the command has a flag for each setting, and read no file
	variables map[string]string // maps a setting's path to the environment variable that set it
	values    map[string]string // each setting as written, by path
	reread    func() (Config, error)

	answerSet, unsafeAnswerSet bool // these Timeouts are not defaults

	RefuseIncompleteFiles bool
}

// Read merges the defaults, the file, the environment and the flags, in rising order of precedence. The file name may
// be empty. flags maps flag names to their values.
//
// An error is of type [cli.Problems]. Even then the Config holds the valid settings, so that checks can continue.
func Read(file string, lookupEnv func(string) (string, bool), flags map[string]string) (Config, error) {
	doc := defaults()

	var problems cli.Problems
	variables := map[string]string{}
	if file != "" {
		data, err := os.ReadFile(file)
		if err != nil {
			return Config{File: file}, cli.Problems{fmt.Sprintf("%v; name an existing file with --config", err)}
		}
		problems = append(problems, doc.read(file, data)...)
	}

	for _, s := range doc.all() {
		if text, ok := lookupEnv(s.env()); ok {
			variables[s.path] = s.env()
			inQuotes := len(text) >= 2 && text[0] == text[len(text)-1] && (text[0] == '"' || text[0] == '\'')
			if inQuotes {
				if s.path == "geo.update" { // its URL may hold credentials
					text = text[:1] + "…" + text[:1]
				}
				problems = append(problems,
					fmt.Sprintf("%s: the value %s is in quotes, which docker's --env-file keeps; remove them",
						s.env(), text))
			} else if err := s.set(text); err != nil {
				problems = append(problems, fmt.Sprintf("%s: %v", s.env(), err))
			}
		}

		if text, ok := flags[s.flag()]; ok {
			delete(variables, s.path)
			if err := s.set(text); err != nil {
				problems = append(problems, fmt.Sprintf("--%s: %v", s.flag(), err))
			}
		}
	}

	_, adminFlag := flags["admin-listen"]
	doc.setStandaloneDefaults(file != "" || adminFlag || variables["admin.listen"] != "")
	doc.Operator.setDefaults(file)

	c, wrong := doc.parse()
	c.File = file
	c.variables = variables
	c.values = doc.values()
	c.reread = func() (Config, error) { return Read(file, lookupEnv, flags) }

	if len(problems) > 0 { // unparsed settings would be reported as missing
		return c, problems
	}
	if len(wrong) > 0 {
		for i := range wrong {
			blamed := c.nameVariable(wrong[i])
			if blamed == wrong[i] && file != "" {
				blamed = file + ": " + blamed
			}
			wrong[i] = blamed
		}
		return c, wrong
	}

	return c, nil
}

// Listeners describes the public listeners in one line.
func (c Config) Listeners() string { return "http " + c.HTTP + c.httpsText() + c.dnsText() }
