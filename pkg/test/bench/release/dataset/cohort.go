package dataset

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// The cohort has the size and density of the 1000 Genomes Project: a site in 35 bases, and one in five is common.
const (
	cohortFile     = "cohort.vcf.gz"
	knownPerSite   = 10
	sitesPerCommon = 5
	founders       = 8
)

// writeCohort writes genotypes for a fifth of the long stretch, and the settings file that names them. It returns the
// common variants. Each haplotype is a mosaic of a few founders, so neighbouring variants are linked.
func writeCohort(dir string, v *variants, l layout) (common []Variant, err error) {
	r := human.random(v.number, cohortStream)
	table := []byte(l.vcfHeader() + "\tFORMAT")
	for i := range cohortSize {
		table = append(table, "\t"+sampleName(i)...)
	}
	table = append(table, '\n')

	copied := make([]int, 2*cohortSize) // the founder that each haplotype copies here
	for i := range copied {
		copied[i] = r.IntN(founders)
	}

	sites := 0
	for i, k := range v.within(genemodel.Span{From: v.long.From, To: v.long.From + v.long.Len()/5}) {
		usable := k.isSNV() && k.secondAlt == "" && !k.failed()
		if !usable || i < sites*knownPerSite {
			continue
		}

		for range 10 { // recombinations
			copied[r.IntN(len(copied))] = r.IntN(founders)
		}

		carriers := 0 // a bit for each founder
		if sites%sitesPerCommon == 0 {
			carriers = 1 + r.IntN(1<<founders-2)
			common = append(common, Variant{k.Change, v.name, k.name()})
		}

		table = fmt.Appendf(table, "%s\t%d\t%s\t%s\t%s\t100\tPASS\t.\tGT", v.name, k.At, k.name(), k.Ref, k.Alt)
		table = appendGenotypes(table, copied, carriers, r.IntN(len(copied)))
		sites++
	}

	settings := fmt.Sprintf(`{"collections": [{"id": "1", "source_name": "Cohort", "species": %q, "assembly": %q,
  "filename_template": %q, "chromosomes": [%q], "sample_prefix": %q, "strict_name_match": 1}]}`+"\n",
		human.name, human.assembly, cohortFile, v.name, samplePrefix)

	return common, errors.Join(
		os.WriteFile(filepath.Join(dir, Collections), []byte(settings), 0o644),
		tabix.Write(filepath.Join(dir, cohortFile), table, tabix.Columns{Sequence: 1, Start: 2, VCF: true}))
}

// appendGenotypes ends a line. The haplotype mutant has the allele whatever its founder.
func appendGenotypes(line []byte, copied []int, carriers, mutant int) []byte {
	for haplotype, founder := range copied {
		allele := carriers >> founder & 1
		if haplotype == mutant {
			allele = 1
		}
		line = append(line, "\t|"[haplotype%2], "01"[allele])
	}
	return append(line, '\n')
}
