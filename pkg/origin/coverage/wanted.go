package coverage

import (
	"strings"

	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
)

// addWanted files one thing that the request's trace wants.
func (r *request) addWanted(wanted string) {
	if species, isOfExons := strings.CutPrefix(wanted, coregroup.UnsearchedExons); isOfExons {
		r.unsearched = append(r.unsearched, species)
		return
	}
	if label, isEmpty := strings.CutPrefix(wanted, datakind.EmptyPrefix); isEmpty {
		r.empty = append(r.empty, label)
		return
	}

	switch wanted {
	// That is no data of a species.
	case OtherSpecies:

	// A RefSeq name was looked up. Its MANE partner serves as well, so this alone is no lack.
	case string(datakind.OtherFeatures):

	case datakind.RefSeqModels:
		r.uses.Added = append(r.uses.Added, datakind.OtherFeatures)
	default:
		r.uses.Added = append(r.uses.Added, ensembl.Data(wanted))
	}
}

// OptionalLoads returns the downloads that could change a response, although it can be sent without them. isRefused
// means that the response is a refusal for missing data.
func (u Unloaded) OptionalLoads(isRefused bool) (list []advice.Lack) {
	for _, species := range u.unsearched {
		list = append(list, u.genome.Advice(species).NoGroups([]string{coregroup.Exons}))
	}

	// Exons can turn an unknown ID into a known one, but data that only adds to an answer ends no refusal.
	if isRefused {
		return list
	}

	for _, added := range u.Added {
		// The other kinds are too large, or are in the core database.
		if added.Data != datakind.OtherFeatures && added.Data != datakind.Ontology {
			continue
		}

		if lack := added.Refusal(u.genome).Unloaded.Missing[0]; lack.IsDownloadable() {
			list = append(list, lack)
		}
	}
	return list
}
