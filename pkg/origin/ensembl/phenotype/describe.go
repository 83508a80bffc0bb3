package phenotype

import (
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/phenotype"
)

// association is a phenotype of an object. One of the first fields names the
// object.
type association struct {
	Gene        string      `json:"Gene,omitempty"`
	QTL         string      `json:"QTL,omitempty"`
	Regulatory  string      `json:"RegulatoryFeature,omitempty"`
	Structural  string      `json:"StructuralVariation,omitempty"`
	Supporting  string      `json:"SupportingStructuralVariation,omitempty"`
	Variation   string      `json:"Variation,omitempty"`
	Description *string     `json:"description,omitempty"`
	Source      string      `json:"source,omitempty"`
	Location    string      `json:"location,omitempty"`
	Attributes  *attributes `json:"attributes,omitempty"`
	Accessions  []string    `json:"ontology_accessions,omitempty"`
	Mapped      string      `json:"mapped_to_accession,omitempty"`
}

// attributes holds the details that an annotation's source provides.
type attributes struct {
	AssociatedGene       *string  `json:"associated_gene,omitempty"`
	BetaCoefficient      *string  `json:"beta_coefficient,omitempty"`
	ClinicalSignificance *string  `json:"clinical_significance,omitempty"`
	ExternalID           *string  `json:"external_id,omitempty"`
	ExternalReference    *string  `json:"external_reference,omitempty"`
	MIM                  *string  `json:"MIM,omitempty"`
	OddsRatio            *string  `json:"odds_ratio,omitempty"`
	PValue               *string  `json:"p_value,omitempty"`
	PubMed               []string `json:"pubmed_ids,omitempty"`
	ReviewStatus         *string  `json:"review_status,omitempty"`
	RiskAllele           *string  `json:"risk_allele,omitempty"`
	Submitters           []string `json:"submitter_names,omitempty"`
}

// describe returns the association for a, without the object's name.
func (o options) describe(a *phenotype.Annotation, d phenotype.Details) association {
	return association{
		Description: a.Description,
		Source:      a.Source,
		Attributes:  o.attributes(a, d),
		Accessions:  d.Accessions,
		Location:    a.Sequence + ":" + strconv.FormatInt(a.Start, 10) + "-" + strconv.FormatInt(a.End, 10),
	}
}

// of returns a with the object's name set.
func (a association) of(kind, name string) association {
	switch kind {
	case "Gene":
		a.Gene = name
	case "QTL":
		a.QTL = name
	case "RegulatoryFeature":
		a.Regulatory = name
	case "StructuralVariation":
		a.Structural = name
	case "SupportingStructuralVariation":
		a.Supporting = name
	case "Variation":
		a.Variation = name
	}
	return a
}

func (o options) attributes(a *phenotype.Annotation, d phenotype.Details) *attributes {
	var out attributes
	any := false
	set := func(field **string, code string) {
		if v, ok := d.Attributes[code]; ok {
			*field, any = &v, true
		}
	}

	set(&out.AssociatedGene, "associated_gene")
	set(&out.BetaCoefficient, "beta_coef")
	set(&out.ClinicalSignificance, "clinvar_clin_sig")
	if out.ClinicalSignificance != nil {
		*out.ClinicalSignificance = strings.ToLower(*out.ClinicalSignificance)
	}
	set(&out.ExternalID, "external_id")
	if a.Study != "" && a.Study != "0" {
		out.ExternalReference, any = &a.Study, true
	}
	set(&out.MIM, "MIM")
	set(&out.OddsRatio, "odds_ratio")
	set(&out.PValue, "p_value")
	set(&out.RiskAllele, "risk_allele")

	if o.review {
		set(&out.ReviewStatus, "review_status")
	}
	if ids, ok := d.Attributes["pubmed_id"]; ok && o.pubmed {
		for id := range strings.SplitSeq(ids, ",") {
			out.PubMed = append(out.PubMed, "PMID:"+id)
		}
		any = true
	}
	if o.submitters && len(d.Submitters) > 0 {
		out.Submitters, any = d.Submitters, true
	}

	if !any {
		return nil
	}
	return &out
}
