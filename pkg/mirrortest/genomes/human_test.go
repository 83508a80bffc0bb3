package genomes

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestHumanChr22(t *testing.T) {
	const annotation = "human-chr22/ensembl111.gtf.gz"
	s := serveReal(t, annotation)

	t.Run("sequences", func(t *testing.T) {
		checkSequences(t, s, "cdna", published(t, "human-chr22/gencode44.cdna.fa.gz"), 509)
	})

	t.Run("endpoints", func(t *testing.T) {
		checkEndpoints(t, s, gene{id: "ENSG00000284194", symbol: "SCO2", transcript: "ENST00000395693",
			sequence: "22", startCodon: 50524411, strand: -1})
	})

	t.Run("selenocysteine", func(t *testing.T) {
		s.expect(t, "/sequence/id/ENST00000380903?type=protein", 200, `CVTUSS"`)
		s.expect(t, "/vep/"+species+"/region/22:50217360-50217360/G?hgvs=1", 200, `"U/W"`, "p.Sec667Trp")
	})

	t.Run("consequences", func(t *testing.T) {
		// In a GTF file, VEP ignores selenocysteine and the tags of an incomplete CDS.
		misread := gtfValues(readReal(t, annotation), "transcript_id", "cds_start_NF", "cds_end_NF", "\tSelenocysteine\t")
		all := compareWithVEP(t, s, "human-chr22/edges.vep115.vcf.gz", "")
		kept := slices.DeleteFunc(all, func(c comparison) bool { return misread[c.transcript] })

		t.Logf("left out: %d rows of %d transcripts", len(all)-len(kept), len(misread))
		checkAgreement(t, kept, residueZero, mirroredUTRs(t, s))
	})
}

var namesResidueZero = regexp.MustCompile(`:p\.[A-Za-z]{3}(0_|1_\?0$)`)

var residueZero = difference{"VEP names an insertion before the protein by a residue 0", func(c comparison) bool {
	return namesResidueZero.MatchString(c.want.hgvsp) && c.got == row{terms: c.want.terms, hgvsc: c.want.hgvsc}
}}

var retainedStart = difference{"VEP 97 calls a start codon that becomes ATG synonymous", func(c comparison) bool {
	return c.want.terms == "synonymous_variant" && strings.HasSuffix(c.want.hgvsp, ":p.Met1=") &&
		c.got == row{"start_retained_variant", c.want.hgvsc, c.want.hgvsp}
}}

func TestHumanChr22FromGENCODE(t *testing.T) {
	s := serveReal(t, "human-chr22/gencode44.gtf.gz")

	checkSequences(t, s, "cdna", published(t, "human-chr22/gencode44.cdna.fa.gz"), 509)
	s.expect(t, "/sequence/id/ENST00000380903?type=protein", 200, `CVTUSS"`)
	checkEndpoints(t, s, gene{id: "ENSG00000284194", symbol: "SCO2", transcript: "ENST00000395693",
		sequence: "chr22", startCodon: 50524411, strand: -1})
}

func TestHumanMitochondrion(t *testing.T) {
	s := serveReal(t, "human-mt/ensembl.gff3.gz")

	checkSequences(t, s, "cdna", published(t, "human-mt/cdna.fa.gz"), 13)
	checkAgreement(t, compareWithVEP(t, s, "human-mt/all-snvs.vep97.vcf.gz", "distance=0"), retainedStart)
}
