package settings

import (
	"fmt"
	"strings"

	"mirrornet/pkg/store"
)

// cacheRules parses cache.max_object and cache.ignore_query into c.
func (s *document) cacheRules(c *Config, report reportFunc) {
	if text := s.Cache.MaxObject; text != "" {
		var err error
		if c.MaxObject, err = parseSize(text); err != nil || c.MaxObject < 1<<10 || c.MaxObject > store.MaxBody {
			report("cache.max_object", "%q is not a size between 1KiB and %dMiB; write one like 4MiB", text, store.MaxBody>>20)
		}
	}
	c.IgnoreQuery = s.Cache.IgnoreQuery
	for i, pattern := range c.IgnoreQuery {
		if pattern == "" || strings.ContainsAny(strings.TrimSuffix(pattern, "*"), "*?&;=,^| ") {
			report(fmt.Sprintf("cache.ignore_query[%d]", i),
				"%q is neither a parameter name nor a prefix followed by *; write one like fbclid or utm_*", pattern)
		}
	}
}
