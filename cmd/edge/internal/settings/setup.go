package settings

import (
	"os"

	"mirrornet/cmd/edge/internal/adminapi"
)

// Setup describes a node that runs on this machine with the settings c.
func (c Config) Setup() adminapi.Setup {
	machine, _ := os.Hostname() // without it, the node counts as one on another machine
	s := adminapi.Setup{
		Machine:    machine,
		HTTP:       c.HTTP,
		HTTPS:      c.HTTPS,
		HTTP3:      c.HTTPS != "" && !c.HTTP3.Off,
		ACME:       c.ACME.Enabled(),
		DNS:        c.DNS.Listen,
		Admin:      c.Admin,
		GuardReads: c.GuardReads,
		Advertise:  c.Advertise,
		Addresses:  c.Addresses,
		Join:       c.Join,
		Memcached:  c.Memcached,
		OriginKey:  c.OriginKeyFile != "",
	}

	for _, o := range c.defaultOrigins() {
		s.Origins = append(s.Origins, adminapi.Origin{URL: o.URL.String(), Host: o.Host, HealthPath: o.HealthPath})
	}
	return s
}
