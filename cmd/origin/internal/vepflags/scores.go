package vepflags

import (
	"net/url"
	"strings"
)

// plugins returns the names of the plugins, without their arguments.
func (l *Line) plugins() (names []string) {
	for _, value := range l.byName["plugin"].values {
		name, _, _ := strings.Cut(value, ",")
		names = append(names, name)
	}
	return names
}

// noteTables warns of each --plugin and --custom whose fields are missing. query has the parameters of /vep.
func (l *Line) noteTables(query url.Values) {
	for _, name := range l.plugins() {
		if !query.Has(name) {
			l.warn("--plugin %s: it is not run, and its fields are missing. List its table in the file of --scores", name)
		}
	}

	if l.has("custom") {
		l.warn("--custom: this is not read, and its fields are missing. List such a table in the file of --scores")
	}
}
