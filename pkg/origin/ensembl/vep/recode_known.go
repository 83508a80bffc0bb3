package vep

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// knownNames adds the IDs and synonyms of matching known variants. COSMIC and HGMD records have no alleles, so they are
// added last.
func (r *recoder) knownNames(ctx context.Context, v *variant.Variant, genome *source.Window, names []*recoded) error {
	if !r.synonyms && !slices.Contains(r.fields, "id") {
		return nil
	}

	matches, err := annotate.MatchKnown(ctx, r.data, v, genome, r.request.annotate.Failed)
	if err != nil {
		return err
	}

	last := make([]string, len(names)) // the last known variant of each allele
	for _, m := range matches {
		for _, s := range m.Shared {
			if annotate.HasAlleles(m.Known) {
				r.add("id", &names[s.Index].ID, m.Name)
				last[s.Index] = m.Name
			}
		}
	}
	for _, m := range matches {
		for _, s := range m.Shared {
			if strings.Contains(s.Theirs, "COSMIC") || strings.Contains(s.Theirs, "HGMD") {
				r.add("id", &names[s.Index].ID, m.Name)
			}
		}
	}

	if !r.synonyms {
		return nil
	}
	for i, d := range names {
		synonyms, err := r.synonymsOf(ctx, v, last[i])
		if err != nil {
			return err
		}
		d.Synonyms = bySource(synonyms)
	}
	return nil
}

// synonymsOf returns the synonyms of a variant that was requested by ID, or else those of the known variant name.
func (r *recoder) synonymsOf(ctx context.Context, v *variant.Variant, name string) ([]variation.Synonym, error) {
	if len(v.Synonyms) > 0 || name == "" {
		return v.Synonyms, nil
	}

	known, err := r.data.Variants(ctx, []string{name})
	if err != nil {
		return nil, err
	}
	found, err := known.Named(ctx, []string{name})
	if err != nil || found[name] == nil {
		return nil, err
	}
	return found[name].Synonyms, nil
}
