package adminapi

import (
	"net"
	"net/netip"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/link"
)

// Setup holds the settings in effect that edge check --live needs. It is the field "setup" of /status.json.
// A disabled listener is empty.
type Setup struct {
	Machine    string       `json:"machine"` // the hostname
	HTTP       string       `json:"http"`
	HTTPS      string       `json:"https,omitempty"`
	HTTP3      bool         `json:"http3,omitempty"`
	ACME       bool         `json:"acme,omitempty"`
	BBR        BBR          `json:"bbr,omitempty"`
	UntestedGo UntestedGo   `json:"untested_go,omitempty"`
	DNS        string       `json:"dns,omitempty"`
	DNSNames   []string     `json:"dns_names,omitempty"`
	Admin      string       `json:"admin"`
	GuardReads bool         `json:"guard_reads,omitempty"`
	Advertise  string       `json:"advertise,omitempty"`
	Addresses  []netip.Addr `json:"addresses,omitempty"`
	Join       []string     `json:"join,omitempty"`
	Memcached  []string     `json:"memcached,omitempty"`
	Origins    []Origin     `json:"origins"`
	OriginKey  bool         `json:"origin_key,omitempty"` // requests to origins carry a signature
	Datasets   []Dataset    `json:"datasets,omitempty"`

	LinkKeys []link.PublicKey `json:"link_keys,omitempty"` // those that the node accepts from other nodes
}

// Dataset describes one of the datasets that network.yaml declares.
type Dataset struct {
	Name      region.DatasetName `json:"name"`
	URLs      []string           `json:"urls,omitempty"` // one for each hostname
	Origins   []Origin           `json:"origins"`        // those that this node uses
	IsArchive bool               `json:"archive,omitempty"`
}

// Origin tells how a node reaches one of its origins.
type Origin struct {
	URL        string `json:"url"`
	Host       string `json:"host,omitempty"`
	HealthPath string `json:"health_path,omitempty"`
}

// LocalAddress returns the address at which a machine reaches its own listener.
func LocalAddress(listen string) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return listen
	}

	if host == "" || host == "localhost" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}
