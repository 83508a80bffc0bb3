package compat_test

import (
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/tabixtest"
)

// loadVariant loads a bgzip file with one variant, and some lines of a header.
func (m *machine) loadVariant(v version, name, meta, record string, flags ...string) {
	text := "##fileformat=VCFv4.2\n" + meta + "#CHROM POS ID REF ALT QUAL FILTER INFO\n" + record + "\n"
	tabixtest.Write(m.t, filepath.Join(m.dir, name), strings.ReplaceAll(text, " ", "\t"), 1, 2, 2)

	m.execute(v.origin, append([]string{"load", "--db", "data/", "--variants", name}, flags...)...)
}

func (m *machine) wantKnown(v version, db, want string) {
	m.t.Helper()
	m.put("in.txt", "1 4 . A G\n")

	got := m.execute(v.origin, "annotate", "--db", db, "--format", "tsv", "--fields", "Existing_variation,CLIN_SIG",
		"in.txt")
	if !strings.Contains(got, want) {
		m.t.Errorf("%s gives %s, want %q", db, got, want)
	}
}

// An operator who goes back must not lose the files that only the folder has.
func TestBothVersionsUpdateKnownVariants(t *testing.T) {
	withLatest(t, func(t *testing.T, before, now version) {
		const clinVar = "##source=ClinVar\n##fileDate="

		m := newMachine(t)
		m.load(before, "data/", "--annotation genes.gff3 --fasta genome.fa --assembly v1")
		m.loadVariant(before, "clinvar_20261201.vcf.gz", clinVar+"20261201\n", "1 4 rs1 A G . . CLNSIG=Pathogenic")

		m.loadVariant(now, "clinvar.vcf.gz", clinVar+"20270103\n", "1 4 rs2 A G . . CLNSIG=Benign", "--replace-older")
		m.put("clinvar.vcf.gz", "overwritten")
		m.wantKnown(before, "data/", "\trs2\tbenign\t")

		m.loadVariant(before, "cohort.vcf.gz", "", "1 4 rs3 A G . . AF=0.1")
		m.publish(before)
		m.pull(before, "replica/")

		for _, db := range []string{"data/", "replica/"} {
			m.execute(now.origin, "data", "verify", "--db", db)
			m.wantKnown(now, db, "\trs2,rs3\tbenign\t")
		}
	})
}
