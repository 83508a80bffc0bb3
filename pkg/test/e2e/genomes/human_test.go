package genomes

import (
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/vepfault"
)

func TestHumanChr22(t *testing.T) {
	s := serveReal(t, "human-chr22/ensembl111.gtf.gz")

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
}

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

	snvs := readReal(t, "human-mt/all-snvs.vep97.vcf.gz")
	all := compareWithVEP(t, s, snvs, "distance=0", "Consequence", "HGVSc", "HGVSp")
	want := map[string]int{equal: 49856, retainedStart.name: 4, vepfault.UnknownName: 21}
	checkAgreement(t, all, want, append(translationCorrections(), retainedStart)...)
}

var retainedStart = correction{"VEP 97 calls a start codon that becomes ATG synonymous", func(c comparison) bool {
	return c.differsOnlyIn("Consequence") && strings.HasSuffix(c.want["HGVSp"], ":p.Met1=") &&
		c.want["Consequence"] == "synonymous_variant" && c.got["Consequence"] == "start_retained_variant"
}}
