package settings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/bytesize"
)

// unnamedSite is the dataset of a URL without a name in the setting files, if the edge also has origins.
const unnamedSite = "ftp"

// Files holds the settings for mirrored download sites.
type Files struct {
	Size            int64            // bytes of their store; 0 without a disk tier
	Connections     int              // 0 means the default
	SiteConnections int              // as in [edge.Files]
	Sites           []region.Dataset // of a single edge, sorted by name
	Default         bool             // Config.Origins are such a site
}

// files parses the sites of a single edge into c, which must already have its timeouts.
func (doc *document) files(c *Config, report reportFunc) {
	if len(doc.Files) > 0 && !doc.standalone() {
		report("files", "is for a single edge; in network.yaml, write datasets: {ftp: {kind: files, origins: [URL]}}")
	}

	var atRoot []string
	texts := map[region.DatasetName][]string{}
	for _, item := range doc.Files {
		key, origin, paired := strings.Cut(item, "=")
		name := region.DatasetName(key)
		named := paired && !strings.Contains(key, "://")

		switch {
		case !named && len(doc.Origins) == 0:
			atRoot = append(atRoot, item)
		case !named:
			texts[unnamedSite] = append(texts[unnamedSite], item)
		case !name.Valid() || name == region.DefaultDataset:
			report("files", "%q cannot name a dataset; write it like ftp=https://ftp.ensembl.org", key)
		default:
			texts[name] = append(texts[name], origin)
		}
	}

	if len(atRoot) > 0 {
		c.Files.Default, c.Catalogue = true, edge.None
	}
	for _, o := range c.parseOrigins("files", atRoot, report) {
		c.addOrigin(o)
	}

	for _, name := range slices.Sorted(maps.Keys(texts)) {
		origins := c.parseOrigins("files", texts[name], report)
		c.Files.Sites = append(c.Files.Sites, region.Dataset{Name: name, Title: string(name), Origins: origins, Files: true})
	}
}

// cacheFiles parses the settings cache.files_* into c, which must already have its disk tier.
func (doc *document) cacheFiles(c *Config, report reportFunc) {
	c.Files.Size = c.DiskSize
	if text := doc.Cache.FilesSize; text != "" {
		size, err := parseSize(text)
		switch {
		case err != nil || size < disk.MinBytes:
			report("cache.files_size", "%q is not a size of at least %dMiB; write %s",
				text, disk.MinBytes>>20, ungroupedOr(text, "one like 500GiB"))
		case c.Disk == "":
			report("cache.files_size", "requires %s; name a folder like /var/cache/mirrornet/edge", named("cache.disk"))
		}
		c.Files.Size = size
	}

	n, err := strconv.Atoi(doc.Cache.FilesConnections)
	if err != nil || n < 1 || n > edge.MaxFileConnections {
		report("cache.files_connections", "%q; write a number from 1 to %d", doc.Cache.FilesConnections,
			edge.MaxFileConnections)
	}
	c.Files.Connections = n

	n, err = strconv.Atoi(doc.Cache.FilesSiteConnections)
	if err != nil || n < 0 {
		report("cache.files_site_connections", "%q; write a number like 20, or 0 for no limit",
			doc.Cache.FilesSiteConnections)
	}
	const noLimit = -1
	c.Files.SiteConnections = cmp.Or(n, noLimit)
}

func (c Config) mirrorsFiles(m *region.Map) bool {
	return c.Files.Default || slices.ContainsFunc(m.Datasets(), func(d region.Dataset) bool { return d.Files })
}

func (c Config) fileProblems(m *region.Map, n Naming) []problem.Problem {
	if c.Disk != "" || !c.mirrorsFiles(m) {
		return nil
	}
	return []problem.Problem{
		n.doubt("cache.disk", "not set, so the files of mirrored sites pass through and none is kept").
			Advise("name a folder like /var/cache/mirrornet/edge")}
}

// FilesNote tells how much disk a node with mirrored sites takes. A newline precedes each line.
func (c Config) FilesNote(m *region.Map) string {
	const vepCacheBytes = 27_600_000_000 // of human

	if c.Disk == "" || !c.mirrorsFiles(m) {
		return ""
	}

	largest, example := c.Files.Size/2, ""
	if largest < vepCacheBytes {
		example = ", such as a human VEP cache of " + bytesize.Binary(vepCacheBytes)
	}
	return fmt.Sprintf("\ndisk: up to %s in %s: %s for the API and %s for files"+
		"\nnote: files over %s are too large to keep%s; the limit is half of cache.files_size",
		bytesize.Binary(c.DiskSize+c.Files.Size), c.Disk, bytesize.Binary(c.DiskSize), bytesize.Binary(c.Files.Size),
		bytesize.Binary(largest), example)
}
