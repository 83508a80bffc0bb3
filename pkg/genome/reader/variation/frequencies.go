package variation

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// Frequency is the frequency of an allele or genotype in a population.
type Frequency struct {
	Population string
	Of         string // the allele, or the alleles of the genotype with | between them
	Frequency  float64
	Count      *int64 // nil: not known
	Submission string // such as ss1234; may be empty
}

// Alleles lists the alleles of variants that were seen in any population, by the
// variants' ids.
func (r *Reader) Alleles(ctx context.Context, variants []int64) (map[int64][]string, error) {
	out := map[int64][]string{}
	err := genomedb.EachOf(ctx, r.DB, `SELECT DISTINCT a.variation_id, COALESCE(c.allele, '') FROM {allele} a
		JOIN {allele_code} c ON c.allele_code_id = a.allele_code_id WHERE a.variation_id IN (%s)`, nil, variants,
		func(scan func(...any) error) error {
			var variant int64
			var allele string
			err := scan(&variant, &allele)
			out[variant] = append(out[variant], allele)
			return err
		})
	if err != nil {
		return nil, err
	}
	counted, err := genotypeTables(*r).counted(ctx, variants, eachAllele)
	for variant, list := range counted {
		for _, f := range list {
			out[variant] = append(out[variant], f.Of)
		}
	}
	return out, err
}

// AlleleFrequencies returns allele frequencies by variant ID. It omits zero and unknown frequencies. dbSNP
// submissions come first, sorted by ID. The rest are sorted by population and descending frequency; the
// reference server uses storage order.
func (r *Reader) AlleleFrequencies(ctx context.Context, variants []int64) (map[int64][]Frequency, error) {
	out := map[int64][]Frequency{}
	err := genomedb.EachOf(ctx, r.DB,
		`SELECT a.variation_id, COALESCE(p.name, ''), COALESCE(c.allele, ''), a.frequency, a.count, a.subsnp_id
		FROM {allele} a JOIN {allele_code} c ON c.allele_code_id = a.allele_code_id
		JOIN {population} p ON p.population_id = a.population_id
		WHERE a.variation_id IN (%s) AND a.frequency > 0
		ORDER BY CASE WHEN a.subsnp_id IS NULL THEN 1 ELSE 0 END, CASE WHEN a.subsnp_id IS NULL THEN 0 ELSE a.allele_id END,
			a.population_id, a.frequency DESC, a.allele_id`, nil, variants, func(scan func(...any) error) error {
			var variant int64
			var f Frequency
			var frequency, number *string
			err := scan(&variant, &f.Population, &f.Of, &frequency, &f.Count, &number)
			if x := number64(frequency); x != 0 {
				f.Frequency, f.Submission = x, submission(number)
				out[variant] = append(out[variant], f)
			}
			return err
		})
	if err != nil {
		return nil, err
	}
	counted, err := genotypeTables(*r).counted(ctx, variants, eachAllele)
	for variant, list := range counted {
		out[variant] = append(out[variant], list...)
	}
	return out, err
}

// GenotypeFrequencies returns genotype frequencies by variant ID.
func (r *Reader) GenotypeFrequencies(ctx context.Context, variants []int64) (map[int64][]Frequency, error) {
	out, err := genotypeTables(*r).counted(ctx, variants, wholeGenotype)
	if err != nil {
		return nil, err
	}

	type found struct {
		variant, genotype int64
		Frequency
	}

	var all []found
	codes := map[int64][]string{}
	err = genomedb.EachOf(ctx, r.DB,
		`SELECT g.variation_id, g.genotype_code_id, COALESCE(p.name, ''), g.frequency, COALESCE(g.count, 0), g.subsnp_id
		FROM {population_genotype} g JOIN {population} p ON p.population_id = g.population_id
		WHERE g.variation_id IN (%s) ORDER BY g.population_genotype_id`, nil, variants, func(scan func(...any) error) error {
			var f found
			var frequency, number *string
			err := scan(&f.variant, &f.genotype, &f.Population, &frequency, &f.Count, &number)
			f.Frequency.Frequency, f.Submission = number64(frequency), submission(number)
			all, codes[f.genotype] = append(all, f), nil
			return err
		})

	if err == nil {
		err = genotypeTables(*r).genotypeCodes(ctx, codes)
	}
	for _, f := range all {
		f.Of = strings.Join(codes[f.genotype], "|")
		out[f.variant] = append(out[f.variant], f.Frequency)
	}
	return out, err
}

func number64(s *string) float64 {
	if x := number(s); x != nil {
		return *x
	}
	return 0
}
