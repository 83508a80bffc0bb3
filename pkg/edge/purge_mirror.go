package edge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/transport/fetch"
)

// This file fails a purge that would leave a mirror's old answers. The mirror keeps its answers, and only the edges'
// purge logs tell which of them must be fetched again.

// isOfflineMirror reports whether a dataset's origin serves only what it has stored.
func (ds *dataset) isOfflineMirror() bool {
	current := ds.keeper.Current()
	return current != nil && current.Index.Catalogue().Offline
}

// isOffline is [httpcache.Config.IsOffline].
func (e *Edge) isOffline(origin fetch.Source) bool {
	ds, served := e.datasets.byName(cmp.Or(region.DatasetName(origin.Dataset), region.DefaultDataset))
	return served && ds.keeper.View().IsOffline(origin.Name)
}

// hasMirror reports whether an origin of a dataset serves another server's answers.
func (ds *dataset) hasMirror() bool {
	_, forwards := ds.keeper.View().Upstream()
	return forwards || ds.isOfflineMirror()
}

// isOnlyLocal reports whether a dataset's origin answers for a species from its own data alone.
func (ds *dataset) isOnlyLocal(name string) bool {
	current := ds.keeper.Current()
	if current == nil {
		return false
	}

	species, _ := apispec.FindSpecies(current.Index.Catalogue().LocalSpecies, name)
	return species.OnlyLocal
}

// checkMirrorTags refuses the tags that a mirror's answers have only if the request has named them.
func (ds *dataset) checkMirrorTags(tags []string) error {
	for i, tag := range tags {
		kind, value, _ := strings.Cut(strings.ToLower(tag), ":")

		var missed string
		switch {
		case kind == "id", isBareID(tag):
			missed = "a lookup by symbol"
		case kind == "species" && !ds.isOnlyLocal(value):
			missed = "a lookup by ID"
		default:
			continue
		}

		return &purge.RequestError{Field: fmt.Sprintf("tags[%d]", i), Problem: fmt.Sprintf("a mirror's answers have "+
			"the tag %.80q only if their request names it, so %s would stay old; purge the endpoints whose data has "+
			"changed, as with --prefix /lookup/ --soft, or use --all --soft", tag, missed)}
	}
	return nil
}

// judgeMirrorPurge withdraws this node's confirmation if a purge of some datasets leaves a mirror's old answers, now or
// after a restart. The purge stays in force, because it does all that it can.
func (e *Edge) judgeMirrorPurge(receipt *rollout.Receipt, r purge.Request, purged []*dataset) {
	warn := func(text string) { receipt.Warnings = append(receipt.Warnings, text) }

	if slices.ContainsFunc(purged, (*dataset).hasMirror) && !e.deps.Purges.IsSaved() {
		receipt.Unconfirm("applied, but a restart may undo the purge")
		warn("this node cannot save the purge, so the mirror's old answers return after a restart of the edge; " +
			"start the edge with a writable folder like --state state, and purge again")
	}

	if !slices.ContainsFunc(purged, (*dataset).isOfflineMirror) {
		return
	}

	if r.All || len(r.Prefixes) > 0 {
		warn("the mirror is offline, so --all and --prefix empty only the edges, and its stored answers still serve; " +
			"to withdraw an answer, purge it with --url")
	}
	if len(r.URLs)+len(r.Tags) == 0 {
		return
	}

	if r.Soft {
		receipt.Unconfirm("applied, but the mirror cannot renew its answers")
		warn("the mirror is offline, so clients get its old answers until it runs with --upstream; " +
			"to give them errors instead, purge without --soft")
		return
	}
	warn("the mirror is offline, so clients get errors for the purged URLs and tags until it runs with --upstream")
}
