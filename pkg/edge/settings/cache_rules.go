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
			report("cache.max_object", "%q is not a size of at least 1KiB; write %s",
				text, ungroupedOr(text, "one like 4MiB"))
		case c.MaxObject > store.MaxBody && doc.Cache.Disk == "":
			report("cache.max_object", "%q needs a disk tier; set %s, or write at most %dMiB",
				text, named("cache.disk"), store.MaxBody>>20)
		}
	}

	spill, err := parseSize(doc.Cache.Spill)
	if err != nil {
		report("cache.spill", "%v", err)
	}
	c.Spill = cmp.Or(spill, -1)

	c.PurgeFrom = parsePrefixes("cache.purge_from", doc.Cache.PurgeFrom, report)
	if len(c.PurgeFrom) > 0 && c.Catalogue != edge.None {
		report("cache.purge_from", "requires %s; remove it and use edge purge, or POST /purge on %s",
			setTo("catalogue", "none"), named("admin.listen"))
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
