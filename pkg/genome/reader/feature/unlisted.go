package feature

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// completeUnlisted does for a server without the stable_ids database what that would add to a search of the species. It
// locates retired IDs, and spells each type in Ensembl's way. species may be nil.
func completeUnlisted(ctx context.Context, reg *genomedb.Registry, ids []string, f Filter, species *genomedb.Species,
	out map[string]Location) error {
	if f.Archived && (f.Kind == "" || strings.EqualFold(f.Kind, "core")) {
		for s, retired := range bySpecies(reg, missing(ids, out), species) {
			if err := searchHistory(ctx, s.Core(), retired, f, out); err != nil {
				return err
			}
		}
	}

	if f.Type == "" && !f.Archived {
		return nil
	}
	for id, l := range out {
		for _, t := range types {
			if strings.EqualFold(l.Type, t.name) {
				out[id] = Location{l.Species, l.Kind, t.name}
			}
		}
	}
	return nil
}

// bySpecies groups IDs by the loaded species that their prefixes belong to. If only is not nil, it gets all IDs.
func bySpecies(reg *genomedb.Registry, ids []string, only *genomedb.Species) map[*genomedb.Species][]string {
	groups := map[*genomedb.Species][]string{}

	for _, id := range ids {
		s := only
		if s == nil {
			s, _ = reg.Resolve(knownspecies.OfID(id))
		}
		if s != nil {
			groups[s] = append(groups[s], id)
		}
	}
	return groups
}

// searchHistory locates retired IDs in a core database.
func searchHistory(ctx context.Context, core *genomedb.Database, ids []string, f Filter, out map[string]Location) error {
	if !core.HasTable("stable_id_event") {
		return nil
	}

	typeOf := map[string]string{}
	const query = "SELECT old_stable_id, type FROM {stable_id_event} WHERE old_stable_id IN (%s)"

	err := eachID(ctx, core, query, ids, func(scan func(...any) error) error {
		var id, objectType string
		err := scan(&id, &objectType)

		if f.Type == "" || strings.EqualFold(f.Type, objectType) {
			typeOf[sqltext.Fold(id)] = objectType
		}
		return err
	})

	for _, id := range ids {
		if objectType := typeOf[sqltext.Fold(id)]; objectType != "" {
			out[id] = Location{core.Owner, core.Kind, objectType}
		}
	}
	return err
}
