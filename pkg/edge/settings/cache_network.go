package settings

import (
	"time"
)

const (
	maxWarmTime      = 45 * time.Second // a handover must end within a minute
	minWarmBandwidth = 64 << 10
)

// cacheNetwork parses the settings for using the caches of other nodes.
func (doc *document) cacheNetwork(c *Config, report reportFunc) {
	detour, err := ParseDuration(doc.Cache.ShieldDetour)
	if err != nil || detour < time.Millisecond || detour > 10*time.Second {
		report("cache.shield_detour", "%q is not a duration between 1ms and 10s; write %s",
			doc.Cache.ShieldDetour, ungroupedOr(doc.Cache.ShieldDetour, "one like 50ms"))
	} else if doc.Cache.Shield {
		c.ShieldDetour = detour
	}
	c.WarmTime, err = ParseDuration(doc.Cache.WarmTime)
	if err != nil || c.WarmTime < 0 || c.WarmTime > maxWarmTime {
		report("cache.warm_time", "%q is not a duration between 0 and %s; write %s",
			doc.Cache.WarmTime, maxWarmTime, ungroupedOr(doc.Cache.WarmTime, "one like 10s"))
	}
	c.WarmBandwidth, err = parseSize(doc.Cache.WarmBandwidth)
	if err != nil || c.WarmBandwidth < minWarmBandwidth {
		report("cache.warm_bandwidth", "%q is not a size of at least 64KiB; write %s",
			doc.Cache.WarmBandwidth, ungroupedOr(doc.Cache.WarmBandwidth, "the bytes per second, like 16MiB"))
	}
}
