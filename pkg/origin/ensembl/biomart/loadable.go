package biomart

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// site returns the mart's division as one of [datakind.Divisions].
func (m *mart) site() string {
	if m.division == vertebrates {
		return ""
	}
	return strings.TrimSuffix(m.name, "_mart")
}

// loadable returns the production names that the origin offers in a mart, by prefix. Some may be loaded.
func (m *mart) loadable(
	ctx context.Context, genome *genomedb.Registry, offered ensembl.Loadable,
) (map[string]string, error) {
	names, err := offered.In(ctx, m.site())
	if len(names) == 0 {
		return nil, err
	}
	return namesByPrefix(genome, names), err
}

// namesByPrefix is like speciesByPrefix for species that need not be loaded. A shared abbreviation goes to the loaded
// species, or else to the only popular one, or else to none.
func namesByPrefix(genome *genomedb.Registry, names []string) map[string]string {
	rivals := map[string][]string{}
	for _, name := range names {
		short := abbreviate(name)
		rivals[short] = append(rivals[short], name)
	}

	loaded := speciesByPrefix(genome)
	isRare := func(name string) bool { return len(knownspecies.CommonNames(name)) == 0 }

	byPrefix := make(map[string]string, len(names))
	for short, group := range rivals {
		owners := group
		if len(group) > 1 {
			owners = slices.DeleteFunc(slices.Clone(group), isRare)
		}

		for _, name := range group {
			isFree := loaded[short] == nil || loaded[short].Name == name
			if isFree && len(owners) == 1 && owners[0] == name {
				byPrefix[short] = name
			} else {
				byPrefix[name] = name
			}
		}
	}
	return byPrefix
}

// speciesOfDataset returns the loadable or else the known species of a dataset's name, unless that fits several.
func speciesOfDataset(
	ctx context.Context, genome *genomedb.Registry, offered ensembl.Loadable, dataset string,
) (datakind.Species, bool) {
	loadable := func(site string) []string {
		names, _ := offered.In(ctx, site) // the known species stand in
		return names
	}

	for _, namesAt := range []func(string) []string{loadable, knownspecies.InDivision} {
		var found []datakind.Species

		for _, m := range marts {
			start, fits := strings.CutSuffix(dataset, m.suffix)
			if !fits {
				continue
			}

			for prefix, name := range namesByPrefix(genome, namesAt(m.site())) {
				if start == prefix || start == name {
					found = append(found, datakind.Species{Name: name, Division: m.site()})
				}
			}
		}

		if len(found) > 0 {
			return found[0], len(slices.Compact(found)) == 1
		}
	}
	return datakind.Species{}, false
}

// listedMarts returns the marts that may have a dataset. Without any, it returns all, whose lists then say what to load.
func listedMarts(ctx context.Context, c ensembl.Call) []mart {
	species := c.Genome.Species()

	listed := slices.DeleteFunc(slices.Clone(marts), func(m mart) bool {
		if slices.ContainsFunc(species, m.has) {
			return false
		}

		names, err := c.Loadable.In(ctx, m.site())
		return err == nil && len(names) == 0
	})
	if len(listed) == 0 {
		return marts
	}
	return listed
}
