package settings

import (
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
)

// datasetList holds the section datasets in the form of flags and variables: NAME=ORIGIN for each origin.
type datasetList []string

// UnmarshalYAML accepts a mapping from names to origins, as in network.yaml.
func (l *datasetList) UnmarshalYAML(n *yaml.Node) error {
	var datasets map[string]struct {
		Origins originList `yaml:"origins"`
	}
	err := n.Load(&datasets, yaml.WithKnownFields())

	*l = nil
	for _, name := range slices.Sorted(maps.Keys(datasets)) {
		origins := datasets[name].Origins
		if len(origins) == 0 {
			*l = append(*l, name+"=")
		}

		for _, origin := range origins {
			*l = append(*l, name+"="+origin)
		}
	}
	return err
}

// datasets parses this node's own origins for datasets into c, which must already have its timeouts.
func (doc *document) datasets(c *Config, report reportFunc) {
	if len(doc.Datasets) == 0 {
		return
	}
	if doc.standalone() {
		report("datasets", "needs region files, because network.yaml declares the datasets; write them with edge init")
	}

	texts := map[region.DatasetName][]string{}
	for _, item := range doc.Datasets {
		key, origin, paired := strings.Cut(item, "=")
		name := region.DatasetName(key)

		switch {
		case !paired || strings.Contains(key, "://"):
			report("datasets", "%q names no dataset; write it like grch37=http://127.0.0.1:8001", item)
		case !name.Valid():
			report("datasets", "%q cannot name a dataset; write its name as in network.yaml, like grch37", key)
		case name == region.DefaultDataset:
			report("datasets", "the default dataset has the setting origins; write its origins there")
		case origin == "":
			report(ownOriginsField(name), "is required; write at least one URL, like %s", listOf("http://127.0.0.1:8001"))
		default:
			texts[name] = append(texts[name], origin)
		}
	}

	c.DatasetOrigins = map[region.DatasetName][]region.Origin{}
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		c.DatasetOrigins[name] = c.parseOrigins(ownOriginsField(name), texts[name], report)
	}
}

func ownOriginsField(name region.DatasetName) string { return "datasets." + string(name) + ".origins" }

func declaredOriginsField(name region.DatasetName) string {
	return "network.yaml: " + ownOriginsField(name)
}

// originsOf returns the origins that this node uses for a dataset, and the field that lists them.
func (c Config) originsOf(d region.Dataset) (field string, origins []region.Origin) {
	own := c.DatasetOrigins[d.Name]
	if len(own) > 0 {
		return ownOriginsField(d.Name), own
	}
	return declaredOriginsField(d.Name), d.Origins
}

// DatasetProblems returns the likely mistakes in how this node's settings meet the datasets and replicas of m. They
// are no errors, because the region files change apart from edge.yaml.
func (c Config) DatasetProblems(m *region.Map, n Naming) (list []problem.Problem) {
	for _, name := range slices.Sorted(maps.Keys(c.DatasetOrigins)) {
		_, declared := m.Dataset(name)
		if !declared {
			list = append(list, n.doubt("datasets."+string(name),
				"network.yaml declares no such dataset, so these origins are not used").Advise("declare it, or correct the name"))
		}

		list = append(list, n.publicServerProblems(ownOriginsField(name), c.DatasetOrigins[name])...)
	}

	replicas := c.replicas(m)
	for _, o := range replicas {
		for _, text := range c.timeoutProblems(o) {
			list = append(list, n.doubt(replicasField(c.Region), "%s", text))
		}
	}

	users := map[string]region.DatasetName{} // by origin
	for _, o := range slices.Concat(c.defaultOrigins(), replicas) {
		users[serverOf(o)] = region.DefaultDataset
	}

	for _, d := range m.Datasets() {
		field, origins := c.originsOf(d)
		for _, o := range origins {
			for _, text := range c.timeoutProblems(o) {
				list = append(list, n.doubt(field, "%s", text))
			}

			other := users[serverOf(o)]
			if other != "" && other != d.Name {
				list = append(list, n.doubt(field, "%s is also an origin of dataset %s, so the data of both changes together",
					o.URL, other).Advise("give each dataset its own origins"))
			}
			users[serverOf(o)] = d.Name
		}
	}
	return append(list, c.fileProblems(m, n)...)
}

// serverOf returns what decides an origin's data. Virtual hosts at one address are different origins.
func serverOf(o region.Origin) string { return region.Origin{URL: o.URL, Host: o.Host}.String() }
