package variation

import (
	"fmt"
	"strings"

	model "mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

// summary holds the fields that short and structural variants share.
type summary struct {
	Name       string            `json:"name"`
	Source     *string           `json:"source"`
	Failed     string            `json:"failed,omitempty"`
	Class      *string           `json:"var_class"`
	Clinical   []string          `json:"clinical_significance,omitempty"`
	Phenotypes []model.Phenotype `json:"phenotypes,omitzero"` // nil unless requested
}

// variant is the response for a short variant. Optional lists are nil unless requested.
type variant struct {
	summary
	Mappings  []mapping `json:"mappings"`
	Severe    *string   `json:"most_severe_consequence"`
	Ambiguity *string   `json:"ambiguity"`
	Synonyms  []string  `json:"synonyms"`
	Frequency *float64  `json:"MAF"`
	Minor     *string   `json:"minor_allele"`
	Evidence  []string  `json:"evidence"`

	Genotypes   []genotype          `json:"genotypes,omitzero"`
	Chips       []string            `json:"genotyping_chips,omitzero"`
	Populations []alleleFrequency   `json:"populations,omitzero"`
	Counted     []genotypeFrequency `json:"population_genotypes,omitzero"`
}

type place struct {
	Location string `json:"location"`
	Strand   int    `json:"strand"`
	Start    int64  `json:"start"`
	End      int64  `json:"end"`
	Sequence string `json:"seq_region_name"`
	System   string `json:"coord_system"`
	Assembly string `json:"assembly_name"`
}

func placeOf(m model.Mapping) place {
	return place{fmt.Sprintf("%s:%d-%d", m.On.Name, m.Start, m.End), m.Strand, m.Start, m.End, m.On.Name,
		m.On.System.Name, m.On.System.Version}
}

type mapping struct {
	place
	Alleles   string  `json:"allele_string"`
	Ancestral *string `json:"ancestral_allele"`
}

// describe fills in the fields that need no further query.
func describe(k *model.Known) *variant {
	v := &variant{
		summary: summary{Name: k.Name, Source: k.SourceDescription, Failed: strings.Join(k.Failed, ";"),
			Class: optional.NonZero(model.ClassName(k.Class, k.Somatic)), Clinical: k.Clinical},
		Mappings: []mapping{}, Severe: optional.NonZero(k.Consequence()), Synonyms: []string{}, Frequency: k.Frequency,
		Minor:    k.MinorAllele,
		Evidence: append([]string{}, k.Evidence...),
	}
	for _, m := range k.Mappings {
		v.Mappings = append(v.Mappings, mapping{placeOf(m), m.Alleles, m.Ancestral})
	}
	for _, s := range k.Synonyms {
		v.Synonyms = append(v.Synonyms, s.Name)
	}
	return v
}

type alleleFrequency struct {
	Population string  `json:"population"`
	Allele     string  `json:"allele"`
	Frequency  float64 `json:"frequency"`
	Count      *int64  `json:"allele_count,omitempty"`
	Submission string  `json:"submission_id,omitempty"`
}

type genotypeFrequency struct {
	Population string  `json:"population"`
	Genotype   string  `json:"genotype"`
	Frequency  float64 `json:"frequency"`
	Count      *int64  `json:"count"`
	Submission string  `json:"subsnp_id,omitempty"`
}

type genotype struct {
	Genotype   string  `json:"genotype"`
	Sample     *string `json:"sample"`
	Gender     *string `json:"gender"`
	Submission string  `json:"submission_id,omitempty"`
}
