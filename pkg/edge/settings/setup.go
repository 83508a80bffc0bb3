package settings

import (
	"os"
	"runtime"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/fastpath"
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
		BBR:        c.BBRState(),
		UntestedGo: UntestedGo(),
		DNS:        c.DNS.Listen,
		DNSNames:   c.DNS.Names,
		Admin:      c.Admin,
		GuardReads: c.GuardReads,
		Advertise:  c.Advertise,
		Addresses:  c.Addresses,
		Join:       c.Join,
		Memcached:  c.Memcached,
		OriginKey:  c.OriginKeyFile != "",
	}

	s.Origins = describeOrigins(c.defaultOrigins())
	return s
}

// UntestedGo returns the Go that has built this program, if the fast path is not available with it.
func UntestedGo() adminapi.UntestedGo {
	if fastpath.Available() {
		return ""
	}
	return adminapi.UntestedGo(runtime.Version())
}

// DatasetSetup describes the datasets of m, as a node with the settings c serves them. Only the running node knows the
// origins of an archive.
func (c Config) DatasetSetup(
	m *region.Map, ofArchive func(region.DatasetName) []region.Origin,
) (list []adminapi.Dataset) {
	for _, d := range m.Datasets() {
		_, origins := c.originsOf(d)
		if len(origins) == 0 {
			origins = ofArchive(d.Name)
		}
		dataset := adminapi.Dataset{Name: d.Name, Origins: describeOrigins(origins), IsArchive: d.Archive}

		for _, hostname := range d.Hostnames {
			dataset.URLs = append(dataset.URLs, m.HostnameURL(hostname))
		}
		list = append(list, dataset)
	}
	return list
}

func describeOrigins(origins []region.Origin) (list []adminapi.Origin) {
	for _, o := range origins {
		list = append(list, adminapi.Origin{URL: o.URL.String(), Host: o.Host, HealthPath: o.HealthPath})
	}
	return list
}
