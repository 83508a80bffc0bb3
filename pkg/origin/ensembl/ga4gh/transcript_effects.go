package ga4gh

import (
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

type gaTranscriptEffect struct {
	ID        string             `json:"id"`
	FeatureID string             `json:"featureId"`
	Alternate string             `json:"alternateBase"`
	Effects   []gaOntologyTerm   `json:"effects"`
	HGVS      gaHGVS             `json:"hgvsAnnotation"`
	CDNA      *gaAlleleLocation  `json:"cDNALocation,omitempty"`
	CDS       *gaAlleleLocation  `json:"CDSLocation,omitempty"`
	Protein   *gaAlleleLocation  `json:"proteinLocation,omitempty"`
	Results   []gaAnalysisResult `json:"analysisResults,omitempty"`
}

type gaHGVS struct {
	Genomic    *string `json:"genomic"`
	Transcript *string `json:"transcript"`
	Protein    *string `json:"protein"`
}

type gaAlleleLocation struct {
	Start     int64   `json:"start"`
	End       int64   `json:"end"`
	Reference *string `json:"referenceSequence"`
	Alternate string  `json:"alternateSequence"`
}

type gaAnalysisResult struct {
	AnalysisID string   `json:"analysisId"`
	Result     string   `json:"result"`
	Score      *float64 `json:"score"`
}

// transcriptEffects converts the effects of one variant that have a requested term.
func (s *annotationSearch) transcriptEffects(
	all []*variation.AlleleEffect, versions map[string]*int64,
) (list []gaTranscriptEffect) {
	rows := map[string][]string{} // the alleles of a transcript share an ID, which joins their row IDs
	for _, e := range all {
		rows[e.Transcript] = append(rows[e.Transcript], strconv.FormatInt(e.ID, 10))
	}

	for _, e := range all {
		if len(s.terms) > 0 && !slices.ContainsFunc(e.Terms, func(t string) bool { return slices.Contains(s.terms, t) }) {
			continue
		}

		out := gaTranscriptEffect{
			ID: strings.Join(rows[e.Transcript], "_"), FeatureID: versioned(e.Transcript, versions[e.Transcript]),
			Alternate: e.Alternative.Bases, HGVS: gaHGVS{e.HGVSGenomic, e.HGVSTranscript, e.HGVSProtein},
			CDNA:    alleleLocation(e.CDNA, "", e.Alternative.Bases),
			CDS:     alleleLocation(e.CDS, e.Reference.Codon, e.Alternative.Codon),
			Protein: alleleLocation(e.Protein, e.Reference.Peptide, e.Alternative.Peptide),
		}

		for _, term := range e.Terms {
			out.Effects = append(out.Effects, gaOntologyTerm{ID: optional.NonZero(variation.Accession(term)),
				Term: term, SourceName: new("Sequence Ontology")})
		}
		if e.SIFT.Label != nil {
			out.Results = append(out.Results, gaAnalysisResult{"SIFT.5.2.2", *e.SIFT.Label, e.SIFT.Score})
		}
		if e.PolyPhen.Label != nil && s.polyPhen {
			out.Results = append(out.Results, gaAnalysisResult{"Polyphen.2.2.2_r405", *e.PolyPhen.Label, e.PolyPhen.Score})
		}

		list = append(list, out)
	}
	return list
}

// alleleLocation returns nil if the position or the allele is unknown.
func alleleLocation(at [2]int64, reference, alternate string) *gaAlleleLocation {
	if at[0] == 0 || alternate == "" {
		return nil
	}
	return &gaAlleleLocation{at[0] - 1, at[1], optional.NonZero(reference), alternate}
}
