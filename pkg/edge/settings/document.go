package settings

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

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
	// preset is the default, as an operator would write it. It is empty if there is none, or if it depends on something.
	preset string
	traits trait
	help   string // {} stands for the preset
}

// A trait says how a node treats a setting.
type trait uint8

const (
	restarts      trait = 1 << iota // a change needs a restart
	reloads                         // a reload applies a change
	shared                          // network.yaml may give it to all nodes; package region must list it too
	neverEmpty                      // an empty value is an error, and does not stand for the default
	forDevelopers                   // it measures one mechanism, or rules it out as a cause; only the man page has it
)

func (s setting) is(t trait) bool { return s.traits&t != 0 }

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

// builtIn returns the document of an empty edge.yaml. Its empty values get their defaults from fillEmpty.
func builtIn() (doc document) {
	for _, s := range doc.all() {
		if s.kind == aSwitch || s.is(neverEmpty) {
			_ = s.set(s.preset) // a switch without a preset stays off
		}
	}
	return doc
}

// fillEmpty gives the empty values their defaults.
func (doc *document) fillEmpty() {
	for _, s := range doc.all() {
		if text, isText := s.value.(*string); isText && !s.is(neverEmpty) {
			*text = cmp.Or(*text, s.preset)
		}
	}
}

func (doc *document) all() (list []setting) {
	for _, g := range doc.groups() {
		list = append(list, g.settings...)
	}
	return list
}

// declared returns the setting at a path, or the zero value.
func declared(path string) setting {
	for _, s := range new(document).all() {
		if s.path == path {
			return s
		}
	}
	return setting{}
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
