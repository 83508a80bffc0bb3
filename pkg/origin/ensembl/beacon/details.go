package beacon

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/track"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/util/lists"
)

// describeHits sets the datasets and the result of every hit.
func (s *search) describeHits(ctx context.Context) error {
	if len(s.hits) == 0 {
		return nil
	}
	for _, h := range s.hits {
		interval := beaconInterval{"SequenceInterval", beaconNumber{"Number", h.Start - 1}, beaconNumber{"Number", h.End}}
		h.result = &beaconVariant{Name: h.Name, Variation: beaconVariation{cmp.Or(h.Class, "SNP"), h.Reference,
			strings.Join(h.Alternatives, ","), beaconLocation{"SequenceLocation", s.slice.On.Name, interval}}}
		h.result.addEffects(h.Consequences...)
		if h.Source == "dbSNP" || h.Source == "COSMIC" {
			h.result.Identifiers = []string{h.Source + ":" + h.Name}
		}
	}
	steps := []func(context.Context) error{s.addDatasets, s.addGenes, s.addConditions}
	if s.query.kind == variation.StructuralSites {
		steps = append(steps, s.addStructuralEffects)
	} else {
		steps = append(steps, s.addSynonyms, s.addFrequenciesAndScores)
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (v *beaconVariant) addEffects(terms ...string) {
	for _, term := range terms {
		v.Molecular.Effects = lists.AppendNew(v.Molecular.Effects, beaconTerm{variation.Accession(term), term})
	}
}

func (s *search) variantIDs() (ids []int64) {
	for _, h := range s.hits {
		ids = append(ids, h.VariantID)
	}
	return ids
}

func (s *search) addDatasets(ctx context.Context) error {
	sets, err := s.variants.SetsOf(ctx, s.query.kind, s.variantIDs())
	for _, h := range s.hits {
		for _, id := range sets[h.VariantID] {
			if name, ok := s.setNames[id]; ok {
				h.datasets = append(h.datasets, name)
			}
		}
		source := strings.ToLower(h.Source) // dbsnp holds only short variants, and the others only structural ones
		if slices.Contains(sourceDatasets, source) && (source == "dbsnp") == (s.query.kind == variation.ShortSites) {
			h.datasets = append(h.datasets, source)
		}
	}
	return err
}

func (s *search) addGenes(ctx context.Context) error {
	t, err := track.Open(ctx, s.core, s.variants.Assembly, s.slice)
	if err != nil {
		return err
	}
	genes, err := t.Genes(ctx, track.Filter{})
	for _, h := range s.hits {
		for _, g := range genes {
			if g.Start <= h.End && h.Start <= g.End {
				h.result.Molecular.Genes = lists.AppendNew(h.result.Molecular.Genes, cmp.Or(g.Feature.Name, g.Feature.StableID))
			}
		}
	}
	return err
}

func (s *search) addSynonyms(ctx context.Context) error {
	known, err := s.variants.WithIDs(ctx, s.variantIDs())
	synonyms := map[int64][]variation.Synonym{}
	for _, k := range known {
		synonyms[k.ID] = k.Synonyms
	}
	for _, h := range s.hits {
		for _, y := range synonyms[h.VariantID] {
			if !strings.Contains(y.Source, "Archive dbSNP") {
				h.result.Identifiers = lists.AppendNew(h.result.Identifiers, y.Source+":"+y.Name)
			}
		}
	}
	return err
}

func (s *search) addConditions(ctx context.Context) error {
	kind := variation.OfVariants
	if s.query.kind == variation.StructuralSites {
		kind = variation.OfStructural
	}
	var names []string
	for _, h := range s.hits {
		names = append(names, h.Name)
	}
	phenotypes, err := variation.Phenotypes(ctx, s.variants.DB, kind, names)
	for _, h := range s.hits {
		for _, p := range phenotypes[h.Name] {
			if p.Trait != nil && *p.Trait != "" {
				term := beaconTerm{cmp.Or(cmp.Or(p.Accessions...), "-"), *p.Trait}
				h.result.Clinical.Conditions = lists.AppendNew(h.result.Clinical.Conditions, beaconCondition{*p.Trait, term})
			}
		}
	}
	return err
}
