package settings

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/textfile"
)

// A networkLayer is what network.yaml gives a node, below its own settings.
type networkLayer struct {
	defaults region.Defaults
	unknown  bool // the region files cannot be read, so they may have what the node lacks
}

// withSavedNetwork adds the defaults with which the node would start. That takes a second pass, because the node's own
// settings name the folders that hold the region files and the revisions.
func (own *ownSettings) withSavedNetwork() (Config, error) {
	if own.doc.Regions == "" {
		return own.config(networkLayer{}, everySetting)
	}

	folder, err := region.Load(own.doc.Regions)
	if err != nil { // Check reports it
		return own.config(networkLayer{unknown: true}, everySetting)
	}

	c, err := own.config(networkLayer{defaults: own.saved(folder, own.accept).Map.Network().Defaults}, everySetting)
	if err == nil {
		return c, nil
	}

	// The node cannot start with any revision, so its own settings are at fault. The operator expects the newest.
	newest := own.saved(folder, func(region.Defaults) error { return nil })
	return own.config(networkLayer{defaults: newest.Map.Network().Defaults}, everySetting)
}

func (own *ownSettings) saved(folder *region.Map, accept func(region.Defaults) error) revision.Start {
	doc := &own.doc
	node := revision.Node{Region: region.Name(doc.Region), Accept: accept}
	return revision.Saved(doc.State, doc.Gossip.Label, doc.Operator.PublicKeyFile, folder, node)
}

// Saved returns the revision and the regions with which the node would start. folder is its regions folder.
func (c Config) Saved(folder *region.Map) revision.Start { return c.own.saved(folder, c.own.accept) }

func (own *ownSettings) accept(defaults region.Defaults) error {
	_, err := own.withDefaults(defaults)
	return err
}

// withDefaults passes over errors in the files that the node names. No revision causes them, and a certificate that
// is just being renewed must not make the node refuse one.
func (own *ownSettings) withDefaults(defaults region.Defaults) (Config, error) {
	namesFile := map[string]bool{}
	for _, s := range own.doc.all() {
		if file, isText := s.value.(*string); isText && s.kind == aFile {
			namesFile[s.path] = *file != ""
		}
	}

	return own.config(networkLayer{defaults: defaults}, func(path string) bool { return !namesFile[path] })
}

// HasDefaults reports whether c was made with these defaults of the network.
func (c Config) HasDefaults(defaults region.Defaults) bool {
	return maps.EqualFunc(c.network, defaults, slices.Equal)
}

// WithDefaults returns the node's settings under other defaults of the network. It does not read edge.yaml again. It
// fails if the node could not start with them.
func (c Config) WithDefaults(defaults region.Defaults) (Config, error) {
	if c.HasDefaults(defaults) {
		return c, nil
	}
	return c.own.withDefaults(defaults)
}

// fill writes the defaults that apply to the node into doc, and names their source in sources.
func (own *ownSettings) fill(doc *document, network networkLayer, sources map[string]string) (problems cli.Problems) {
	doc.networkUnknown = network.unknown

	for _, s := range doc.all() {
		items, isDefault := network.defaults[s.path]
		if !isDefault || !s.is(shared) || !own.listensFor(s.path) || own.shadow(s.path) != "" {
			continue
		}

		sources[s.path] = "network.yaml: defaults." + s.path
		if list, isList := s.value.(*[]string); isList {
			*list = nil
			for _, item := range items {
				*list = append(*list, textfile.Value(item))
			}
		} else if err := s.set(items[0]); err != nil {
			problems = append(problems, fmt.Sprintf("%s: %v", sources[s.path], err))
		}
	}
	return problems
}

func isACME(path string) bool { return strings.HasPrefix(path, "listen.https.acme.") }

// listensFor reports whether the node has the listener that a setting belongs to, if any. The network opens no port.
func (own *ownSettings) listensFor(path string) bool {
	switch {
	case isACME(path):
		return own.doc.Listen.HTTPS.Listen != "" || own.doc.Listen.HTTPS.ACME.Email != ""
	case strings.HasPrefix(path, "listen.dns."):
		return own.doc.Listen.DNS.Listen != ""
	}
	return true
}

// shadow returns the node's own setting that keeps a default from applying, or "".
func (own *ownSettings) shadow(path string) string {
	const email = "listen.https.acme.email"

	switch {
	case own.isSet[path]:
		return path

	// The node has chosen where its certificates come from.
	case isACME(path) && own.doc.Listen.HTTPS.CertFile != "":
		return "listen.https.cert_file"
	case isACME(path) && own.isSet[email]:
		return email

	// A download would supersede or overwrite that file.
	case path == "geo.update" && own.doc.Geo.Database != "":
		return "geo.database"
	}
	return ""
}

// Shadows returns the sorted paths of the node's own settings that keep one of the network's from applying.
func (c Config) Shadows() (paths []string) {
	for path := range c.network {
		if shadow := c.own.shadow(path); shadow != "" && c.own.listensFor(path) {
			paths = append(paths, shadow)
		}
	}

	slices.Sort(paths)
	return slices.Compact(paths)
}

// CheckDefaults validates the network's defaults by themselves, as a node would read them that takes them all.
func CheckDefaults(defaults region.Defaults) error {
	model := &ownSettings{doc: builtIn(), variables: map[string]string{}}
	model.doc.State = "state"
	model.doc.Listen.HTTPS.Listen = ":443"
	model.doc.Listen.DNS.Listen = ":53"

	// An origin's timeout may rely on timeouts that each node has itself.
	model.doc.Timeouts.Answer = "24h"
	model.doc.Timeouts.UnsafeAnswer = "24h"

	// ACME's other settings need its email address. All else that the model lacks, a node may have itself.
	matters := func(path string) bool {
		_, isDefault := defaults[path]
		return isDefault || isACME(path)
	}

	_, err := model.config(networkLayer{defaults: defaults}, matters)
	return err
}
