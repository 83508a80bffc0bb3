package region

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// A DatasetName identifies a dataset. It has at most 24 lower-case letters, digits and hyphens, and begins with a
// letter.
type DatasetName string

// DefaultDataset names the data of the origins in edge.yaml. network.yaml cannot declare it.
const DefaultDataset DatasetName = "default"

// These limits let a node announce the names of all its datasets in one gossip statement.
const (
	// MaxDatasets is the number of datasets that network.yaml may declare.
	MaxDatasets    = 32
	maxDatasetName = 24
)

// Valid reports whether n can name a dataset. [DefaultDataset] is valid.
func (n DatasetName) Valid() bool { return validName(string(n), maxDatasetName) }

// Prefix returns the path below which every hostname of the network serves the dataset.
func (n DatasetName) Prefix() string { return "/datasets/" + string(n) }

// A Dataset is data that the network serves beside its default data, such as another assembly or an old release.
type Dataset struct {
	Name      DatasetName
	Title     string   // display name; defaults to Name
	Hostnames []string // in lower case, without ports; links use the first
	Origins   []Origin // in order of preference; empty only with Archive, and public only with Files
	Files     bool     // kind: files; the origins are a public download site
	Archive   bool     // kind: archive; each node's own origins and replicas serve it below its prefix
}

// datasetsText returns the canonical form of the section datasets. Without datasets it is empty, so such a map has the
// same revision in every version.
func datasetsText(datasets []Dataset) string {
	if len(datasets) == 0 {
		return ""
	}

	text := "datasets:\n"
	for _, d := range datasets {
		origins := "origins: " + flow(d.Origins, quoteOrigin)
		switch {
		case d.Files:
			origins += ", kind: files"
		case d.Archive:
			origins = "kind: archive"
		}
		text += fmt.Sprintf("  %s: {title: %s, hostnames: %s, %s}\n",
			quote(string(d.Name)), quote(cmp.Or(d.Title, string(d.Name))), flow(d.Hostnames, quote), origins)
	}
	return text
}

// Datasets returns the declared datasets, sorted by name. The caller must not modify them.
func (m *Map) Datasets() []Dataset { return m.network.Datasets }

// Dataset finds a declared dataset by name.
func (m *Map) Dataset(name DatasetName) (Dataset, bool) {
	i, ok := slices.BinarySearchFunc(m.network.Datasets, name, func(d Dataset, n DatasetName) int {
		return cmp.Compare(d.Name, n)
	})
	if !ok {
		return Dataset{}, false
	}
	return m.network.Datasets[i], true
}

// DatasetByHost finds the dataset that has a hostname. The hostname is case-insensitive and must have no port.
func (m *Map) DatasetByHost(hostname string) (DatasetName, bool) {
	if len(m.network.Datasets) == 0 {
		return "", false
	}

	name := m.byHost[hostKey(hostname)].dataset
	return name, name != ""
}

// DatasetURL returns the base URL of a dataset, for links. That of [DefaultDataset] is [Map.CanonicalURL].
func (m *Map) DatasetURL(name DatasetName) string {
	if name == DefaultDataset {
		return m.CanonicalURL()
	}

	d, _ := m.Dataset(name)
	if len(d.Hostnames) == 0 {
		return m.CanonicalURL() + name.Prefix()
	}
	return m.HostnameURL(d.Hostnames[0])
}

// HostnameURL returns the base URL of a dataset's hostname. It has the scheme and port of [Map.CanonicalURL].
func (m *Map) HostnameURL(hostname string) string {
	scheme, host, _ := strings.Cut(m.CanonicalURL(), "://")

	port := (&url.URL{Host: host}).Port()
	if port == "" {
		return scheme + "://" + hostname
	}
	return scheme + "://" + hostname + ":" + port
}

// SharedURLs returns the URLs that every region serves: the canonical ones, then those of the datasets' hostnames.
func (m *Map) SharedURLs() []string {
	urls := slices.Clone(m.network.Canonical)
	for _, d := range m.network.Datasets {
		for _, hostname := range d.Hostnames {
			urls = append(urls, m.HostnameURL(hostname))
		}
	}
	return urls
}
