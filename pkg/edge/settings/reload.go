package settings

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
)

// Reread reads edge.yaml again, with the same flags, variables and defaults of the network. It returns c if there is no
// file, or if the file is a pipe, which can be read only once.
func (c Config) Reread() (Config, error) {
	if info, err := os.Stat(c.File); c.File == "" || (err == nil && !info.Mode().IsRegular()) {
		return c, nil
	}

	own, err := c.own.reread()
	if err != nil {
		return c, err
	}
	return own.config(networkLayer{defaults: c.network}, everySetting)
}

// Changes returns the sorted paths of the settings that differ in next, divided by whether they need a restart.
func (c Config) Changes(next Config) (reload, restart []string) {
	for _, path := range slices.Sorted(maps.Keys(next.values)) {
		switch {
		case c.contentDiffers(next, path),
			path == "cache.memory" && (c.Memory == 0) != (next.Memory == 0): // it would add or remove a tier
			restart = append(restart, path)
		case c.values[path] == next.values[path]:
		case declared(path).is(reloads):
			reload = append(reload, path)
		default:
			restart = append(restart, path)
		}
	}
	return reload, restart
}

// contentDiffers reports whether a setting names a file that is used only at start-up, and its content differs in next.
func (c Config) contentDiffers(next Config, path string) bool {
	switch path {
	case "advertise_ca_file":
		return !c.Roots.Equal(next.Roots)
	case "listen.https.acme.ca_file":
		return !c.ACME.Roots.Equal(next.ACME.Roots)
	case "listen.https.acme.eab_key_file":
		return c.ACME.MACKey != next.ACME.MACKey
	case "tracing.headers_file":
		return !maps.EqualFunc(c.Tracing.Headers, next.Tracing.Headers, slices.Equal)
	}
	return false
}

// KeepMemory returns c with the cache.memory of previous.
func (c Config) KeepMemory(previous Config) Config {
	c.values = maps.Clone(c.values)
	c.Memory, c.values["cache.memory"] = previous.Memory, previous.values["cache.memory"]
	return c
}

// values returns a comparable form of each setting, by path.
func (doc *document) values() map[string]string {
	values := map[string]string{}
	for _, s := range doc.all() {
		values[s.path] = fmt.Sprintf("%q", reflect.ValueOf(s.value).Elem())
	}
	return values
}
