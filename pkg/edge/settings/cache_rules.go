package settings

import (
	"cmp"
	"fmt"
	"strings"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/edge"
)

// cacheRules parses the settings that say what is stored, served and purged into c.
func (doc *document) cacheRules(c *Config, report reportFunc) {
	if text := doc.Cache.MaxObject; text != "" {
		var err error
		c.MaxObject, err = parseSize(text)

		switch {
		case err != nil || c.MaxObject < 1<<10:
			report("cache.max_object", "%q is not a size of at least 1KiB; write one like 4MiB", text)
		case c.MaxObject > store.MaxBody && doc.Cache.Disk == "":
			report("cache.max_object", "%q needs a disk tier; set cache.disk, or write at most %dMiB", text, store.MaxBody>>20)
		}
	}
	if text := doc.Cache.Spill; text != "" {
		size, err := parseSize(text)
		if err != nil {
			report("cache.spill", "%v", err)
		}
		c.Spill = cmp.Or(size, -1)
	}
	c.PurgeFrom = parsePrefixes("cache.purge_from", doc.Cache.PurgeFrom, report)
	if len(c.PurgeFrom) > 0 && c.Catalogue != edge.None {
		report("cache.purge_from", "requires catalogue: none; remove it and use edge purge, or POST /purge on admin.listen")
	}

	c.RefuseIncompleteFiles = doc.Cache.RefuseIncompleteFiles
	c.IgnoreQuery = doc.Cache.IgnoreQuery
	for i, pattern := range c.IgnoreQuery {
		if pattern == "" || strings.ContainsAny(strings.TrimSuffix(pattern, "*"), "*?&;=,^| ") {
			report(fmt.Sprintf("cache.ignore_query[%d]", i),
				"%q is neither a parameter name nor a prefix followed by *; write one like fbclid or utm_*", pattern)
		}
	}
}
