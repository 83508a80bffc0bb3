package output

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/util/lists"
)

// knownVariants holds the known variants of one allele.
type knownVariants struct {
	allele *variant.Allele
	list   []*result.Colocated // in VEP's order

	hasFrequencies bool
	maxFrequency   ensembl.Number
	maxPopulations []int // indexes in [result.Populations], ascending
}

// collect selects the known variants that have an allele, or whose alleles are not public.
func (k *knownVariants) collect(all []result.Colocated, a *variant.Allele) {
	*k = knownVariants{allele: a, list: k.list[:0], maxPopulations: k.maxPopulations[:0]}
	for i := range all {
		match, ok := all[i].Of(a)
		if ok {
			k.list = append(k.list, &all[i])
			k.hasFrequencies = k.hasFrequencies || len(match.Frequencies) > 0
		}
	}

	slices.SortStableFunc(k.list, func(a, b *result.Colocated) int {
		return cmp.Or(a.Somatic-b.Somatic, sourceRank(a.ID)-sourceRank(b.ID))
	})
	if k.hasFrequencies {
		k.findMaximum()
	}
}

// sourceRank orders dbSNP before HGMD, COSMIC and all others.
func sourceRank(id string) int {
	switch strings.ToLower(id[:min(len(id), 2)]) {
	case "rs":
		return 0
	case "cm", "ci", "cd":
		return 1
	case "co":
		return 2
	}
	return 3
}

// appendFrequencies appends the allele's distinct frequencies in one of [result.Populations].
func (k *knownVariants) appendFrequencies(b []byte, population int) []byte {
	written := make([]ensembl.Number, 0, 4)
	for _, known := range k.list {
		match, _ := known.Of(k.allele)
		f, isStated := match.In(population)
		if !isStated || slices.Contains(written, f) {
			continue
		}

		if len(written) > 0 {
			b = append(b, ',')
		}
		b = ensembl.AppendNumber(b, float64(f))
		written = append(written, f)
	}
	return b
}

// findMaximum finds the highest frequency. As in VEP, whole projects do not count as populations.
func (k *knownVariants) findMaximum() {
	for _, known := range k.list {
		match, _ := known.Of(k.allele)
		for _, f := range match.Frequencies {
			if f.Population == result.NotListed || isWholeProject(result.Populations[f.Population]) {
				continue
			}

			switch {
			case f.Value > k.maxFrequency:
				k.maxFrequency, k.maxPopulations = f.Value, append(k.maxPopulations[:0], f.Population)
			case f.Value == k.maxFrequency:
				k.maxPopulations = append(k.maxPopulations, f.Population)
			}
		}
	}

	k.maxPopulations = lists.SortedSet(k.maxPopulations)
}

func isWholeProject(population string) bool {
	return population == "AF" || population == "gnomADe" || population == "gnomADg"
}

// knownColumns returns the columns that describe known variants, apart from their IDs. Only the populations that have
// data get a column, because an empty one would make every variant look rare.
func knownColumns(withData []string) (columns []column) {
	hasMaximum := false
	for _, name := range result.Populations {
		if !slices.Contains(withData, name) {
			continue
		}

		hasMaximum = hasMaximum || !isWholeProject(name)
		if name != "ASN" { // only caches of the 1000 Genomes Project's first phase have it
			columns = append(columns, frequencyColumn(name))
		}
	}
	if hasMaximum {
		columns = append(columns, maximumColumns...)
	}

	return append(columns,
		column{"CLIN_SIG", ofKnown, appendSignificance},
		flagColumn("SOMATIC", func(c *result.Colocated) int { return c.Somatic }),
		flagColumn("PHENO", func(c *result.Colocated) int { return c.Phenotype }),
		column{"PUBMED", ofKnown, appendPubMed},
	)
}

