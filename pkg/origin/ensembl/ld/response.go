package ld

import (
	"strconv"

	"mirrornet/pkg/genome/bio/linkage"
	"mirrornet/pkg/genome/reader/cohort"
)

// measures is the LD of a pair. The numbers are strings with six decimals, as on the Perl server.
type measures struct {
	DPrime     string `json:"d_prime"`
	Population string `json:"population_name"`
	R2         string `json:"r2"`
}

type linkedPair struct {
	measures
	Variation1 string `json:"variation1"`
	Variation2 string `json:"variation2"`
}

// linkedVariant describes a neighbour of the requested variant.
type linkedVariant struct {
	measures
	Variation   string   `json:"variation"`
	Chromosome  string   `json:"chr"`
	Start       int64    `json:"start"`
	End         int64    `json:"end"`
	Strand      int      `json:"strand"`
	Consequence string   `json:"consequence_type"`
	Clinical    []string `json:"clinical_significance"`
}

// measure computes the LD of two sites and reports whether it passes the filters.
func (r *request) measure(a, b *cohort.Site, population string) (m measures, ok bool) {
	ld, ok := linkage.Between(&a.Genotypes, &b.Genotypes)
	if ok {
		m.R2, ok = format(ld.R2, r.minR2)
	}
	if ok {
		m.DPrime, ok = format(ld.DPrime, r.minDPrime)
	}
	m.Population = population
	return m, ok
}

// format rounds x to six decimals and reports whether the rounded value reaches least.
func format(x, least float64) (text string, ok bool) {
	if x < least-1e-6 {
		return "", false
	}
	text = strconv.FormatFloat(x, 'f', 6, 64)
	rounded, _ := strconv.ParseFloat(text, 64)
	return text, rounded >= least
}
