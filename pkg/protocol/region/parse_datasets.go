package region

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

const (
	// Each node probes every origin, and keeps a certificate for every hostname.
	maxOrigins   = 16
	maxHostnames = 16

	exampleOrigin   = "http://10.0.0.7:8000"
	exampleHostname = "grch37.rest.example.org"
	exampleDatasets = "datasets: {grch37: {origins: [" + exampleOrigin + "]}}"
)

// datasets parses the section datasets. The result is sorted by name.
func (d *doc) datasets(n *yaml.Node) (list []Dataset) {
	switch {
	case n == nil:
		return nil
	case n.Kind != yaml.MappingNode:
		d.fail(n, "write "+exampleDatasets, "datasets is %s, not a mapping", kind(n))
		return nil
	case len(n.Content)/2 > MaxDatasets:
		d.fail(n, fmt.Sprintf("declare at most %d", MaxDatasets), "datasets has %d entries", len(n.Content)/2)
		return nil
	}

	for pair := range slices.Chunk(n.Content, 2) {
		key, value := pair[0], pair[1]
		name := DatasetName(key.Value)

		switch {
		case key.Kind != yaml.ScalarNode || !name.Valid():
			d.fail(key, adviseDatasetName(key.Value), "%s cannot name a dataset", kind(key))
		case name == DefaultDataset:
			d.fail(key, "choose another name", "the name default is reserved for the origins in edge.yaml")
		case slices.ContainsFunc(list, func(earlier Dataset) bool { return earlier.Name == name }):
			d.fail(key, "keep one of the two", "datasets.%s is given twice", name)
		default:
			list = append(list, d.dataset(key, value))
		}
	}

	slices.SortFunc(list, func(a, b Dataset) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

// adviseDatasetName returns the advice for an invalid name.
func adviseDatasetName(wrong string) string {
	near := strings.NewReplacer("_", "-", ".", "-", " ", "-").Replace(strings.ToLower(wrong))
	if near != "" && near[0] >= '0' && near[0] <= '9' {
		near = "e" + near // as Ensembl names its releases
	}

	if DatasetName(near).Valid() && DatasetName(near) != DefaultDataset {
		return "write " + near
	}
	return fmt.Sprintf("write a-z, 0-9 and - (a letter first, at most %d), such as grch37", maxDatasetName)
}

// dataset parses one entry, whose key is a valid name.
func (d *doc) dataset(key, value *yaml.Node) Dataset {
	path := "datasets." + key.Value
	f := d.fields(value, path, keys(datasetFields())...)

	dataset := Dataset{
		Name:      DatasetName(key.Value),
		Title:     d.title(f["title"], path+".title", key.Value, "GRCh37"),
		Hostnames: d.hostnames(f["hostnames"], path+".hostnames"),
		Origins:   d.origins(f["origins"], path+".origins"),
	}
	served := d.choice(f["kind"], path+".kind", "api", "api", "files", "archive")
	dataset.Files, dataset.Archive = served == "files", served == "archive"

	reported := value.Kind != yaml.MappingNode && !isNull(value)
	switch {
	case dataset.Archive && f["origins"] != nil:
		d.fail(key, "remove them", "%s has origins, but each node gets an archive from its own origins and replicas", path)
	case !dataset.Archive && f["origins"] == nil && !reported:
		d.fail(key, "write origins: ["+exampleOrigin+"]", "%s.origins is missing", path)
	}
	return dataset
}

// hostnames parses a dataset's hostnames, and records the position of each.
func (d *doc) hostnames(n *yaml.Node, path string) (list []string) {
	if !d.fits(n, path, maxHostnames) {
		return nil
	}

	d.list(n, path, "["+exampleHostname+"]", func(item *yaml.Node) {
		name := hostKey(item.Value)
		if !isDNSName(name) {
			d.fail(item, "write "+nearestHostname(name), "%s %q is not a hostname without scheme, port or path",
				path, item.Value)
			return
		}

		d.at[fmt.Sprintf("%s[%d]", path, len(list))] = pos{item.Line, item.Column}
		list = append(list, name)
	})
	return list
}

func isDNSName(name string) bool {
	_, err := netip.ParseAddr(name)
	return err != nil && validHost(name)
}

// nearestHostname returns the hostname within a URL or an address with a port, or else an example.
func nearestHostname(text string) string {
	if !strings.Contains(text, "://") {
		text = "//" + text
	}

	u, err := url.Parse(text)
	if err != nil || !isDNSName(u.Hostname()) {
		return "one like " + exampleHostname
	}
	return u.Hostname()
}

// fits reports a list that has more than limit items.
func (d *doc) fits(n *yaml.Node, path string, limit int) bool {
	if n == nil || n.Kind != yaml.SequenceNode || len(n.Content) <= limit {
		return true
	}

	d.fail(n, fmt.Sprintf("write at most %d", limit), "%s has %d items", path, len(n.Content))
	return false
}

// origins parses a list of origins.
func (d *doc) origins(n *yaml.Node, path string) (list []Origin) {
	const advice = "write a list: [" + exampleOrigin + "]"

	if n == nil {
		return nil
	}

	fits := d.fits(n, path, maxOrigins)
	switch {
	case !fits:
		return nil
	case n.Kind != yaml.SequenceNode:
		d.fail(n, advice, "%s is %s, not a list", path, kind(n))
		return nil
	case len(n.Content) == 0:
		d.fail(n, advice, "%s is empty", path)
	}

	for i, item := range n.Content {
		before := len(d.problems)
		origin := d.origin(item, fmt.Sprintf("%s[%d]", path, i))

		same := func(o Origin) bool { return o.URL.String() == origin.URL.String() && o.Host == origin.Host }
		switch {
		case len(d.problems) > before:
		case slices.ContainsFunc(list, same):
			d.fail(item, "keep one of the two", "%s has %s twice", path, origin.URL)
		default:
			list = append(list, origin)
		}
	}
	return list
}

// origin parses a URL with its options, or a mapping.
func (d *doc) origin(n *yaml.Node, path string) Origin {
	if n.Kind == yaml.MappingNode {
		return d.originMapping(n, path)
	}
	if n.Kind != yaml.ScalarNode || isNull(n) {
		d.fail(n, "write a URL like "+exampleOrigin, "%s is %s", path, kind(n))
		return Origin{}
	}

	origin, err := ParseOrigin(n.Value)
	d.reject(n, path, err)
	return origin
}

func (d *doc) originMapping(n *yaml.Node, path string) Origin {
	known := keys(originFields())
	f := d.fields(n, path, known...)

	if f["url"] == nil {
		d.fail(n, "write url: "+exampleOrigin, "%s.url is missing", path)
		return Origin{}
	}

	var origin Origin
	for _, key := range known { // url is the first
		value := f[key]

		var err error
		switch {
		case value == nil:
		case value.Kind != yaml.ScalarNode:
			d.fail(value, "write one value", "%s.%s is %s", path, key, kind(value))
		case key == "url":
			origin.URL, err = originURL(value.Value)
		case origin.URL != nil:
			err = origin.set(key, value.Value)
		}
		d.reject(value, path, err)
	}
	return origin
}

// reject reports each line of err, which may be nil. A line ends in its advice, after a semicolon.
func (d *doc) reject(n *yaml.Node, path string, err error) {
	if err == nil {
		return
	}

	for text := range strings.SplitSeq(err.Error(), "\n") {
		what, advice, hasAdvice := strings.CutLast(text, "; ")
		if !hasAdvice {
			advice = "correct it"
		}
		d.fail(n, advice, "%s: %s", path, what)
	}
}
