package leader

import (
	"net/http"

	"mirrornet/pkg/transport/fetch"
)

// This file keeps a dataset with a name such as e115 or grch37 from serving other data. The node follows its leading
// origin as always, and refuses all requests while the catalogue in use contradicts the name. But after an origin's
// restart, the first response arrives before the new catalogue, and a standby's catalogue may never be in use.

// Contradiction tells why the data in use does not fit the dataset's name, or returns "".
func (k *Keeper) Contradiction() string {
	current := k.Current()
	if k.Pins == nil || current == nil {
		return ""
	}
	return k.Pins().Contradiction(current.Index.Catalogue())
}

// mayContradictName reports whether a source's response with the header h has other data than the dataset's name
// says, or may have. The node may first have to ask the source for its catalogue.
func (k *Keeper) mayContradictName(current *Version, source fetch.Source, h http.Header) bool {
	if k.Pins == nil {
		return false
	}
	pins, got := k.Pins(), labelOf(h)

	// A page or an edge's own error comes from no data.
	hasData := got.release != "" || got.fingerprint != ""
	if len(pins) == 0 || !hasData || got.sample {
		return false
	}

	theirs := current
	if !theirs.mayHaveProduced(got) {
		theirs = k.catalogueOf(source, got)
	}
	if theirs.mayHaveProduced(got) {
		return pins.Contradiction(theirs.Index.Catalogue()) != ""
	}

	// No catalogue tells what the response is from. Two assemblies may have the same release, so only another node's
	// response can pass, because that node has checked it.
	if pins.NamesAssembly() && source.Kind == fetch.Origin {
		return true
	}

	// A correction of a known release passes.
	isKnown := current != nil && current.hasRelease(got.release)
	return !isKnown && pins.Excludes(got.release)
}
