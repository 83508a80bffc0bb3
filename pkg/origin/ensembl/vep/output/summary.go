package output

import (
	"slices"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/shared/jsonlist"
	"mirrornet/pkg/origin/ensembl/vep/result"
)

// This file writes one result for a whole variant, as VEP's --most_severe and --summary do.

func (o *Options) sumsUp() bool { return o.MostSevere || o.Summary }

// summaryColumns are the columns that depend on no allele and no feature.
var summaryColumns = []string{"Consequence", "VARIANT_CLASS", "MINIMISED", "AMBIGUITY"}

func inSummary(columns []column) []column {
	return slices.DeleteFunc(columns, func(c column) bool { return !slices.Contains(summaryColumns, c.name) })
}

// sumUp returns one consequence without a feature in place of all, or none if there is none.
func (o *Options) sumUp(all []*result.Consequence) []*result.Consequence {
	if len(all) == 0 {
		return nil
	}

	var terms effect.Terms
	for _, c := range all {
		terms |= c.Terms
	}
	if o.MostSevere {
		terms = effect.SetOf(terms.Worst())
	}
	return []*result.Consequence{{Allele: all[0].Allele, Terms: terms}}
}

// appendSummary appends the terms of a variant to its JSON, and removes the other consequences from the result. VEP
// lists the terms as intergenic, because they name no feature.
func (w *Writer) appendSummary(b []byte, all []*result.Consequence) []byte {
	w.Result.Regulatory = nil
	w.Result.Motifs = nil
	w.Result.Intergenic = nil

	for _, c := range w.Options.sumUp(all) {
		b = append(b, `,"intergenic_consequences":[{"consequence_terms":`...)
		b = append(jsonlist.AppendTexts(b, w.Annotator.TermSet(c.Terms).Names), "}]"...)
	}
	return b
}