var maximumColumns = []column{
	{"MAX_AF", ofFrequencies, func(b []byte, r *row) []byte {
		if len(r.known.maxPopulations) == 0 {
			return b
		}
		return ensembl.AppendNumber(b, float64(r.known.maxFrequency))
	}},
	{"MAX_AF_POPS", ofFrequencies, func(b []byte, r *row) []byte {
		for i, population := range r.known.maxPopulations {
			if i > 0 {
				b = append(b, ',')
			}
			b = append(b, result.Populations[population]...)
		}
		return b
	}},
}

func frequencyColumn(population string) column {
	name := population + "_AF"
	if population == "AF" {
		name = population
	}

	index := slices.Index(result.Populations, population)
	return column{name, ofFrequencies, func(b []byte, r *row) []byte { return r.known.appendFrequencies(b, index) }}
}

// cohortColumns returns the columns of a user's own cohorts. Each has one number, because a workbook stores a list as
// text, and R's as.numeric drops it.
func cohortColumns(cohorts []vcfstore.CohortColumn) (columns []column) {
	for _, cohort := range cohorts {
		key := strings.ToLower(cohort.Name)

		add := func(title string, value func(result.Frequency) ensembl.Number) {
			columns = append(columns, column{title, ofFrequencies, func(b []byte, r *row) []byte {
				f, isStated := r.known.inCohort(key)
				if !isStated {
					return b
				}
				return ensembl.AppendNumber(b, float64(value(f)))
			}})
		}

		add(cohort.Name+"_AF", func(f result.Frequency) ensembl.Number { return f.Value })
		if cohort.MayDisagree {
			add(cohort.Name+"_AF"+vcffreq.Lowest, func(f result.Frequency) ensembl.Number { return f.Lowest })
		}
	}
	return columns
}

// inCohort joins the allele's frequencies in a cohort, whose files may know it under different IDs.
func (k *knownVariants) inCohort(name string) (all result.Frequency, isStated bool) {
	for _, known := range k.list {
		match, _ := known.Of(k.allele)
		f, found := match.InCohort(name)

		switch {
		case found && isStated:
			all.Value, all.Lowest = max(all.Value, f.Value), min(all.Lowest, f.Lowest)
		case found:
			all, isStated = f, true
		}
	}
	return all, isStated
}

// flagColumn returns a column with 0 or 1 for each known variant. It is empty if all are 0.
func flagColumn(name string, value func(*result.Colocated) int) column {
	return column{name, ofKnown, func(b []byte, r *row) []byte {
		if !slices.ContainsFunc(r.known.list, func(c *result.Colocated) bool { return value(c) != 0 }) {
			return b
		}

		for _, c := range r.known.list {
			b = append(strconv.AppendInt(b, int64(value(c)), 10), ',')
		}
		return b[:len(b)-1]
	}}
}

func appendKnownIDs(b []byte, r *row) []byte {
	for i, c := range r.known.list {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, c.ID...)
	}
	return b
}

// appendSignificance appends the clinical significance of the allele, and not that of a known variant's other alleles.
func appendSignificance(b []byte, r *row) []byte {
	var terms []result.Scalar
	for _, c := range r.known.list {
		if c.ClinicalAllele == "" {
			terms = append(terms, c.Clinical...)
			continue
		}

		match, _ := c.Of(r.known.allele)
		for entry := range strings.SplitSeq(c.ClinicalAllele, ";") {
			allele, term, _ := strings.Cut(entry, ":")
			if allele == match.Theirs {
				terms = append(terms, result.Scalar(term))
			}
		}
	}
	return appendJoined(b, distinct(terms))
}

func appendPubMed(b []byte, r *row) []byte {
	var ids []result.Scalar
	for _, c := range r.known.list {
		ids = append(ids, c.PubMed...)
	}
	return appendJoined(b, distinct(ids))
}

// distinct removes the repetitions from list and keeps its order.
func distinct(list []result.Scalar) []result.Scalar {
	return lists.DistinctBy(list, func(s result.Scalar) result.Scalar { return s })
}
