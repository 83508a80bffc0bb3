package settings

import (
	"cmp"
	"time"
)

const (
	maxWarmTime      = 45 * time.Second // a handover must end within a minute
	minWarmBandwidth = 64 << 10
)

// cacheNetwork parses the settings for using the caches of other nodes.
func (doc *document) cacheNetwork(c *Config, report reportFunc) {
	detour, err := ParseDuration(cmp.Or(doc.Cache.ShieldDetour, "400ms"))
	if err != nil || detour < time.Millisecond || detour > 10*time.Second {
		report("cache.shield_detour", "%q is not a duration between 1ms and 10s; write one like 50ms",
			doc.Cache.ShieldDetour)
	} else if doc.Cache.Shield {
		c.ShieldDetour = detour
	}
	c.WarmTime, err = ParseDuration(cmp.Or(doc.Cache.WarmTime, "10s"))
	if err != nil || c.WarmTime < 0 || c.WarmTime > maxWarmTime {
		report("cache.warm_time", "%q is not a duration between 0 and %s; write one like 10s",
			doc.Cache.WarmTime, maxWarmTime)
	}
	c.WarmBandwidth, err = parseSize(cmp.Or(doc.Cache.WarmBandwidth, "16MiB"))
	if err != nil || c.WarmBandwidth < minWarmBandwidth {
		report("cache.warm_bandwidth", "%q is not a size of at least 64KiB; write the bytes per second, like 16MiB",
			doc.Cache.WarmBandwidth)
	}
}
