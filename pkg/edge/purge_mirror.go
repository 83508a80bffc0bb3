package edge

import (
	"slices"
	"strings"

	"mirrornet/pkg/purge"
)

// This file warns where a purge cannot reach a mirror's answers, or cannot last. The mirror keeps its answers, and only
// the edges' purge logs tell which of them must be fetched again.

// isOfflineMirror reports whether a dataset's origin serves only what it has stored.
func (ds *dataset) isOfflineMirror() bool {
	current := ds.keeper.Current()
	return current != nil && current.Index.Catalogue().Offline
}

// hasMirror reports whether an origin of a dataset serves another server's answers.
func (ds *dataset) hasMirror() bool {
	_, forwards := ds.keeper.View().Upstream()
	return forwards || ds.isOfflineMirror()
}

// mirrorWarnings returns the warnings about a whole purge of some datasets.
func (e *Edge) mirrorWarnings(r purge.Request, purged []*dataset) (warnings []string) {
	if slices.ContainsFunc(purged, (*dataset).hasMirror) && !e.Purges.IsSaved() {
		warnings = append(warnings, "this node saves no purges, so the mirror's old answers return after a restart of "+
			"the edge; start the edge with a folder like --state state, and purge again")
	}

	if !slices.ContainsFunc(purged, (*dataset).isOfflineMirror) {
		return warnings
	}
	if r.Soft {
		return append(warnings, "the mirror is offline, so clients get its old answers until it runs with --upstream")
	}
	return append(warnings, "the mirror is offline, so clients get errors for the purged answers until it runs with "+
		"--upstream; only a purge with --soft keeps them")
}

// warnOfMirrorTags warns of the tags that a mirror's answers have only if the request has named them. It does so for
// the first tag of each kind, because a long list would hide the other warnings.
func warnOfMirrorTags(tags []string, warnings *purgeWarnings) {
	for _, kind := range [...]struct{ prefix, problem string }{
		{"id:", "a mirror's answers have this tag only if their request names the ID, so a lookup by symbol stays old; " +
			"also purge such paths, as with --prefix /lookup/symbol/"},
		{"species:", "a mirror's answers have this tag only if their request names the species in this spelling, so " +
			"a lookup by ID stays old; purge paths instead, as with --prefix /lookup/, or use --all"},
	} {
		first := slices.IndexFunc(tags, func(tag string) bool { return strings.HasPrefix(strings.ToLower(tag), kind.prefix) })
		if first >= 0 {
			warnings.add("tags", first, kind.problem)
		}
	}
}
