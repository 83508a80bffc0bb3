package settings

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/words"
)

// originList holds the origins in the form of flags and variables: URL#key=value#key=value. A base URL cannot contain
// "#", and a shell needs no quotes for it.
type originList []string

// UnmarshalYAML accepts a list of URLs and mappings.
func (l *originList) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind != yaml.SequenceNode {
		return n.Load((*[]string)(l)) // reports the wrong type
	}
	var items []originItem
	err := n.Load(&items, yaml.WithKnownFields())
	*l = nil
	for _, item := range items {
		*l = append(*l, string(item))
	}
	return err
}

// originItem is one element of an originList.
type originItem string

// UnmarshalYAML accepts a URL or a mapping.
func (o *originItem) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind != yaml.MappingNode {
		return n.Load((*string)(o))
	}
	var m struct {
		URL        string `yaml:"url"`
		Host       string `yaml:"host"`
		PathPrefix string `yaml:"path_prefix"`
		HealthPath string `yaml:"health_path"`
		Timeout    string `yaml:"timeout"`
	}
	err := n.Load(&m, yaml.WithKnownFields())
	text := textfile.Value(m.URL)
	for _, option := range [][2]string{
		{"host", m.Host}, {"path_prefix", m.PathPrefix}, {"health_path", m.HealthPath}, {"timeout", m.Timeout},
	} {
		if value := textfile.Value(option[1]); value != "" {
			text += "#" + option[0] + "=" + value
		}
	}
	*o = originItem(text)
	return err
}

// origins parses the origins into c, which must already have its timeouts.
func (doc *document) origins(c *Config, report reportFunc) {
	hasSource := c.Files.Default && len(doc.Replicas) == 0 // a download site has no replicas
	switch {
	case len(doc.Origins) > 0, hasSource, doc.networkUnknown:
	case doc.Regions != "":
		report("origins", "is required, because network.yaml has none under defaults; "+
			"write at least one URL, like %s", listOf("http://127.0.0.1:8000"))
	default:
		report("origins", "is required; write at least one URL, like %s", listOf("http://127.0.0.1:8000"))
	}

	for _, o := range c.parseOrigins("origins", doc.Origins, report) {
		c.addOrigin(o)
	}

	// The network may name one of this node's replicas as an origin of all nodes.
	for _, o := range c.parseOrigins("replicas", doc.Replicas, report) {
		if !slices.ContainsFunc(c.defaultOrigins(), o.SameServer) {
			c.addOrigin(o)
			c.ownReplicas++
		}
	}

	if c.Catalogue != edge.Auto && c.Catalogue != edge.None {
		report("catalogue", "%q; write auto or none", doc.Catalogue)
	}
}

// parseOrigins parses the list at a path of edge.yaml. It leaves out the origins without a valid URL.
func (c Config) parseOrigins(path string, texts []string, report reportFunc) (list []region.Origin) {
	for i, text := range texts {
		origin, err := region.ParseOrigin(text)

		field := fmt.Sprintf("%s[%d]", path, i)
		if err != nil {
			for line := range strings.SplitSeq(err.Error(), "\n") {
				report(field, "%s", line)
			}
		}
		for _, problem := range c.timeoutProblems(origin) {
			report(field, "%s", problem)
		}

		if origin.URL != nil {
			list = append(list, origin)
		}
	}
	return list
}

// timeoutProblems describes each timeout of the node that is shorter than the origin's.
func (c Config) timeoutProblems(o region.Origin) (problems []wording) {
	check := func(setting string, limit time.Duration) {
		if o.Timeout > limit {
			problems = append(problems, wordf("timeout %[1]s exceeds %[2]s (%[3]s), which limits all origins; "+
				"write at most %[3]s, or set %[2]s to %[1]s", words.Setting(o.Timeout), named(setting), words.Setting(limit)))
		}
	}

	check("timeouts.answer", c.Timeouts.Answer)
	check("timeouts.unsafe_answer", c.Timeouts.UnsafeAnswer)
	return problems
}

// defaultOrigins returns the origins of the default dataset with their options.
func (c Config) defaultOrigins() (list []region.Origin) {
	for i, base := range c.Origins {
		var o topology.OriginOptions
		if i < len(c.OriginOptions) {
			o = c.OriginOptions[i]
		}

		list = append(list, region.Origin{URL: base, Host: o.Host, HealthPath: o.HealthPath, Timeout: o.Timeout})
	}
	return list
}
