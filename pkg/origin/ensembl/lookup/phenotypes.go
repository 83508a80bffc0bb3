package lookup

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/variation"
)

// addPhenotypes adds phenotypes to the entries of genes.
func addPhenotypes(
	ctx context.Context, reg *genomedb.Registry, found map[string]*feature.Object, entries map[string]*entry,
) error {
	bySpecies := map[string][]string{} // stable ids of genes
	for id, e := range entries {
		if g := found[id].Gene; g != nil {
			e.Phenotypes = []variation.Phenotype{}
			bySpecies[e.Species] = append(bySpecies[e.Species], g.StableID)
		}
	}

	for name, genes := range bySpecies {
		s, ok := reg.Resolve(name)
		if !ok {
			continue
		}
		db, ok := s.Database("variation")
		if !ok {
			continue
		}

		all, err := variation.GenePhenotypes(ctx, db, genes)
		if err != nil {
			return err
		}
		for id, e := range entries {
			if g := found[id].Gene; g != nil && e.Species == name {
				e.Phenotypes = all[g.StableID]
			}
		}
	}

	return nil
}
