package variation

import (
	"context"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// Genotype holds a sample's alleles of a variant.
type Genotype struct {
	Sample, Gender *string
	Alleles        []string
	Submission     string // such as ss1234; may be empty
}

// String writes the alleles with | between them.
func (g *Genotype) String() string { return strings.Join(g.Alleles, "|") }

// called is a call with its variant and submission.
type called struct {
	variant    int64
	submission string
	call
}

// genotypeTables reads and counts the packed genotypes of samples.
type genotypeTables Reader

// calls reads the packed genotypes of variants, each once.
func (g genotypeTables) calls(ctx context.Context, variants []int64) (all []called, err error) {
	type row struct {
		called
		packed []byte
	}
	var rows []row // no query is open while they are unpacked
	err = genomedb.EachOf(ctx, g.DB,
		"SELECT variation_id, subsnp_id, genotypes FROM {compressed_genotype_var} WHERE variation_id IN (%s)", nil, variants,
		func(scan func(...any) error) error {
			var x row
			var number *string
			err := scan(&x.variant, &number, &x.packed)
			x.submission = submission(number)
			rows = append(rows, x)
			return err
		})
	if err != nil {
		return nil, err
	}

	seen := map[called]bool{}
	for _, x := range rows {
		calls, err := g.unpack(ctx, x.packed)
		if err != nil {
			return nil, err
		}
		for _, x.call = range calls {
			if !seen[x.called] {
				seen[x.called] = true
				all = append(all, x.called)
			}
		}
	}
	return all, nil
}

// Genotypes returns sample genotypes by variant ID.
func (r *Reader) Genotypes(ctx context.Context, variants []int64) (map[int64][]Genotype, error) {
	all, err := genotypeTables(*r).calls(ctx, variants)
	samples, codes := map[int64]*Genotype{}, map[int64][]string{}
	for _, c := range all {
		samples[c.sample], codes[c.genotype] = nil, nil
	}
	if err == nil {
		err = genotypeTables(*r).samples(ctx, samples)
	}
	if err == nil {
		err = genotypeTables(*r).genotypeCodes(ctx, codes)
	}
	if err != nil {
		return nil, err
	}
	out := map[int64][]Genotype{}
	for _, c := range all {
		if sample, alleles := samples[c.sample], codes[c.genotype]; sample != nil && alleles != nil {
			out[c.variant] = append(out[c.variant], Genotype{sample.Sample, sample.Gender, alleles, c.submission})
		}
	}
	return out, nil
}

// submission formats a dbSNP submission ID.
func submission(number *string) string {
	if number == nil {
		return ""
	}
	if _, err := strconv.ParseInt(*number, 10, 64); err != nil {
		return "" // some dumps contain the word NULL
	}
	return "ss" + *number
}

// samples reads the name and gender of each sample.
func (g genotypeTables) samples(ctx context.Context, byID map[int64]*Genotype) error {
	return genomedb.EachOf(ctx, g.DB,
		`SELECT s.sample_id, s.name, i.gender FROM {sample} s JOIN {individual} i ON i.individual_id = s.individual_id
		WHERE s.sample_id IN (%s)`, nil, keys(byID), func(scan func(...any) error) error {
			var id int64
			genotype := &Genotype{}
			err := scan(&id, &genotype.Sample, &genotype.Gender)
			byID[id] = genotype
			return err
		})
}

// genotypeCodes reads the alleles of genotype codes, up to the ploidy of the species.
func (g genotypeTables) genotypeCodes(ctx context.Context, byCode map[int64][]string) error {
	sets := 2
	if n, err := strconv.Atoi(g.DB.MetaFirst("ploidy")); err == nil {
		sets = n
	}
	return genomedb.EachOf(ctx, g.DB,
		`SELECT g.genotype_code_id, COALESCE(a.allele, '') FROM {genotype_code} g
			JOIN {allele_code} a ON a.allele_code_id = g.allele_code_id
		WHERE g.genotype_code_id IN (%s) ORDER BY g.genotype_code_id, g.haplotype_id`, nil, keys(byCode),
		func(scan func(...any) error) error {
			var code int64
			var allele string
			err := scan(&code, &allele)
			if len(byCode[code]) < sets {
				byCode[code] = append(byCode[code], allele)
			}
			return err
		})
}
