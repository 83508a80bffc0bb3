package sample

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// The cohort's chromosomes are mosaics of a few founder haplotypes, so neighbouring variants are linked.
const (
	cohortSize = 60
	founders   = 5
)

const vcfHeader = `##fileformat=VCFv4.2
##INFO=<ID=AC,Number=A,Type=Integer,Description="Alternate allele count">
##INFO=<ID=AN,Number=1,Type=Integer,Description="Total allele count">
##FORMAT=<ID=GT,Number=1,Type=String,Description="Genotype">
#CHROM	POS	ID	REF	ALT	QUAL	FILTER	INFO	FORMAT`

// WriteVariantFiles writes an indexed VCF file with invented genotypes for the sample genome's human variants to dir.
// It returns the path of a settings file for package vcf. The collection has the ID "1" and the samples S001 to S060.
func WriteVariantFiles(ctx context.Context, genome *genomedb.Registry, dir string) (settingsFile string, err error) {
	sp := human()
	table := []byte(vcfHeader)
	populations := map[string][]string{}

	for i := range cohortSize {
		name := fmt.Sprintf("S%03d", i+1)
		table = append(table, "\t"+name...)
		populations[name] = []string{"SAMPLE:all", "1000GENOMES:phase_3:ASW"}
	}
	if table, err = appendRecords(ctx, append(table, '\n'), genome, sp.name); err != nil {
		return "", fmt.Errorf("sample: %w", err)
	}
	const file, created = "cohort.vcf.gz", 1_700_000_000_000
	settings, err := json.MarshalIndent(map[string][]map[string]any{"collections": {{
		"id": "1", "species": sp.name, "assembly": sp.assembly, "type": "local", "filename_template": file,
		"source_name": "Sample cohort", "source_url": "https://example.org/cohort", "created": created,
		"updated": created, "strict_name_match": 1, "sample_populations": populations,
	}}}, "", "  ")
	settingsFile = filepath.Join(dir, "vcf_config.json")
	return settingsFile, errors.Join(err, os.WriteFile(settingsFile, settings, 0o600),
		tabix.Write(filepath.Join(dir, file), table, tabix.Columns{Sequence: 1, Start: 2, VCF: true}))
}

// appendRecords appends a VCF record for each germline substitution of one base.
func appendRecords(ctx context.Context, table []byte, genome *genomedb.Registry, species string) ([]byte, error) {
	core, hasCore := genome.Owned(species, "core")
	variants, hasVariants := genome.Owned(species, "variation")
	if !hasCore || !hasVariants {
		return nil, errors.New("the genome is not the sample genome")
	}

	sequences, err := assembly.New(ctx, core)
	if err != nil {
		return nil, err
	}

	people := cohort{random: newRandom(180)}
	for i := range people.founder {
		people.founder[i] = people.below(founders)
	}

	err = variants.Each(ctx, `SELECT seq_region_id, seq_region_start, variation_name, allele_string
		FROM {variation_feature} WHERE somatic = 0 AND display = 1 AND allele_string LIKE '_/_'
		ORDER BY seq_region_id, seq_region_start, variation_feature_id`, nil, func(scan func(...any) error) error {
		var id, position int64
		var name, alleles string
		if err := scan(&id, &position, &name, &alleles); err != nil || strings.Contains(alleles, "-") {
			return err
		}

		on, err := sequences.Sequence(ctx, id)
		if err != nil {
			return err
		}

		calls, count := people.next()
		table = fmt.Appendf(table, "%s\t%d\t%s\t%c\t%c\t100\tPASS\tAC=%d;AN=%d\tGT%s\n", on.Name, position, name,
			alleles[0], alleles[2], count, 2*cohortSize, calls)
		return nil
	})

	return table, err
}

// cohort generates genotypes along a chromosome.
type cohort struct {
	*random
	founder [2 * cohortSize]int // the founder that each haplotype currently copies
}

// next returns the sample columns of the next variant and the number of alternative alleles in them.
func (c *cohort) next() (columns []byte, count int) {
	carriers := 2 * c.between(1, 1<<(founders-1)-1) // one bit per founder; the first founder is the reference
	for i := range c.founder {
		if c.below(80) == 0 { // a recombination
			c.founder[i] = c.below(founders)
		}
		allele := carriers >> c.founder[i] & 1
		columns, count = append(columns, "\t|"[i%2], "01"[allele]), count+allele
	}
	return columns, count
}
