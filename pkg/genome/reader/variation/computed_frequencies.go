package variation

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// population is a population whose frequencies are computed from genotypes.
type population struct {
	id      int64
	name    string
	samples map[int64]bool
}

// counted computes frequencies for the populations that do not store them, keyed by variant ID. of maps a
// sample's alleles to the values to count.
func (g genotypeTables) counted(ctx context.Context, variants []int64,
	of func(alleles []string) []string) (map[int64][]Frequency, error) {
	out := map[int64][]Frequency{}
	all, err := g.calls(ctx, variants)
	if err != nil || len(all) == 0 {
		return out, err
	}
	populations, err := g.countedPopulations(ctx, all)
	if err != nil || len(populations) == 0 {
		return out, err
	}
	byVariant, codes := map[int64][]called{}, map[int64][]string{}
	for _, c := range all {
		byVariant[c.variant], codes[c.genotype] = append(byVariant[c.variant], c), nil
	}
	err = g.genotypeCodes(ctx, codes)
	for variant, calls := range byVariant {
		for _, p := range populations {
			out[variant] = append(out[variant], p.count(calls, func(genotype int64) []string { return of(codes[genotype]) })...)
		}
	}
	return out, err
}

// countedPopulations finds the populations that samples belong to, by id.
func (g genotypeTables) countedPopulations(ctx context.Context, all []called) (list []*population, err error) {
	samples := map[int64]bool{}
	for _, c := range all {
		samples[c.sample] = true
	}
	byID := map[int64]*population{}
	err = genomedb.EachOf(ctx, g.DB, `SELECT m.sample_id, p.population_id, COALESCE(p.name, '') FROM {sample_population} m
		JOIN {population} p ON p.population_id = m.population_id JOIN {sample} s ON s.sample_id = m.sample_id
		WHERE m.sample_id IN (%s) AND p.freqs_from_gts = 1`, nil, keys(samples), func(scan func(...any) error) error {
		var sample int64
		p := &population{samples: map[int64]bool{}}
		err := scan(&sample, &p.id, &p.name)
		if known := byID[p.id]; known != nil {
			p = known
		} else {
			byID[p.id], list = p, append(list, p)
		}
		p.samples[sample] = true
		return err
	})
	slices.SortFunc(list, func(a, b *population) int { return cmp.Compare(a.id, b.id) })
	return list, err
}

// count computes the frequencies of one variant, separately for each submission.
func (p *population) count(calls []called, of func(genotype int64) []string) (list []Frequency) {
	type counts struct {
		total int64
		order []string
		of    map[string]int64
	}

	var submissions []string
	by := map[string]*counts{}
	for _, call := range calls {
		if !p.samples[call.sample] {
			continue
		}
		c := by[call.submission]
		if c == nil {
			c = &counts{of: map[string]int64{}}
			by[call.submission], submissions = c, append(submissions, call.submission)
		}

		for _, what := range of(call.genotype) {
			c.total++
			if c.of[what] == 0 {
				c.order = append(c.order, what)
			}
			c.of[what]++
		}
	}

	for _, submission := range submissions {
		c := by[submission]
		for _, what := range c.order {
			n := c.of[what]
			list = append(list, Frequency{p.name, what, digits15(float64(n) / float64(c.total)), &n, submission})
		}
	}
	return list
}

// digits15 rounds a number to the 15 digits that the reference writes.
func digits15(x float64) float64 {
	y, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 15, 64), 64)
	return y
}

// eachAllele and wholeGenotype select the values that counted counts.
func eachAllele(alleles []string) []string { return alleles }

func wholeGenotype(alleles []string) []string {
	if len(alleles) == 0 {
		return nil
	}
	return []string{strings.Join(slices.Sorted(slices.Values(alleles)), "|")}
}
