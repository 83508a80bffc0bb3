package variation

import (
	"context"
	"strings"

	model "mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

// structural is the response for a structural variant.
type structural struct {
	summary
	Mappings   []extent `json:"mappings"`
	CopyNumber int64    `json:"copy_number,omitempty"`
	Alias      *string  `json:"alias"`
	Validation string   `json:"validation_status,omitempty"`
	Study      *study   `json:"study,omitempty"`
	// Supporting lists the variants observed in samples. It is nil in those variants.
	Supporting []*structural `json:"supporting_evidence,omitzero"`
}

type extent struct {
	place
	Size int64 `json:"genomic_size"`
}

type study struct {
	Name        *string `json:"name"`
	Description *string `json:"description"`
	URL         *string `json:"url"`
}

// traits maps variant names to phenotypes. It is nil unless phenotypes were requested.
type traits map[string][]model.Phenotype

// describeAllStructural returns the response for each structural variant, in order. Only o.phenotypes applies.
func describeAllStructural(
	ctx context.Context, r *model.Reader, all []*model.KnownStructural, o options,
) (list []*structural, err error) {
	var own, ofSupporting traits
	if o.phenotypes {
		var names, supporting []string
		for _, k := range all {
			names = append(names, k.Name)
			for _, e := range k.Supporting {
				supporting = append(supporting, e.Name)
			}
		}
		if own, err = model.Phenotypes(ctx, r.DB, model.OfStructural, names); err != nil {
			return nil, err
		}
		if ofSupporting, err = model.Phenotypes(ctx, r.DB, model.OfSupportingEvidence, supporting); err != nil {
			return nil, err
		}
	}
	for _, k := range all {
		s := describeStructural(k, own)
		s.Supporting = []*structural{}
		for _, e := range k.Supporting {
			s.Supporting = append(s.Supporting, describeStructural(e, ofSupporting))
		}
		list = append(list, s)
	}
	return list, nil
}

// describeStructural describes a structural variant without its supporting evidence.
func describeStructural(k *model.KnownStructural, own traits) *structural {
	s := &structural{
		summary: summary{Name: k.Name, Source: k.SourceDescription, Failed: strings.Join(k.Failed, ";"),
			Class: optional.NonZero(model.ClassName(k.Class, false)), Clinical: k.Clinical},
		Mappings: []extent{}, CopyNumber: k.CopyNumber, Alias: k.Alias, Validation: k.Validation,
	}
	if s.Class == nil {
		s.Class = optional.NonZero(k.Class)
	}
	if own != nil {
		s.Phenotypes = own[k.Name]
	}
	for _, m := range k.Mappings {
		s.Mappings = append(s.Mappings, extent{placeOf(m), m.End - m.Start + 1})
	}
	if y := k.Study; y != nil {
		s.Study = &study{y.Name, y.Description, y.URL}
	}
	return s
}
