package genomes

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin"
	vepmodule "mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/sharedtest"
	"mirrornet/pkg/test/kit/vepfault"
)

// sampleColumns lists the columns that VEP's output for HG002 has right. The others depend on its reading of a GTF.
var sampleColumns = []string{"Consequence", "IMPACT", "SYMBOL", "Gene", "BIOTYPE", "EXON", "INTRON", "HGVSc", "HGVSp",
	"HGVSg", "HGVS_OFFSET", "cDNA_position", "CDS_position", "Protein_position", "Amino_acids", "Codons", "DISTANCE",
	"STRAND", "VARIANT_CLASS"}

// Each of these begins the reason of a row in docs/ensembl-differences.md.
const (
	sharedLine  = "The 3' rule holds on a line with several alleles too"
	asInsertion = "HGVS names a copy as a duplication"
	paddedSNV   = "VEP's name adds a base"
	longRepeat  = "The 3' rule holds in a long repeat too"
	keptSites   = "An indel counts at the most 3' place"
	lastIntron  = "VEP's is no valid position"
)

// TestHG002 compares the real variants of one person with VEP's output.
func TestHG002(t *testing.T) {
	s := serveReal(t, "human-chr22/ensembl111.gtf.gz")
	variants, theirs := recorded(readPacked(t, sharedtest.Path(t, "vep/hg002.vep115.vcf.gz")))

	t.Run("variants", func(t *testing.T) { compareSample(t, s, variants, annotate(t, s, variants), theirs) })

	t.Run("documented rows", func(t *testing.T) {
		_, edges := recorded(readReal(t, "human-chr22/edges.vep115.vcf.gz"))
		checkDocumentedRows(t, s, theirs, edges)
	})
}

// annotate returns the rows of the VCF file that origin annotate writes with the options of VEP's recording.
func annotate(t *testing.T, s server, variants []string) map[rowKey]row {
	t.Helper()

	batch := origin.Batch{Target: "/vep/" + species + "/region?hgvs=1&numbers=1&variant_class=1", Format: "text/x-vcf",
		Local: vepmodule.FileOptions{HGVSg: true}}
	in := strings.NewReader(strings.ReplaceAll(strings.Join(variants, "\n"), " ", "\t"))

	var out strings.Builder
	if err := batch.Run(t.Context(), origin.Config{Modules: quickModules(), Genome: s.registry}, in, &out); err != nil {
		t.Fatal(err)
	}

	_, rows := recorded(out.String())
	return rows
}

// compareSample requires a documented reason for each row that differs, and pins the number of variants for each.
func compareSample(t *testing.T, s server, variants []string, ours, theirs map[rowKey]row) {
	corrections := []correction{
		{lastIntron, namesIntronAsUTR},
		{sharedLine, isUnshifted},
		{asInsertion, isCopyNamedAsInsertion},
		{paddedSNV, isSNVNamedWithPadding},
		{longRepeat, isShiftedInPart},
		{keptSites, newEngine(t, s, effect.Rules115).isJudgedElsewhere},
	}

	if len(ours) != len(theirs) {
		t.Errorf("the output has %d rows, want %d", len(ours), len(theirs))
	}

	differing := map[string]string{} // a variant with several reasons counts for the first in the alphabet
	for key, want := range theirs {
		c := comparison{key, ours[key], want, sampleColumns}

		switch verdict := verdictOn(c, corrections); verdict {
		case equal:
			continue
		case unexplained:
			t.Fatalf("no documented difference explains %s", c)
		default:
			differing[c.variant] = min(verdict, cmp.Or(differing[c.variant], verdict))
		}
	}

	got := map[string]int{equal: len(variants) - len(differing)}
	for _, verdict := range differing {
		got[verdict]++
	}

	want := map[string]int{equal: 10613, keptSites: 1,
		sharedLine: 24, asInsertion: 5, paddedSNV: 1, longRepeat: 4, lastIntron: 2}
	if !maps.Equal(got, want) {
		t.Errorf("variants by verdict: %v, want %v", got, want)
	}

	rows := documentedRows(t)
	for _, c := range corrections {
		if !slices.ContainsFunc(rows, func(r vepfault.Example) bool { return strings.HasPrefix(r.Reason, c.name) }) {
			t.Errorf("docs/ensembl-differences.md has no row with the reason %q", c.name)
		}
	}
}

func (c comparison) hasSeveralAlleles() bool { return strings.Contains(c.variant, ",") }

// isUnshifted reports whether only the origin moves an allele that shares its line with another.
func isUnshifted(c comparison) bool {
	onlyOursMoves := c.want["HGVS_OFFSET"] == "" && c.got["HGVS_OFFSET"] != ""
	otherName := change(c.got["HGVSc"]) != change(c.want["HGVSc"])
	return c.hasSeveralAlleles() && onlyOursMoves && otherName && c.differsOnlyIn("HGVSc", "HGVS_OFFSET", "HGVSg")
}

func isCopyNamedAsInsertion(c comparison) bool {
	return c.hasSeveralAlleles() && c.differsOnlyIn("HGVSc") &&
		strings.HasSuffix(c.got["HGVSc"], "dup") && strings.Contains(c.want["HGVSc"], "ins")
}

// isSNVNamedWithPadding matches g.5delinsAA for TA>AA, which is g.5T>A.
func isSNVNamedWithPadding(c comparison) bool {
	place, _, isSNV := strings.Cut(c.got["HGVSg"], ">")
	return c.hasSeveralAlleles() && c.differsOnlyIn("HGVSg") &&
		isSNV && c.want["HGVSg"] == place[:len(place)-1]+"delins"+c.allele
}

var genomicIndel = regexp.MustCompile(`:g\.([0-9]{8})_[0-9]{8}(del|dup|ins[ACGT]+)$`)

// isShiftedInPart reports whether VEP's genomic name of a long indel stops before the end of its repeat.
func isShiftedInPart(c comparison) bool {
	got, want := genomicIndel.FindStringSubmatch(c.got["HGVSg"]), genomicIndel.FindStringSubmatch(c.want["HGVSg"])
	return c.differsOnlyIn("HGVSg") && got != nil && want != nil && want[1] < got[1]
}
